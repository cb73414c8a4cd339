// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"cmp"
	"errors"
	"fmt"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/gengo/v2/namer"
	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Project describes a module with one kind.
type Project struct {
	// Module is the module path.
	Module string
	// Name is the name of the server binary. Complete sets defaults for Name, Group and Plural.
	Name                         string
	Group, Version, Kind, Plural string
	ClusterScoped                bool
	// Pinnace is the directory of a Pinnace checkout, absolute or relative to the working directory.
	Pinnace string
}

var (
	kindName   = regexp.MustCompile(`^[A-Z][A-Za-z0-9]*$`)
	pluralName = regexp.MustCompile(`^[a-z][a-z0-9]*$`)
)

// maxNameLength ensures that a StatefulSet's revision label, <name>-<hash>, fits in 63 characters.
const maxNameLength = 52

// Complete applies the defaults and validates the result.
func (p *Project) Complete() error {
	if err := module.CheckImportPath(p.Module); err != nil {
		return fmt.Errorf("invalid module path: %w", err)
	}
	unversioned, _, _ := module.SplitPathVersion(p.Module)
	p.Name = cmp.Or(p.Name, strings.NewReplacer("_", "-", ".", "-").Replace(strings.ToLower(path.Base(unversioned))))
	p.Group = cmp.Or(p.Group, p.Name+".example.com")
	p.Plural = cmp.Or(p.Plural, strings.ToLower(p.PluralKind()))
	if !modfile.IsDirectoryPath(p.Pinnace) {
		p.Pinnace = "./" + p.Pinnace
	}

	switch lower := strings.ToLower(p.Kind); {
	case len(p.Name) > maxNameLength || len(validation.IsDNS1035Label(p.Name)) > 0:
		return fmt.Errorf("--name %q must be a lowercase DNS label of at most %d characters", p.Name, maxNameLength)
	case slices.Contains([]string{"data", "deploy", "dev", "etc", "pkg", "proc", "run", "sys", "var"}, p.Name):
		return fmt.Errorf("--name %q is the name of a directory in the module or its image; choose another", p.Name)
	case p.Name == "pinnace":
		return errors.New(`--name must not be "pinnace": the server would share Pinnace's data directory`)
	case !strings.Contains(p.Group, ".") || len(validation.IsDNS1123Subdomain(p.Group)) > 0:
		return fmt.Errorf("--group %q must be a lowercase domain name, such as fleet.example.com", p.Group)
	case !source.IsVersion(p.Version):
		return fmt.Errorf("--version %q must be an API version, such as v1 or v1alpha1", p.Version)
	case !kindName.MatchString(p.Kind):
		return fmt.Errorf("--kind %q must consist of letters and digits and start with an uppercase letter", p.Kind)
	case token.IsKeyword(lower) || slices.Contains([]string{"group", "install", "resource", "rest", "status"}, lower):
		return fmt.Errorf("--kind %q conflicts with a name in generated code", p.Kind)
	case !pluralName.MatchString(p.Plural):
		return fmt.Errorf("--plural %q must consist of lowercase letters and digits and start with a letter", p.Plural)
	}
	return nil
}

// Package is the name of the group's Go package.
func (p *Project) Package() string {
	label, _, _ := strings.Cut(p.Group, ".")
	name := strings.ReplaceAll(label, "-", "")
	// These names are special to the go command or to client-gen.
	if !token.IsIdentifier(name) || slices.Contains([]string{"api", "init", "internal", "main", "meta", "testdata", "vendor"}, name) {
		return "api" + name
	}
	return name
}

// DataDirEnv returns the name of the environment variable from which the server's commands read the data directory.
func (p *Project) DataDirEnv() string {
	return strings.ToUpper(strings.ReplaceAll(p.Name, "-", "_")) + "_DATA_DIR"
}

// Client returns the name of the clientset method for the group version, such as FleetV1.
func (p *Project) Client() string { return namer.IC(p.Package()) + namer.IC(p.Version) }

// PluralKind returns the name of the typed client's method for the kind, such as Ships.
func (p *Project) PluralKind() string {
	return namer.NewPublicPluralNamer(nil).Name(&types.Type{Name: types.Name{Name: p.Kind}})
}

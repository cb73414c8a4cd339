// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"path"
	"regexp"
	"slices"
	"strings"

	conversionargs "k8s.io/code-generator/cmd/conversion-gen/args"
	conversion "k8s.io/code-generator/cmd/conversion-gen/generators"
	deepcopyargs "k8s.io/code-generator/cmd/deepcopy-gen/args"
	deepcopy "k8s.io/code-generator/cmd/deepcopy-gen/generators"
	defaulterargs "k8s.io/code-generator/cmd/defaulter-gen/args"
	defaulter "k8s.io/code-generator/cmd/defaulter-gen/generators"
	registerargs "k8s.io/code-generator/cmd/register-gen/args"
	register "k8s.io/code-generator/cmd/register-gen/generators"
	"k8s.io/gengo/v2/generator"
	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

func withArgs[A any](getTargets func(*generator.Context, A) []generator.Target, args A) func(*generator.Context) []generator.Target {
	return func(c *generator.Context) []generator.Target { return getTargets(c, args) }
}

func (g *Generator) deepCopy() error {
	args := deepcopyargs.New()
	args.OutputFile = deepCopyFile
	return g.execute(tool{"deepcopy-gen", deepcopy.NameSystems(), deepcopy.DefaultNameSystem(), withArgs(deepcopy.GetTargets, args)}, g.copiedPackages())
}

func (g *Generator) register() error {
	args := registerargs.New()
	args.OutputFile = source.GeneratedPrefix + "register.go"
	return g.execute(tool{"register-gen", register.NameSystems(), register.DefaultNameSystem(), withArgs(register.GetTargets, args)}, packagesOf(g.registered()))
}

func (g *Generator) defaults(versions []apiVersion) error {
	args := defaulterargs.New()
	args.OutputFile = DefaultsFile
	// Also look for SetDefaults functions in the other packages whose types the API versions use.
	args.ExtraPeerDirs = slices.DeleteFunc(g.localPackages(), func(pkg string) bool { return slices.Contains(packagesOf(versions), pkg) })
	for _, original := range g.moved {
		args.ExtraPeerDirs = append(args.ExtraPeerDirs, original.name.Package)
	}
	return g.execute(tool{"defaulter-gen", defaulter.NameSystems(), defaulter.DefaultNameSystem(), withArgs(defaulter.GetTargets, args)}, packagesOf(versions))
}

// servedDefaults generates, in each of the packages, the defaults of the reachable types of its +k8s:defaulter-gen-input.
func (g *Generator) servedDefaults(packages []string) error {
	args := defaulterargs.New()
	args.OutputFile = DefaultsFile
	targets := func(c *generator.Context) (all []generator.Target) {
		// Load them late, so that the comments of their aliases stay out of OpenAPI, and here, where gengo's warnings are discarded.
		if _, err := c.LoadPackages(packages...); err != nil {
			panic(err)
		}
		for _, target := range defaulter.GetTargets(c, args) {
			all = append(all, onlyTypes{Target: target, types: g.reachable, narrow: true})
		}
		return all
	}
	return g.execute(tool{"defaulter-gen", defaulter.NameSystems(), defaulter.DefaultNameSystem(), targets}, packages)
}

func (g *Generator) conversions() error {
	args := conversionargs.New()
	args.OutputFile = ConversionFile
	// Match fields by name, not by their position in memory.
	args.SkipUnsafe = true
	spokes := slices.DeleteFunc(slices.Clone(g.versions), func(v apiVersion) bool { return !v.isSpoke() || g.convertsByMethods(v.group, v.Name) })
	err := g.execute(tool{"conversion-gen", conversion.NameSystems(), conversion.DefaultNameSystem(), withArgs(conversion.GetTargets, args)}, packagesOf(spokes))
	if err != nil {
		return err
	}
	var problems problem.List
	for _, spoke := range spokes {
		g.checkConversions(spoke, &problems)
	}
	return problems.Err()
}

var (
	// autoConversion matches a generated conversion function. It captures the public name, signature, input type and body.
	autoConversion = regexp.MustCompile(`(?s)\nfunc auto(Convert_\w+)(\(in \*(?:\w+\.)?(\w+),.*?) \{\n(.*?)\n\}\n`)
	skippedField   = regexp.MustCompile(`// WARNING: in\.(\w+)`)
	inconvertible  = regexp.MustCompile(`// FIXME: (.*)`)
)

// nestedTypeMeta returns the names of t's TypeMeta fields if t is nested inside an API object. conversion-gen silently drops all
// TypeMeta fields, and the server restores only the top-level TypeMeta.
func (g *Generator) nestedTypeMeta(v apiVersion, t *types.Type) []string {
	if !g.reachable[t] || v.isPayload(t.Name.Name) {
		return nil
	}
	for _, r := range v.group.Resources {
		if t.Name.Name == r.Kind || t.Name.Name == r.Kind+"List" {
			return nil
		}
	}
	var names []string
	for _, member := range t.Members {
		if member.Type.Name.String() == "k8s.io/apimachinery/pkg/apis/meta/v1.TypeMeta" {
			names = append(names, member.Name)
		}
	}
	return names
}

// checkConversions reports the conversions that must be written by hand. conversion-gen only notes them in code comments.
func (g *Generator) checkConversions(spoke apiVersion, problems *problem.List) {
	pkg := g.local[spoke.path]
	for _, match := range autoConversion.FindAllStringSubmatch(string(g.files[path.Join(pkg.Dir, ConversionFile)]), -1) {
		name, signature, t, body := match[1], match[2], g.lookup(pkg.Path, match[3]), match[4]
		for _, note := range inconvertible.FindAllStringSubmatch(body, -1) {
			problems.Add(g.position(t, -1), "conversion-gen", "%s", note[1])
		}
		skipped := g.nestedTypeMeta(spoke, t)
		for _, field := range skippedField.FindAllStringSubmatch(body, -1) {
			skipped = append(skipped, field[1])
		}
		if _, written := pkg.Func(name); !written && len(skipped) > 0 {
			problems.Add(g.position(t, -1), "conversion-gen", "cannot convert %s; define func %s%s, which can call auto%s for the other fields",
				strings.Join(skipped, ", "), name, signature, name)
		}
	}
}

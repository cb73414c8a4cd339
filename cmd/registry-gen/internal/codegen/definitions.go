// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

// describesKind reports whether a kubebuilder marker belongs on a kind, as opposed to any type.
func describesKind(t tag) bool {
	return slices.ContainsFunc([]string{
		"object:root", "resource", "subresource", "printcolumn", "selectablefield", "storageversion", "unservedversion", "deprecatedversion",
	}, func(name string) bool { return strings.HasPrefix(t.text, "kubebuilder:"+name) })
}

// findDefinitions obtains the CustomResourceDefinition of each kind that has +pinnace:crd or the markers of a kubebuilder kind.
func (g *Generator) findDefinitions(problems *problem.List) {
	deriver := crd.Deriver{Root: g.Root}
	var derived []*kind
	for _, k := range g.kinds {
		m, explicit := k.Given["crd"]
		marked := slices.ContainsFunc(k.versions(), func(v string) bool { return slices.ContainsFunc(g.kindTags(k, k.Packages[v]), describesKind) })
		switch {
		case explicit && (g.upstream(k.TypePackage) || !k.definable()):
			problems.Add(m.Pos, m.String(), "applies only to stored kinds with one Go type per version that are not part of Kubernetes")
		case m.HasValue:
			if err := g.readDefinition(k, m.Value); err != nil {
				problems.Add(m.Pos, m.String(), "%s", oneLine(err))
			}
		case explicit || (marked && k.definable()):
			g.addSiblings(k, g.sources[k.TypePackage].SiblingVersions())
			for _, version := range k.versions() {
				deriver.Packages = append(deriver.Packages, k.Packages[version])
			}
			derived = append(derived, k)
		}
	}
	for _, k := range derived {
		g.report("deriving the CustomResourceDefinition of %s", k.Kind)
		pkg := g.sources[k.TypePackage]
		k.definition, k.problems = deriver.Derive(schema.GroupKind{Group: k.group.Name, Kind: k.Kind}, k.Packages, pkg.Position(pkg.Declaration(k.Kind, -1).Pos))
		if name := groupName(pkg); name != "" && k.definition != nil {
			k.definition.Spec.Group = name
		}
		if k.definition == nil {
			g.giveUpDefinition(k, problems)
		} else if _, explicit := k.Given["crd"]; !explicit {
			// Earlier releases ignored the kubebuilder markers, and stored every field of the Go type.
			crd.CompleteEmbeddedMetadata(k.definition)
		}
	}
	for _, k := range g.kinds {
		if k.definition != nil {
			g.adoptNames(k, problems)
			g.adoptStatus(k)
			g.adoptVersions(k, problems)
		}
	}
	for _, k := range g.kinds {
		g.adoptUnserved(k.group)
	}
}

// addSiblings adds those of the given versions for which an existing kind has a Go type.
func (g *Generator) addSiblings(k *kind, versions []string) {
	for _, version := range versions {
		importPath, ok := g.sibling(k, version)
		skipped := slices.ContainsFunc(g.kindTags(k, importPath), func(t tag) bool { return t.text == "kubebuilder:skipversion" })
		if ok && k.Packages[version] == "" && version != k.group.Version && (k.file != "" || !skipped) {
			k.Packages[version] = importPath
			addVersion(k, version)
		}
	}
}

func (g *Generator) readDefinition(k *kind, name string) error {
	file, err := g.findFile(k.group, name)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	definition, ignored, err := crd.Find(text, k.group.Name, k.Kind)
	if err != nil {
		return fmt.Errorf("reading the file: %w", err)
	}
	m := k.Given["crd"]
	for _, err := range ignored {
		g.warnings.Add(m.Pos, m.String(), "%s", err)
	}
	k.definition, k.file = definition, file
	for _, version := range definition.Spec.Versions {
		g.addSiblings(k, []string{version.Name})
		if k.Packages[version.Name] == "" && version.Served {
			g.warnings.Add(m.Pos, m.String(), "the version %q is not served, because no package has its Go type; define it in %s/%s and add +pinnace:spokeVersion",
				version.Name, k.group.Dir, path.Clean(version.Name))
		}
	}
	return nil
}

// findFile resolves the value of +pinnace:crd.
func (g *Generator) findFile(group *declaration.Group, name string) (string, error) {
	if filepath.IsAbs(name) {
		return "", errors.New("the path must be relative to the module root, or start with the path of a module")
	}
	for _, file := range []string{filepath.Join(g.Root, name), filepath.Join(g.Root, group.Dir, name)} {
		if _, err := os.Stat(file); err == nil {
			return file, nil
		}
	}
	args := []string{"list", "-m", "-e", "-f={{.Path}} {{.Dir}}", "--"}
	for module := path.Dir(name); !strings.HasPrefix(module, ".") && !strings.Contains(module, "@"); module = path.Dir(module) {
		args = append(args, module)
	}
	out, _ := g.goCommand(args...) // a failure means that no prefix is a module
	for line := range bytes.Lines(out) {
		module, dir, _ := strings.Cut(strings.TrimSpace(string(line)), " ")
		if rest, ok := strings.CutPrefix(name, module+"/"); ok && dir != "" {
			return filepath.Join(dir, rest), nil
		}
	}
	return "", errors.New(`no such file in this module, and no downloaded module in go.mod has that path; "go mod vendor" does not copy such files`)
}

// contradiction reports a marker that overrides the definition. That is an error only together with +pinnace:crd, because the
// other declarations were valid before definitions had an effect.
func (g *Generator) contradiction(k *kind, key string, problems *problem.List, format string, args ...any) {
	if _, explicit := k.Given["crd"]; !explicit {
		problems = &g.warnings
	}
	m := k.Given[key]
	problems.Add(m.Pos, m.String(), "contradicts the CustomResourceDefinition, "+format, args...)
}

// chooses reports whether a kind's definition sets an argument of +kubebuilder:resource, as opposed to having its default.
func (g *Generator) chooses(k *kind, argument string) bool {
	return k.file != "" || slices.ContainsFunc(k.versions(), func(version string) bool {
		return slices.ContainsFunc(g.kindTags(k, k.Packages[version]), func(t tag) bool {
			return strings.HasPrefix(t.text, "kubebuilder:resource") && strings.Contains(t.text, argument+"=")
		})
	})
}

func (g *Generator) adoptNames(k *kind, problems *problem.List) {
	spec, m := &k.definition.Spec, k.ResourceMarker
	if group := k.group.GroupMarker; spec.Group != k.group.Name {
		g.warnings.Add(group.Pos, group.String(), "contradicts the CustomResourceDefinition of %s, whose group is %q", k.Kind, spec.Group)
	}
	if _, given := k.Given["resource"]; !given {
		k.Plural = spec.Names.Plural
	} else if k.Plural != spec.Names.Plural && g.chooses(k, "path") {
		g.contradiction(k, "resource", problems, "whose plural is %q", spec.Names.Plural)
	}
	if _, given := k.Given["scope"]; !given {
		k.Namespaced = spec.Scope == apiextensionsv1.NamespaceScoped
	} else if k.Namespaced != (spec.Scope == apiextensionsv1.NamespaceScoped) {
		if g.chooses(k, "scope") {
			g.contradiction(k, "scope", problems, "whose scope is %q", spec.Scope)
		}
		spec.Scope = map[bool]apiextensionsv1.ResourceScope{true: apiextensionsv1.NamespaceScoped, false: apiextensionsv1.ClusterScoped}[k.Namespaced]
	}
	if spec.Names.ListKind != k.Kind+"List" {
		g.warnings.Add(m.Pos, m.String(), "the list kind is %sList, not %q as in the CustomResourceDefinition", k.Kind, spec.Names.ListKind)
	}
	k.Singular = spec.Names.Singular
	for _, name := range spec.Names.ShortNames {
		if !slices.Contains(k.ShortNames, name) && name != k.Singular && name != k.Plural {
			k.ShortNames, k.ShortNameMarkers = append(k.ShortNames, name), append(k.ShortNameMarkers, m)
		}
	}
	for _, name := range spec.Names.Categories {
		if !slices.Contains(k.Categories, name) {
			k.Categories = append(k.Categories, name)
		}
	}
	spec.Group, spec.Names.Plural, spec.Names.ListKind = k.group.Name, k.Plural, k.Kind+"List"
	spec.Names.ShortNames, spec.Names.Categories = k.ShortNames, k.Categories
}

func (g *Generator) adoptStatus(k *kind) {
	k.Generation = true
	declared := slices.ContainsFunc(k.Subresources, func(s declaration.Subresource) bool { return s.Name == "status" })
	for i := range k.definition.Spec.Versions {
		version := &k.definition.Spec.Versions[i]
		if version.Subresources == nil {
			version.Subresources = &apiextensionsv1.CustomResourceSubresources{}
		}
		if declared {
			version.Subresources.Status = &apiextensionsv1.CustomResourceSubresourceStatus{}
		} else if version.Subresources.Status != nil && k.Packages[version.Name] != "" && !k.Status {
			k.Status = true
			k.Subresources = append(k.Subresources, declaration.Subresource{Name: "status", Get: true, Table: true, OnlyStatus: true, Marker: k.ResourceMarker})
		}
	}
}

// adoptVersions limits the definition to the versions that have Go types, and settles which one is stored.
func (g *Generator) adoptVersions(k *kind, problems *problem.List) {
	spec, m := &k.definition.Spec, k.ResourceMarker
	spec.Versions = slices.DeleteFunc(spec.Versions, func(v crd.Version) bool { return k.Packages[v.Name] == "" })
	for _, version := range k.versions() {
		if !slices.ContainsFunc(spec.Versions, func(v crd.Version) bool { return v.Name == version }) {
			k.problems.Add(m.Pos, m.String(), "the CustomResourceDefinition of %s has no version %s", k.Kind, version)
		}
	}
	stored := ""
	for _, version := range spec.Versions {
		if version.Storage {
			stored = version.Name
		}
	}
	switch declared, given := k.group.Given["storageVersion"]; {
	case given && k.Packages[declared.Value] != "":
		if stored != "" && stored != declared.Value {
			g.warnings.Add(declared.Pos, declared.String(), "contradicts the CustomResourceDefinition of %s, which stores %s", k.Kind, stored)
		}
		stored = declared.Value
	case stored == "" && len(spec.Versions) > 1 && !given:
		problems.Add(m.Pos, m.String(), "%s has several versions; choose one with +kubebuilder:storageversion or +pinnace:storageVersion", k.Kind)
	case stored == "" || given:
		stored = k.hub()
	case stored != k.hub() && k.StoredAs == "":
		k.StoredAs = stored
	}
	for i := range spec.Versions {
		spec.Versions[i].Storage = spec.Versions[i].Name == stored
	}
}

// adoptUnserved marks the versions that the definitions do not serve.
func (g *Generator) adoptUnserved(group *declaration.Group) {
	for i := range group.Versions {
		version := &group.Versions[i]
		declared := version.Marker.Key == "spokeVersion" || version.Marker.Key == "version"
		var kinds, unserved int
		for _, k := range g.kinds {
			if k.group != group || k.Packages[version.Name] == "" {
				continue
			}
			kinds++
			defined := k.definedVersion(version.Name)
			if defined == nil {
				continue
			}
			if m := version.Marker; !defined.Served && declared && !version.Unserved {
				g.warnings.Add(m.Pos, m.String(), "contradicts the CustomResourceDefinition of %s, which does not serve the version", k.Kind)
				defined.Served = true
			} else if !defined.Served {
				unserved++
			}
		}
		version.Unserved = version.Unserved || (kinds > 0 && unserved == kinds)
	}
}

func (k *kind) definedVersion(name string) *crd.Version {
	if k.definition == nil {
		return nil
	}
	versions := k.definition.Spec.Versions
	if i := slices.IndexFunc(versions, func(v crd.Version) bool { return v.Name == name }); i >= 0 {
		return &versions[i]
	}
	return nil
}

// giveUpDefinition reports why a kind's definition cannot be enforced. A declaration that is complete without one is still served,
// like a kind that never had a definition.
func (g *Generator) giveUpDefinition(k *kind, problems *problem.List) {
	_, explicit := k.Given["crd"]
	_, plural := k.Given["resource"]
	_, scope := k.Given["scope"]
	k.definition = nil
	if explicit || !plural || !scope {
		*problems = append(*problems, k.problems...)
		return
	}
	g.warnings = append(g.warnings, k.problems...)
	m := k.ResourceMarker
	g.warnings.Add(m.Pos, m.String(), "%s has no valid CustomResourceDefinition, so the kubebuilder markers above its type may have no effect", k.Kind)
}

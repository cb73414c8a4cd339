// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	applyargs "k8s.io/code-generator/cmd/applyconfiguration-gen/args"
	apply "k8s.io/code-generator/cmd/applyconfiguration-gen/generators"
	clientargs "k8s.io/code-generator/cmd/client-gen/args"
	client "k8s.io/code-generator/cmd/client-gen/generators"
	clienttypes "k8s.io/code-generator/cmd/client-gen/types"
	informerargs "k8s.io/code-generator/cmd/informer-gen/args"
	informer "k8s.io/code-generator/cmd/informer-gen/generators"
	listerargs "k8s.io/code-generator/cmd/lister-gen/args"
	lister "k8s.io/code-generator/cmd/lister-gen/generators"
	"k8s.io/gengo/v2/types"
	openapiutil "k8s.io/kube-openapi/pkg/util"
)

// generateClients generates apply configurations, a clientset, listers and informers for the served versions.
func (g *Generator) generateClients() error {
	served := slices.DeleteFunc(slices.Clone(g.versions), func(v apiVersion) bool { return v.Unserved })

	applyArgs := applyargs.New()
	applyArgs.OutputDir, applyArgs.OutputPkg = g.outputPackage("applyconfiguration")
	applyArgs.OpenAPISchemaFilePath = g.scratchPath(schemaFile)
	if err := g.addClientGoConfigurations(applyArgs.ExternalApplyConfigurations); err != nil {
		return err
	}

	clientArgs := clientargs.New()
	clientArgs.OutputDir, clientArgs.OutputPkg = g.outputPackage("clientset")
	clientArgs.ClientsetName, clientArgs.ApplyConfigurationPackage, clientArgs.Groups = "versioned", applyArgs.OutputPkg, clientGroups(served)

	listerArgs := listerargs.New()
	listerArgs.OutputDir, listerArgs.OutputPkg = g.outputPackage("listers")

	informerArgs := informerargs.New()
	informerArgs.OutputDir, informerArgs.OutputPkg = g.outputPackage("informers")
	informerArgs.VersionedClientSetPackage, informerArgs.ListersPackage = path.Join(clientArgs.OutputPkg, clientArgs.ClientsetName), listerArgs.OutputPkg

	for _, t := range []tool{
		{"applyconfiguration-gen", withSafeParameters(apply.NameSystems()), apply.DefaultNameSystem(), withArgs(apply.GetTargets, applyArgs)},
		{"client-gen", withSafeParameters(client.NameSystems(nil)), client.DefaultNameSystem(), withArgs(client.GetTargets, clientArgs)},
		{"lister-gen", lister.NameSystems(nil), lister.DefaultNameSystem(), withArgs(lister.GetTargets, listerArgs)},
		{"informer-gen", informer.NameSystems(nil), informer.DefaultNameSystem(), withArgs(informer.GetTargets, informerArgs)},
	} {
		if err := g.execute(t, packagesOf(served)); err != nil {
			return err
		}
	}
	g.correctListers(listerArgs.OutputPkg)
	if err := g.addClientHandlers(served); err != nil {
		return err
	}
	g.renameConstrainedFiles(clientArgs.OutputPkg)
	_, toModelNames := g.modelNameReplacers()
	for file, text := range g.files {
		if strings.HasPrefix(g.Tree.ImportPath(file), applyArgs.OutputPkg+"/") {
			g.files[file] = []byte(toModelNames.Replace(correctPointerSlices(string(text))))
		}
	}
	return nil
}

func clientGroups(versions []apiVersion) []clienttypes.GroupVersions {
	var groups []clienttypes.GroupVersions
	for i, v := range versions {
		if i == 0 || versions[i-1].group != v.group {
			name := path.Base(v.group.Dir)
			groups = append(groups, clienttypes.GroupVersions{PackageName: name, Group: clienttypes.Group(name)})
		}
		last := &groups[len(groups)-1]
		last.Versions = append(last.Versions, clienttypes.PackageVersion{Version: clienttypes.Version(v.Name), Package: v.path})
	}
	return groups
}

// addClientGoConfigurations maps the k8s.io/api types to their client-go apply configurations. If generated clients used the
// plain types instead, server-side apply would also take ownership of the fields that the caller left empty.
func (g *Generator) addClientGoConfigurations(external map[types.Name]string) error {
	const configurations = "k8s.io/client-go/applyconfigurations"
	out, err := g.goCommand("list", "-find", "-f={{.Dir}}", configurations+"/meta/v1")
	if err != nil {
		return fmt.Errorf("locating client-go: %w", err)
	}
	dir := filepath.Join(strings.TrimSpace(string(out)), "..", "..")
	for t := range g.reachable {
		groupVersion, ok := strings.CutPrefix(t.Name.Package, "k8s.io/api/")
		if _, err := os.Stat(filepath.Join(dir, groupVersion, strings.ToLower(t.Name.Name)+".go")); ok && err == nil {
			external[t.Name] = path.Join(configurations, groupVersion)
		}
	}
	return nil
}

// modelNameReplacers returns replacers that convert between two forms of OpenAPI model name. The fake clientset uses the name
// that each type declares. applyconfiguration-gen uses a name derived from the type's import path.
func (g *Generator) modelNameReplacers() (toPathNames, toModelNames *strings.Replacer) {
	var forward, backward []string
	for _, v := range g.versions {
		model := tagValues(g.context.Universe.Package(v.path).Comments, modelPackageTag)[0] + "."
		fromPath := openapiutil.ToRESTFriendlyName(v.path) + "."
		forward, backward = append(forward, model, fromPath), append(backward, fromPath, model)
	}
	return strings.NewReplacer(forward...), strings.NewReplacer(backward...)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

const (
	kubernetesModule = "k8s.io/kubernetes"
	// unpublished is the placeholder version that the go.mod of k8s.io/kubernetes lists for its staging modules.
	unpublished = "v0.0.0"
)

// module is an entry in the output of "go list -m -json".
type module struct {
	Path, Version, GoMod string
	Replace              *module
}

type problem struct {
	text string
	// edit is the "go mod edit" flag that fixes the problem, or "" if there is none.
	edit string
}

// check compares Pinnace's go.mod and selected module versions with the go.mod of k8s.io/kubernetes.
func check(ours, upstream []byte, modules map[string]module) ([]problem, error) {
	ourFile, err := modfile.Parse("go.mod", ours, nil)
	if err != nil {
		return nil, err
	}
	upstreamFile, err := modfile.Parse(kubernetesModule+"/go.mod", upstream, nil)
	if err != nil {
		return nil, err
	}
	problems := checkInstallable(ourFile)
	for _, require := range upstreamFile.Require {
		want := require.Mod
		staging := want.Version == unpublished
		if staging {
			want.Version = stagingVersion(modules[kubernetesModule].Version)
		}
		if staging && !requires(ourFile, want.Path) {
			problems = append(problems, problem{
				text: fmt.Sprintf("staging module %s must be required; if it is unused, also import it in hack/staging", want),
				edit: "-require=" + want.String(),
			})
		} else if used, ok := modules[want.Path]; ok {
			problems = append(problems, checkVersion(want.Path, want.Version, staging, used)...)
		}
	}
	return problems, nil
}

// checkInstallable rejects the directives that make "go install package@version" fail.
func checkInstallable(ours *modfile.File) []problem {
	var problems []problem
	for _, exclude := range ours.Exclude {
		problems = append(problems, problem{
			text: fmt.Sprintf("the exclude directive for %s breaks go install", exclude.Mod),
			edit: "-dropexclude=" + exclude.Mod.String(),
		})
	}
	for _, replace := range ours.Replace {
		// Dropping a replacement changes the code that is built, so it is not done automatically.
		problems = append(problems, problem{text: fmt.Sprintf("the replace directive for %s breaks go install", replace.Old)})
	}
	return problems
}

// requires reports whether go.mod has a require directive for the module. Without one, module graph pruning can hide the module
// from projects that import Pinnace.
func requires(file *modfile.File, path string) bool {
	return slices.ContainsFunc(file.Require, func(r *modfile.Require) bool { return r.Mod.Path == path })
}

// checkVersion checks that a module is no older than the version in the go.mod of k8s.io/kubernetes. For a staging module, the
// versions must be equal.
func checkVersion(path, required string, staging bool, used module) []problem {
	version := used.Version
	if used.Replace != nil {
		if used.Replace.Version == "" {
			return []problem{{text: fmt.Sprintf("%s is replaced by the directory %s", path, used.Replace.Path)}}
		}
		version = used.Replace.Version
	}
	older := semver.Compare(version, required) < 0
	switch {
	case staging && version != required:
		return []problem{{
			text: fmt.Sprintf("%s is used at %s, but the version that matches %s is %s", path, version, kubernetesModule, required),
			edit: fmt.Sprintf("-require=%s@%s", path, required),
		}}
	case older && used.Replace != nil:
		return []problem{{text: fmt.Sprintf("%s is replaced by %s, but %s requires %s", path, version, kubernetesModule, required)}}
	case older:
		return []problem{{
			text: fmt.Sprintf("%s is used at %s, but %s requires %s", path, version, kubernetesModule, required),
			edit: fmt.Sprintf("-require=%s@%s", path, required),
		}}
	}
	return nil
}

// stagingVersion returns the staging modules' version for a Kubernetes release: v0.37.2 for v1.37.2.
func stagingVersion(kubernetes string) string {
	return "v0" + strings.TrimPrefix(kubernetes, "v1")
}

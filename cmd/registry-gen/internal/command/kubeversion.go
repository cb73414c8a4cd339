// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// kubernetesMinor is the minor version of the k8s.io modules in Pinnace's go.mod. A test compares them.
const kubernetesMinor = "37"

// checkModule checks the go.mod of the working directory. It reads the file, because the go command may fail to load
// packages of mixed versions. It leaves a missing or malformed file to the go command.
func checkModule() error {
	name, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return nil
	}
	text, err := os.ReadFile(strings.TrimSpace(string(name)))
	if err != nil {
		return nil
	}
	file, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return nil
	}
	return checkKubernetesVersions(file)
}

// checkKubernetesVersions names the modules that Pinnace is compiled with, and that have another minor version.
func checkKubernetesVersions(file *modfile.File) error {
	linked := strings.Fields(`api apiextensions-apiserver apimachinery apiserver client-go cluster-bootstrap code-generator
		component-base component-helpers controller-manager kms kube-aggregator kubelet kubernetes streaming`)
	var mismatches []string
	for _, required := range file.Require {
		name, ok := strings.CutPrefix(required.Mod.Path, "k8s.io/")
		if !ok || !slices.Contains(linked, name) {
			continue
		}
		used := required.Mod
		for _, replaced := range file.Replace {
			if replaced.Old == required.Mod {
				used = replaced.New
				break
			} else if replaced.Old.Path == required.Mod.Path && replaced.Old.Version == "" {
				used = replaced.New
			}
		}
		// The version of a fork, a directory or an untagged commit says nothing.
		_, minor, _ := strings.Cut(semver.MajorMinor(used.Version), ".")
		if used.Path == required.Mod.Path && minor != "0" && minor != kubernetesMinor {
			mismatches = append(mismatches, used.Path+" "+used.Version)
		}
	}
	if len(mismatches) == 0 {
		return nil
	}
	return fmt.Errorf("go.mod has %s, but this release of Pinnace needs the modules of Kubernetes 1.%[2]s (v0.%[2]s.x); "+
		`return to those, or upgrade Pinnace. "go mod graph" shows which dependency requires another version`,
		strings.Join(mismatches, ", "), kubernetesMinor)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const sourceVersion = "apps.pinnace.dev/v1"

// exampleSources returns the YAML documents of the shipped sources, by file.
func exampleSources(t *testing.T) map[string]string {
	t.Helper()
	isSource := regexp.MustCompile(`(?m)^apiVersion: ` + sourceVersion + `\nkind: DaemonSet$`)
	root, sources := os.DirFS("../../.."), map[string]string{}
	for _, dir := range []string{"artifacts", "examples"} {
		require.NoError(t, fs.WalkDir(root, dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".yaml" {
				return err
			}
			content, err := fs.ReadFile(root, path)
			for i, document := range strings.Split(string(content), "\n---\n") {
				if isSource.MatchString(document) {
					sources[fmt.Sprintf("%s#%d", path, i)] = document
				}
			}
			return err
		}))
	}
	if len(sources) < 2 {
		t.Fatalf("found only these sources: %v", sources)
	}
	return sources
}

// patchImage renders a manifest through a base and an overlay, which changes the image of the manifest's last container.
func patchImage(t *testing.T, manifest string) (rendered appsv1.DaemonSet) {
	t.Helper()
	var ds appsv1.DaemonSet
	require.NoError(t, yaml.UnmarshalStrict([]byte(manifest), &ds))
	containers := ds.Spec.Template.Spec.Containers
	patch := fmt.Sprintf("apiVersion: %s\nkind: DaemonSet\nmetadata: {name: %s, namespace: %s}\nspec: {template: {spec: {containers: [{name: %s, image: patched}]}}}",
		ds.APIVersion, ds.Name, ds.Namespace, containers[len(containers)-1].Name)
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "base"), 0o700))
	for name, content := range map[string]string{
		"base/daemonset.yaml": manifest, "base/kustomization.yaml": "resources: [daemonset.yaml]",
		"patch.yaml": patch, "kustomization.yaml": "resources: [base]\npatches: [{path: patch.yaml}]",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	out, err := exec.CommandContext(t.Context(), "kubectl", "--kubeconfig="+os.DevNull, "kustomize", dir).Output()
	require.NoError(t, err)
	require.NoError(t, yaml.UnmarshalStrict(out, &rendered))
	return rendered
}

func TestOverlaysMergeTheContainersOfExampleSources(t *testing.T) {
	t.Parallel()
	require.Programs(t, "kubectl")
	for name, source := range exampleSources(t) {
		source = strings.Replace(source, "      containers:\n", "      containers:\n      - {name: sidecar, image: sidecar}\n", 1)
		want := patchImage(t, strings.Replace(source, "apiVersion: "+sourceVersion, "apiVersion: apps/v1", 1))
		if containers := want.Spec.Template.Spec.Containers; len(containers) < 2 || containers[0].Image != "patched" {
			t.Fatalf("%s: the patch must change one of several containers: %+v", name, containers)
		}
		want.APIVersion = sourceVersion
		if diff := cmp.Diff(want, patchImage(t, source)); diff != "" {
			t.Errorf("%s (-native +renamed):\n%s", name, diff)
		}
	}
}

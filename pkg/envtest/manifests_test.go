// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"k8s.io/klog/v2"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// crdYAML returns a CRD with the versions v1, which is stored, and v2.
func crdYAML(kind string) string {
	return fmt.Sprintf(`apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: %[2]ss.example.com
spec:
  group: example.com
  names: {kind: %[1]s, plural: %[2]ss}
  scope: Cluster
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
  - {name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`, kind, strings.ToLower(kind))
}

// webhookYAML returns a configuration for widgets, as controller-gen writes it. The kind is Mutating or Validating.
func webhookYAML(kind string) string {
	return fmt.Sprintf(`---
apiVersion: admissionregistration.k8s.io/v1
kind: %[1]sWebhookConfiguration
metadata:
  creationTimestamp: null
  name: %[2]s
webhooks:
- admissionReviewVersions: [v1]
  clientConfig:
    service: {name: webhook-service, namespace: system, path: /%[2]s}
  name: %[2]s.example.com
  rules:
  - {apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets]}
  sideEffects: None
`, kind, strings.ToLower(kind))
}

func writeFiles(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

func TestReadingManifests(t *testing.T) {
	t.Parallel()
	a, b := crdYAML("A"), crdYAML("B")
	converted, err := yaml.YAMLToJSON([]byte(a))
	require.NoError(t, err)
	aJSON := string(converted)
	untyped := strings.NewReplacer(`"apiVersion":"apiextensions.k8s.io/v1",`, "", `"kind":"CustomResourceDefinition",`, "").Replace(aJSON)
	const patch = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: as.example.com}\nspec: {conversion: {strategy: Webhook}}\n"
	type files = map[string]string
	for name, test := range map[string]struct {
		files        files
		path         string
		want         []string
		warning, err string
	}{
		"kubebuilder": {files: files{
			"a.yaml": "---\n" + a, "manifests.yaml": webhookYAML("Mutating") + webhookYAML("Validating"), "README.md": "{",
			"kustomization.yaml": "resources:\n- manifests.yaml\n", "service.yaml": "apiVersion: v1\nkind: Service\n",
			"patch.yaml": "- op: add\n  path: /a\n", "sub.yaml/b.yaml": b,
		}, want: []string{"A", "mutating", "validating"}},
		"Windows":          {files: files{"A.YML": "\ufeff" + strings.ReplaceAll("# a\n"+a+"--- # b\n"+b, "\n", "\r\n")}, want: []string{"A", "B"}},
		"named file":       {files: files{"crd.txt": a, "b.yaml": b}, path: "crd.txt", want: []string{"A"}},
		"list":             {files: files{"a.yaml": "apiVersion: v1\nkind: List\nitems:\n- " + aJSON}, want: []string{"A"}},
		"typed list":       {files: files{"a.json": `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinitionList","items":[` + untyped + `]}`}, want: []string{"A"}},
		"array":            {files: files{"a.json": "[" + aJSON + "]"}, want: []string{"A"}},
		"patch":            {files: files{"a.yaml": a, "z.yaml": patch}, want: []string{"A"}, warning: "z.yaml: line 1"},
		"duplicate":        {files: files{"a.yaml": a, "b.yaml": strings.Replace(a, "kind: A", "kind: Last", 1)}, want: []string{"Last"}, warning: "same name"},
		"conversion":       {files: files{"a.yaml": a + "  conversion: {strategy: Webhook}\n"}, want: []string{"A"}, warning: "without a conversion webhook"},
		"policy":           {files: files{"a.yaml": "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingAdmissionPolicy\n"}, warning: "admission policy"},
		"subdirectory":     {files: files{"bases/a.yaml": a}, warning: "subdirectories are not read"},
		"only kustomize":   {files: files{"kustomization.yaml": "resources: [bases]", "bases/a.yaml": a}, err: "kustomization.yaml is not evaluated"},
		"missing":          {path: "nowhere", err: "nowhere: no such file"},
		"missing marker":   {files: files{"a.yaml": a + b}, err: `a.yaml: line 14: key "metadata" already set`},
		"unknown field":    {files: files{"a.yaml": b + "---\n" + a + "  scop: x\n"}, err: `a.yaml: line 12: CustomResourceDefinition: unknown field "spec.scop"`},
		"old version":      {files: files{"a.yaml": strings.Replace(a, "io/v1", "io/v1beta1", 1)}, err: "apiextensions.k8s.io/v1beta1"},
		"misspelled kind":  {files: files{"a.yaml": strings.Replace(a, "Definition", "Defintion", 1)}, err: `no kind "CustomResourceDefintion"`}, //nolint:misspell // on purpose
		"symlink as text":  {files: files{"a.yaml": "../bases/a.yaml"}, err: "expected a Kubernetes object"},
		"unrendered chart": {files: files{"a.yaml": "{{- if .Values.crds }}\n" + a + "{{- end }}\n"}, err: "a.yaml: "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var log strings.Builder
			ctx := klog.NewContext(t.Context(), funcr.New(func(_, entry string) { log.WriteString(entry + "\n") }, funcr.Options{}))
			paths := []string{filepath.Join(writeFiles(t, test.files), test.path)}
			e := &Environment{CRDDirectoryPaths: paths, ErrorIfCRDPathMissing: true, WebhookInstallOptions: WebhookInstallOptions{Paths: paths}}
			err := e.loadCRDs(ctx)
			if err == nil {
				err = e.WebhookInstallOptions.load(ctx)
			}
			if (err != nil) != (test.err != "") || (err != nil && !strings.Contains(err.Error(), test.err)) {
				t.Fatalf("got error %v, want %q", err, test.err)
			}
			if !strings.Contains(log.String(), test.warning) {
				t.Errorf("got log %q, want %q", &log, test.warning)
			}
			var got []string
			for _, crd := range e.CRDs {
				got = append(got, crd.Spec.Names.Kind)
			}
			for _, configuration := range e.WebhookInstallOptions.MutatingWebhooks {
				got = append(got, configuration.Name)
			}
			for _, configuration := range e.WebhookInstallOptions.ValidatingWebhooks {
				got = append(got, configuration.Name)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("objects (-want +got):\n%s", diff)
			}
		})
	}
}

func TestMissingPathsCanBeIgnored(t *testing.T) {
	t.Parallel()
	paths := []string{filepath.Join(t.TempDir(), "nowhere")}
	e := &Environment{CRDDirectoryPaths: paths, WebhookInstallOptions: WebhookInstallOptions{Paths: paths}}
	require.NoError(t, e.loadCRDs(t.Context()))
	if err := e.WebhookInstallOptions.load(t.Context()); !os.IsNotExist(err) {
		t.Errorf("got error %v for a missing webhook path, want ErrNotExist", err)
	}
	e.WebhookInstallOptions.IgnoreErrorIfPathMissing = true
	require.NoError(t, e.WebhookInstallOptions.load(t.Context()))
}

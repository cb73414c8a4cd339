// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package schemas

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestWritesEveryKind(t *testing.T) {
	dir := t.TempDir()
	count, err := Write(dir, "example.com")
	require.NoError(t, err)
	got, err := fs.Glob(os.DirFS(dir), "*/*")
	require.NoError(t, err)
	want := []string{
		"apps.example.com/controllerrevision_v1.json", "apps.example.com/daemonset_v1.json",
		"certificates.example.com/certificatesigningrequest_v1.json", "certificates.example.com/clustertrustbundle_v1.json",
	}
	for kind := range strings.FieldsSeq(`acmeaccount acmecredential acmeorder certificateauthority certificateissuance certificaterevocation
		enrollmenttoken issuedcertificate`) {
		want = append(want, "pki.example.com/"+kind+"_v1alpha1.json")
	}
	if diff := cmp.Diff(want, got); diff != "" || count != len(want) {
		t.Errorf("counted %d files (-want +got):\n%s", count, diff)
	}
}

func TestDaemonSetSchema(t *testing.T) {
	dir := t.TempDir()
	_, err := Write(dir, "example.com")
	require.NoError(t, err)
	content, err := os.ReadFile(filepath.Join(dir, "apps.example.com", "daemonset_v1.json"))
	require.NoError(t, err)
	var schema spec.Schema
	require.NoError(t, json.Unmarshal(content, &schema))
	container := func(fields string) string { return "spec: {template: {spec: {containers: [{" + fields + "}]}}}" }
	// The value is part of the error.
	for fields, want := range map[string]string{
		"metadata: {creationTimestamp: null, labels: {a: b}}":     "",
		"metadata: {managedFields: [{fieldsV1: {'f:spec': {}}}]}": "",
		"status: {}": "",
		"spec: {updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 10%}}}":                     "",
		container("resources: {limits: {cpu: 0.5, memory: 1Gi, example.com/a: 1}}"):                       "",
		container("imagePullPolicy: '', env: null, livenessProbe: {httpGet: {httpHeaders: [{name: a}]}}"): "",

		"sepc: {}":                                  "sepc",
		"metadata: {labels: {a: 1}}":                "labels.a",
		"spec: {minReadySeconds: '5'}":              "minReadySeconds",
		container("imagee: a"):                      "imagee",
		container("imagePullPolicy: always"):        "imagePullPolicy",
		container("args: a"):                        "args",
		container("resources: {limits: {cpu: []}}"): "cpu",
	} {
		var manifest map[string]any
		require.NoError(t, yaml.Unmarshal([]byte("apiVersion: apps.example.com/v1\nkind: DaemonSet\n"+fields), &manifest))
		err := validate.AgainstSchema(&schema, manifest, strfmt.Default)
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got the error %v, want %q", fields, err, want)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"archive/zip"
	"encoding/json"
	"io/fs"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestReleasedRecord checks that a DaemonSet signed by an earlier release still verifies, and that its copy is not rewritten.
func TestReleasedRecord(t *testing.T) {
	for release, format := range map[string]int{"09c84979": 2, "a73af047": 6, "1a6f7591": 7, "5f1a567a": 7, "00f58974": 8, "84d8390f": 9} {
		t.Run(release, func(t *testing.T) { testReleasedRecord(t, release, format) })
	}
}

func testReleasedRecord(t *testing.T, release string, format int) {
	hasNamespaceID, hasCopiedKeys := format >= 6, format >= 7
	fixture, err := zip.OpenReader("../../../test/integration/upgrade/testdata/" + release + "/secrets.zip")
	require.NoError(t, err)
	defer fixture.Close()
	var secret corev1.Secret
	var source, native appsv1.DaemonSet
	var namespace corev1.Namespace
	objects := map[string]runtime.Object{"projection-secret.json": &secret, "source.json": &source, "copy.json": &native}
	if hasNamespaceID {
		objects["namespace.json"] = &namespace
	}
	for name, object := range objects {
		content, err := fs.ReadFile(fixture, name)
		if err == nil {
			err = json.Unmarshal(content, object)
		}
		require.NoError(t, err)
	}
	key, err := loadKey(t.Context(), fake.NewClientset(&secret).CoreV1(), secret.Namespace)
	require.NoError(t, err)
	r, valid := key.verify(&source)
	if !valid || !r.owns(&source, &native) {
		t.Errorf("record = %+v, valid = %t; want a valid record that owns the copy", r, valid)
	}
	if want := key.namespaceID(&namespace); hasNamespaceID && r.Namespace != want {
		t.Errorf("namespace ID = %q, want %q", r.Namespace, want)
	}
	if got := copiedKeys(&native); hasCopiedKeys && !got.HasAll(labelEntry+"team", annotationEntry+"example.com/owner", podLabelEntry+"app") {
		t.Errorf("copied keys = %v, want the source's label, annotation and pod label", got)
	}
	if id, err := key.copySpecID(&source, &native); err != nil || (r.CopySpec != "" && id != r.CopySpec) {
		t.Errorf("hash of the copy's spec = %q, %v; want %q", id, err, r.CopySpec)
	}
	if revision, err := key.copyRevision(&source, r); err != nil || revision != native.Annotations[revisionAnnotation] {
		t.Errorf("revision = %q, %v; want the native copy's revision", revision, err)
	}
}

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
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestReleasedRecord checks that a DaemonSet signed by an earlier release still verifies, and that its copy is not rewritten.
func TestReleasedRecord(t *testing.T) {
	fixture, err := zip.OpenReader("../../../test/integration/upgrade/testdata/09c84979/secrets.zip")
	require.NoError(t, err)
	defer fixture.Close()
	var secret corev1.Secret
	var source, native appsv1.DaemonSet
	for name, object := range map[string]any{"projection-secret.json": &secret, "source.json": &source, "copy.json": &native} {
		content, err := fs.ReadFile(fixture, name)
		if err == nil {
			err = json.Unmarshal(content, object)
		}
		require.NoError(t, err)
	}
	key, err := loadKey(t.Context(), fake.NewClientset(&secret).CoreV1(), secret.Namespace)
	require.NoError(t, err)
	if r, valid := key.verify(&source); !valid || !r.owns(&source, &native) {
		t.Errorf("record = %+v, valid = %t; want a valid record that owns the copy", r, valid)
	}
	if revision, err := key.revision(&source); err != nil || revision != native.Annotations[revisionAnnotation] {
		t.Errorf("revision = %q, %v; want the native copy's revision", revision, err)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"path/filepath"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// recordCustomResources archives a data directory with the objects of testdata/custom-resources.yaml, and its API responses.
func recordCustomResources(t *testing.T) {
	t.Helper()
	r := newRecorder(t, *recordWith)
	env := startStandalone(t, r.dir, *recordWith, "--enable-custom-resources")
	r.kubeconfig = env.KubeconfigPath
	r.kubectl(t, "apply", "--server-side", "--filename=testdata/definitions.yaml")
	r.kubectl(t, "wait", "--for=condition=Established", "customresourcedefinitions", "--all")
	r.kubectl(t, "apply", "--server-side", "--filename=testdata/custom-resources.yaml")
	r.write(t, "objects.json", listAll(t, env.Config))
	require.NoError(t, env.Stop(t.Context()))
	pack(t, customResourcesFixture(*recordRelease), r.dir)
}

func TestReleasedCustomResources(t *testing.T) {
	eachRelease(t, releasesWithEnrollment, func(t *testing.T, release string) {
		dir := unpack(t, customResourcesFixture(release))
		setCertificateAge(t, filepath.Join(dir, serverPKI), time.Hour)
		env := startStandalone(t, dir, "", "--enable-custom-resources")
		checkObjects(t, env.Config, readFile(t, dir, "objects.json"))

		resource := schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "fixtures"}
		client := dynamic.NewForConfigOrDie(env.Config).Resource(resource).Namespace("default")
		patch := func(body string) error {
			_, err := client.Patch(t.Context(), "fixture", types.MergePatchType, []byte(body), metav1.PatchOptions{})
			return err
		}
		require.NoError(t, patch(`{"spec":{"replicas":4}}`))
		if err := patch(`{"spec":{"replicas":11}}`); !apierrors.IsInvalid(err) {
			t.Errorf("a value that the stored definition's rule forbids got %v, want 422", err)
		}
		// The webhook cannot be called, so the request fails if the stored configuration still applies.
		wantError(t, client.Delete(t.Context(), "fixture", metav1.DeleteOptions{}), `failed calling webhook "deletion.example.com"`)
	})
}

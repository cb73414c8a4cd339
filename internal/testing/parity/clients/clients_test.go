// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clients

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func play(t *testing.T, config *rest.Config, namespace string) string {
	t.Helper()
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	object := &corev1.Namespace{Name: namespace}
	if _, err := client.CoreV1().Namespaces().Create(t.Context(), object, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	// Allow more than one wait, so that a wait which fails gives its own message.
	ctx, cancel := context.WithTimeout(t.Context(), 2*waitTimeout)
	defer cancel()
	transcript, err := Run(ctx, config, namespace)
	if err != nil {
		t.Fatalf("%v, after\n%s", err, transcript)
	}
	return transcript
}

// startPinnace starts Pinnace with its controllers disabled, because their writes would race with the script. This matches
// kube-apiserver, which runs without kube-controller-manager.
func startPinnace(t *testing.T) *rest.Config {
	t.Helper()
	environment := &envtest.Environment{Args: []string{"--controllers="}}
	if _, err := environment.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := environment.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	config, err := environment.AddUser("admin", "system:masters")
	require.NoError(t, err)
	return config
}

func TestScript(t *testing.T) {
	require.Long(t)
	config := startPinnace(t)
	first, second := play(t, config, "clients-first"), play(t, config, "clients-second")
	if diff := cmp.Diff(first, second); diff != "" {
		t.Errorf("the transcripts of two runs differ (-first +second):\n%s", diff)
	}
	for what, line := range map[string]string{
		"informers ask for initial events": "the informer [watches with initial events]",
		"an informer receives updates":     "spec: updated a map[app:a more:yes], generation 2",
		"no concurrent update is lost":     "count to iiiii, generation 1",
		"conflicts are refused":            "refused: 409 Conflict",
		"the certificate is rotated":       "the manager has certificate 2 of CN=robot-17,O=dev-team, issued by CN=throwaway",
		"lists are paginated":              "2 pages, <nil>",
	} {
		if !strings.Contains(first, line) {
			t.Errorf("%s: there is no %q in the transcript", what, line)
		}
	}
}

func TestTranscriptMatchesKubeAPIServer(t *testing.T) {
	require.Long(t)
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	cluster := &kube.Cluster{Assets: assets}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	theirs, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	if diff := cmp.Diff(play(t, theirs, "clients-alike"), play(t, startPinnace(t), "clients-alike")); diff != "" {
		t.Errorf("the transcripts differ (-kube-apiserver +Pinnace):\n%s", diff)
	}
}

func TestScriptStopsOnUnexpectedError(t *testing.T) {
	config := startPinnace(t)
	transcript, err := Run(t.Context(), config, "nowhere")
	if err == nil || !strings.Contains(err.Error(), "typed clients with JSON: ") {
		t.Errorf("got error %v, want one that names the failed step", err)
	}
	if !strings.Contains(transcript, `create: refused: 404 NotFound: namespaces "<namespace>" not found`) {
		t.Errorf("want a NotFound error for the namespace in the transcript, got:\n%s", transcript)
	}
}

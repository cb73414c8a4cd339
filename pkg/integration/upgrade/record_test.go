// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/kube"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// recordDataDir archives a data directory of the released binary, along with the objects as that binary served them.
func recordDataDir(t *testing.T) {
	t.Helper()
	assets, err := kube.Assets()
	check(t, err)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "signers.yaml"), readFile(t, "testdata/signers.yaml"), 0o600))
	env := startStandalone(t, dir, *recordWith)
	apply := exec.CommandContext(t.Context(), filepath.Join(assets, "kubectl"), "--kubeconfig="+env.KubeconfigPath,
		"--cache-dir="+t.TempDir(), "apply", "--server-side", "--filename=testdata/objects.yaml")
	if output, err := apply.CombinedOutput(); err != nil {
		t.Fatalf("kubectl apply: %v\n%s", err, output)
	}
	// A failed CSR has a status but, unlike an issued one, no certificate whose expiry would make the cleaner delete it.
	requestCertificate(t, env.Config, "fixture-failed", "www.example.com")

	objects := listAll(t, env.Config)
	for resource, items := range objects {
		if !slices.ContainsFunc(items, isFixture) {
			t.Fatalf("testdata/objects.yaml has no %s", resource)
		}
	}
	check(t, env.Stop(t.Context()))
	data, err := json.Marshal(objects)
	check(t, err)
	check(t, os.WriteFile(filepath.Join(dir, "objects.json"), data, 0o600))
	pack(t, dataDirFixture, dir)
}

// recordServingSecret archives the Secret that the released binary creates in aggregated mode.
func recordServingSecret(t *testing.T) {
	t.Helper()
	cluster := &kube.Cluster{Dir: t.TempDir()}
	check(t, cluster.Start(t.Context()))
	defer func() { check(t, cluster.Stop(context.WithoutCancel(t.Context()))) }()
	admin, err := cluster.User("admin", "system:masters")
	check(t, err)
	env := &envtest.Environment{Program: *recordWith, Cluster: admin, Args: []string{"--service=fixture/api", "--serving-secret=serving"}}
	_, err = env.Start(t.Context())
	check(t, err)
	check(t, env.Stop(t.Context()))

	secret, err := kubernetes.NewForConfigOrDie(admin).CoreV1().Secrets("fixture").Get(t.Context(), "serving", metav1.GetOptions{})
	check(t, err)
	data, err := json.Marshal(secret)
	check(t, err)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "secret.json"), data, 0o600))
	pack(t, secretFixture, dir)
}

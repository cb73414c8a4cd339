// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

var (
	recordWith    = flag.String("record-with", "", "record fixtures with this released pinnace binary")
	recordRelease = flag.String("record-release", "", "the first eight digits of that binary's commit")
)

// resourcesWithoutFixture are not in testdata/objects.yaml. The server manages the first two, and the others have their own fixtures.
var resourcesWithoutFixture = []string{
	"certificateauthorities.pki.pinnace.dev", "clustertrustbundles.certificates.k8s.io", "enrollmenttokens.pki.pinnace.dev",
	"acmecredentials.pki.pinnace.dev", "acmeaccounts.pki.pinnace.dev", "acmeorders.pki.pinnace.dev",
}

// TestFixtures checks that the tests cover every recorded release. If recordWith is set, it first records a new fixture.
func TestFixtures(t *testing.T) {
	if *recordWith != "" {
		require.NoError(t, os.MkdirAll(filepath.Join("testdata", *recordRelease), 0o755))
		*recordWith = asInProduction(t, *recordWith)
		recordDataDir(t)
		recordHostObjects(t)
		recordEnrollment(t)
		recordCustomResources(t)
		recordACME(t)
		recordGrants(t)
		recordReplacedCA(t)
		recordClock(t)
		recordLineage(t)
		recordBinding(t)
		recordTestCluster(t)
	}
	entries, err := os.ReadDir("testdata")
	require.NoError(t, err)
	for _, entry := range entries {
		if entry.IsDir() && !slices.Contains(allReleases.commits(t), entry.Name()) {
			t.Errorf("add %s to hack/releases.txt", entry.Name())
		}
	}
}

// asInProduction returns a program that runs the given one without envtest's settings, under which it would not bind its CA keys
// to the database.
func asInProduction(t *testing.T, program string) string {
	t.Helper()
	wrapper := filepath.Join(t.TempDir(), "pinnace")
	script := fmt.Sprintf("#!/bin/sh\nunset %s\nexec %s \"$@\"\n", testsettings.SubprocessEnv, printable.ShellWord(program))
	require.WriteProgram(t, wrapper, []byte(script))
	return wrapper
}

// recorder runs a pinnace binary and kubectl in the directory of a fixture.
type recorder struct{ dir, program, kubeconfig string }

func newRecorder(t *testing.T, program string) *recorder {
	t.Helper()
	r := &recorder{dir: t.TempDir(), program: program}
	r.writeFile(t, "signers.yaml", readFile(t, "testdata/signers.yaml"))
	return r
}

func (r *recorder) command(t *testing.T, program string, args ...string) *exec.Cmd {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, args...)
	command.Env = append(os.Environ(), "KUBECONFIG="+r.kubeconfig, "HOME="+t.TempDir())
	return command
}

// try returns the standard output of a program. An error includes its standard error.
func (r *recorder) try(t *testing.T, program string, args ...string) ([]byte, error) {
	t.Helper()
	var stderr bytes.Buffer
	command := r.command(t, program, args...)
	command.Dir, command.Stderr = r.dir, &stderr
	output, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", command, err, &stderr)
	}
	return output, nil
}

func (r *recorder) run(t *testing.T, args ...string) []byte {
	t.Helper()
	output, err := r.try(t, r.program, args...)
	require.NoError(t, err)
	return output
}

func (r *recorder) kubectl(t *testing.T, args ...string) []byte {
	t.Helper()
	assets, err := kube.Assets()
	require.NoError(t, err)
	command := r.command(t, filepath.Join(assets, "kubectl"), args...)
	command.Stderr = os.Stderr
	output, err := command.Output()
	require.NoError(t, err)
	return output
}

func (r *recorder) write(t *testing.T, name string, value any) {
	t.Helper()
	data, err := json.Marshal(value)
	require.NoError(t, err)
	r.writeFile(t, name, data)
}

func (r *recorder) writeFile(t *testing.T, name string, data []byte) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(r.dir, name), data, 0o600))
}

// rotate leaves the CA "web" with a Retiring, an Active and a Pending key, and a certificate from each of the first two.
func (r *recorder) rotate(t *testing.T) {
	t.Helper()
	r.run(t, "certificate", "request", "retiring", "--signer=example.com/web", "--dns=web.example.com", "--approve")
	r.run(t, "ca", "rotate", "web", "--publish-for=0s")
	r.run(t, "certificate", "request", "active", "--signer=example.com/web", "--dns=web.example.com", "--approve")
	r.run(t, "ca", "rotate", "web", "--publish-for=8760h")
}

// recordDataDir runs the released binary and archives its data directory, its API responses, a backup, the files that its client
// commands wrote, and the CA key rings that it stored in external etcd.
func recordDataDir(t *testing.T) {
	t.Helper()
	r := newRecorder(t, *recordWith)
	env := startStandalone(t, r.dir, *recordWith)
	r.kubeconfig = env.KubeconfigPath
	r.kubectl(t, "apply", "--server-side", "--filename=testdata/objects.yaml")
	// Record a failed CSR to cover the status fields. The cleaner would delete an issued CSR once its certificate expired.
	requestCertificate(t, env.Config, "fixture-failed", "www.example.com")

	r.rotate(t)
	r.run(t, "certificate", "request", "revoked", "--signer=kubernetes.io/kube-apiserver-client", "--common-name=revoked", "--usage=client-auth", "--approve")
	r.run(t, "certificate", "revoke", "revoked.crt", "--reason=keyCompromise")
	if r.command(t, *recordWith, "certificate", "renew", filepath.Join(r.dir, "revoked")).Run() == nil { // the failed renewal saves the revocation time in the state file
		t.Fatal("a revoked certificate was renewed")
	}
	csrs := kubernetes.NewForConfigOrDie(env.Config).CertificatesV1().CertificateSigningRequests()
	list, err := csrs.List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	for _, csr := range list.Items {
		if len(csr.Status.Certificate) > 0 {
			require.NoError(t, csrs.Delete(t.Context(), csr.Name, metav1.DeleteOptions{}))
		}
	}

	objects := listAll(t, env.Config)
	for resource, items := range objects {
		if !slices.ContainsFunc(items, isFixture) && !slices.Contains(resourcesWithoutFixture, resource) {
			t.Fatalf("testdata/objects.yaml has no %s", resource)
		}
	}
	r.write(t, "objects.json", objects)
	r.run(t, "backup", "backup.tar.gz", "--data-dir=data")
	require.NoError(t, env.Stop(t.Context()))

	etcd, replica := ts.StartEtcd(t), t.TempDir()
	require.NoError(t, os.CopyFS(replica, os.DirFS(r.dir)))
	r.run(t, "accept-loss", "--database", "--data-dir="+filepath.Join(replica, "data")) // the external etcd is empty
	require.NoError(t, startStandalone(t, replica, *recordWith, "--etcd-servers="+etcd.Endpoints()[0]).Stop(t.Context()))
	response, err := etcd.Get(t.Context(), "/registry/keyrings.pinnace.dev/", clientv3.WithPrefix())
	require.NoError(t, err)
	shared := map[string][]byte{}
	for _, kv := range response.Kvs {
		shared[string(kv.Key)] = kv.Value
	}
	r.write(t, "shared-rings.json", shared)
	pack(t, dataDirFixture(*recordRelease), r.dir)
}

// recordHostObjects archives the Secrets and the ConfigMap that the released binary creates in aggregated mode, a projected
// DaemonSet, and a backup of that installation.
func recordHostObjects(t *testing.T) {
	t.Helper()
	cluster := &kube.Cluster{Dir: t.TempDir()}
	require.NoError(t, cluster.Start(t.Context()))
	defer func() { require.NoError(t, cluster.Stop(context.WithoutCancel(t.Context()))) }()
	admin, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	r := newRecorder(t, *recordWith)
	signers := filepath.Join(r.dir, "signers.yaml")
	require.NoError(t, os.WriteFile(signers, []byte(hostSigners), 0o600))
	env := &envtest.Environment{Program: *recordWith, Cluster: admin, Args: []string{
		"--service=fixture/api", "--serving-secret=serving", "--signers-config=" + signers, "--daemonset-namespaces=fixture",
		"--etcd-servers=" + cluster.EtcdEndpoint(),
	}}
	_, err = env.Start(t.Context())
	require.NoError(t, err)
	defer func() { require.NoError(t, env.Stop(context.WithoutCancel(t.Context()))) }()
	r.kubeconfig = env.KubeconfigPath
	r.rotate(t)
	r.signForPods(t, kubernetes.NewForConfigOrDie(admin))

	source := filepath.Join(t.TempDir(), "source.yaml")
	require.NoError(t, os.WriteFile(source, []byte(`apiVersion: apps.pinnace.dev/v1
kind: DaemonSet
metadata: {name: agent, namespace: fixture, labels: {team: edge}, annotations: {example.com/owner: edge}}
spec:
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: "example.com/agent:v1"}]}}`), 0o600))
	r.kubectl(t, "create", "--validate=false", "--filename="+source)
	r.kubectl(t, "wait", "--namespace=fixture", "--for=create", "daemonsets.apps/agent")
	for file, object := range map[string]string{
		"secret.json": "secret/serving", "ca-secret.json": "secret/api-ca-web", "projection-secret.json": "secret/pinnace-projection",
		"source.json": "daemonsets.apps.pinnace.dev/agent", "copy.json": "daemonsets.apps/agent", "namespace.json": "namespace/fixture",
		"database-secret.json": "secret/api-database", "kube-system.json": "namespace/kube-system",
		"pods-secret.json": "secret/api-ca-pods", "denied-pods.json": "configmap/api-denied-pods",
	} {
		r.write(t, file, json.RawMessage(r.kubectl(t, "get", "--namespace=fixture", "--output=json", "--show-managed-fields", object)))
	}
	r.writeFile(t, "backup.tar.gz", r.run(t, append([]string{
		"backup-helper", "backup", "--", "aggregated", "--kubeconfig=" + cluster.Kubeconfig(), "--api-group-suffix=pinnace.dev",
	}, env.Args...)...))
	r.write(t, "etcd.json", clusterObjects(t, cluster.Etcd()))
	pack(t, secretsFixture(*recordRelease), r.dir)
}

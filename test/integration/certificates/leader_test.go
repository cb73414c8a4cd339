// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"crypto/x509/pkix"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const prefix = "/registry/certificatesigningrequests/"

type history struct {
	lock sync.Mutex
	// certificates and approvals hold every value that a CSR has had, by CSR name.
	certificates, approvals map[string]map[string]bool
}

func (h *history) watchEtcd(ctx context.Context, t *testing.T, client *clientv3.Client) {
	for changes := range client.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(1)) {
		if err := changes.Err(); err != nil {
			t.Errorf("watching CSRs: %v", err)
			return
		}
		for _, event := range changes.Events {
			var csr certificatesv1.CertificateSigningRequest
			if _, _, err := clientscheme.Codecs.UniversalDeserializer().Decode(event.Kv.Value, nil, &csr); err != nil {
				t.Errorf("decoding the stored CSR: %v", err)
				return
			}
			h.add(&csr)
		}
	}
}

func (h *history) add(csr *certificatesv1.CertificateSigningRequest) {
	h.lock.Lock()
	defer h.lock.Unlock()
	if h.certificates[csr.Name] == nil {
		h.certificates[csr.Name], h.approvals[csr.Name] = map[string]bool{}, map[string]bool{}
	}
	if hasCertificate(csr) {
		h.certificates[csr.Name][string(csr.Status.Certificate)] = true
	}
	for _, c := range csr.Status.Conditions {
		h.approvals[csr.Name][c.LastUpdateTime.String()+c.Message] = true
	}
}

func (h *history) issued() int {
	h.lock.Lock()
	defer h.lock.Unlock()
	issued := 0
	for _, certificates := range h.certificates {
		issued += min(1, len(certificates))
	}
	return issued
}

// TestLeaders repeatedly kills the leader while clients create CSRs. Each CSR must get exactly one certificate.
func TestLeaders(t *testing.T) {
	t.Parallel()
	if _, missing := kube.Assets(); missing != nil {
		t.Skip(missing)
	}
	etcd := &kube.Cluster{EtcdOnly: true}
	require.NoError(t, etcd.Start(t.Context()))
	t.Cleanup(func() { _ = etcd.Stop(context.WithoutCancel(t.Context())) })
	replicas := newReplicas(t, "--etcd-servers="+etcd.EtcdEndpoint())

	ctx, end := context.WithCancel(t.Context())
	seen := &history{certificates: map[string]map[string]bool{}, approvals: map[string]map[string]bool{}}
	var following, asking sync.WaitGroup
	following.Go(func() { seen.watchEtcd(ctx, t, etcd.Etcd()) })
	defer func() { end(); following.Wait() }()

	// Each client sends requests to one replica until that replica stops, and then switches to the next replica.
	var asked atomic.Int64
	stopping := make(chan struct{})
	template := newRequest(t, "", pkix.Name{CommonName: "robot"})
	servers := &replicaClients{}
	servers.set(replicas)
	for worker := range 4 {
		asking.Go(func() {
			for i := 0; ; i++ {
				select {
				case <-stopping:
					return
				case <-time.After(20 * time.Millisecond):
				}
				csr := template.DeepCopy()
				csr.Name = fmt.Sprintf("robot-%d-%d", worker, i)
				for try := 0; t.Context().Err() == nil; try++ {
					_, err := servers.any(i+try).CertificatesV1().CertificateSigningRequests().Create(t.Context(), csr, metav1.CreateOptions{})
					if err == nil || apierrors.IsAlreadyExists(err) {
						break
					}
				}
				asked.Add(1)
			}
		})
	}

	for _, signal := range []os.Signal{syscall.SIGKILL, syscall.SIGKILL, syscall.SIGTERM} {
		leader := awaitLeader(t, replicas)
		before := seen.issued()
		require.Poll(t, func() string {
			if seen.issued() < before+20 {
				return "the leader signs nothing"
			}
			return ""
		})
		servers.set(without(replicas, leader))
		begin := time.Now()
		leader.end(t, signal)
		ended := time.Since(begin)
		next := awaitLeader(t, without(replicas, leader))
		if next == leader {
			t.Fatal("the stopped replica is still the leader")
		}
		t.Logf("%s: the next leader took over %s after the signal and %s after the exit", signal, time.Since(begin).Round(time.Millisecond), (time.Since(begin) - ended).Round(time.Millisecond))
		leader.start(t)
		servers.set(replicas)
	}
	close(stopping)
	asking.Wait()
	require.Poll(t, func() string {
		if issued := seen.issued(); issued < int(asked.Load()) {
			return fmt.Sprintf("of %d CSRs, %d have a certificate", asked.Load(), issued)
		}
		return ""
	})
	t.Logf("%d requests", asked.Load())
	seen.lock.Lock()
	defer seen.lock.Unlock()
	for name := range seen.certificates {
		if certificates, approvals := len(seen.certificates[name]), len(seen.approvals[name]); certificates != 1 || approvals != 1 {
			t.Errorf("%s was approved %d times and signed %d times, want once each", name, approvals, certificates)
		}
	}
}

func newReplicas(t *testing.T, args ...string) []*replica {
	t.Helper()
	program, signers := testserver.Binary(t), &server{signers: filepath.Join(t.TempDir(), "signers.yaml")}
	signers.configure(t, `signers: [{signerName: kubernetes.io/kube-apiserver-client, authority: pinnace, approval: [{name: all, expression: "true"}]}]`)
	own, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki")})
	require.NoError(t, err)
	var replicas []*replica
	for range 3 {
		dir := t.TempDir()
		require.NoError(t, os.Chmod(dir, 0o700))
		require.NoError(t, os.Mkdir(filepath.Join(dir, "pki"), 0o700))
		for name, content := range map[string][]byte{"ca.crt": own.CA.CertPEM, "ca.key": own.CA.KeyPEM} {
			require.NoError(t, os.WriteFile(filepath.Join(dir, "pki", name), content, 0o600))
		}
		r := &replica{program: program, args: append([]string{"standalone", "--data-dir=" + dir, "--secure-port=0", "--signers-config=" + signers.signers}, args...)}
		r.start(t)
		replicas = append(replicas, r)
	}
	return replicas
}

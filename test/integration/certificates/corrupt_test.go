// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/x509/pkix"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const corruptKey = "/registry/certificatesigningrequests/corrupt"

// storeCorruptCSR writes invalid data to corruptKey. It then waits until the metric for the PinnaceStorageUnreadable alert
// reports it.
func storeCorruptCSR(t *testing.T, etcd *clientv3.Client, client kubernetes.Interface) {
	t.Helper()
	var revision int64
	for _, key := range []string{corruptKey, "/unrelated"} {
		response, err := etcd.Put(t.Context(), key, "garbage")
		require.NoError(t, err)
		revision = response.Header.Revision
	}
	// The watch cache retries its etcd watch for 30 seconds before it relists. Compacting etcd makes it relist sooner.
	if _, err := etcd.Compact(t.Context(), revision); err != nil {
		t.Fatal(err)
	}
	repeated := regexp.MustCompile(`apiserver_watch_cache_initialization_errors_total\{.*resource="certificatesigningrequests"\} ([2-9]|\d\d)`)
	require.Poll(t, func() string {
		if metrics, _ := client.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context()); !repeated.Match(metrics) {
			return "no metric matches " + repeated.String()
		}
		return ""
	})
}

// The test follows the procedure in docs/operations/troubleshooting.md#a-stored-object-is-corrupt.
func TestCorruptCSRIsReportedAndRepaired(t *testing.T) {
	t.Parallel()
	etcd := testserver.StartEtcd(t)
	p := testserver.StartProcess(t, t.TempDir(), "--etcd-servers="+etcd.Endpoints()[0])
	client := kubernetes.NewForConfigOrDie(p.Config)
	storeCorruptCSR(t, etcd, client)

	err := client.CertificatesV1().RESTClient().Delete().Resource("certificatesigningrequests").Name("corrupt").
		Param("ignoreStoreReadErrorWithClusterBreakingPotential", "true").Do(t.Context()).Error()
	require.NoError(t, err)
	s := &server{client: client, requests: client.CertificatesV1().CertificateSigningRequests()}
	s.decide(t, s.create(t, newRequest(t, "after", pkix.Name{CommonName: "robot"})), certificatesv1.CertificateApproved, time.Time{})
	s.await(t, "after", "its certificate", hasCertificate)

	_ = p.Stop(t, syscall.SIGKILL)
	if log := p.Stderr.String(); !strings.Contains(log, "corrupt object, Code: 7, Key: "+corruptKey) {
		t.Errorf("the log does not name the key:\n%s", log)
	}
}

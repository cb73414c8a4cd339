// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// cachedBundle is an earlier caBundle that clients may still have cached.
type cachedBundle struct {
	bundle string
	until  time.Time
}

type reply struct {
	status      int
	body        string
	certificate []byte
}

func get(ctx context.Context, client *http.Client, url string) (reply, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return reply{}, err
	}
	response, err := client.Do(request)
	if err != nil {
		return reply{}, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return reply{status: response.StatusCode, body: string(body), certificate: response.TLS.PeerCertificates[0].Raw}, err
}

// probe sends a request on a new connection that trusts the given CA bundle, and returns the serving certificate.
func (i *installation) probe(t *testing.T, address, bundle string) []byte {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(bundle))
	client := http.Client{Timeout: testTimeout, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{
		RootCAs: roots, ServerName: i.config.ServingNames[0], Time: i.clock.Now, MinVersion: tls.VersionTLS12,
	}}}
	got, err := get(t.Context(), &client, "https://"+address)
	if err != nil || got.status != http.StatusOK {
		t.Errorf("%s: %d %s %v", i.clock.Now(), got.status, got.body, err)
	}
	return got.certificate
}

func currentCertDER(c *Controller) []byte {
	cert, _ := c.CurrentCertKeyContent()
	block, _ := pem.Decode(cert)
	return block.Bytes
}

// testYears simulates three years with two replicas. A client must be able to verify both replicas at all times, even if its
// caBundle is up to 50 minutes out of date.
func testYears(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	replicas := []*Controller{i.start(t), i.start(t)}
	var addresses []string
	for _, replica := range replicas {
		listener := listen(t)
		addresses = append(addresses, listener.Addr().String())
		serve(t, replica, listener, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	}

	current, former := i.caBundle(t), []cachedBundle(nil)
	authorities := map[string]bool{}
	for end := i.clock.Now().Add(3 * 365 * day); i.clock.Now().Before(end) && !t.Failed(); {
		step := 10 * day
		if replicas[0].state.NextCA.Certificate != nil {
			step = 10 * time.Minute
		}
		i.clock.Step(step)
		for _, replica := range replicas {
			require.NoError(t, replica.reconcile(t.Context()))
			authorities[string(replica.state.CA.CertPEM)] = true
			if bundle := i.caBundle(t); bundle != current {
				former, current = append(former, cachedBundle{current, i.clock.Now().Add(50 * time.Minute)}), bundle
			}
			for _, address := range addresses {
				i.probe(t, address, current)
				for _, old := range former {
					if i.clock.Now().Before(old.until) {
						i.probe(t, address, old.bundle)
					}
				}
			}
		}
	}
	if len(authorities) != 3 {
		t.Errorf("there were %d CAs in three years, want 3", len(authorities))
	}
	for n, address := range addresses {
		require.Until(t, "the server to serve the latest certificate", func() bool { return bytes.Equal(i.probe(t, address, current), currentCertDER(replicas[n])) })
	}
}

// backend is an aggregated API with several replicas behind one address.
type backend struct {
	// closeConnections closes each connection after one request, so that every request verifies the current certificate.
	closeConnections atomic.Bool
	// connection is the remote address of the test's most recent request.
	connection atomic.Value
	requests   [2]atomic.Int64
}

func (b *backend) replica(n int) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("test") {
			b.connection.Store(r.RemoteAddr)
			b.requests[n].Add(1)
		}
		if b.closeConnections.Load() {
			w.Header().Set("Connection", "close")
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprint(w, `{"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "aggregator.pinnace.example/v1", "resources": []}`)
	})
}

// testThroughAggregator sends requests through kube-apiserver continuously during a CA rotation. None may fail.
func testThroughAggregator(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	// kube-apiserver uses the real clock. Start the fake clock in the past, so that kube-apiserver accepts the certificates that
	// are issued during the next simulated hours.
	i.clock.SetTime(time.Now().Add(-6 * time.Hour))
	listener := listen(t)
	address, _ := listener.Addr().(*net.TCPAddr)
	i.register(t, address.Port)
	_, err := i.admin.CoreV1().Services(i.config.Namespace).Create(t.Context(), &corev1.Service{
		Name: "pinnace", Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "localhost"},
	}, metav1.CreateOptions{})
	require.NoError(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	api := &backend{}
	replicas := []*Controller{i.start(t), i.start(t)}
	for n, replica := range replicas {
		serve(t, replica, listener, api.replica(n))
		running.Go(func() { replica.Run(ctx) })
	}
	former := currentCertDER(replicas[0])

	client, err := rest.HTTPClientFor(i.adminConfig)
	require.NoError(t, err)
	url := i.adminConfig.Host + "/apis/aggregator.pinnace.example/v1?test"
	require.Until(t, "kube-apiserver to proxy requests", func() bool {
		got, err := get(ctx, client, url)
		return err == nil && got.status == http.StatusOK
	})
	running.Go(func() {
		for ctx.Err() == nil {
			if got, err := get(ctx, client, url); ctx.Err() == nil && (err != nil || got.status != http.StatusOK) {
				t.Errorf("a request failed: %d %s %v", got.status, got.body, err)
			}
		}
	})

	connection := api.connection.Load()
	i.deleteSecret(t)
	until := func(what string, is func(State) bool) {
		require.Until(t, what, func() bool {
			if i.clock.Waiters() == len(replicas) {
				i.clock.Step(resyncPeriod)
			}
			secret, err := i.admin.CoreV1().Secrets(i.config.Namespace).Get(ctx, i.config.Name, metav1.GetOptions{})
			if err != nil {
				return false // the controller has not recreated the Secret yet
			}
			state, err := Load(secret.Data)
			require.NoError(t, err)
			return is(state)
		})
	}
	until("the next CA to be published", func(state State) bool { return !state.NextPublished.IsZero() })
	// The fake clock could reach the next rotation step before kube-apiserver loads the new caBundle, so wait for it here.
	// kube-apiserver opens a new connection once it has loaded the caBundle.
	require.Until(t, "kube-apiserver to load the new caBundle", func() bool { return api.connection.Load() != connection })
	api.closeConnections.Store(true)
	until("both replicas to have a certificate from the next CA", func(state State) bool {
		return len(state.FormerCAs) == 1 && !slices.ContainsFunc(replicas, func(c *Controller) bool {
			return !bytes.Equal(currentCertDER(c), state.Serving.Certificate.Raw) || bytes.Equal(currentCertDER(c), former)
		})
	})
	matches := 0
	require.Until(t, "the replicas to serve the new certificate", func() bool {
		matches++
		if !bytes.Equal(i.probe(t, listener.Addr().String(), i.caBundle(t)), currentCertDER(replicas[0])) {
			matches = 0
		}
		return matches > 20
	})
	for n := range replicas {
		before := api.requests[n].Load()
		require.Until(t, "more requests to reach the replica", func() bool { return api.requests[n].Load() > before+20 })
	}
}

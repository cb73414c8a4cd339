// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcertificate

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
	"github.com/pinnace-io/pinnace/pkg/pki/rotation"
)

// told is a caBundle that clients may still hold.
type told struct {
	bundle string
	until  time.Time
}

// answer is what a server says. certificate is what it shows.
type answer struct {
	status      int
	body        string
	certificate []byte
}

func get(ctx context.Context, client *http.Client, url string) (answer, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return answer{}, err
	}
	response, err := client.Do(request)
	if err != nil {
		return answer{}, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return answer{status: response.StatusCode, body: string(body), certificate: response.TLS.PeerCertificates[0].Raw}, err
}

// ask sends a request in a connection of its own, and returns the certificate that the server has shown.
func (i *installation) ask(t *testing.T, address, bundle string) []byte {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(bundle))
	client := http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{
		RootCAs: roots, ServerName: i.config.ServingNames[0], Time: i.clock.Now, MinVersion: tls.VersionTLS12,
	}}}
	got, err := get(t.Context(), &client, "https://"+address)
	if err != nil || got.status != http.StatusOK {
		t.Errorf("%s: %d %s %v", i.clock.Now(), got.status, got.body, err)
	}
	return got.certificate
}

// provided is the certificate that a controller provides.
func provided(c *Controller) []byte {
	cert, _ := c.CurrentCertKeyContent()
	block, _ := pem.Decode(cert)
	return block.Bytes
}

// testYears lets three years pass, with two servers. Each answers every client that trusts what is published at the moment, or
// was published within the last 50 minutes.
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

	current, former := i.caBundle(t), []told(nil)
	authorities := map[string]bool{}
	for end := i.clock.Now().Add(3 * 365 * day); i.clock.Now().Before(end) && !t.Failed(); {
		step := 10 * day
		if replicas[0].state.NextCA.Certificate != nil {
			step = 10 * time.Minute
		}
		i.clock.Step(step)
		for _, replica := range replicas {
			require.NoError(t, replica.round(t.Context()))
			authorities[string(replica.state.CA.CertPEM)] = true
			if bundle := i.caBundle(t); bundle != current {
				former, current = append(former, told{current, i.clock.Now().Add(50 * time.Minute)}), bundle
			}
			for _, address := range addresses {
				i.ask(t, address, current)
				for _, old := range former {
					if i.clock.Now().Before(old.until) {
						i.ask(t, address, old.bundle)
					}
				}
			}
		}
	}
	if len(authorities) != 3 {
		t.Errorf("there were %d CAs in three years, want 3", len(authorities))
	}
	for n, address := range addresses {
		eventually(t, "the server shows the last certificate", func() bool { return bytes.Equal(i.ask(t, address, current), provided(replicas[n])) })
	}
}

// backend is an aggregated API of some replicas behind one address.
type backend struct {
	// hangUp ends each connection after a request, so that each request meets the certificate of its time.
	hangUp atomic.Bool
	// connection is the other end of the last request's connection, of those that the test has sent.
	connection atomic.Value
	// answered are the requests, by replica.
	answered [2]atomic.Int64
}

// replica answers with the discovery document.
func (b *backend) replica(n int) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("test") {
			b.connection.Store(r.RemoteAddr)
			b.answered[n].Add(1)
		}
		if b.hangUp.Load() {
			w.Header().Set("Connection", "close")
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprint(w, `{"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "aggregator.pinnace.example/v1", "resources": []}`)
	})
}

// testThroughAggregator sends requests through kube-apiserver all the time while the CA is replaced: not one may fail.
func testThroughAggregator(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	// kube-apiserver has the real time: what is made within the next hours of ours has to be valid there.
	i.clock.SetTime(time.Now().Add(-6 * time.Hour))
	listener := listen(t)
	address, _ := listener.Addr().(*net.TCPAddr)
	i.register(t, address.Port)
	_, err := i.admin.CoreV1().Services(i.config.Namespace).Create(t.Context(), &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: "pinnace"}, Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "localhost"},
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
	former := provided(replicas[0])

	client, err := rest.HTTPClientFor(i.adminConfig)
	require.NoError(t, err)
	url := i.adminConfig.Host + "/apis/aggregator.pinnace.example/v1?test"
	eventually(t, "kube-apiserver passes requests on", func() bool {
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
	until := func(what string, is func(rotation.State) bool) {
		eventually(t, what, func() bool {
			if i.clock.Waiters() == len(replicas) {
				i.clock.Step(period)
			}
			secret, err := i.admin.CoreV1().Secrets(i.config.Namespace).Get(ctx, i.config.Name, metav1.GetOptions{})
			if err != nil {
				return false // it is deleted still
			}
			state, err := rotation.Load(secret.Data)
			require.NoError(t, err)
			return is(state)
		})
	}
	until("the next CA is published", func(state rotation.State) bool { return !state.NextPublished.IsZero() })
	// An hour is time enough for kube-apiserver to take it up, but ours flies. It makes a new connection when it trusts others.
	eventually(t, "kube-apiserver has taken it up", func() bool { return api.connection.Load() != connection })
	api.hangUp.Store(true)
	until("the replicas have a certificate of the next CA", func(state rotation.State) bool {
		return len(state.FormerCAs) == 1 && !slices.ContainsFunc(replicas, func(c *Controller) bool {
			return !bytes.Equal(provided(c), state.Serving.Certificate.Raw) || bytes.Equal(provided(c), former)
		})
	})
	alike := 0
	eventually(t, "the servers show it", func() bool {
		alike++
		if !bytes.Equal(i.ask(t, listener.Addr().String(), i.caBundle(t)), provided(replicas[0])) {
			alike = 0
		}
		return alike > 20
	})
	for n := range replicas {
		before := api.answered[n].Load()
		eventually(t, "requests go on", func() bool { return api.answered[n].Load() > before+20 })
	}
}

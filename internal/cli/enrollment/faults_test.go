// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestWatchOutlastsFaultsOfTheServer(t *testing.T) {
	t.Parallel()
	// watch runs for an hour. The server recovers after half of it, and the renewal must then happen.
	watch := func(s *fakeServer, renewal *Renewal, connect Connector, wantMessage string) {
		old := s.installed()
		ctx, cancel := context.WithTimeout(s.t.Context(), time.Hour)
		defer cancel()
		renewal.Force = true
		require.NoError(s.t, renewal.Watch(ctx, connect, func(Result) {}))
		wantEqual(s.t, "renewed", !s.installed().Equal(old), true)
		s.wantMessage(wantMessage)
		wantEqual(s.t, "advises a new token", strings.Contains(strings.Join(s.messages, "\n"), "token"), false)
	}
	for message, status := range map[string]metav1.Status{
		"missing from the server's configuration": apierrors.NewUnauthorized("Unauthorized").ErrStatus,
		"no such signer":          apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no such signer")).ErrStatus,
		"self-renewal is on hold": apierrors.NewServiceUnavailable("self-renewal is on hold").ErrStatus,
	} {
		status.APIVersion, status.Kind = "v1", "Status"
		withServer(t, message, func(_ *testing.T, s *fakeServer) {
			s.direct = true
			s.succeeds(s.request())
			recovery, renewal := time.Now().Add(30*time.Minute), s.renewal()
			faulty := transportFunc(func(r *http.Request) (*http.Response, error) {
				if time.Now().After(recovery) {
					return s.RoundTrip(r)
				}
				w := httptest.NewRecorder()
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(int(status.Code))
				s.check(json.NewEncoder(w).Encode(status))
				return w.Result(), nil
			})
			renewal.Locate = func(saved caclient.Address) (*rest.Config, bool, error) {
				return &rest.Config{Host: saved.URL, Transport: faulty}, false, nil
			}
			watch(s, renewal, nil, message)
		})
	}
	withServer(t, "login", func(_ *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		recovery := time.Now().Add(30 * time.Minute)
		watch(s, s.renewal(), func(ctx context.Context) (*caclient.Client, error) {
			if time.Now().Before(recovery) {
				return nil, apierrors.NewUnauthorized("unknown login")
			}
			return s.connect(ctx)
		}, "unknown login")
	})
}

func TestWatchFollowsAnotherSigner(t *testing.T) {
	t.Parallel()
	withServer(t, "request", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		request := s.request()
		request.Signer, request.Duration = "example.com/other", 30*time.Minute
		time.AfterFunc(time.Minute, func() {
			_, err := request.Run(t.Context(), s.connect)
			s.check(err)
		})
		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Minute)
		defer cancel()
		var signers []string
		require.NoError(t, s.renewal().Watch(ctx, s.connect, func(r Result) { signers = append(signers, r.SignerName) }))
		wantEqual(t, "signers", signers, []string{DefaultSigner, request.Signer})
	})
}

func TestShortenedLifetimeIsNotInherited(t *testing.T) {
	t.Parallel()
	// check renews once under a mistyped maxDuration, and once after its correction.
	check := func(s *fakeServer, want time.Duration, renew func() Result) {
		s.update(func() { s.tamper = func(c *x509.Certificate) { c.NotAfter = time.Now().Add(90 * time.Minute) } })
		renew()
		s.wantMessage("shortened the lifetime")
		s.update(func() { s.tamper = nil })
		wantEqual(s.t, "lifetime", time.Until(renew().NotAfter).Round(time.Hour), want)
	}
	for requested, want := range map[time.Duration]time.Duration{0: 30 * time.Hour, 20 * time.Hour: 20 * time.Hour} {
		withServer(t, "login "+requested.String(), func(_ *testing.T, s *fakeServer) {
			request := s.request()
			request.Duration = requested
			s.succeeds(request)
			check(s, want, func() Result { return s.succeeds(&Renewal{Options: s.options(), Files: s.files, Force: true}) })
		})
	}
	for name, viaCSR := range map[string]bool{"kubeconfig renews itself": false, "kubeconfig logs in": true} {
		t.Run(name, func(t *testing.T) {
			s := newFakeServer(t)
			path, options := string(s.files)+".kubeconfig", s.options()
			_, err := User{Options: options}.Enroll(t.Context(), createToken(t, s, TokenRequest{
				Signer:     certificatesv1.KubeAPIServerClientSignerName,
				Kubeconfig: true, Template: &x509.CertificateRequest{Subject: pkix.Name{CommonName: "ada"}},
			}), path)
			require.NoError(t, err)
			options.ViaCSR = viaCSR
			check(s, 30*time.Hour, func() Result {
				result, err := (&KubeconfigRenewal{Renewal: Renewal{Options: options, Force: true}, Path: path}).Run(t.Context())
				require.NoError(t, err)
				return result
			})
		})
	}
}

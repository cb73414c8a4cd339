// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// createToken serves s over TLS, which fingerprints need, and creates a token.
func createToken(t *testing.T, s *fakeServer, request TokenRequest) Credentials {
	t.Helper()
	s.direct = true
	server := httptest.NewUnstartedServer(s)
	server.TLS = &tls.Config{ClientAuth: tls.RequestClientCert, MinVersion: tls.VersionTLS12}
	server.StartTLS()
	t.Cleanup(server.Close)
	client, err := caclient.New(t.Context(), caclient.Address{URL: server.URL, Roots: string(userfile.EncodeCertificates(server.Certificate()))}.Config(), "", s.report)
	require.NoError(t, err)
	request.Program, request.Report, request.TTL, request.SelfRenewal = "pinnace", s.report, time.Hour, true
	created, err := request.Run(t.Context(), client)
	require.NoError(t, err)
	token, err := enrollauth.ParseToken(created.Token)
	require.NoError(t, err)
	return Credentials{Token: token, Server: caclient.Address{URL: server.URL}, Fingerprints: created.Fingerprints}
}

func TestEnrollAndRenew(t *testing.T) {
	t.Parallel()
	s := newFakeServer(t)
	credentials := createToken(t, s, TokenRequest{Template: s.request().Template})
	s.wantMessage("will trust only the server's current certificate")
	request := Request{Options: s.options(), Files: s.files}
	enroll := func(request Request) error {
		_, err := request.Enroll(t.Context(), credentials)
		return err
	}
	require.NoError(t, enroll(request))
	wantEqual(t, "names", s.installed().DNSNames, []string{"web.test"})
	wantEqual(t, "saved address", s.files.Server().URL, credentials.Server.URL)
	first := s.installed()
	require.NoError(t, enroll(request))
	wantEqual(t, "certificate after repeating the command", s.installed().Raw, first.Raw)
	wantError(t, enroll(Request{Options: s.options(), Files: s.files + "2"}), "was already used at")

	renewal := s.renewal()
	renewal.Locate = func(saved caclient.Address) (*rest.Config, bool, error) { return saved.Config(), false, nil }
	renew := func() (Result, error) {
		return renewal.Run(t.Context(), func(context.Context) (*caclient.Client, error) {
			t.Error("the renewal used a login")
			return nil, caclient.ErrNoConfig
		})
	}
	for _, phase := range []pkiv1alpha1.KeyPhase{pkiv1alpha1.KeyActive, pkiv1alpha1.KeyRetiring} {
		s.update(func() { s.keys = []pkiv1alpha1.AuthorityKey{{Subject: "CN=web-ca", Phase: phase}} })
		result, err := renew()
		require.NoError(t, err)
		wantEqual(t, "renewed while the CA key is "+string(phase), result.Issued, phase == pkiv1alpha1.KeyRetiring)
	}
	s.update(func() { wantEqual(t, "CSRs", s.created, 0) })

	for rejection, want := range map[string]string{
		"certificate 01 is revoked": "is revoked, so it can no longer renew itself", "check the clock": "check the clock", "Unauthorized": "may have been retired",
	} {
		s.update(func() { s.rejection = rejection })
		_, err := renew()
		wantError(t, err, want)
	}
	s.update(func() { s.rejection = "Unauthorized" })
	wantError(t, enroll(request), "does not know token "+credentials.Token.Name)
}

func TestSelfRenewalNeedsTheKey(t *testing.T) {
	t.Parallel()
	withServer(t, "missing key", func(t *testing.T, s *fakeServer) {
		s.direct = true
		s.succeeds(s.request())
		wantEqual(t, "saved server", s.files.Server(), certfiles.Server{URL: "https://server.test"})
		require.NoError(t, os.Remove(s.files.Key()))
		renewal := s.renewal()
		renewal.Key.New = true
		renewal.Locate = func(caclient.Address) (*rest.Config, bool, error) { return &rest.Config{Transport: s}, false, nil }
		s.fails(renewal, "without its key, it can no longer renew itself")
	})
}

func TestKubeconfigEnrollAndRenew(t *testing.T) {
	t.Parallel()
	s := newFakeServer(t)
	path := string(s.files) + ".kubeconfig"
	credentials := createToken(t, s, TokenRequest{
		Signer: certificatesv1.KubeAPIServerClientSignerName, Kubeconfig: true,
		Template: &x509.CertificateRequest{Subject: pkix.Name{CommonName: "ada"}},
	})
	s.wantMessage("other machines cannot reach")
	user := User{Options: s.options()}

	// The key is kept after a failure, so that the same command can use the token again.
	s.update(func() { s.loginAs = "system:anonymous" })
	_, err := user.Enroll(t.Context(), credentials, path)
	wantError(t, err, "run the same command again")
	s.update(func() { s.loginAs = "" })
	first, err := user.Enroll(t.Context(), credentials, path)
	require.NoError(t, err)
	repeated, err := user.Enroll(t.Context(), credentials, path)
	require.NoError(t, err)
	wantEqual(t, "certificate after repeating the command", repeated.SerialNumber, first.SerialNumber)

	renewal := &KubeconfigRenewal{Renewal: Renewal{Options: s.options(), Force: true}, Path: path}
	renewed, err := renewal.Run(t.Context())
	require.NoError(t, err)
	stored, err := renewal.Run(t.Context())
	require.NoError(t, err)
	if renewed.SerialNumber == first.SerialNumber || stored.SerialNumber != renewed.SerialNumber || stored.Issued {
		t.Errorf("enrolled with %+v, renewed to %+v, and then read %+v", first, renewed, stored)
	}
	// The login still works, but must not hide the fault.
	s.update(func() { s.rejection = "check the clock" })
	_, err = renewal.Run(t.Context())
	wantError(t, err, "check the clock")
	s.update(func() { s.rejection = "certificate 01 is revoked" })
	wantError(t, renewal.Watch(t.Context(), func(Result) {}), "kubeconfig enroll")
}

func TestMergeRoots(t *testing.T) {
	t.Parallel()
	pem := func(name string) string { return string(userfile.EncodeCertificates(newCA(t, name).Root())) }
	corporate, first, second := pem("corporate"), pem("web-ca"), pem("web-ca-2")
	for _, test := range []struct{ stored, current, want string }{
		{corporate + first, first, corporate + first},
		{corporate + first, first + second, corporate + first + second},
		{first + corporate + second, second, corporate + second},
	} {
		roots, changed := mergeRoots(test.stored, test.current)
		wantEqual(t, "roots", string(userfile.EncodeCertificates(roots...)), test.want)
		wantEqual(t, "changed", changed, test.want != test.stored)
	}
}

func TestReplaceData(t *testing.T) {
	t.Parallel()
	// The encoding of "old" is b2xk, with which the other value starts.
	got, err := new(KubeconfigRenewal).newTarget().replaceData([]byte(`{"a": "b2xk", "b": "b2xkZXI="} # b`), []byte("old"), []byte("new"))
	require.NoError(t, err)
	wantEqual(t, "content", string(got), `{"a": "bmV3", "b": "b2xkZXI="} # b`)
	_, err = new(KubeconfigRenewal).newTarget().replaceData(got, []byte("old"), nil)
	wantError(t, err, "has changed")
}

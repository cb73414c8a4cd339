// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// fakeServer is an in-memory API server that signs approved CSRs for any signer. It is also an http.RoundTripper, so
// that it can be used with synctest's fake clock.
type fakeServer struct {
	gracePeriod time.Duration
	t           *testing.T
	files       certfiles.Set

	mu sync.Mutex
	ca certs.CA
	// roots is the trust bundle of DefaultSigner. rootsChanged is closed when it changes.
	roots        []*x509.Certificate
	rootsChanged chan struct{}
	csrs         map[string]*certificatesv1.CertificateSigningRequest
	created      int
	records      []pkiv1alpha1.IssuedCertificate
	revoked      []string
	refusal      *certificatesv1.CertificateSigningRequestCondition
	tamper       func(*x509.Certificate)
	// loginAs, if set, overrides the user name in a SelfSubjectReview.
	loginAs string
	// direct makes the server accept CertificateIssuances, whose certificates renew themselves. Otherwise it lacks that kind.
	direct bool
	token  *pkiv1alpha1.EnrollmentToken
	// declined, if set, is the cause of a 403 response to every CertificateIssuance.
	declined *metav1.StatusCause
	// rejection, if set, is the message of a 401 response to every request with a bearer token.
	rejection string
	keys      []pkiv1alpha1.AuthorityKey
	messages  []string
}

func newFakeServer(t *testing.T) *fakeServer {
	s := &fakeServer{
		t: t, files: certfiles.Set(filepath.Join(t.TempDir(), "web")), ca: newCA(t, "web-ca"),
		csrs: map[string]*certificatesv1.CertificateSigningRequest{}, rootsChanged: make(chan struct{}),
	}
	s.roots = s.ca.Chain
	return s
}

func withServer(t *testing.T, name string, test func(*testing.T, *fakeServer)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) { test(t, newFakeServer(t)) })
	})
}

func newCA(t *testing.T, name string) certs.CA {
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot(name, time.Now(), 0), key)
	require.NoError(t, err)
	return ca
}

func (s *fakeServer) connect(ctx context.Context) (*caclient.Client, error) {
	return caclient.New(ctx, &rest.Config{Host: "https://server.test", Transport: s}, "", s.report)
}

func (s *fakeServer) RoundTrip(r *http.Request) (*http.Response, error) {
	// Block list and watch requests for CSRs, so that the client has to poll.
	if r.Method == http.MethodGet && path.Base(r.URL.Path) == "certificatesigningrequests" {
		<-r.Context().Done()
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	recorder, expired := httptest.NewRecorder(), false
	if proof, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); found {
		_, _ = enrollauth.VerifyProof(proof, r, func(c *x509.Certificate) bool {
			expired = time.Now().After(c.NotAfter.Add(s.gracePeriod))
			return false
		})
	}
	if expired {
		recorder.WriteHeader(http.StatusUnauthorized)
	} else {
		s.ServeHTTP(recorder, r)
	}
	response := recorder.Result()
	if r.URL.Query().Has("watch") {
		s.mu.Lock()
		defer s.mu.Unlock()
		changed := s.rootsChanged
		body, events := io.Pipe()
		response.Body = body
		go func() {
			defer events.Close()
			select {
			case <-changed:
			case <-r.Context().Done():
			}
		}()
	}
	return response, nil
}

func (s *fakeServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	if s.rejection != "" && r.Header.Get("Authorization") != "" {
		w.WriteHeader(http.StatusUnauthorized)
		_ = json.NewEncoder(w).Encode(metav1.Status{
			APIVersion: "v1", Kind: "Status", Status: metav1.StatusFailure,
			Code: http.StatusUnauthorized, Reason: metav1.StatusReasonUnauthorized, Message: s.rejection,
		})
		return
	}
	if s.declined != nil && path.Base(r.URL.Path) == "certificateissuances" {
		w.WriteHeader(http.StatusForbidden)
		_ = json.NewEncoder(w).Encode(metav1.Status{
			APIVersion: "v1", Kind: "Status", Status: metav1.StatusFailure,
			Code: http.StatusForbidden, Reason: metav1.StatusReasonForbidden, Details: &metav1.StatusDetails{Causes: []metav1.StatusCause{*s.declined}},
		})
		return
	}
	object := s.handle(r)
	if object == nil {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	_ = json.NewEncoder(w).Encode(object)
}

func (s *fakeServer) handle(r *http.Request) any {
	parent, name := path.Base(path.Dir(r.URL.Path)), path.Base(r.URL.Path)
	switch {
	case name == "apis":
		return metav1.APIGroupList{Groups: []metav1.APIGroup{{Name: certificatesv1.GroupName}, {Name: pkiv1alpha1.GroupName}}}
	case name == "clustertrustbundles":
		list := certificatesv1.ClusterTrustBundleList{ResourceVersion: "1"}
		if len(s.roots) > 0 {
			spec := certificatesv1.ClusterTrustBundleSpec{SignerName: DefaultSigner, TrustBundle: string(userfile.EncodeCertificates(s.roots...))}
			list.Items = []certificatesv1.ClusterTrustBundle{{Spec: spec}}
		}
		return list
	case name == "certificatesigningrequests" && r.Method == http.MethodPost:
		csr := &certificatesv1.CertificateSigningRequest{}
		s.check(json.NewDecoder(r.Body).Decode(csr))
		s.created++
		csr.UID, s.csrs[csr.Name] = types.UID(fmt.Sprint(s.created)), csr
		if s.refusal != nil {
			csr.Status.Conditions = append(csr.Status.Conditions, *s.refusal)
		}
		return csr
	case name == "certificateissuances" && s.direct:
		return s.issue(r)
	case name == "enrollmenttokens":
		s.check(json.NewDecoder(r.Body).Decode(&s.token))
		return s.token
	case parent == "enrollmenttokens":
		return s.token
	case name == "approval":
		return s.sign(s.csrs[parent])
	case parent == "certificatesigningrequests" && s.csrs[name] != nil:
		return s.csrs[name]
	case name == "issuedcertificates":
		return pkiv1alpha1.IssuedCertificateList{Items: s.records}
	case parent == "issuedcertificates":
		if i := slices.IndexFunc(s.records, func(record pkiv1alpha1.IssuedCertificate) bool { return record.Name == name }); i >= 0 {
			return s.records[i]
		}
	case parent == "certificaterevocations" && slices.Contains(s.revoked, strings.Split(name, ".")[0]):
		return pkiv1alpha1.CertificateRevocation{CreationTimestamp: metav1.Now()}
	case name == "certificateauthorities":
		return pkiv1alpha1.CertificateAuthorityList{Items: []pkiv1alpha1.CertificateAuthority{{Status: pkiv1alpha1.CertificateAuthorityStatus{Keys: s.keys}}}}
	case name == "selfsubjectreviews":
		review := authenticationv1.SelfSubjectReview{}
		review.Status.UserInfo.Username = s.loginAs
		if s.loginAs == "" {
			review.Status.UserInfo.Username = r.TLS.PeerCertificates[0].Subject.CommonName
		}
		return review
	}
	return nil
}

// check reports an error without stopping the test, so it is safe to call from any goroutine.
func (s *fakeServer) check(err error) {
	if err != nil {
		s.t.Error(err)
	}
}

func (s *fakeServer) sign(csr *certificatesv1.CertificateSigningRequest) *certificatesv1.CertificateSigningRequest {
	request, err := userfile.CertificateRequest(csr.Spec.Request)
	s.check(err)
	lifetime := time.Duration(ptr.Deref(csr.Spec.ExpirationSeconds, 30*3600)) * time.Second
	template := &x509.Certificate{
		RawSubject: request.RawSubject, DNSNames: request.DNSNames, IPAddresses: request.IPAddresses,
		NotBefore: time.Now(), NotAfter: time.Now().Add(lifetime), PublicKey: request.PublicKey,
	}
	for _, usage := range csr.Spec.Usages {
		if bit := slices.Index(keyUsages(), usage); bit >= 0 {
			template.KeyUsage |= 1 << bit
		} else {
			template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsage(slices.Index(extendedUsages(), usage)))
		}
	}
	if s.tamper != nil {
		s.tamper(template)
	}
	certificate, err := s.ca.Issue(template, template.PublicKey, nil)
	s.check(err)
	csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: "True"}}
	csr.Status.Certificate = userfile.EncodeCertificates(certificate)
	record := pkiv1alpha1.IssuedCertificate{Name: certs.RecordNames(certificate)[0]}
	record.Spec.SignerName, record.Spec.Certificate, record.Spec.Request.UID = csr.Spec.SignerName, certificate.Raw, csr.UID
	s.records = append(s.records, record)
	return csr
}

func (s *fakeServer) issue(r *http.Request) (issuance pkiv1alpha1.CertificateIssuance) {
	s.check(json.NewDecoder(r.Body).Decode(&issuance))
	if r.URL.Query().Has("dryRun") {
		return issuance
	}
	spec := issuance.Spec
	csr := s.sign(&certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{
		Request: spec.Request, SignerName: spec.SignerName, Usages: spec.Usages, ExpirationSeconds: spec.ExpirationSeconds,
	}})
	record := &s.records[len(s.records)-1]
	record.Spec.SelfRenewal = &pkiv1alpha1.SelfRenewal{}
	if strings.Contains(r.Header.Get("Authorization"), enrollauth.TokenPrefix) {
		s.token.Status = pkiv1alpha1.EnrollmentTokenStatus{UseTime: new(metav1.Now()), SerialNumber: record.Name}
	}
	issuance.Status = pkiv1alpha1.CertificateIssuanceStatus{Certificate: csr.Status.Certificate, SelfRenewal: true}
	return issuance
}

func (s *fakeServer) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

func (s *fakeServer) publish(roots ...*x509.Certificate) {
	s.update(func() {
		close(s.rootsChanged)
		s.roots, s.rootsChanged = roots, make(chan struct{})
	})
}

func (s *fakeServer) revokeInstalled() {
	serial := certs.Serial(s.installed().SerialNumber)
	s.update(func() { s.revoked = append(s.revoked, serial) })
}

func (s *fakeServer) report(format string, args ...any) {
	s.update(func() { s.messages = append(s.messages, fmt.Sprintf(format, args...)) })
}

func (s *fakeServer) options() Options {
	return Options{Approve: true, Program: "pinnace", Report: s.report}
}

func (s *fakeServer) request() Request {
	template, err := Names{DNS: []string{"web.test"}}.Template()
	require.NoError(s.t, err)
	return Request{Options: s.options(), Files: s.files, Template: template}
}

func (s *fakeServer) renewal() *Renewal { return &Renewal{Options: s.options(), Files: s.files} }

type command interface {
	Run(context.Context, Connector) (Result, error)
}

func (s *fakeServer) succeeds(c command) Result {
	s.t.Helper()
	result, err := c.Run(s.t.Context(), s.connect)
	require.NoError(s.t, err)
	return result
}

// fails runs a command with a timeout of one minute, and checks that it returns the expected error.
func (s *fakeServer) fails(c command, want string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	_, err := c.Run(ctx, s.connect)
	wantError(s.t, err, want)
}

// installed reads the certificate file, checks that it matches the key file, and returns the certificate.
func (s *fakeServer) installed() *x509.Certificate {
	s.t.Helper()
	pair, err := userfile.ReadKeyPair(s.files.Certificate(), s.files.Key())
	require.NoError(s.t, err)
	return pair.Leaf
}

func (s *fakeServer) wantRoots(want ...string) {
	s.t.Helper()
	roots, err := certfiles.ReadCertificates(s.files.Roots())
	require.NoError(s.t, err)
	var got []string
	for _, root := range roots {
		got = append(got, root.Subject.CommonName)
	}
	wantEqual(s.t, "roots", got, want)
}

func (s *fakeServer) wantMessage(want string) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := strings.Join(s.messages, "\n"); !strings.Contains(got, want) {
		s.t.Errorf("the messages lack %q:\n%s", want, got)
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one with %q", err, want)
	}
}

func wantEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

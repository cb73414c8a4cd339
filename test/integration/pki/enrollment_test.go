// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/json"
	"encoding/pem"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	deviceSigner   = "example.com/device"
	renewingSigner = "example.com/renewing"
	slowSigner     = "example.com/slow"

	enrollmentSigners = `
authorities: [{name: devices}, {name: leaked}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- signerName: example.com/device
  authority: devices
  extensions: [1.2.3.4]
  rules: [{name: creator, expression: "request.username != 'mallory' && !request.username.startsWith('pinnace:')"}]
- {signerName: example.com/slow, authority: devices, minDuration: 2h}
- {signerName: example.com/leaked, authority: leaked}
- {signerName: example.com/renewing, authority: devices, extensions: [1.2.3.4], selfRenewal: true}
`
)

type (
	tokenSpec = pkiv1alpha1.EnrollmentTokenSpec
	usages    = []certificatesv1.KeyUsage
)

// order is what a machine requests.
type order struct {
	signer, subject string
	sans            []string
	usages          usages
	seconds         *int32
	extension       bool
	crlURL          string
	dryRun          bool
	// key is generated if it is nil.
	key crypto.Signer
}

func webOrder() order {
	return order{signer: deviceSigner, subject: "CN=web.test", sans: []string{"DNS:web.test", "IP:10.0.0.1"}, usages: usages{"digital signature", "server auth"}}
}

func (o order) with(change func(*order)) order {
	change(&o)
	return o
}

// machine has a certificate, and remembers how it got it.
type machine struct {
	credential
	order order
}

// encode returns the PKCS #10 request.
func (o order) encode(t *testing.T) []byte {
	t.Helper()
	template, err := enrollauth.RequestTemplate(o.subject, o.sans)
	require.NoError(t, err)
	if o.extension {
		template.ExtraExtensions = append(template.ExtraExtensions, pkix.Extension{Id: asn1.ObjectIdentifier{1, 2, 3, 4}, Value: asn1.NullBytes})
	}
	if o.crlURL != "" {
		value := []byte(o.crlURL)
		for _, tag := range []byte{0x86, 0xa0, 0xa0, 0x30, 0x30} { // RFC 5280, section 4.2.1.13, from the inside
			value = append([]byte{tag, byte(len(value))}, value...)
		}
		template.ExtraExtensions = append(template.ExtraExtensions, pkix.Extension{Id: asn1.ObjectIdentifier{2, 5, 29, 31}, Value: value})
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, o.key)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
}

func (s server) request(t *testing.T, o order) (machine, error) {
	t.Helper()
	if o.key == nil {
		o.key = generateKey(t)
	}
	var options metav1.CreateOptions
	if o.dryRun {
		options.DryRun = []string{metav1.DryRunAll}
	}
	issued, err := s.pki.CertificateIssuances().Create(t.Context(), &pkiv1alpha1.CertificateIssuance{Spec: pkiv1alpha1.CertificateIssuanceSpec{
		Request: o.encode(t), SignerName: o.signer, Usages: o.usages, ExpirationSeconds: o.seconds,
	}}, options)
	if err != nil || o.dryRun {
		return machine{}, err
	}
	keyPEM, err := certs.EncodeKey(o.key, certs.PKCS8)
	require.NoError(t, err)
	return machine{newCredential(t, issued.Status.Certificate, keyPEM), o}, nil
}

func (s server) mustRequest(t *testing.T, o order) machine {
	t.Helper()
	m, err := s.request(t, o)
	require.NoError(t, err)
	return m
}

func generateKey(t *testing.T) crypto.Signer {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	return key
}

func newToken(o order) (enrollauth.Token, *pkiv1alpha1.EnrollmentToken) {
	secret := enrollauth.NewToken(ts.UniqueName("token"))
	return secret, &pkiv1alpha1.EnrollmentToken{
		APIVersion: "pki.pinnace.dev/v1alpha1", Kind: "EnrollmentToken", Name: secret.Name,
		Spec: tokenSpec{
			SecretHash: secret.Hash(), ExpirationTime: metav1.NewTime(time.Now().Add(time.Hour)),
			SignerName: o.signer, Subject: o.subject, SubjectAltNames: o.sans, Usages: o.usages, ExpirationSeconds: o.seconds, SelfRenewal: true,
		},
	}
}

func (s server) createToken(t *testing.T, o order) enrollauth.Token {
	t.Helper()
	secret, token := newToken(o)
	_, err := s.pki.EnrollmentTokens().Create(t.Context(), token, metav1.CreateOptions{})
	require.NoError(t, err)
	return secret
}

func (s server) withToken(token enrollauth.Token) server {
	config := rest.AnonymousClientConfig(s.config)
	config.BearerToken = token.Bearer()
	return connect(config)
}

func (s server) as(name string, groups ...string) server {
	config := rest.CopyConfig(s.config)
	config.Impersonate = rest.ImpersonationConfig{UserName: name, Groups: groups}
	return connect(config)
}

func (s server) enroll(t *testing.T, o order) machine {
	t.Helper()
	return s.withToken(s.createToken(t, o)).mustRequest(t, o)
}

func wantStatus(t *testing.T, err error, code int32, part string) {
	t.Helper()
	if status, ok := errors.AsType[*apierrors.StatusError](err); !ok || status.Status().Code != code || !strings.Contains(err.Error(), part) {
		t.Errorf("got %v, want %d with %q", err, code, part)
	}
}

func TestEnrollment(t *testing.T) {
	t.Parallel()
	dir, auditLog, signers := t.TempDir(), filepath.Join(t.TempDir(), "audit.log"), signersFlag(t, enrollmentSigners)
	s := start(t, &envtest.Environment{DataDir: dir, Args: []string{signers, "--anonymous-auth=false", "--audit-log-path=" + auditLog}})
	for name, test := range map[string]func(*testing.T, server){
		"token yields one certificate": testTokenYieldsOneCertificate,
		"token ends":                   testTokenEnds,
		"token validation":             testTokenValidation,
		"token needs approval rights":  testTokenNeedsApprovalRights,
		"holders have no login":        testHoldersHaveNoLogin,
		"audit":                        func(t *testing.T, s server) { testAudit(t, s, auditLog) },
		"renewal gains nothing":        testRenewalGainsNothing,
		"renewal needs a grant": func(t *testing.T, s server) {
			testRenewalNeedsAGrant(t, s, strings.TrimPrefix(signers, "--signers-config="))
		},
		"revocation reaches renewals": testRevocationReachesRenewals,
		"latest record lost":          testLatestRecordLost,
		"superseded":                  testSuperseded,
		"expired ancestor":            func(t *testing.T, s server) { testExpiredAncestor(t, s, dir) },
		"replaced CA key":             testReplacedCAKey,
	} {
		t.Run(name, func(t *testing.T) { test(t, s) })
	}
	t.Run("first contact and rotation", func(t *testing.T) { testFirstContact(t, s) })
}

func testTokenYieldsOneCertificate(t *testing.T, s server) {
	o := webOrder().with(func(o *order) { o.seconds, o.key = new(int32(3600)), generateKey(t) })
	secret := s.createToken(t, o)
	holder := s.withToken(secret)
	for _, refused := range []struct {
		want   string
		change func(*order)
	}{
		{"is for signer", func(o *order) { o.signer = renewingSigner }},
		{"needs exactly", func(o *order) { o.subject = "CN=web.test,O=admins" }},
		{"needs exactly", func(o *order) { o.sans = []string{"DNS:web.test", "IP:10.0.0.1", "DNS:other.test"} }},
		{"needs exactly", func(o *order) { o.sans = nil }},
		{"only the usages", func(o *order) { o.usages = usages{"digital signature", "client auth"} }},
		{"requested extensions", func(o *order) { o.extension = true }},
	} {
		_, err := holder.request(t, o.with(refused.change))
		wantStatus(t, err, http.StatusForbidden, refused.want)
	}
	holder.mustRequest(t, o.with(func(o *order) { o.dryRun = true }))

	first := holder.mustRequest(t, o.with(func(o *order) { o.seconds = nil }))
	if got := first.NotAfter.Sub(first.NotBefore); got != 65*time.Minute {
		t.Errorf("the certificate is valid for %s, want the token's hour and the backdating", got)
	}
	if repeated := holder.mustRequest(t, o); !bytes.Equal(repeated.certPEM, first.certPEM) {
		t.Error("repeating the request with the same key returned another certificate")
	}
	// Not even an administrator can make the token unused.
	token, err := s.pki.EnrollmentTokens().Patch(t.Context(), secret.Name, types.MergePatchType, []byte(`{"status":null}`), metav1.PatchOptions{})
	require.NoError(t, err)
	if token.Status.SerialNumber != first.serial() || token.Status.Creator.Username == "" {
		t.Errorf("got status %+v, want serial number %s and a creator", token.Status, first.serial())
	}
	_, err = holder.request(t, o.with(func(o *order) { o.key = nil }))
	wantStatus(t, err, http.StatusUnauthorized, "already used")
	s.mustRevoke(t, first.credential)
	_, err = holder.request(t, o)
	wantStatus(t, err, http.StatusUnauthorized, "already used")

	short := o.with(func(o *order) { o.signer, o.key = slowSigner, nil })
	_, err = s.withToken(s.createToken(t, short)).request(t, short)
	wantStatus(t, err, http.StatusForbidden, "minDuration")
}

func testTokenEnds(t *testing.T, s server) {
	secret := s.createToken(t, webOrder())
	s.withToken(enrollauth.NewToken(secret.Name)).wantUnauthorized(t)
	require.NoError(t, s.withToken(secret).login(t.Context()))
	require.NoError(t, s.pki.EnrollmentTokens().Delete(t.Context(), secret.Name, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationForeground)}))
	_, err := s.withToken(secret).request(t, webOrder())
	wantStatus(t, err, http.StatusUnauthorized, "")

	require.Eventually(t, func() (err error) { // on a busy machine, the token can expire before it is created
		var token *pkiv1alpha1.EnrollmentToken
		secret, token = newToken(webOrder())
		token.Spec.ExpirationTime = metav1.NewTime(time.Now().Add(2 * time.Second))
		_, err = s.pki.EnrollmentTokens().Create(t.Context(), token, metav1.CreateOptions{})
		return err
	})
	s.withToken(secret).awaitUnauthorized(t)
	_, err = s.withToken(secret).request(t, webOrder())
	wantStatus(t, err, http.StatusUnauthorized, "expired at")
}

func testTokenValidation(t *testing.T, s server) {
	type token = pkiv1alpha1.EnrollmentToken
	for want, change := range map[string]func(*token){
		"metadata.name":            func(t *token) { t.Name = "a.b" },
		"metadata.finalizers":      func(t *token) { t.Finalizers = []string{"example.com/keep"} },
		"spec.secretHash":          func(t *token) { t.Spec.SecretHash = "" },
		"within 30 days":           func(t *token) { t.Spec.ExpirationTime = metav1.NewTime(time.Now().AddDate(0, 0, 31)) },
		"spec.expirationTime":      func(t *token) { t.Spec.ExpirationTime = metav1.NewTime(time.Now().Add(-time.Hour)) },
		"does not run that signer": func(t *token) { t.Spec.SignerName = externalSigner },
		"group system:masters":     func(t *token) { t.Spec.Subject = `CN=ada,2.5.4.10=system\3Amasters` },
		"spec.subjectAltNames[0]":  func(t *token) { t.Spec.SubjectAltNames = []string{"web.test"} },
		"set subject or":           func(t *token) { t.Spec.Subject, t.Spec.SubjectAltNames = "", nil },
		"a CA certificate":         func(t *token) { t.Spec.Usages = usages{"cert sign"} },
		"spec.expirationSeconds":   func(t *token) { t.Spec.ExpirationSeconds = new(int32(1)) },
	} {
		_, invalid := newToken(webOrder())
		change(invalid)
		_, err := s.pki.EnrollmentTokens().Create(t.Context(), invalid, metav1.CreateOptions{})
		wantStatus(t, err, http.StatusUnprocessableEntity, want)
	}
	name := s.createToken(t, webOrder()).Name
	_, err := s.pki.EnrollmentTokens().Patch(t.Context(), name, types.MergePatchType, []byte(`{"spec":{"subject":"CN=other"}}`), metav1.PatchOptions{})
	wantStatus(t, err, http.StatusUnprocessableEntity, "is immutable")
	table, err := s.pki.RESTClient().Get().Resource("enrollmenttokens").Name(name).SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").DoRaw(t.Context())
	require.NoError(t, err)
	wantMessages(t, string(table), `"CN=web.test","DNS:web.test,IP:10.0.0.1","example.com/device"`, `"Unused"`)
}

func testTokenNeedsApprovalRights(t *testing.T, s server) {
	// This user may do anything in pki.pinnace.dev, but may not approve.
	writer := s.revoker(t, deviceSigner)
	secret, token := newToken(webOrder())
	token.Status.Creator.Username = "other-user"
	body, err := json.Marshal(token)
	require.NoError(t, err)
	_, err = writer.pki.EnrollmentTokens().Create(t.Context(), token, metav1.CreateOptions{})
	wantStatus(t, err, http.StatusForbidden, "may not approve")
	_, err = writer.pki.EnrollmentTokens().Patch(t.Context(), token.Name, types.ApplyPatchType, body, metav1.PatchOptions{FieldManager: "test"})
	wantStatus(t, err, http.StatusForbidden, "may not approve")

	_, err = s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name: "mallory", RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "pinnace:enrollment-token-issuer"},
		Subjects: []rbacv1.Subject{{Kind: "User", Name: "mallory"}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	require.Eventually(t, func() error {
		_, err := s.as("mallory").pki.EnrollmentTokens().Create(t.Context(), token, metav1.CreateOptions{})
		return err
	})
	_, err = s.withToken(secret).request(t, webOrder())
	wantStatus(t, err, http.StatusForbidden, `rule "creator"`)
}

func testHoldersHaveNoLogin(t *testing.T, s server) {
	const group = "/apis/pki.pinnace.dev/v1alpha1/"
	secret, other := s.createToken(t, webOrder()), s.enroll(t, webOrder())
	own := s.withToken(secret).mustRequest(t, webOrder())
	tokenUser, certificateUser := "pinnace:enrollment-token:"+secret.Name, "pinnace:certificate-holder:"+own.serial()
	_, err := s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name: "holders", RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "cluster-admin"},
		Subjects: []rbacv1.Subject{{Kind: "User", Name: tokenUser}, {Kind: "User", Name: certificateUser}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	// Someone with a holder's name is an ordinary user, whom the signer's rule sees instead of the token's creator.
	require.Eventually(t, func() error { _, err := s.as(tokenUser).get(t, "/api/v1/secrets"); return err })
	_, err = s.as(certificateUser).request(t, webOrder())
	wantStatus(t, err, http.StatusForbidden, `rule "creator"`)

	for isToken, holder := range map[bool]server{true: s.withToken(secret), false: s.withKeyOf(own)} {
		for path, allowed := range map[string]bool{
			"/apis": true, "/apis/certificates.k8s.io/v1/clustertrustbundles": true, group + "certificateauthorities/devices/crl": true,
			group + "issuedcertificates/" + own.serial(): true, group + "enrollmenttokens/" + secret.Name: isToken,
			group + "issuedcertificates/" + other.serial(): false, group + "enrollmenttokens/other": false,
			group + "issuedcertificates": false, group + "enrollmenttokens": false, "/api/v1/secrets": false, "/metrics": false,
		} {
			if _, err := holder.get(t, path); (allowed && err != nil) || (!allowed && !apierrors.IsForbidden(err)) {
				t.Errorf("GET %s with a token (%t): got %v, want allowed = %t", path, isToken, err, allowed)
			}
		}
		holder.as("ada").wantUnauthorized(t)
	}
	review, err := s.kube.AuthenticationV1().TokenReviews().Create(t.Context(),
		&authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: secret.Bearer()}}, metav1.CreateOptions{})
	if err != nil || review.Status.Authenticated {
		t.Errorf("TokenReview: got %+v, %v; want unauthenticated", review.Status, err)
	}
}

func testAudit(t *testing.T, s server, auditLog string) {
	secret := s.createToken(t, webOrder())
	issued := s.withToken(secret).mustRequest(t, webOrder())
	s.mustRenew(t, issued)
	require.Eventually(t, func() error {
		log := string(readFile(t, auditLog))
		if strings.Contains(log, secret.Secret) || strings.Contains(log, enrollauth.ProofPrefix) {
			t.Fatal("the audit log has a credential")
		}
		if !strings.Contains(log, "pinnace:enrollment-token:"+secret.Name) || !strings.Contains(log, "pinnace:certificate-holder:"+issued.serial()) {
			return errors.New("the audit log lacks the holders")
		}
		return nil
	})
}

func testFirstContact(t *testing.T, s server) {
	roots, err := cert.ParseCertsPEM(s.config.CAData)
	require.NoError(t, err)
	known := enrollauth.Server{URL: s.config.Host, Roots: roots}
	pins, _, err := known.Pins(t.Context())
	require.NoError(t, err)
	require.NoError(t, ts.DiffError([]string{"sha256:" + enrollauth.Fingerprint(roots[0])}, pins))
	if _, err := known.Discover(t.Context(), []string{strings.Repeat("0", 64)}); err == nil {
		t.Error("a wrong fingerprint was accepted")
	}

	s.patchAuthority(t, "pinnace", rotateLater, s.awaitKeys(t, "pinnace", active)[0].ID)
	s.awaitKeys(t, "pinnace", active, pending)
	discovered, err := enrollauth.Server{URL: s.config.Host}.Discover(t.Context(), pins)
	require.NoError(t, err)
	followed, err := known.CurrentRoots(t.Context())
	require.NoError(t, err)
	if len(discovered) != 2 || !slices.EqualFunc(discovered, followed, (*x509.Certificate).Equal) {
		t.Errorf("discovered %d roots and followed %d, want both roots of the rotation", len(discovered), len(followed))
	}
}

func TestEnrollmentOnReplicas(t *testing.T) {
	t.Parallel()
	replicas, _ := startReplicas(t)
	s, o := replicas[0], webOrder().with(func(o *order) { o.signer = servingSigner })
	s.awaitKeys(t, "pinnace-serving", active)

	secret, results := s.createToken(t, o), make([]machine, 8)
	var wg sync.WaitGroup
	for i := range results {
		wg.Go(func() {
			var err error
			if results[i], err = replicas[i%2].withToken(secret).request(t, o); err != nil {
				wantStatus(t, err, http.StatusUnauthorized, "already used")
			}
		})
	}
	wg.Wait()
	results = slices.DeleteFunc(results, func(m machine) bool { return m.Certificate == nil })
	if records := s.records(t, ""); len(results) != 1 || len(records) != 1 {
		t.Fatalf("one token yielded %d certificates and %d records", len(results), len(records))
	}

	// Each replica renews the latest certificate again and again, while the first one is revoked.
	chains := make([][]machine, len(replicas))
	for i, replica := range replicas {
		chains[i] = []machine{replica.mustRenew(t, results[0])}
	}
	for i, replica := range replicas {
		wg.Go(func() {
			for range 30 {
				next, err := replica.renew(t, chains[i][len(chains[i])-1])
				if err != nil {
					wantStatus(t, err, http.StatusUnauthorized, "revoked")
					return
				}
				chains[i] = append(chains[i], next)
			}
		})
	}
	_, err := s.revoke(t, spec{SerialNumber: results[0].serial()})
	wg.Wait()
	require.NoError(t, err)
	crl := replicas[1].crls(t, "pinnace-serving")
	for _, renewal := range slices.Concat(chains...) {
		replicas[1].wantNoRenewal(t, renewal, http.StatusUnauthorized, "revoked")
		if !onCRL(t, crl, renewal.credential) {
			t.Errorf("the CRL lacks the renewal %s", renewal.serial())
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"crypto/ecdh"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/internal/testing/acmeclient"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const acmeURL = "https://acme.test/acme"

// acmeListeners sends each request to the next of some listeners.
type acmeListeners struct {
	addresses []string
	requests  atomic.Int64
}

// flags returns those of a server with another listener.
func (l *acmeListeners) flags(t *testing.T) []string {
	port, err := kube.HoldPort()
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, port.Close()) })
	l.addresses = append(l.addresses, fmt.Sprint("127.0.0.1:", port.Number))
	return []string{"--acme-url=" + acmeURL, "--acme-address=" + l.addresses[len(l.addresses)-1]}
}

// client does not verify the listener. The tests with other programs do.
func (l *acmeListeners) client() *acmeclient.Client {
	return acmeclient.New(&http.Client{Timeout: ts.Timeout, Transport: &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, l.addresses[int(l.requests.Add(1))%len(l.addresses)])
		},
	}}, acmeURL)
}

type acmeCredential struct {
	name   string
	secret []byte
}

func (s server) tryACMECredential(t *testing.T, spec pkiv1alpha1.ACMECredentialSpec) (acmeCredential, error) {
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	require.NoError(t, err)
	spec.CreatorKey = key.PublicKey().Bytes()
	if spec.ExpirationTime.IsZero() {
		spec.ExpirationTime = metav1.NewTime(time.Now().Add(time.Hour))
	}
	created, err := s.pki.ACMECredentials().Create(t.Context(),
		&pkiv1alpha1.ACMECredential{GenerateName: "test-", Spec: spec}, metav1.CreateOptions{})
	if err != nil {
		return acmeCredential{}, err
	}
	secret, err := acmecred.Secret(key, created.Status.ServerKey, created.UID)
	return acmeCredential{created.Name, secret}, err
}

func webCredential() pkiv1alpha1.ACMECredentialSpec {
	return pkiv1alpha1.ACMECredentialSpec{SignerName: servingSigner, Names: []string{"web.test", "*.web.test", "10.0.0.0/8"}}
}

func (s server) newAccount(t *testing.T, l *acmeListeners, spec pkiv1alpha1.ACMECredentialSpec) (*acmeclient.Client, acmeCredential) {
	t.Helper()
	credential, err := s.tryACMECredential(t, spec)
	require.NoError(t, err)
	c := l.client()
	require.NoError(t, c.Register(t.Context(), credential.name, credential.secret))
	return c, credential
}

func (o order) der(t *testing.T) []byte {
	if o.key == nil {
		o.key = generateKey(t)
	}
	block, _ := pem.Decode(o.encode(t))
	return block.Bytes
}

func viaACME(t *testing.T, c *acmeclient.Client, o order) (machine, error) {
	if o.key == nil {
		o.key = generateKey(t)
	}
	var names []string
	for _, san := range o.sans {
		_, name, _ := strings.Cut(san, ":")
		names = append(names, name)
	}
	chain, err := c.Obtain(t.Context(), o.der(t), names...)
	if err != nil {
		return machine{}, err
	}
	keyPEM, err := certs.EncodeKey(o.key, certs.PKCS8)
	require.NoError(t, err)
	return machine{newCredential(t, chain, keyPEM), o}, nil
}

func mustOrder(t *testing.T, c *acmeclient.Client) machine {
	t.Helper()
	m, err := viaACME(t, c, webOrder())
	require.NoError(t, err)
	return m
}

func wantProblem(t *testing.T, err error, kind, detail string) {
	t.Helper()
	p, ok := errors.AsType[*acmeclient.Problem](err)
	if !ok || p.Type != "urn:ietf:params:acme:error:"+kind || !strings.Contains(p.Detail, detail) {
		t.Errorf("got %v, want %s with %q", err, kind, detail)
	}
}

func wantNoOrder(t *testing.T, c *acmeclient.Client, kind, detail string) {
	t.Helper()
	_, err := viaACME(t, c, webOrder())
	wantProblem(t, err, kind, detail)
}

func errorOf[T any](_ T, err error) error { return err }

func TestACMEOnTwoReplicas(t *testing.T) {
	t.Parallel()
	etcd, l, dirs := ts.StartEtcd(t), &acmeListeners{}, []string{t.TempDir(), t.TempDir()}
	startReplica := func(dir string) server {
		return start(t, &envtest.Environment{DataDir: dir, Args: append(l.flags(t), "--etcd-servers="+etcd.Endpoints()[0])})
	}
	s := startReplica(dirs[0])
	require.NoError(t, os.Mkdir(filepath.Join(dirs[1], "pki"), 0o700))
	for _, name := range []string{"pki/ca.crt", "pki/ca.key"} {
		require.NoError(t, os.WriteFile(filepath.Join(dirs[1], name), readFile(t, dirs[0], name), 0o600))
	}
	startReplica(dirs[1])
	for name, test := range map[string]func(*testing.T, server, *acmeListeners){
		"accounts": testACMEAccounts, "credentials": testACMECredentials, "orders": testACMEOrders,
		"bad messages": testBadACMEMessages, "revocation": testACMERevocation, "names": testACMENames,
	} {
		t.Run(name, func(t *testing.T) { test(t, s, l) })
	}
	t.Run("strangers store nothing", func(t *testing.T) {
		stored := func() (count int64) {
			for _, prefix := range []string{"/registry/acme-nonces", "/registry/pki.pinnace.dev/acme"} {
				response, err := etcd.Get(t.Context(), prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
				require.NoError(t, err)
				count += response.Count
			}
			return count
		}
		credential, err := s.tryACMECredential(t, webCredential())
		require.NoError(t, err)
		before, c := stored(), l.client()
		wantProblem(t, errorOf(c.Post(t.Context(), acmeURL+"/new-account", acmeclient.Object{})), "externalAccountRequired", "")
		wantProblem(t, c.Register(t.Context(), credential.name, make([]byte, 32)), "unauthorized", "binding is invalid")
		wantProblem(t, c.Register(t.Context(), "../unknown", credential.secret), "unauthorized", "binding is invalid")
		c.Account = acmeURL + "/account/unknown"
		wantNoOrder(t, c, "accountDoesNotExist", "")
		require.NoError(t, ts.DiffError(before, stored()))
	})
	t.Run("rotation", func(t *testing.T) {
		c, _ := s.newAccount(t, l, webCredential())
		m := mustOrder(t, c)
		s.patchAuthority(t, "pinnace-serving", rotateNow, s.awaitKeys(t, "pinnace-serving", active)[0].ID)
		require.Until(t, "renewal information", func() bool {
			first, second := isDueNow(t, c, m), isDueNow(t, c, m) // the requests alternate between the replicas
			return first && second
		})
		require.Eventually(t, func() error {
			renewed, err := viaACME(t, c, webOrder())
			if err == nil && renewed.Issuer.String() == m.Issuer.String() {
				return errors.New("the certificate is from the old key")
			}
			return err
		})
	})
}

func testACMEAccounts(t *testing.T, s server, l *acmeListeners) {
	ctx := t.Context()
	c, credential := s.newAccount(t, l, webCredential())
	account := c.Account
	if response, err := c.Post(ctx, account, nil); !strings.Contains(string(response.Body), `"externalAccountBinding":{`) {
		t.Errorf("the account lacks its binding: %s, %v", response.Body, err)
	}
	require.NoError(t, c.Register(ctx, credential.name, credential.secret))
	require.NoError(t, ts.DiffError(account, c.Account))
	wantProblem(t, l.client().Register(ctx, credential.name, credential.secret), "unauthorized", "already used")
	wantProblem(t, errorOf(c.Post(ctx, account, acmeclient.Object{"contact": []string{"tel:1"}})), "unsupportedContact", "")

	other, _ := s.newAccount(t, l, webCredential())
	wantProblem(t, errorOf(other.Post(ctx, account, nil)), "unauthorized", "another account")
	wantProblem(t, c.ChangeKey(ctx, other.Key), "malformed", "already has the new key")
	old := *c
	require.NoError(t, c.ChangeKey(ctx, l.client().Key))
	mustOrder(t, c)
	if _, err := viaACME(t, &old, webOrder()); err == nil {
		t.Error("the old key still works")
	}
	wantProblem(t, old.Register(ctx, credential.name, credential.secret), "unauthorized", "already used")

	require.NoError(t, errorOf(c.Post(ctx, account, acmeclient.Object{"status": "deactivated"})))
	wantNoOrder(t, c, "unauthorized", "deactivated")
	wantMessages(t, fmt.Sprint(errorOf(c.Post(ctx, account, nil))), "401 ")
	wantProblem(t, c.Register(ctx, credential.name, credential.secret), "unauthorized", "")

	// Whoever may edit accounts must not get their certificates.
	s.allow(t, "editors", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"acmeaccounts"}, Verbs: []string{"*"}})
	_, err := s.as("eve", "editors").pki.ACMEAccounts().Patch(ctx, path.Base(other.Account), types.MergePatchType,
		[]byte(`{"spec": {"publicKey": "AAAA"}}`), metav1.PatchOptions{})
	wantStatus(t, err, http.StatusUnprocessableEntity, "is set by an ACME client")
}

func testACMECredentials(t *testing.T, s server, l *acmeListeners) {
	for signer, want := range map[string]string{loginSigner: "grants logins", "example.com/unknown": "does not run"} {
		spec := webCredential()
		spec.SignerName = signer
		wantStatus(t, errorOf(s.tryACMECredential(t, spec)), http.StatusUnprocessableEntity, want)
	}
	s.allow(t, "creators", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"acmecredentials"}, Verbs: []string{"*"}})
	wantStatus(t, errorOf(s.as("carl", "creators").tryACMECredential(t, webCredential())), http.StatusForbidden, "may not approve")

	for reusable, want := range map[bool]int64{false: 1, true: 6} {
		spec := webCredential()
		spec.Reusable = reusable
		credential, err := s.tryACMECredential(t, spec)
		require.NoError(t, err)
		var wg sync.WaitGroup
		var working atomic.Int64
		for range 6 {
			wg.Go(func() {
				if c := l.client(); c.Register(t.Context(), credential.name, credential.secret) == nil {
					working.Add(1)
				}
			})
		}
		wg.Wait()
		require.NoError(t, ts.DiffError(want, working.Load()))
	}

	c, credential := s.newAccount(t, l, webCredential())
	order, err := c.Order(t.Context(), "web.test", "10.0.0.1")
	require.NoError(t, err)
	require.NoError(t, s.pki.ACMECredentials().Delete(t.Context(), credential.name, metav1.DeleteOptions{}))
	wantProblem(t, errorOf(c.Finalize(t.Context(), order, webOrder().der(t))), "unauthorized", "withdrawn")
	credential, err = s.tryACMECredential(t, webCredential())
	require.NoError(t, err)
	require.NoError(t, c.Register(t.Context(), credential.name, credential.secret))
	mustOrder(t, c)
}

func testACMEOrders(t *testing.T, s server, l *acmeListeners) {
	ctx := t.Context()
	c, _ := s.newAccount(t, l, webCredential())
	other, _ := s.newAccount(t, l, webCredential())
	for _, name := range []string{"other.test", "a.b.web.test", "11.0.0.1", "web.test.", "\u212a.web.test"} {
		wantProblem(t, errorOf(c.Order(ctx, "web.test", name)), "rejectedIdentifier", name)
	}
	placed, err := c.Order(ctx, "WEB.test", "10.0.0.1")
	require.NoError(t, err)
	for _, change := range []func(*order){
		func(o *order) { o.sans = o.sans[:1] }, func(o *order) { o.sans = append(o.sans, "DNS:a.web.test") },
		func(o *order) { o.sans = append(o.sans, "URI:spiffe://web.test") }, func(o *order) { o.sans[1] = "DNS:10.0.0.1" },
		func(o *order) { o.subject = "CN=a.web.test" },
		func(o *order) { o.key = c.Key },
	} {
		wantProblem(t, errorOf(c.Finalize(ctx, placed, webOrder().with(change).der(t))), "badCSR", "")
	}
	wantProblem(t, errorOf(other.Finalize(ctx, placed, webOrder().der(t))), "unauthorized", "another account")
	wantProblem(t, errorOf(other.Post(ctx, placed.Authorizations[0], nil)), "unauthorized", "another account")

	var wg sync.WaitGroup
	var issued atomic.Int64
	for range 4 {
		twin, csr := &acmeclient.Client{HTTP: c.HTTP, URL: c.URL, Key: c.Key, Account: c.Account}, webOrder().der(t)
		wg.Go(func() {
			if _, err := twin.Finalize(ctx, placed, csr); err == nil {
				issued.Add(1)
			} else {
				wantProblem(t, err, "orderNotReady", "valid")
			}
		})
	}
	wg.Wait()
	require.NoError(t, ts.DiffError(int64(1), issued.Load()))

	m, err := viaACME(t, c, order{sans: []string{"DNS:*.web.test"}})
	require.NoError(t, err)
	require.NoError(t, verify(m.credential, s.trustBundle(t, servingSigner)))
	wantProblem(t, errorOf(other.Post(ctx, acmeURL+"/certificate/"+m.serial(), nil)), "unauthorized", "another account")
	request := s.records(t, "spec.serialNumber="+m.serial())[0].Spec.Request
	require.NoError(t, ts.DiffError(path.Base(c.Account), request.ACMEAccount))
}

func testACMENames(t *testing.T, s server, l *acmeListeners) {
	c, _ := s.newAccount(t, l, webCredential())
	for name, csr := range map[string]order{
		"a.web.test":    {subject: "CN=a.web.test,O=system:masters,C=DE", sans: []string{"DNS:a.web.test"}},
		"b.web.test":    {subject: "CN=b.web.test"},
		"10.0.0.2":      {subject: "CN=10.0.0.2"},
		"db_1.web.test": {subject: "CN=db_1.web.test", sans: []string{"DNS:db_1.web.test"}},
	} {
		csr.key = generateKey(t)
		der := csr.der(t)
		chain, err := c.Obtain(t.Context(), der, name)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		issued := newCredential(t, chain, nil)
		require.NoError(t, errors.Join(issued.VerifyHostname(name), ts.DiffError("CN="+name, issued.Subject.String()), ts.DiffError(csr.key.Public(), issued.PublicKey)))
		der[len(der)-1]++
		wantProblem(t, errorOf(c.Obtain(t.Context(), der, name)), "badCSR", "verification")
	}
}

func testBadACMEMessages(t *testing.T, s server, l *acmeListeners) {
	c, _ := s.newAccount(t, l, webCredential())
	send := func(url string, body []byte) error { return errorOf(c.Send(t.Context(), http.MethodPost, url, body)) }
	body, err := c.Sign(t.Context(), c.Account, nil)
	require.NoError(t, err)
	wantProblem(t, send(acmeURL+"/new-order", body), "unauthorized", "the JWS is for")
	require.NoError(t, send(c.Account, body))
	for range l.addresses {
		wantProblem(t, send(c.Account, body), "badNonce", "already used")
	}
	withHeader := func(header string) []byte {
		return fmt.Appendf(nil, `{"protected": %q, "payload": "", "signature": ""}`, base64.RawURLEncoding.EncodeToString([]byte(header)))
	}
	target := fmt.Sprintf(`"url": %q, "kid": %[1]q`, c.Account)
	wantProblem(t, send(c.Account, withHeader(`{"alg": "none", `+target+`}`)), "badSignatureAlgorithm", "none")
	wantProblem(t, send(c.Account, withHeader(`{"alg": "HS256", `+target+`}`)), "badSignatureAlgorithm", "HS256")
	wantProblem(t, send(c.Account, withHeader(`{"alg": "ES256", "nonce": "AAAA", `+target+`}`)), "badNonce", "")
	wantProblem(t, send(c.Account, []byte("null")), "malformed", "flattened")
	wantProblem(t, send(c.Account, make([]byte, 128<<10+1)), "malformed", "exceeds")
	wantProblem(t, errorOf(c.Send(t.Context(), http.MethodGet, c.Account, nil)), "malformed", "POST")
}

// isDueNow reports whether a certificate's renewal information suggests a time in the past.
func isDueNow(t *testing.T, c *acmeclient.Client, m machine) bool {
	encode := base64.RawURLEncoding.EncodeToString
	url := acmeURL + "/renewal-info/" + encode(m.AuthorityKeyId) + "." + encode(append([]byte{0}, m.SerialNumber.Bytes()...))
	response, err := c.Send(t.Context(), http.MethodGet, url, nil)
	require.NoError(t, err)
	var info struct {
		SuggestedWindow struct{ Start, End time.Time }
	}
	require.NoError(t, json.Unmarshal(response.Body, &info))
	return info.SuggestedWindow.End.Before(time.Now())
}

func testACMERevocation(t *testing.T, s server, l *acmeListeners) {
	revoke := func(c *acmeclient.Client, certificate *x509.Certificate, reason int) error {
		payload := acmeclient.Object{"certificate": base64.RawURLEncoding.EncodeToString(certificate.Raw), "reason": reason}
		return errorOf(c.Post(t.Context(), acmeURL+"/revoke-cert", payload))
	}
	c, _ := s.newAccount(t, l, webCredential())
	stranger, _ := s.newAccount(t, l, pkiv1alpha1.ACMECredentialSpec{SignerName: servingSigner, Names: []string{"web.test"}})
	holder := l.client()
	m, err := viaACME(t, c, webOrder().with(func(o *order) { o.key = holder.Key }))
	require.NoError(t, err)
	wantProblem(t, revoke(stranger, m.Certificate, 0), "unauthorized", "another account")
	wantProblem(t, revoke(l.client(), m.Certificate, 0), "unauthorized", "another key")
	wantProblem(t, revoke(c, m.Certificate, 2), "badRevocationReason", "")
	enrolled := s.mustRequest(t, webOrder().with(func(o *order) { o.signer = servingSigner }))
	wantProblem(t, revoke(c, enrolled.Certificate, 0), "malformed", "no ACME account")
	if isDueNow(t, c, m) {
		t.Error("a new certificate is due")
	}
	// An account's report of a compromise revokes the certificate, but does not block the key.
	require.NoError(t, revoke(c, m.Certificate, 1))
	require.NoError(t, errorOf(viaACME(t, c, m.order)))
	wantProblem(t, revoke(c, m.Certificate, 0), "alreadyRevoked", "")
	if !isDueNow(t, c, m) || !onCRL(t, s.crls(t, "pinnace-serving"), m.credential) {
		t.Error("the revoked certificate is not due, or not on the CRL")
	}
	require.NoError(t, revoke(holder, m.Certificate, 1))
	wantProblem(t, errorOf(viaACME(t, c, m.order)), "badCSR", "keyCompromise")
}

func TestACMEAccountsEndWithTheirCA(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s := startRestorableServer(t, l.flags(t)...)
	for _, authority := range []string{"pinnace-serving", "pinnace"} {
		c, _ := s.newAccount(t, l, webCredential())
		unused, err := s.tryACMECredential(t, webCredential())
		require.NoError(t, err)
		s.patchAuthority(t, authority, `{"replaceKeyIDs":[%q]}`, s.awaitKeys(t, authority, active)[0].ID)
		require.Until(t, "the account to end", func() bool {
			return strings.Contains(fmt.Sprint(errorOf(c.Post(t.Context(), c.Account, nil))), "was replaced")
		})
		wantProblem(t, l.client().Register(t.Context(), unused.name, unused.secret), "unauthorized", "was replaced")
	}
}

func TestRestoreRevivesNoACMEAccount(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s := startRestorableServer(t, l.flags(t)...)
	kept, _ := s.newAccount(t, l, webCredential())
	deactivated, _ := s.newAccount(t, l, webCredential())
	withdrawn, credential := s.newAccount(t, l, webCredential())
	archive := s.backUp(t)
	later, _ := s.newAccount(t, l, webCredential())
	require.NoError(t, errorOf(deactivated.Post(t.Context(), deactivated.Account, acmeclient.Object{"status": "deactivated"})))
	require.NoError(t, s.pki.ACMECredentials().Delete(t.Context(), credential.name, metav1.DeleteOptions{}))
	restore := func() {
		s.run(t, "restore", "--overwrite", archive)
		s.start(t)
		for _, c := range []*acmeclient.Client{kept, deactivated, withdrawn, later} {
			require.NoError(t, errorOf(c.Send(t.Context(), http.MethodHead, acmeURL+"/new-nonce", nil)))
		}
	}
	s.kill(t)
	restore()
	mustOrder(t, kept)
	mustOrder(t, later)
	wantNoOrder(t, deactivated, "unauthorized", "deactivated")
	wantNoOrder(t, withdrawn, "unauthorized", "withdrawn")

	s.kill(t)
	require.NoError(t, os.RemoveAll(s.dir))
	restore()
	wantNoOrder(t, withdrawn, "serverInternal", "on hold")
}

func TestRotationNamesACMEClientsThatNeedTheRoot(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s := startRestorableServer(t, l.flags(t)...)
	_, credential := s.newAccount(t, l, webCredential())
	run := func(want string, wantSuccess bool, args ...string) {
		t.Helper()
		args = append(args, "--kubeconfig="+filepath.Join(s.dir, "admin.kubeconfig"))
		output, err := exec.CommandContext(t.Context(), ts.Binary(t), args...).CombinedOutput()
		if (err == nil) != wantSuccess || !strings.Contains(string(output), want) {
			t.Errorf("pinnace %v ended with %v, want success=%t and %q:\n%s", args, err, wantSuccess, want, output)
		}
	}
	run("the clients of 1 ACME credential need the new root", true, "ca", "rotate", "pinnace-serving", "--publish-for=0s")
	s.awaitKeys(t, "pinnace-serving", retiring, active)
	run("ACME credential "+credential.name, false, "ca", "retire", "pinnace-serving")
	run("Withdrew", true, "acme", "withdraw", credential.name)
	run("no longer trusts", true, "ca", "retire", "pinnace-serving")
	run("its certificates will last 90d", true, "acme", "create", "web.test", "--duration=900d")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"context"
	"crypto/ecdh"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/internal/testing/acmeclient"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const acmeURL = "https://acme.test"

// account is an ACME account that may order certificates for one name.
type account struct {
	*acmeclient.Client
	name string
	// ended says why no replica may accept the account after rejectBy. It is empty if all must accept it.
	ended    string
	rejectBy time.Time
	// barred says why the account must get no certificate, although it may still be read. No bulk resume changes that.
	barred string
}

func (a *account) end(reason string, rejectBy time.Time) {
	if a.ended == "" {
		a.ended, a.rejectBy = reason, rejectBy
	}
}

// at returns a client of the account for one replica.
func (a *account) at(p *replica) *acmeclient.Client {
	transport := &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, p.ACMEAddress)
		},
	}
	return &acmeclient.Client{HTTP: &http.Client{Transport: transport, Timeout: staleness}, URL: acmeURL, Key: a.Key, Account: a.Account}
}

func (a *account) read(r *run, p *replica) error {
	_, err := a.at(p).Post(r.t.Context(), a.Account, nil)
	return err
}

// newAccount lets the observer create the credential, because steps revoke logins.
func (r *run) newAccount() (*account, error) {
	p := r.anyReplica()
	return r.newAccountOf(p, p.observer)
}

func (r *run) newAccountOf(p *replica, creator *client) (*account, error) {
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	r.check(err)
	a := &account{Client: acmeclient.New(nil, acmeURL), name: fmt.Sprint("acme-", len(r.accounts))}
	credential := pkiv1alpha1.ACMECredential{Name: a.name, Spec: pkiv1alpha1.ACMECredentialSpec{
		SignerName: servingCA().signer, Names: []string{a.name}, CreatorKey: key.PublicKey().Bytes(),
		ExpirationTime: metav1.NewTime(time.Now().Add(time.Hour)),
	}}
	body, err := json.Marshal(credential)
	r.check(err)
	if err := r.post(creator, pkiPath+"acmecredentials", string(body)); err != nil {
		return nil, err
	}
	r.accounts = append(r.accounts, a)
	return a, r.retry(func() error {
		if err := p.observer.get(pkiPath+"acmecredentials/"+a.name, &credential); err != nil {
			return err
		}
		secret, err := acmecred.Secret(key, credential.Status.ServerKey, credential.UID)
		r.check(err)
		client := a.at(p)
		err = client.Register(r.t.Context(), a.name, secret)
		a.Account = client.Account
		return err
	})
}

// withdraw deactivates an account, which may be nil.
func (r *run) withdraw(a *account) error {
	if a == nil {
		return nil
	}
	err := r.must(r.anyReplica(), "acme", "withdraw", path.Base(a.Account))
	a.end("was withdrawn", time.Time{})
	return err
}

// orderWithACME withdraws one of two accounts after a backup. The other must then order on each replica after a kill, a
// rotation and a restore.
func orderWithACME(r *run) error {
	kept, keptErr := r.newAccount()
	withdrawn, err := r.newAccount()
	if err := errors.Join(keptErr, err); err != nil {
		return err
	}
	r.do("back up")
	if err := r.withdraw(withdrawn); err != nil {
		return err
	}
	r.do("kill")
	if err := r.rotate(servingCA()); err != nil {
		return err
	}
	p := r.anyReplica()
	if err := r.restore(p, r.backups[p][len(r.backups[p])-1]); err != nil {
		return err
	}
	r.verify()
	var errs []error
	for _, p := range r.replicas {
		errs = append(errs, r.retry(func() error { return r.order(kept, p) }))
	}
	return errors.Join(errs...)
}

// order gets a certificate, and verifies it with the replica's trust bundle.
func (r *run) order(a *account, p *replica) error {
	key, err := certs.GenerateKey()
	r.check(err)
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{a.name}}, key)
	r.check(err)
	content, err := a.at(p).Obtain(r.t.Context(), csr, a.name)
	if err != nil {
		return fmt.Errorf("ordering at %s: %w", p.name, err)
	}
	chain, chainErr := cert.ParseCertsPEM(content)
	bundle, err := p.observer.bundle(servingCA())
	if err := errors.Join(chainErr, err); err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	_, err = chain[0].Verify(x509.VerifyOptions{Roots: roots, DNSName: a.name})
	return err
}

func checkAccounts(r *run, v *view) {
	for _, a := range r.accounts {
		if a.ended != "" && a.read(r, v.replica) == nil {
			v.fail(a.rejectBy, "accepts %s, which %s", a.name, a.ended)
		}
		if a.ended == "" && a.barred != "" && r.order(a, v.replica) == nil {
			v.never("issues a certificate to %s, which %s", a.name, a.barred)
		}
	}
}

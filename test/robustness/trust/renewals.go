// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// renewal returns the order with which a certificate from an earlier order renews itself.
func (c *certificate) renewal() order {
	o := *c.order
	o.credential, o.token, o.renews = enrollauth.SelfRenewal(c.Leaf, c.PrivateKey.(crypto.Signer)), nil, c
	o.key, o.lifetime = nil, 0
	return o
}

// selfRenewing returns a new certificate that may renew itself, because of either its token or its signer.
func (r *run) selfRenewing() (*certificate, error) {
	if pick(r, true, true, false) {
		return r.enrolled(pick(r, loginCA(), loginCA(), servingCA()), true)
	}
	return r.fromRenewingSigner()
}

func (r *run) fromRenewingSigner() (*certificate, error) {
	o := r.newOrder(servingCA())
	o.signer = renewingSigner
	return r.obtain(o)
}

// selfRenew renews a certificate from a token and one from a signer that allows it, and asks for more than they have. It also adds
// certificates that must not renew themselves to the model.
func selfRenew(r *run) error {
	enrolled, tokenErr := r.enrolled(pick(r, allCAs()...), true)
	signed, signerErr := r.fromRenewingSigner()
	_, optedOutErr := r.enrolled(servingCA(), false)
	_, ordinaryErr := r.obtain(r.newOrder(servingCA()))
	if err := errors.Join(tokenErr, signerErr, optedOutErr, ordinaryErr); err != nil {
		return err
	}
	otherKey := enrolled.renewal()
	otherKey.credential = enrollauth.SelfRenewal(enrolled.Leaf, signed.PrivateKey.(crypto.Signer))
	errs := []error{r.expectNoCertificate("a renewal without the key", otherKey)}
	for _, c := range []*certificate{enrolled, signed} {
		errs = append(errs, r.checkConfined(c.renewal()))
		for _, lifetime := range []time.Duration{0, 365 * 24 * time.Hour} {
			o := c.renewal()
			o.lifetime = lifetime
			var err error
			if c, err = r.obtain(o); err != nil {
				return err
			}
		}
	}
	// This reason leaves the renewals valid.
	err := r.must(r.anyReplica(), "certificate", "revoke", signed.name+".crt", "--reason=superseded")
	signed.revoked, r.acknowledged, r.handler = err == nil, time.Now(), nil
	return errors.Join(append(errs, err)...)
}

// revokeDuringRenewals revokes a certificate while its renewals keep renewing themselves on every replica.
func revokeDuringRenewals(r *run) error {
	first, err := r.selfRenewing()
	if err != nil {
		return err
	}
	// A command takes so long to start that the model would get hundreds of renewals.
	p := r.anyReplica()
	revocation, err := json.Marshal(pkiv1alpha1.CertificateRevocation{Spec: pkiv1alpha1.CertificateRevocationSpec{
		Certificate: string(r.read(first.name + ".crt")), Reason: pick(r, pkiv1alpha1.ReasonKeyCompromise, pkiv1alpha1.ReasonPrivilegeWithdrawn),
	}})
	r.check(err)
	r.note("  %s: revoke %s", p.name, first.name)
	results, err := r.submitDuring(first.renewal(), (*certificate).renewal, 0, func() error {
		return r.retry(func() error {
			_, err := p.observer.do(http.MethodPost, pkiPath+"certificaterevocations", string(revocation))
			if statusOf(err) == http.StatusConflict {
				return nil // an earlier attempt has stored it, and this one has completed it
			}
			return err
		})
	})
	for _, c := range slices.Concat(results...) {
		r.receive(c)
	}
	if err == nil {
		r.markRevoked(first, p)
	}
	return err
}

// expire lets a token and a self-renewing certificate expire. A signer's shortest lifetime is 10 minutes, but no certificate outlasts
// its CA. So the step provides a CA that is about to expire, and then extends it. It removes the CA afterwards.
func expire(r *run) error {
	const shortly = 4 * time.Second
	t, err := r.createToken(r.newOrder(servingCA()), true, fmt.Sprint("--ttl=", shortly))
	if err != nil {
		return err
	}
	tokenExpiry := time.Now().Add(shortly)

	name := r.newName("expiring")
	root := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour), KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		BasicConstraintsValid: true, IsCA: true,
	}
	certificatePEM, keyPEM := r.sign(root, nil)
	ca, err := tls.X509KeyPair(certificatePEM, keyPEM)
	r.check(err)
	extend := func(by time.Duration) string {
		root.NotAfter = time.Now().Add(by)
		der, err := x509.CreateCertificate(rand.Reader, root, root, ca.Leaf.PublicKey, ca.PrivateKey)
		r.check(err)
		return r.write(name+".pem", append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), keyPEM...))
	}
	o, p := r.newOrder(authority{name, "example.test/" + name}), r.anyReplica()
	r.writeSigners(fmt.Sprintf("{name: %s, certificateFile: %s, keyFile: %[2]s}", name, extend(shortly)),
		fmt.Sprintf("{signerName: %s, authority: %s, selfRenewal: true}", o.signer, name))
	defer r.removeCA(name)

	var short, long *certificate
	attempts := 1
	if err := r.retry(func() (err error) {
		if short, err = p.submit(o); err != nil && time.Now().After(root.NotAfter) {
			attempts++
			extend(time.Duration(attempts) * shortly)
		}
		return err
	}); err != nil {
		return err
	}
	extend(time.Hour)
	time.Sleep(max(time.Until(short.Leaf.NotAfter), time.Until(tokenExpiry)) + time.Second)
	t.void = "has expired"
	// Show that expiry is the only reason for the refusal: a later certificate of the same signer renews itself.
	if err := r.retry(func() (err error) {
		if long, err = p.submit(o); err == nil {
			_, err = p.submit(long.renewal())
		}
		return err
	}); err != nil {
		return err
	}
	if _, err := p.submit(short.renewal()); !isRefusal(err) || !strings.Contains(err.Error(), "expired") {
		return errors.Join(errors.New("the renewal of an expired certificate was not refused for that reason"), err)
	}
	return nil
}

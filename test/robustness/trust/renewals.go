// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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

func (c *certificate) sameKeyRenewal() order {
	o := c.renewal()
	o.key = c.PrivateKey.(*ecdsa.PrivateKey)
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
	p := r.anyReplica()
	revocation := pkiv1alpha1.CertificateRevocation{Spec: pkiv1alpha1.CertificateRevocationSpec{
		Certificate: string(r.read(first.name + ".crt")), Reason: pick(r, pkiv1alpha1.ReasonKeyCompromise, pkiv1alpha1.ReasonPrivilegeWithdrawn),
	}}
	r.note("  %s: revoke %s", p.name, first.name)
	// Use the API, because there would be too many renewals by the time a command has started.
	results, err := r.submitDuring(slices.Repeat(r.replicas, 3), first.renewal(), (*certificate).renewal, 0, func() error {
		// Pause the other replica at a random point of its renewals, so that they span the whole revocation.
		time.Sleep(time.Duration(r.random.Int64N(int64(20 * time.Millisecond))))
		for _, other := range filter(r.replicas, func(other *replica) bool { return other != p }) {
			other.Signal(syscall.SIGSTOP)
			defer other.Signal(syscall.SIGCONT)
		}
		return r.create(p, "certificaterevocations", revocation)
	})
	for _, c := range slices.Concat(results...) {
		r.receive(c)
	}
	if err == nil {
		r.markRevoked(first, p)
	}
	return err
}

// expire lets a token expire, and adds an expired certificate that was entitled to renew itself. Revoking that certificate must
// still reach its renewals.
func expire(r *run) error {
	const ttl = 2 * time.Second
	t, err := r.createToken(r.newOrder(servingCA()), true, fmt.Sprint("--ttl=", ttl))
	if err != nil {
		return err
	}
	expiry := time.Now().Add(ttl + time.Second) // the command rounds up
	first, err := r.fromRenewingSigner()
	if err != nil {
		return err
	}
	expired, expiredErr := r.importLike(first, true, time.Now().Add(-time.Second))
	// This one shows that expiry is the only reason to refuse the other.
	unexpired, unexpiredErr := r.importLike(first, true, time.Now().Add(tokenLifetime))
	if err := errors.Join(expiredErr, unexpiredErr); err != nil {
		return err
	}
	if _, err := r.obtain(unexpired.renewal()); err != nil {
		return err
	}
	time.Sleep(time.Until(expiry))
	t.void, expired.expired = "has expired", true
	r.verify()
	return r.revoke(r.must, expired, expired.name+".crt")
}

// importLike signs a certificate like old, for a new key, with the CA key in a data directory. It creates its record,
// as an administrator can: as a renewal of old, or else as the first of a series. Signers issue nothing that expires
// within 10 minutes.
func (r *run) importLike(old *certificate, renews bool, notAfter time.Time) (*certificate, error) {
	p := r.anyReplica()
	var issuer tls.Certificate
	var record pkiv1alpha1.IssuedCertificate
	if err := r.retry(func() error {
		key, err := os.ReadFile(filepath.Join(p.DataDir, old.ca.dir(), "ca.key"))
		keys, keysErr := r.keys(p, old.ca)
		active := slices.IndexFunc(keys, func(key pkiv1alpha1.AuthorityKey) bool { return key.Phase == pkiv1alpha1.KeyActive })
		if err != nil || active < 0 {
			return errors.Join(errors.New("the CA has no Active key"), err, keysErr)
		}
		issuer, err = tls.X509KeyPair([]byte(keys[active].Intermediates+keys[active].Root), key)
		return errors.Join(err, p.observer.get(pkiPath+"issuedcertificates/"+old.serial(), &record))
	}); err != nil {
		return nil, err
	}
	certificatePEM, keyPEM := r.sign(&x509.Certificate{
		RawSubject: old.Leaf.RawSubject, DNSNames: old.Leaf.DNSNames, KeyUsage: old.Leaf.KeyUsage, ExtKeyUsage: old.Leaf.ExtKeyUsage,
		NotBefore: notAfter.Add(-tokenLifetime - backdate), NotAfter: notAfter,
	}, &issuer)
	c, err := r.add(r.newName("imported"), old.ca, certificatePEM, keyPEM)
	r.check(err)
	c.order, c.selfRenewal = new(old.renewal()), true

	record.ObjectMeta = metav1.ObjectMeta{Name: c.serial()}
	record.Spec.SerialNumber, record.Spec.Certificate = c.serial(), c.Leaf.Raw
	record.Spec.NotBefore, record.Spec.NotAfter = metav1.NewTime(c.Leaf.NotBefore), metav1.NewTime(c.Leaf.NotAfter)
	record.Spec.Issuer, record.Spec.SelfRenewal.Renews = c.Leaf.Issuer.String(), old.serial()
	if !renews {
		c.order.renews, record.Spec.SelfRenewal.Renews, record.Spec.SelfRenewal.Origin = nil, "", c.serial()
	}
	return c, r.create(p, "issuedcertificates", record)
}

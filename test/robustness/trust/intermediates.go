// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// subordinate is a CA under an offline root. It exists for one step, because "ca replace" cannot revoke its keys.
type subordinate struct {
	*run
	ca   authority
	root offlineroot.Root
}

func (r *run) newSubordinate() subordinate {
	name := r.newName("corp")
	return subordinate{r, authority{name, "example.test/" + name}, offlineroot.New(r.t, "Offline Root")}
}

func (s subordinate) remove() {
	s.removeCA(s.ca.name)
	// The server keeps the bundle of a removed CA, and "ca replace --all" fails while it exists.
	s.check(s.delete(s.anyReplica(), s.ca.bundlePath()))
	for _, p := range s.replicas {
		s.check(os.RemoveAll(filepath.Join(p.DataDir, s.ca.dir())))
	}
}

// rotateIntermediate moves a CA from one key in a device to another while a replica is killed, and then unplugs the device.
func rotateIntermediate(r *run) error {
	s := r.newSubordinate()
	defer s.remove()
	name := s.ca.name
	first, err := s.switchTo("first", func() {})
	if err != nil {
		return err
	}
	var old [2]*certificate
	for i := range old {
		if old[i], err = s.issue(r.anyReplica(), r.newOrder(s.ca), first); err != nil {
			return err
		}
	}
	second, err := s.switchTo("second", func() {
		p := r.anyReplica()
		r.stop(p, syscall.SIGKILL)
		p.Start()
		r.verify()
	})
	if err != nil {
		return err
	}
	r.write(name+".crt", offlineroot.OpenSSL(r.t, old[0].Leaf.Raw, "x509", "-inform", "DER"))
	if err := r.must(r.anyReplica(), "certificate", "revoke", name+".crt"); err != nil {
		return err
	}
	for _, p := range r.replicas {
		if _, err := s.issue(p, old[1].renewal(), second); err != nil {
			return fmt.Errorf("renewing a certificate of the previous key: %w", err)
		}
		if err := r.retry(func() error { return s.checkListed(p, old[0], first) }); err != nil {
			return err
		}
	}
	return s.unplug(second)
}

// switchTo imports a certificate for a key of the device, and returns it. meanwhile runs while that key is Pending.
func (s subordinate) switchTo(key string, meanwhile func()) (*x509.Certificate, error) {
	s.writeSigners(fmt.Sprintf("{name: %s, externalKey: {program: %s, name: %s}}", s.ca.name, offlineroot.Program, key),
		fmt.Sprintf("{authority: %s, signerName: %s, selfRenewal: true}", s.ca.name, s.ca.signer))
	want := offlineroot.OpenSSL(s.t, nil, "pkey", "-pubout", "-in", filepath.Join(s.device.Dir, key+".key"))
	var csr []byte
	if err := s.retry(func() (err error) {
		if csr, err = s.anyReplica().observer.do(http.MethodPost, pkiPath+"certificateauthorities/"+s.ca.name+"/csr?newKey=true", ""); err != nil {
			return err
		} else if !slices.Equal(want, offlineroot.OpenSSL(s.t, csr, "req", "-noout", "-pubkey")) {
			return errors.New("the CSR is for another key")
		}
		return nil
	}); err != nil {
		return nil, err
	}
	issued := s.root.Sign(csr, 365, offlineroot.CA)
	args := []string{"ca", "import", s.ca.name, s.write(s.ca.name+"-ca.crt", issued), s.root.File}
	if err := s.must(s.anyReplica(), args...); err != nil {
		return nil, err
	}
	meanwhile()
	chain, err := parsePEM(issued, x509.ParseCertificate)
	s.check(err)
	return chain[0], s.must(s.anyReplica(), append(args, "--publish-for=0s")...)
}

// issue repeats an order until it succeeds. The certificate must be from the given issuer.
func (s subordinate) issue(p *replica, o order, issuer *x509.Certificate) (c *certificate, _ error) {
	o.key = s.newKey()
	if err := s.retry(func() (err error) { c, err = p.submit(o); return err }); err != nil {
		return nil, err
	}
	if err := c.Leaf.CheckSignatureFrom(issuer); err != nil {
		return nil, fmt.Errorf("%s signs with %s, not with %s: %w", p.name, c.Leaf.Issuer, issuer.Subject, err)
	}
	return c, nil
}

func (s subordinate) checkListed(p *replica, c *certificate, issuer *x509.Certificate) error {
	content, err := p.observer.do(http.MethodGet, pkiPath+"certificateauthorities/"+s.ca.name+"/crl", "")
	crls, _ := parsePEM(content, x509.ParseRevocationList)
	if !slices.ContainsFunc(crls, func(crl *x509.RevocationList) bool {
		return crl.CheckSignatureFrom(issuer) == nil && lists(crl, c.Leaf.SerialNumber)
	}) {
		return errors.Join(fmt.Errorf("%s has no CRL of the previous key with its revoked certificate", p.name), err)
	}
	return nil
}

// unplug checks that an absent device uses up no token, and that the checks of the other CAs pass meanwhile.
func (s subordinate) unplug(issuer *x509.Certificate) error {
	t, err := s.createToken(s.newOrder(s.ca), false)
	if err != nil {
		return err
	}
	s.enrollmentTokens = s.enrollmentTokens[:len(s.enrollmentTokens)-1] // its signer is about to be removed
	s.note("  the device is unplugged")
	plugIn := s.device.Unplug()
	defer plugIn()
	for _, p := range s.replicas {
		if _, err := p.submit(t.order); err == nil || isRefusal(err) {
			return errors.Join(fmt.Errorf("%s has not asked the client to retry", p.name), err)
		}
	}
	if _, err := s.obtain(s.newOrder(servingCA())); err != nil {
		return err
	}
	s.verify()
	if err := s.retry(func() error {
		var object pkiv1alpha1.CertificateAuthority
		err := s.anyReplica().observer.get(pkiPath+"certificateauthorities/"+s.ca.name, &object)
		if !slices.ContainsFunc(object.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool { return key.Unavailable }) {
			return errors.Join(errors.New("the status shows no unavailable key"), err)
		}
		return nil
	}); err != nil {
		return err
	}
	plugIn()
	_, err = s.issue(s.anyReplica(), t.order, issuer)
	return err
}

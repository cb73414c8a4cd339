// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

func issue(r *run) error {
	for _, ca := range allCAs() {
		if _, err := r.request(r.must, ca); err != nil {
			return err
		}
	}
	return nil
}

func renew(r *run) error {
	old, err := r.anyRequested(pick(r, allCAs()...))
	if err != nil {
		return err
	}
	newKey := pick(r, false, true)
	c, err := r.renew(r.must, old, fmt.Sprint("--new-key=", newKey))
	if err == nil && (c.Leaf.Equal(old.Leaf) || newKey == (publicKeyOf(c.Leaf) == publicKeyOf(old.Leaf))) {
		return fmt.Errorf("%s does not have the requested key and a new serial number", c.name)
	}
	return err
}

func revoke(r *run) error {
	c, err := r.anyValid(loginCA())
	if err != nil {
		return err
	}
	return r.revoke(r.must, c, c.name+".crt")
}

// revokeByNumber revokes certificates by hexadecimal serial number, by decimal serial number and by fingerprint.
func revokeByNumber(r *run) error {
	var errs []error
	for _, notation := range []string{"hexadecimal", "decimal", "fingerprint"} {
		// Request a new certificate, because a restore may have removed the IssuedCertificates of older ones.
		c, err := r.request(r.must, pick(r, allCAs()...))
		if err != nil {
			return err
		}
		switch authority := "--authority=" + c.ca.name; notation {
		case "hexadecimal":
			errs = append(errs, r.revoke(r.must, c, c.serial()))
		case "decimal":
			errs = append(errs, r.revoke(r.must, c, c.Leaf.SerialNumber.String(), authority))
		case "fingerprint":
			// Revoking by fingerprint is allowed to fail. If it succeeds, the checks expect the certificate to be revoked.
			_ = r.revoke(r.try, c, fmt.Sprintf("%x", sha256.Sum256(c.Leaf.Raw)), authority)
		}
		r.verify()
	}
	return errors.Join(errs...)
}

// revokeKey gets three certificates for one key, from both CAs, and reports one of them as compromised.
func revokeKey(r *run) error {
	first, err := r.request(r.must, loginCA())
	if err != nil {
		return err
	}
	renewed, err := r.renew(r.must, first)
	if err != nil {
		return err
	}
	serving, err := r.request(r.must, servingCA(), "--key="+first.name+".key")
	if err != nil {
		return err
	}
	c := pick(r, first, renewed, serving)
	if err := r.revoke(r.must, c, c.name+".crt", "--reason=keyCompromise"); err != nil {
		return err
	}
	r.markCompromised(c)
	return nil
}

// reuseKey requests a certificate for every compromised key. Each command must either fail or switch to another key.
func reuseKey(r *run) error {
	if len(filter(r.certificates, r.compromisedAndRequested)) == 0 {
		r.do("revoke a key")
	}
	var errs []error
	for _, old := range filter(r.certificates, r.compromisedAndRequested) {
		renewed, _ := r.renew(r.try, old)
		requested, _ := r.request(r.try, pick(r, allCAs()...), "--key="+old.name+".key")
		for _, c := range []*certificate{renewed, requested} {
			if c != nil && r.compromised[publicKeyOf(c.Leaf)] {
				errs = append(errs, fmt.Errorf("%s certifies the compromised key of %s", c.name, old.name))
			}
		}
	}
	return errors.Join(errs...)
}

func (r *run) compromisedAndRequested(c *certificate) bool {
	return c.issued && c.order == nil && r.compromised[publicKeyOf(c.Leaf)]
}

// addAdmin adds a replica's current administrator's certificate to the model.
func (r *run) addAdmin(p *replica) *certificate {
	certificatePEM, keyPEM, _, err := p.admin()
	r.check(err)
	c, err := r.add(r.newName("admin"), loginCA(), certificatePEM, keyPEM)
	r.check(err)
	return c
}

func revokeAdmin(r *run) error {
	c := r.addAdmin(r.anyReplica())
	if err := r.revoke(r.must, c, c.name+".crt", "--reason=keyCompromise"); err != nil {
		return err
	}
	r.markCompromised(c)
	r.verify()
	// The audit log must have the serial number: if the data directory is lost, it is the only list of revoked certificates.
	return r.retry(func() error {
		log, err := os.ReadFile(filepath.Join(r.Cluster.LogDir, auditFile))
		if err == nil && !bytes.Contains(log, []byte(c.serial())) {
			return fmt.Errorf("the audit log lacks the serial number of %s", c.name)
		}
		return err
	})
}

// runner runs a pinnace command. It is either (*run).must, which retries, or (*run).try, which does not.
type runner func(p *replica, args ...string) error

// anyValid returns a valid certificate of a CA, and requests one if there is none.
func (r *run) anyValid(ca authority) (*certificate, error) { return r.anyOf(r.certificates, ca) }

// anyRequested is like anyValid, but the certificate has the files of "pinnace certificate request".
func (r *run) anyRequested(ca authority) (*certificate, error) {
	return r.anyOf(filter(r.certificates, func(c *certificate) bool { return c.order == nil }), ca)
}

func (r *run) anyOf(certificates []*certificate, ca authority) (*certificate, error) {
	if valid := filter(certificates, func(c *certificate) bool { return c.ca == ca && r.valid(c) }); len(valid) > 0 {
		return pick(r, valid...), nil
	}
	return r.request(r.must, ca)
}

// request obtains a certificate that expires after all earlier ones. The server must therefore keep publishing the issuing root
// until this certificate expires.
func (r *run) request(pinnace runner, ca authority, flags ...string) (*certificate, error) {
	name, subject := r.newName("server"), "--dns="
	if ca == loginCA() {
		name, subject = r.newName("user"), "--common-name="
	}
	args := []string{"certificate", "request", name, subject + name + ".test", "--signer=" + ca.signer, "--approve", fmt.Sprintf("--duration=%dh", 24+r.names)}
	if err := pinnace(r.anyReplica(), slices.Concat(args, flags, r.anyPath())...); err != nil {
		return nil, err
	}
	for _, flag := range flags {
		if file, ok := strings.CutPrefix(flag, "--key="); ok {
			r.write(name+".key", r.read(file))
		}
	}
	return r.addIssued(name, ca)
}

// anyPath returns the flags that make a command use either a CSR or a CertificateIssuance.
func (r *run) anyPath() []string {
	if pick(r, false, true) {
		return []string{"--via-csr"}
	}
	return nil
}

// renew renews a copy of a certificate's files.
func (r *run) renew(pinnace runner, old *certificate, flags ...string) (*certificate, error) {
	name := r.newName("renewed")
	for _, suffix := range []string{".crt", ".key", "-ca.crt"} {
		r.write(name+suffix, r.read(old.name+suffix))
	}
	r.write("."+name+".state", r.read("."+old.name+".state"))
	r.note("  %s is a copy of %s", name, old.name)
	if err := pinnace(r.anyReplica(), slices.Concat([]string{"certificate", "renew", name, "--force", "--approve"}, flags, r.anyPath())...); err != nil {
		return nil, err
	}
	return r.addIssued(name, old.ca)
}

// addIssued adds a newly issued certificate to the model. It checks that the files written by the command are consistent.
func (r *run) addIssued(name string, ca authority) (*certificate, error) {
	c, err := r.add(name, ca, r.read(name+".crt"), r.read(name+".key"))
	if err != nil {
		return nil, err
	}
	c.issued = true
	if out, err := r.command(r.t.Context(), "openssl", "verify", "-no-CApath", "-no-CAstore", "-CAfile", name+"-ca.crt", name+".crt").CombinedOutput(); err != nil {
		return c, fmt.Errorf("%s-ca.crt does not verify %[1]s.crt: %w: %s", name, err, out)
	}
	return c, nil
}

func (r *run) add(name string, ca authority, certificatePEM, keyPEM []byte) (*certificate, error) {
	pair, err := tls.X509KeyPair(certificatePEM, keyPEM)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	r.write(name+".crt", certificatePEM)
	c := &certificate{Certificate: pair, name: name, ca: ca}
	r.certificates = append(r.certificates, c)
	return c, nil
}

func (r *run) revoke(pinnace runner, c *certificate, args ...string) error {
	p := r.anyReplica()
	if err := pinnace(p, append([]string{"certificate", "revoke"}, args...)...); err != nil {
		return err
	}
	r.markRevoked(c, p)
	return nil
}

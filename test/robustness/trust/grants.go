// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/util/cert"
)

// maxCheckedMachines is how many of the latest series each pass of the checks renews. The end of a run renews all.
const maxCheckedMachines = 4

// machines returns the latest certificate of each series that must still renew itself, newest first.
func (m *model) machines() (latest []*certificate) {
	seen := map[*certificate]bool{}
	for _, c := range slices.Backward(m.certificates) {
		if c.selfRenewal && m.valid(c) && m.recorded[c.serial()] != "" && !seen[c.origin()] {
			seen[c.origin()] = true
			latest = append(latest, c)
		}
	}
	return latest
}

// checkNobodyLockedOut is the opposite of the other checks: whatever no step has ended must keep working.
func checkNobodyLockedOut(r *run, v *view) {
	// Doubt suspends grants. The checks after the step find those that have not resumed.
	if r.unreadable {
		return
	}
	machines := r.machines()
	if !r.finished {
		machines = machines[:min(len(machines), maxCheckedMachines)]
	}
	for _, c := range machines {
		o := c.renewal()
		o.dryRun = true // it passes the same guards, and fits into a full database
		if _, err := v.submit(o); err != nil && statusOf(err) != http.StatusTooManyRequests {
			v.eventually("does not renew %s: %v", c.name, err)
		}
	}
	for _, a := range filter(r.accounts, func(a *account) bool { return a.ended == "" && a.barred == "" }) {
		err := a.read(r, v.replica)
		if err == nil && r.finished {
			err = r.order(a, v.replica)
		}
		if err != nil {
			v.eventually("has locked out %s: %v", a.name, err)
		}
	}
}

// revokeCreator revokes another login of a user than the one that has created a credential and a token.
func revokeCreator(r *run) error {
	o, p := r.newOrder(loginCA()), r.anyReplica()
	first, firstErr := r.obtain(o)
	second, secondErr := r.obtain(o)
	bindErr := r.post(p.observer, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", fmt.Sprintf(`{"metadata": {"name": %q},
		"roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}, "subjects": [{"kind": "User", "name": %[1]q}]}`, o.commonName))
	if err := errors.Join(firstErr, secondErr, bindErr); err != nil {
		return err
	}
	a, accountErr := r.newAccountOf(p, r.newClient(p, &first.Certificate))
	t, tokenErr := r.createToken(r.newOrder(servingCA()), true, "--as="+o.commonName)
	if err := errors.Join(accountErr, tokenErr, r.revoke(r.must, second, second.name+".crt")); err != nil {
		return err
	}
	t.void = "is from a user with a revoked login"
	a.end(t.void, time.Time{})
	r.verify()
	r.resumeAll()
	r.verify()
	a.ended = ""
	return r.takeOver(a)
}

// outlastRotation lets time pass: a machine is off while its CA gets a new key, and while its certificate and the previous
// key expire. It must then renew itself in its grace period.
func outlastRotation(r *run) error {
	// The step waits for the expiry, so only a slow machine gets a longer lifetime.
	for remaining := 12 * time.Second; ; remaining *= 2 {
		err := outlastKey(r, remaining)
		if !errors.Is(err, errExpiredEarly) || remaining > r.Patience {
			return err
		}
		r.note("  repeating with a new CA, because %s was too short: %v", remaining, err)
	}
}

var errExpiredEarly = errors.New("the previous key expired before the rotation")

// outlastKey runs outlastRotation with a new CA, whose previous key is valid for the remaining time.
func outlastKey(r *run, remaining time.Duration) error {
	s := r.newSubordinate()
	defer s.remove()
	r.writeSigners("{name: "+s.ca.name+"}",
		fmt.Sprintf("{authority: %s, signerName: %s, selfRenewal: true, renewalGracePeriod: 720h}", s.ca.name, s.ca.signer))
	root, err := tls.X509KeyPair(r.newOldRoot("Root"))
	r.check(err)
	var model, machine *certificate
	if err := r.retry(func() (err error) { model, err = r.anyReplica().submit(r.newOrder(s.ca)); return err }); err != nil {
		return err
	}
	var expiry time.Time
	if err := r.retry(func() error {
		expiry = time.Now().Add(remaining).Truncate(time.Second) // as in the certificate
		// If the certificate expires before the server uses it, the command waits until its timeout.
		err := s.importUntil(root, expiry, "--timeout="+remaining.String())
		if err != nil && time.Now().After(expiry) {
			remaining *= 2
		}
		return err
	}); err != nil {
		return err
	}
	if machine, err = r.importLike(model, false, expiry); err != nil {
		return err
	}
	r.certificates = r.certificates[:len(r.certificates)-1] // its CA is about to be removed
	if err := r.retry(func() error { return s.importUntil(root, root.Leaf.NotAfter) }); err != nil {
		return err
	}
	if time.Now().After(expiry) {
		return errExpiredEarly
	}
	time.Sleep(time.Until(expiry) + 3*time.Second) // a key that is due is retired within this time

	if _, err := r.output(r.anyReplica(), "ca", "retire", s.ca.name); !strings.Contains(fmt.Sprint(err), "is in its grace period") {
		r.report("lockout", fmt.Sprintf(`"ca retire" does not name the machine in its grace period: %v`, err))
	}
	for _, p := range r.replicas {
		if err := r.retry(func() error { _, err := p.submit(machine.renewal()); return err }); err != nil {
			return fmt.Errorf("%s has locked out a machine in its grace period: %w", p.name, err)
		}
	}
	return nil
}

// importUntil switches to a new key whose certificate expires at the given time.
func (s subordinate) importUntil(root tls.Certificate, expiry time.Time, flags ...string) error {
	p := s.anyReplica()
	content, err := p.observer.do(http.MethodPost, pkiPath+"certificateauthorities/"+s.ca.name+"/csr", "")
	if err != nil {
		return err
	}
	requests, err := parsePEM(content, x509.ParseCertificateRequest)
	s.check(err)
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		RawSubject: requests[0].RawSubject, NotBefore: root.Leaf.NotBefore, NotAfter: expiry,
		KeyUsage: root.Leaf.KeyUsage, BasicConstraintsValid: true, IsCA: true,
	}, root.Leaf, requests[0].PublicKey, root.PrivateKey)
	s.check(err)
	chain, err := cert.EncodeCertificates(&x509.Certificate{Raw: der}, root.Leaf)
	s.check(err)
	args := []string{"ca", "import", s.ca.name, s.write(s.ca.name+"-ca.crt", chain), "--publish-for=0s"}
	return s.try(p, append(args, flags...)...)
}

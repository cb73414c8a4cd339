// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"math/big"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"time"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type check struct {
	name string
	run  func(*run, *view)
	// If always is true, the check also applies to a replica that is starting or cannot reach etcd.
	always bool
}

// checks returns all checks, starting with those that do not read from etcd. An etcd read blocks until the replica reconnects. If
// such a read came first, the checks would miss certificates that the replica wrongly accepts while it is disconnected.
func checks() []check {
	return []check{
		{name: "logins", run: checkLogins, always: true},
		{name: "crls", run: checkCRLs, always: true},
		{name: "enrollment", run: checkEnrollment, always: true},
		{name: "readiness", run: checkReadiness, always: true},
		{name: "accounts", run: checkAccounts},
		{name: "lockout", run: checkNobodyLockedOut},
		{name: "roots", run: checkRoots},
		{name: "openssl", run: checkOpenSSL},
		{name: "records", run: checkRecords},
		{name: "server keys", run: checkServerKeys},
	}
}

// view holds the CA and certificate state that a replica serves. checkCRLs and checkReadiness fill it for the later checks.
type view struct {
	*replica
	// bundles and crls hold each CA's trust bundle and CRLs as PEM. crls has no entry if the request for the CRL failed.
	bundles, crls map[authority][]byte
	keys          map[authority][]pkiv1alpha1.AuthorityKey
	// records has the state of each IssuedCertificate, by serial number.
	records map[string]pkiv1alpha1.CertificateState
	// err is set if the replica is not ready or the view is incomplete.
	err error

	// fail reports a difference from the model. The difference counts as a violation only if it is observed after the deadline.
	fail func(deadline time.Time, format string, args ...any)
	// limit is the deadline for checks whose result has no documented time limit.
	limit time.Time
}

func (v *view) never(format string, args ...any)      { v.fail(time.Time{}, format, args...) }
func (v *view) eventually(format string, args ...any) { v.fail(v.limit, format, args...) }

func (r *run) observe(p *replica) *view {
	v := &view{replica: p, bundles: map[authority][]byte{}, crls: map[authority][]byte{}, keys: map[authority][]pkiv1alpha1.AuthorityKey{}}
	_, v.err = p.observer.do(http.MethodGet, "/readyz", "")
	return v
}

func (r *run) load(v *view) (err error) {
	p := v.replica
	for _, ca := range allCAs() {
		if v.bundles[ca], err = p.observer.bundle(ca); err != nil {
			return err
		}
		if v.keys[ca], err = r.keys(p, ca); err != nil {
			return err
		}
	}
	v.records, err = records(p)
	return err
}

// keys returns the keys in a CertificateAuthority's current status, and adds them to the model.
func (r *run) keys(p *replica, ca authority) ([]pkiv1alpha1.AuthorityKey, error) {
	var object pkiv1alpha1.CertificateAuthority
	err := p.observer.get(pkiPath+"certificateauthorities/"+ca.name, &object)
	for _, key := range object.Status.Keys {
		r.caKeys[keyIDOf(r.rootOf(key))] = ca
	}
	return object.Status.Keys, err
}

func (r *run) rootOf(key pkiv1alpha1.AuthorityKey) *x509.Certificate {
	roots, err := parsePEM([]byte(key.Root), x509.ParseCertificate)
	r.check(err)
	return roots[0]
}

func records(p *replica) (map[string]pkiv1alpha1.CertificateState, error) {
	var list pkiv1alpha1.IssuedCertificateList
	err := p.observer.get(pkiPath+"issuedcertificates", &list)
	states := map[string]pkiv1alpha1.CertificateState{}
	for _, record := range list.Items {
		states[record.Spec.SerialNumber] = record.State(time.Now())
	}
	return states, err
}

// checkReadiness checks that a replica is ready if and only if it reaches etcd.
func checkReadiness(r *run, v *view) {
	if v.connected() && v.err == nil {
		v.err = r.load(v)
	}
	switch {
	case v.connected() && v.err != nil && !r.unreadable:
		v.eventually("is not available: %v", v.err)
	case !v.connected() && v.err == nil:
		v.fail(v.cutAt.Add(staleness), "is ready without etcd")
	}
}

// checkLogins tries to authenticate with every client certificate. It uses both a new connection and one from an earlier step.
func checkLogins(r *run, v *view) {
	for _, c := range filter(r.certificates, func(c *certificate) bool { return c.ca == loginCA() }) {
		if v.open[c] == nil {
			v.open[c] = r.newClient(v.replica, &c.Certificate)
		}
		for _, err := range []error{r.login(v.replica, &c.Certificate), v.open[c].login()} {
			switch reason := r.rejectionReason(c); {
			case err == nil && reason != "":
				v.fail(r.rejectBy(c, v.replica), "accepts %s, which %s, while %s", c.name, reason, v.state())
			case err == nil && !v.connected():
				v.fail(v.cutAt.Add(staleness), "accepts certificates without etcd: %s", c.name)
			case err != nil && statusOf(err) == 0:
				v.eventually("does not respond: %v", err)
			case err != nil && v.connected() && r.valid(c) && !r.unreadable:
				v.eventually("rejects %s, which is valid: %v", c.name, err)
			}
		}
	}
}

func (v *view) state() string {
	switch {
	case !v.connected():
		return "cut off"
	case v.err != nil:
		return "starting or reconnecting"
	}
	return "ready"
}

// checkCRLs checks that each CRL lists every acknowledged revocation. A CRL must also keep all entries of CRLs with lower
// numbers.
func checkCRLs(r *run, v *view) {
	for _, ca := range allCAs() {
		content, err := v.observer.do(http.MethodGet, pkiPath+"certificateauthorities/"+ca.name+"/crl", "")
		if err != nil {
			if v.connected() {
				v.err = err
			}
			continue
		}
		v.crls[ca] = content
		crls, err := parsePEM(content, x509.ParseRevocationList)
		if err != nil {
			v.never("serves an invalid CRL: %v", err)
		}
		for _, crl := range crls {
			issuer := string(crl.AuthorityKeyId)
			for _, c := range r.certificates {
				if c.revoked && issuerOf(c.Leaf) == issuer && !r.retired[issuer] && !lists(crl, c.Leaf.SerialNumber) {
					v.never("serves a CRL without %s, which is revoked, while %s", c.name, v.state())
				}
			}
			if slices.ContainsFunc(r.crls[issuer], func(seen *x509.RevocationList) bool { return bytes.Equal(seen.Raw, crl.Raw) }) {
				continue
			}
			for _, other := range r.crls[issuer] {
				if dropsEntry(other, crl) || dropsEntry(crl, other) {
					v.never("serves a CRL of %s, and the higher of two numbers lacks an entry: %d, %d", crl.Issuer, crl.Number, other.Number)
				}
			}
			r.crls[issuer] = append(r.crls[issuer], crl)
			for _, entry := range crl.RevokedCertificateEntries {
				if entry.RevocationTime.After(crl.ThisUpdate) {
					v.never("serves a CRL with a revocationDate after thisUpdate: %s, %s", entry.RevocationTime, crl.ThisUpdate)
				}
			}
		}
	}
}

func lists(crl *x509.RevocationList, serial *big.Int) bool {
	return slices.ContainsFunc(crl.RevokedCertificateEntries, func(entry x509.RevocationListEntry) bool { return entry.SerialNumber.Cmp(serial) == 0 })
}

// dropsEntry reports whether the second CRL lacks an entry of the first, even though its CRL number is at least as high.
func dropsEntry(previous, next *x509.RevocationList) bool {
	return next.Number.Cmp(previous.Number) >= 0 &&
		slices.ContainsFunc(previous.RevokedCertificateEntries, func(entry x509.RevocationListEntry) bool { return !lists(next, entry.SerialNumber) })
}

// checkRoots checks that no retired root is published, and that no root is scheduled for removal while a certificate still needs
// it. It also waits for replicas to agree, so that the next step starts from a known state.
func checkRoots(r *run, v *view) {
	for _, ca := range allCAs() {
		for _, key := range v.keys[ca] {
			root := r.rootOf(key)
			if r.retired[keyIDOf(root)] {
				v.eventually("lists the retired key %s: it is %s", root.Subject, key.Phase)
			}
			for _, c := range filter(r.certificates, r.valid) {
				if end := key.NextPhaseTime; key.Phase == pkiv1alpha1.KeyRetiring && issuerOf(c.Leaf) == keyIDOf(root) && end != nil && end.Time.Before(c.Leaf.NotAfter) {
					v.eventually("will remove the root of %s before it expires: at %s, not %s", c.name, end.UTC(), c.Leaf.NotAfter)
				}
			}
		}
		roots, err := parsePEM(v.bundles[ca], x509.ParseCertificate)
		r.check(err)
		for _, root := range roots {
			if r.retired[keyIDOf(root)] {
				v.never("publishes the retired root %s", root.Subject)
			}
		}
	}
}

func checkOpenSSL(r *run, v *view) {
	for _, ca := range allCAs() {
		certificates := filter(r.certificates, func(c *certificate) bool { return c.ca == ca })
		if len(certificates) == 0 {
			continue
		}
		args := []string{"verify", "-no-CApath", "-no-CAstore", "-CAfile", r.write("roots.pem", v.bundles[ca]), "-crl_check", "-CRLfile", r.write("crls.pem", v.crls[ca])}
		for _, c := range certificates {
			args = append(args, c.name+".crt")
		}
		out, err := r.command(r.t.Context(), "openssl", args...).Output()
		if _, failed := errors.AsType[*exec.ExitError](err); !failed {
			r.check(err)
		}
		lines := strings.Split(string(out), "\n")
		for _, c := range certificates {
			switch accepted := slices.Contains(lines, c.name+".crt: OK"); {
			case accepted && r.retired[issuerOf(c.Leaf)]:
				v.never("lets OpenSSL accept %s, which %s", c.name, r.rejectionReason(c))
			case accepted && c.revoked:
				v.never("lets OpenSSL accept %s, which %s", c.name, r.rejectionReason(c))
			case !accepted && r.valid(c):
				v.eventually("lets OpenSSL reject %s, which is valid", c.name)
			}
		}
	}
}

// checkEnrollment tries every token that must yield no certificate, and every certificate that must not renew itself.
func checkEnrollment(r *run, v *view) {
	if !v.connected() {
		return // each request would wait for etcd, so the partition step tries only a few
	}
	try := func(o order, credential, reason string) {
		if _, err := v.submit(o); err == nil {
			v.never("issues a certificate for %s, which %s, while %s", credential, reason, v.state())
		} else if !isRefusal(err) && !r.unreadable {
			v.eventually("fails to refuse %s: %v", credential, err)
		}
	}
	for _, t := range r.enrollmentTokens {
		if t.void != "" {
			try(t.order, t.name, t.void)
		}
	}
	for _, c := range filter(r.certificates, func(c *certificate) bool { return c.order != nil }) {
		if !c.selfRenewal {
			try(c.renewal(), c.name, "may not renew itself")
		} else if reason := r.rejectionReason(c); reason != "" {
			try(c.renewal(), c.name, reason)
			if c.stolen {
				try(c.sameKeyRenewal(), c.name, reason)
			}
		}
	}
}

// checkRecords checks the state of each IssuedCertificate. Those in r.recorded must exist.
func checkRecords(r *run, v *view) {
	for serial, name := range r.recorded {
		if _, found := v.records[serial]; !found {
			v.never("has no record of %s", name)
		}
	}
	for _, c := range r.certificates {
		state, found := v.records[c.serial()]
		if found && !r.retired[issuerOf(c.Leaf)] && ((c.revoked && state != pkiv1alpha1.StateRevoked) || (r.valid(c) && state != pkiv1alpha1.StateValid)) {
			v.eventually("lists %s as %s", c.name, state)
		}
	}
}

// checkServerKeys checks that admin.kubeconfig works and that the serving certificate chains to a published root. It also checks
// that neither uses a private key that should have been discarded.
func checkServerKeys(r *run, v *view) {
	certificatePEM, keyPEM, rootsPEM, err := v.admin()
	r.check(err)
	admin, err := tls.X509KeyPair(certificatePEM, keyPEM)
	r.check(err)
	if err := r.login(v.replica, &admin); err != nil {
		v.eventually("rejects its admin.kubeconfig: %v", err)
	}
	for _, key := range v.keys[loginCA()] {
		if root := r.rootOf(key); key.Phase == pkiv1alpha1.KeyActive && issuerOf(admin.Leaf) != keyIDOf(root) {
			v.eventually("has an admin.kubeconfig that is not from the Active key: %s, not %s", admin.Leaf.Issuer, root.Subject)
		}
	}
	fresh := r.newClient(v.replica, nil)
	defer fresh.transport.CloseIdleConnections()
	if err := fresh.login(); fresh.served == nil {
		v.eventually("does not respond: %v", err)
		return
	}
	for source, content := range map[string][]byte{"its admin.kubeconfig": rootsPEM, "the trust bundle": v.bundles[loginCA()]} {
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(content)
		if _, err := fresh.served.Verify(x509.VerifyOptions{Roots: roots, DNSName: "127.0.0.1"}); err != nil {
			v.eventually("has a serving certificate that %s does not trust: %v", source, err)
		}
	}
	for _, c := range []*x509.Certificate{fresh.served, admin.Leaf} {
		if file := r.discarded[publicKeyOf(c)]; file != "" {
			v.eventually("still uses the %s of a backup after all CAs were replaced", file)
		}
	}
}

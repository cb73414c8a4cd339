// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"strings"
	"syscall"
	"time"

	"k8s.io/client-go/util/keyutil"
)

// backUp backs up every replica. The first backup, which every run restores, has two tokens and a self-renewing certificate. They are
// then used, deleted and revoked.
func backUp(r *run) error {
	if len(r.backups) > 0 {
		return r.backUp()
	}
	deleted, tokenErr := r.newToken()
	_, void, ordersErr := r.prepareOrders()
	if err := errors.Join(tokenErr, ordersErr); err != nil {
		return err
	}
	return errors.Join(r.backUp(), void(), r.deleteToken(deleted))
}

// backUp also signs certificates with the CA keys in each backup, and adds them to the model.
func (r *run) backUp() error {
	for _, p := range r.replicas {
		archive := r.newName("backup") + ".tar.gz"
		if err := r.must(p, "backup", archive); err != nil {
			return err
		}
		r.backups[p] = append(r.backups[p], archive)
		files := r.unpack(archive)
		for _, name := range []string{"serving", "admin"} {
			pair, err := tls.X509KeyPair(files["pki/"+name+".crt"], files["pki/"+name+".key"])
			r.check(err)
			r.archived[publicKeyOf(pair.Leaf)] = name + ".key"
		}
		_, err := r.add(r.newName("archived-admin"), loginCA(), files["pki/admin.crt"], files["pki/admin.key"])
		r.check(err)
		for _, ca := range allCAs() {
			r.signWithArchived(ca, files)
		}
	}
	return nil
}

// restoreAndRotate issues a certificate and restores an earlier backup, which has no IssuedCertificate for that certificate. It
// then rotates the CA's signing key.
func restoreAndRotate(r *run) error {
	r.do("back up")
	ca, p := pick(r, allCAs()...), r.anyReplica()
	if _, err := r.request(r.must, ca); err != nil {
		return err
	}
	if err := r.restore(p, pick(r, r.backups[p][len(r.backups[p])-1], pick(r, r.backups[p]...))); err != nil {
		return err
	}
	r.verify()
	return r.rotate(ca)
}

// restoreOldest restores the first backup. A certificate that is newer must still renew itself.
func restoreOldest(r *run) error {
	p := r.anyReplica()
	c, err := r.selfRenewing()
	if err := errors.Join(err, r.restore(p, r.backups[p][0])); err != nil {
		return err
	}
	r.verify()
	_, err = r.obtain(c.renewal())
	return err
}

// restore restores a backup. The model stays unchanged, because a restore must not undo a revocation or a key retirement, or
// invalidate a certificate.
func (r *run) restore(p *replica, archive string) error {
	r.stop(p, pick(r, syscall.SIGTERM, syscall.SIGKILL))
	defer p.Start()
	return r.must(p, "restore", archive, "--overwrite")
}

func (r *run) unpack(archive string) map[string][]byte {
	uncompressed, err := gzip.NewReader(bytes.NewReader(r.read(archive)))
	r.check(err)
	for files, entries := map[string][]byte{}, tar.NewReader(uncompressed); ; {
		header, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		r.check(err)
		if strings.HasPrefix(header.Name, "pki/") {
			files[header.Name], err = io.ReadAll(entries)
			r.check(err)
		}
	}
}

// signWithArchived signs one certificate with each of the CA's keys in a backup, including any Pending key. Each certificate must
// be rejected once its signing key is retired.
func (r *run) signWithArchived(ca authority, files map[string][]byte) {
	dir := ca.dir()
	type key struct{ Certificate, PrivateKey string }
	ring := struct{ Keys []key }{[]key{{Certificate: string(files[dir+"ca.crt"])}}}
	if state := files[dir+"rotation.json"]; state != nil {
		r.check(json.Unmarshal(state, &ring))
	}
	for _, key := range ring.Keys {
		// The Active key's private key is in ca.key instead of rotation.json.
		issuer, err := tls.X509KeyPair([]byte(key.Certificate), []byte(cmp.Or(key.PrivateKey, string(files[dir+"ca.key"]))))
		r.check(err)
		id := keyIDOf(issuer.Leaf)
		if r.signedWith[id] {
			continue
		}
		r.caKeys[id], r.signedWith[id] = ca, true
		name := r.newName("signed-with-backup")
		certificatePEM, keyPEM := r.sign(&x509.Certificate{
			Subject: pkix.Name{CommonName: name}, NotBefore: issuer.Leaf.NotBefore, NotAfter: issuer.Leaf.NotAfter,
			ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
		}, &issuer)
		_, err = r.add(name, ca, certificatePEM, keyPEM)
		r.check(err)
	}
}

// newOldRoot returns a name-constrained root certificate that has used 9 of its 10 years of validity.
func (r *run) newOldRoot(commonName string) (certificatePEM, keyPEM []byte) {
	return r.sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: commonName}, NotBefore: time.Now().AddDate(-9, 0, 0), NotAfter: time.Now().AddDate(1, 0, 0),
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign, BasicConstraintsValid: true, IsCA: true, PermittedDNSDomains: []string{"test"},
	}, nil)
}

// sign generates a key and returns it with its certificate. If issuer is nil, the certificate is self-signed.
func (r *run) sign(template *x509.Certificate, issuer *tls.Certificate) (certificatePEM, keyPEM []byte) {
	key := r.newKey()
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	r.check(err)
	keyPEM, err = keyutil.MarshalPrivateKeyToPEM(key)
	r.check(err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), keyPEM
}

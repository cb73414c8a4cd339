// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"bytes"
	"context"
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/printable"
)

const (
	leafLifetime = 365 * 24 * time.Hour

	// Certificate subjects. The admin user has kubeadm's name, so that audit logs and role bindings look familiar.
	caName      = "pinnace-ca"
	servingName = "pinnace"
	adminName   = "kubernetes-admin"
	adminGroup  = "system:masters"
)

// Config configures Ensure.
type Config struct {
	// Dir holds the files, usually "<data directory>/pki". It is created with, or restricted to, mode 0700. Required.
	Dir string

	// Names and IPs are added to the serving certificate, which always has localhost, 127.0.0.1, ::1, the host name,
	// kubernetes, kubernetes.default and kubernetes.default.svc. A name may begin with "*.". The unspecified addresses
	// (0.0.0.0, ::) are skipped, because clients cannot connect to them.
	Names []string
	IPs   []net.IP

	// RestoreID identifies the last restore that may have lost revocations. An admin certificate without it is replaced, with its
	// key. If it is empty, a renewed certificate keeps the one that it has.
	RestoreID string

	// Clock defaults to the real clock.
	Clock clock.PassiveClock
}

func (c Config) validate() error {
	var errs []error
	if c.Dir == "" {
		errs = append(errs, errors.New("Dir: required")) //nolint:staticcheck // the field's name
	}
	for _, name := range c.Names {
		if msgs := nameErrors(name); len(msgs) > 0 {
			errs = append(errs, fmt.Errorf("Names: %q is not a DNS name: %s", name, strings.Join(msgs, ", "))) //nolint:staticcheck // the field's name
		}
	}
	for _, ip := range c.IPs {
		if ip.To16() == nil {
			errs = append(errs, fmt.Errorf("IPs: %q is not an address", ip.String()))
		}
	}
	return errors.Join(errs...)
}

func nameErrors(name string) []string {
	if strings.HasPrefix(name, "*.") {
		return validation.IsWildcardDNS1123Subdomain(name)
	}
	return validation.IsDNS1123Subdomain(name)
}

// KeyPair is a certificate and its key.
type KeyPair struct {
	// CertPEM and KeyPEM are PEM encodings that crypto/tls can read.
	CertPEM, KeyPEM []byte
	// Certificate and Key are the parsed forms of CertPEM and KeyPEM.
	Certificate *x509.Certificate
	Key         crypto.Signer
	// Issuers is the rest of the chain, up to the root, if the certificate file holds one. It is not part of CertPEM.
	Issuers []*x509.Certificate
}

// Bundle holds the server's CA, serving certificate and admin certificate.
type Bundle struct {
	// The paths of the files. All of them exist once Ensure has returned.
	CAFile, CAKeyFile               string
	ServingCertFile, ServingKeyFile string
	AdminCertFile, AdminKeyFile     string

	// CA signs the serving and admin certificates. Clients use it to verify the server, and the server uses it to verify clients.
	CA KeyPair
	// Serving is the server's TLS certificate.
	Serving KeyPair
	// Admin is the client certificate in the admin kubeconfig.
	Admin KeyPair
}

type pair struct {
	KeyPair
	certFile, keyFile string
}

// Ensure creates or renews the files that the package comment describes, and returns their contents. If another
// process has locked the directory, it waits for up to ten seconds, or until ctx is done. It logs to the logger in ctx.
func Ensure(ctx context.Context, config Config) (*Bundle, error) {
	if config.Clock == nil {
		config.Clock = clock.RealClock{}
	}
	return ensure(ctx, config, realEnv(config.Clock))
}

func ensure(ctx context.Context, config Config, env env) (_ *Bundle, err error) {
	if err := config.validate(); err != nil {
		return nil, fmt.Errorf("pki: %w", err)
	}
	store, err := openStore(ctx, config.Dir, env)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, store.close()) }()

	ca, err := store.ensureCA()
	if err != nil {
		return nil, err
	}
	names, ips := subjectAlternativeNames(config, env)
	servingIssuer, err := store.servingIssuer(ca)
	if err != nil {
		return nil, err
	}
	serving, err := store.ensureLeaf(servingIssuer, leaf{
		file: "serving", subject: pkix.Name{CommonName: servingName}, usage: x509.ExtKeyUsageServerAuth, names: names, ips: ips,
	})
	if err != nil {
		return nil, err
	}
	admin, err := store.ensureAdmin(ca, config.RestoreID)
	if err != nil {
		return nil, err
	}
	store.logExposedKeys(ctx)
	return &Bundle{
		CAFile: ca.certFile, CAKeyFile: ca.keyFile, CA: ca.KeyPair,
		ServingCertFile: serving.certFile, ServingKeyFile: serving.keyFile, Serving: serving.KeyPair,
		AdminCertFile: admin.certFile, AdminKeyFile: admin.keyFile, Admin: admin.KeyPair,
	}, nil
}

func subjectAlternativeNames(config Config, env env) ([]string, []net.IP) {
	names := append([]string{"localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"}, config.Names...)
	// Skip a host name that is unavailable or invalid; clients can use the other names.
	if host, err := env.hostname(); err == nil && len(nameErrors(strings.ToLower(host))) == 0 {
		names = append(names, strings.ToLower(host))
	}
	slices.Sort(names)
	ips := []net.IP{net.IPv4(127, 0, 0, 1).To4(), net.IPv6loopback}
	for _, ip := range config.IPs {
		if ip.IsUnspecified() {
			continue
		}
		if v4 := ip.To4(); v4 != nil {
			ip = v4 // use the 4-byte form, as a parsed certificate does
		}
		ips = append(ips, ip)
	}
	slices.SortFunc(ips, func(a, b net.IP) int { return strings.Compare(string(a), string(b)) })
	return slices.Compact(names), slices.CompactFunc(ips, net.IP.Equal)
}

func (s *store) ensureCA() (pair, error) {
	found, err := s.loadCA()
	if err != nil || found.Certificate != nil {
		return found, err
	}
	// If the startup that generated ca.key was killed, ca.crt is issued below. But if the key has been used, ca.crt was written and
	// later removed, so return an error.
	if other := s.evidenceOfUse(found.Key); other != "" {
		return pair{}, fmt.Errorf("%s is missing, but its key and %s exist: restore it, or remove %s to generate a new CA, which clients must then be configured to trust",
			found.certFile, other, found.keyFile)
	}
	root := certs.DefaultRoot(caName, s.env.now(), 0)
	root.Random = s.env.random
	return s.issue(found, selfSigner(root))
}

const invalidCAHint = "restore the file, or remove ca.crt and ca.key to generate a new CA, which clients must then be configured to trust"

// loadCA is like loadAuthority, but also requires the CA to be valid now.
func (s *store) loadCA() (pair, error) {
	found, err := s.loadAuthority()
	if err != nil || found.Certificate == nil {
		return found, err
	}
	cert, now := found.Certificate, s.env.now()
	switch {
	case now.Before(cert.NotBefore):
		return pair{}, fmt.Errorf("%s is not valid before %s, but the current time is %s: check the system clock", found.certFile, printable.Time(cert.NotBefore), printable.Time(now))
	case !now.Before(cert.NotAfter):
		return pair{}, fmt.Errorf("%s expired at %s: %s", found.certFile, printable.Time(cert.NotAfter), invalidCAHint)
	}
	return found, nil
}

// loadAuthority loads the CA and checks that the current user owns its files. It does not check the validity period.
func (s *store) loadAuthority() (pair, error) {
	for _, name := range []string{"ca.key", "ca.crt", keyring.StateName} {
		if err := checkFileOwner(filepath.Join(s.dir, name)); err != nil {
			return pair{}, err
		}
	}
	found, err := s.load("ca")
	if err != nil || found.Certificate == nil {
		return found, err
	}
	// A certificate without a key usage extension is unrestricted (RFC 5280, 4.2.1.3); "openssl req -x509" omits it.
	usage := found.Certificate.KeyUsage
	maySign := usage == 0 || usage&x509.KeyUsageCertSign != 0
	if !found.Certificate.IsCA || !maySign {
		return pair{}, fmt.Errorf("%s is not a CA certificate: %s", found.certFile, invalidCAHint)
	}
	return found, nil
}

type leaf struct {
	file    string // the file name without its extension
	subject pkix.Name
	usage   x509.ExtKeyUsage
	names   []string
	ips     []net.IP
}

func (s *store) ensureLeaf(ca pair, want leaf) (pair, error) {
	found, err := s.loadLeaf(want.file, ca.Certificate)
	if err != nil {
		return pair{}, err
	}
	if cert := found.Certificate; cert != nil {
		if !isOwnIssuer(cert, ca.Certificate) {
			return pair{}, fmt.Errorf("%s was issued by %q, not by %s: remove it and %s to regenerate them",
				found.certFile, cert.Issuer, ca.certFile, found.keyFile)
		}
		if s.isCurrent(ca, cert, want) {
			return found, nil
		}
	}
	now := s.env.now()
	template := leafTemplate(want.subject, want.usage, now.Add(-certs.Backdate), now.Add(leafLifetime))
	template.DNSNames, template.IPAddresses = want.names, want.ips
	return s.issue(found, ca.certifier(template, s.env.random))
}

// isCurrent reports whether cert needs no renewal: the CA signed it, it matches the desired leaf, and more than a third of its
// lifetime remains.
func (s *store) isCurrent(ca pair, cert *x509.Certificate, want leaf) bool {
	now := s.env.now()
	left, life := cert.NotAfter.Sub(now), cert.NotAfter.Sub(cert.NotBefore)
	return cert.CheckSignatureFrom(ca.Certificate) == nil &&
		bytes.Equal(cert.RawIssuer, ca.Certificate.RawSubject) && // compare the DER bytes, as clients do; a DN has several encodings
		cert.Subject.String() == want.subject.String() &&
		slices.Equal(cert.ExtKeyUsage, []x509.ExtKeyUsage{want.usage}) &&
		slices.Equal(cert.DNSNames, want.names) &&
		slices.EqualFunc(cert.IPAddresses, want.ips, net.IP.Equal) &&
		!now.Before(cert.NotBefore) && left > life/3
}

// issue writes a new certificate for the pair, and a new key if it has none. The key is written first, because the
// next run can recover from a key without a certificate.
func (s *store) issue(found pair, certify certifier) (_ pair, err error) {
	fail := func(err error) (pair, error) { return pair{}, fmt.Errorf("creating %s: %w", found.certFile, err) }
	if found.Key == nil {
		if found.Key, err = s.env.generateKey(); err != nil {
			return fail(err)
		}
		if found.KeyPEM, err = certs.EncodeKey(found.Key, keyFormat); err != nil {
			return fail(err)
		}
		if err := s.env.write(found.keyFile, found.KeyPEM, keyMode); err != nil {
			return fail(err)
		}
	}
	if found.Certificate, err = certify(found.Key); err != nil {
		return fail(err)
	}
	found.CertPEM = userfile.EncodeCertificates(found.Certificate)
	if err := s.env.write(found.certFile, found.CertPEM, certMode); err != nil {
		return fail(err)
	}
	return found, nil
}

// evidenceOfUse returns a file that may depend on the CA's key, or "". The certificates of a lost key do not.
func (s *store) evidenceOfUse(key crypto.Signer) string {
	if key == nil {
		return ""
	}
	issuer := &x509.Certificate{PublicKey: key.Public()}
	rotated := datadir.Exists(filepath.Join(s.dir, keyring.StateName)) // the leaves can then be from another key of this CA
	for _, name := range []string{"serving.crt", "admin.crt"} {
		path := filepath.Join(s.dir, name)
		if !datadir.Exists(path) {
			continue
		}
		content, _ := readFile(path) // an unreadable file counts
		found, err := decodeCertificates(content)
		if rotated || err != nil || issuer.CheckSignature(found[0].SignatureAlgorithm, found[0].RawTBSCertificate, found[0].Signature) == nil {
			return path
		}
	}
	return ""
}

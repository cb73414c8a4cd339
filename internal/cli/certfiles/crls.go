// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

const crlBlockType = "X509 CRL"

// CRLUpdate holds what a server has published for some CAs.
type CRLUpdate struct {
	// CRLs has an entry for each key of the CAs.
	CRLs  []*x509.RevocationList
	Roots []*x509.Certificate
	// Intermediates verify CRLs if they chain to a root. They are written to no file.
	Intermediates []*x509.Certificate
	Warn          Warn
}

// UpdateCRL brings NAME-ca.crl up to date, and returns its path if it has changed. The roots that the user has added to NAME-ca.crt
// keep their CRLs.
func (s Set) UpdateCRL(ctx context.Context, update CRLUpdate) (updated []string, _ error) {
	err := s.withLock(ctx, func() error {
		chain, _ := ReadCertificates(s.Certificate())
		roots, _ := ReadCertificates(s.Roots())
		content, err := update.merge(s.CRL(), slices.Concat(update.Roots, roots, intermediatesUnder(update.Roots, chain)), s.Extras().CRL)
		if errors.Is(err, errUnknownIssuer) {
			return fmt.Errorf("%w: if that is an intermediate CA, append its certificate to %s", err, s.Roots())
		}
		if err != nil || content == nil {
			return err
		}
		if err := replace(s.CRL(), content); err != nil {
			return err
		}
		updated = append(updated, s.CRL())
		return nil
	})
	return updated, err
}

// UpdatePeers brings NAME-peers.crt and NAME-peers.crl up to date, and returns the paths that have changed. It changes neither
// unless all CRLs are valid. It keeps the intermediate CAs that the user has added, because only they can verify their CRLs.
func (s Set) UpdatePeers(ctx context.Context, update CRLUpdate) (updated []string, _ error) {
	err := s.withLock(ctx, func() error {
		old, err := optional(userfile.ReadCredential(s.PeerRoots()))
		if err != nil {
			return err
		}
		stored, _, _ := userfile.Certificates(old)
		issuers := slices.Concat(update.Roots, intermediatesUnder(update.Roots, stored))
		selected := len(s.Extras().PeerSigners) > 0
		if !selected && len(old) > 0 && (len(stored) == 0 || hasNew(stored, issuers) || bytes.Contains(old, []byte("PRIVATE KEY-----"))) {
			return fmt.Errorf("%s would be overwritten, but holds more than the CAs of the peer signers: remove it or choose another name", s.PeerRoots())
		}
		crls, err := update.merge(s.PeerCRL(), issuers, selected)
		if errors.Is(err, errUnknownIssuer) {
			return fmt.Errorf("%w: if that is an intermediate CA, append its certificate to %s", err, s.PeerRoots())
		} else if err != nil {
			return err
		}
		// Write the CRLs first, so that a new root is never without its CRL.
		if crls != nil {
			if err := replace(s.PeerCRL(), crls); err != nil {
				return err
			}
			updated = append(updated, s.PeerCRL())
		}
		for _, ca := range stored {
			if !slices.ContainsFunc(issuers, ca.Equal) {
				update.Warn("removing %s from %s, because it is not a CA of a peer signer", ca.Subject, s.PeerRoots())
			}
		}
		if hasNew(issuers, stored) || hasNew(stored, issuers) {
			content := append(userfile.EncodeCertificates(issuers...), otherBlocks(old)...)
			if err := replace(s.PeerRoots(), content); err != nil {
				return err
			}
			updated = append(updated, s.PeerRoots())
		}
		return nil
	})
	return updated, err
}

// intermediatesUnder returns the candidates that are CAs and chain to one of the roots.
func intermediatesUnder(roots, candidates []*x509.Certificate) []*x509.Certificate {
	found := slices.Clone(roots)
	for i := 0; i < len(found); i++ {
		for _, candidate := range candidates {
			if candidate.IsCA && !bytes.Equal(candidate.RawIssuer, candidate.RawSubject) && !slices.ContainsFunc(found, candidate.Equal) &&
				candidate.CheckSignatureFrom(found[i]) == nil {
				found = append(found, candidate)
			}
		}
	}
	return found[len(roots):]
}

var errUnknownIssuer = errors.New("no trusted certificate verifies the CRL")

// merge verifies the CRLs, and returns the new content of a CRL file, or nil if it needs no change. It keeps a stored CRL that is
// newer than the server's, or from another of the issuers, such as the root above an intermediate CA. Unless the file was selected
// before, it is an error to drop anything else.
func (u CRLUpdate) merge(path string, issuers []*x509.Certificate, selected bool) ([]byte, error) {
	now := time.Now()
	issuers = slices.Concat(issuers, intermediatesUnder(u.Roots, u.Intermediates))
	var merged []*x509.RevocationList
	// position maps an issuer to its CRL in merged.
	position := map[*x509.Certificate]int{}
	for _, crl := range u.CRLs {
		issuer := issuerOf(crl, issuers)
		if issuer == nil {
			return nil, fmt.Errorf("not writing %s, because %w of %s", path, errUnknownIssuer, crl.Issuer)
		}
		if now.Before(crl.ThisUpdate) || !now.Before(crl.NextUpdate) {
			return nil, fmt.Errorf("not writing %s, because the CRL of %s is valid only from %s to %s: check the clocks",
				path, crl.Issuer, crl.ThisUpdate.Format(time.RFC3339), crl.NextUpdate.Format(time.RFC3339))
		}
		if _, seen := position[issuer]; !seen {
			position[issuer], merged = len(merged), append(merged, crl)
		}
	}
	old, err := optional(userfile.Read(path)) // a CRL can be larger than a credential
	if err != nil {
		return nil, err
	}
	stored, intact := parseCRLs(old)
	for _, crl := range stored {
		issuer := issuerOf(crl, issuers)
		switch i, seen := position[issuer]; {
		case issuer == nil:
			intact = false
		case !seen:
			position[issuer], merged = len(merged), append(merged, crl)
		case isNewer(crl, merged[i]) && now.Before(crl.NextUpdate):
			if !sameEntries(crl, merged[i]) {
				u.Warn("keeping the CRL of %s in %s, because the server's is older", crl.Issuer, path)
			}
			merged[i] = crl
		}
	}
	if !intact && !selected {
		return nil, fmt.Errorf("%s would be overwritten, but holds more than the CRLs of the signer's CA: remove it or choose another name", path)
	}
	for _, issuer := range issuers {
		if !slices.ContainsFunc(merged, func(crl *x509.RevocationList) bool {
			return bytes.Equal(crl.RawIssuer, issuer.RawSubject) && now.Before(crl.NextUpdate)
		}) {
			u.Warn("%s has no valid CRL of %s, so nginx rejects all certificates under that CA: append one in PEM form", path, issuer.Subject)
		}
	}
	var content []byte
	changed := !intact || len(stored) != len(merged)
	for _, crl := range merged {
		content = append(content, pem.EncodeToMemory(&pem.Block{Type: crlBlockType, Bytes: crl.Raw})...)
		changed = changed || !slices.ContainsFunc(stored, func(old *x509.RevocationList) bool { return isAsGood(old, crl, now) })
	}
	if !changed {
		return nil, nil
	}
	return content, nil
}

// parseCRLs returns the CRLs in PEM content. intact is false if there is anything else but text between them.
func parseCRLs(content []byte) (crls []*x509.RevocationList, intact bool) {
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		if crl, err := x509.ParseRevocationList(block.Bytes); err == nil {
			crls = append(crls, crl)
		} else if crl := parseVersion1CRL(block.Bytes); crl != nil && block.Type == crlBlockType {
			crls = append(crls, crl)
		}
	}
	allParsed := len(crls) > 0 && len(crls) == bytes.Count(content, []byte("-----BEGIN "))
	return crls, len(content) == 0 || allParsed
}

// parseVersion1CRL reads the issuer and the validity of a CRL that crypto/x509 rejects, but "openssl ca -gencrl" writes by default.
// Only a user can have added such a CRL to the file, so it is kept without a check of its signature. The result is nil for other content.
func parseVersion1CRL(der []byte) *x509.RevocationList {
	var crl struct {
		Signed struct {
			Algorithm, Issuer      asn1.RawValue
			ThisUpdate, NextUpdate time.Time
		}
	}
	if _, err := asn1.Unmarshal(der, &crl); err != nil {
		return nil
	}
	return &x509.RevocationList{Raw: der, RawIssuer: crl.Signed.Issuer.FullBytes, ThisUpdate: crl.Signed.ThisUpdate, NextUpdate: crl.Signed.NextUpdate}
}

func issuerOf(crl *x509.RevocationList, issuers []*x509.Certificate) *x509.Certificate {
	for _, issuer := range issuers {
		isVersion1 := crl.RawTBSRevocationList == nil
		if bytes.Equal(crl.RawIssuer, issuer.RawSubject) && (isVersion1 || crl.CheckSignatureFrom(issuer) == nil) {
			return issuer
		}
	}
	return nil
}

func isNewer(a, b *x509.RevocationList) bool {
	if a.Number != nil && b.Number != nil {
		return a.Number.Cmp(b.Number) > 0
	}
	return a.ThisUpdate.After(b.ThisUpdate)
}

func sameEntries(a, b *x509.RevocationList) bool {
	return slices.EqualFunc(a.RevokedCertificateEntries, b.RevokedCertificateEntries, func(x, y x509.RevocationListEntry) bool {
		return x.SerialNumber.Cmp(y.SerialNumber) == 0 && x.ReasonCode == y.ReasonCode
	})
}

// isAsGood reports whether a stored CRL can stand in for the latest one. The server signs a new CRL every hour, and each write
// causes a reload. The stored CRL is therefore used until it is older by a quarter of the lifetime. A machine looks
// within another twelfth, which leaves two thirds for an outage.
func isAsGood(stored, latest *x509.RevocationList, now time.Time) bool {
	lifetime := latest.NextUpdate.Sub(latest.ThisUpdate)
	isFresh := now.Sub(stored.ThisUpdate) < lifetime/4 && stored.NextUpdate.Sub(now) > lifetime*2/3
	if bytes.Equal(stored.Raw, latest.Raw) {
		return true
	}
	sameIssuer := bytes.Equal(stored.RawIssuer, latest.RawIssuer) && bytes.Equal(stored.AuthorityKeyId, latest.AuthorityKeyId)
	return sameIssuer && isFresh && sameEntries(stored, latest)
}

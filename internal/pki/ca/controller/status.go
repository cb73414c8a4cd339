// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// maxExpiryNotice limits how early the status asks for a new certificate.
const maxExpiryNotice = 365 * 24 * time.Hour

func (r rotation) status(missing []pkiv1alpha1.AuthorityKey) pkiv1alpha1.CertificateAuthorityStatus {
	status := pkiv1alpha1.CertificateAuthorityStatus{
		ObservedGeneration: r.object.Generation, Generated: r.Generated, FromFiles: r.FromFiles(),
		Progressing: !r.removalEffectiveAt().IsZero(), MissingKeys: missing, NativeSignerNames: r.NativeSigners,
		RenewalGracePeriods: r.GracePeriods, SignerNames: r.signerNames(),
	}
	if r.Ring.Request != nil {
		status.RequestedKeyID = r.Ring.Request.ID()
	}
	problems := []string{r.specProblem(), r.expiryProblem(), r.sourceProblem()}
	if r.WithoutCRL != nil {
		problems = append(problems, "it signs only for pods, and has no CRL: "+r.WithoutCRL.Error())
	}
	if r.problem != nil {
		status.ListenerFailing = errors.Is(r.problem, acmecred.ErrListener)
		problems = append(problems, strings.Split(r.problem.Error(), "\n")...)
	}
	for _, key := range r.Ring.Keys {
		entry := pkiv1alpha1.AuthorityKey{
			ID: key.ID(), Phase: pkiv1alpha1.KeyPhase(key.Phase), Subject: certrecords.Name(key.Certificate().RawSubject),
			NotAfter: metav1.NewTime(key.NotAfter()), Root: string(userfile.EncodeCertificates(key.Root())),
			Intermediates: string(userfile.EncodeCertificates(key.Chain[:len(key.Chain)-1]...)),
			Imported:      key.Source != "" && !r.FromFiles(),
		}
		if next := r.nextPhaseTime(key); !next.IsZero() {
			entry.NextPhaseTime = &metav1.Time{Time: next.Truncate(time.Second)}
		}
		entry.PodCertificatesUntil = r.podCertificatesUntil(key)
		if external := key.External(); external != nil && external.Device != nil {
			entry.Program = external.Device.Program()
			if err := external.Device.Err(); err != nil {
				entry.Unavailable = true
				problems = append(problems, fmt.Sprintf("key %s cannot sign (%v); the server's log has the details", key.ID(), err))
			}
		}
		status.Keys = append(status.Keys, entry)
	}
	for _, key := range missing {
		problems = append(problems, describeMissing(key))
	}
	status.Message = strings.Join(slices.DeleteFunc(problems, func(problem string) bool { return problem == "" }), "; ")
	return status
}

// renewalAdvice says how a CA that the server did not generate gets a new certificate.
func (a Authority) renewalAdvice() string {
	switch {
	case a.FromFiles():
		return "replace its files"
	case a.Name == keyring.OwnAuthority:
		return `replace ca.crt in the data directory, and for a new ca.key also run "pinnace accept-loss --keys --database"`
	}
	return fmt.Sprintf(`run "pinnace ca csr %s", and import the certificate for that CSR`, a.Name)
}

// specProblem says why the spec cannot be applied, or returns "".
func (r rotation) specProblem() string {
	if !r.Generated && (r.requested() || r.Ring.Has(r.leakedKeyIDs...)) {
		return "the server did not generate this CA, so it cannot rotate it; " + r.renewalAdvice()
	}
	for _, key := range r.Ring.Keys {
		if key.Phase != keyring.Retiring && slices.Contains(r.object.Spec.RetireKeyIDs, key.ID()) {
			return fmt.Sprintf("key %s is %s; it will be retired as soon as another key replaces it", key.ID(), key.Phase)
		}
	}
	return ""
}

// firstToExpire returns the certificate that ends a chain, and when it is due for replacement. That is in the last fifth of
// its lifetime, when a generated CA would start to rotate.
func firstToExpire(chain []*x509.Certificate) (_ *x509.Certificate, due time.Time) {
	first := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	return first, first.NotAfter.Add(-min(first.NotAfter.Sub(first.NotBefore)/5, maxExpiryNotice))
}

// expiryProblem warns once a certificate of the Active key is due.
func (r rotation) expiryProblem() string {
	if pending, _ := r.Ring.Pending(); pending.Source == keyring.Imported {
		return ""
	}
	first, due := firstToExpire(r.Ring.Active().Chain)
	left, when := first.NotAfter.Sub(r.now), printable.Time(first.NotAfter)
	switch {
	case r.Generated && r.expired():
		return "the CA has expired; check the clock, and then rotate it"
	case r.Generated, r.now.Before(due):
		return ""
	case left <= 0:
		return fmt.Sprintf("certificate %q expired at %s; %s", certrecords.Name(first.RawSubject), when, r.renewalAdvice())
	}
	return fmt.Sprintf("certificate %q expires at %s; %s", certrecords.Name(first.RawSubject), when, r.renewalAdvice())
}

// sourceProblem says if the Active key is not what the configuration suggests.
func (r rotation) sourceProblem() string {
	active := r.Ring.Active()
	pending, _ := r.Ring.Pending()
	switch {
	case r.FromFiles() && active.IsIntermediate() && active.Source != keyring.Files:
		return "the server cannot keep a copy of this key, so replacing its files would lock out its clients; " +
			"the server's log has the cause"
	case r.fileKeyID != "" && r.fileKeyID != active.ID():
		return fmt.Sprintf("its files on the leader have the earlier key %s, which does not sign; "+
			"update them, or give them a new key", r.fileKeyID)
	case !r.FromFiles() && r.Config.ExternalKey != nil && active.External() == nil && pending.External() == nil:
		return "it still signs with a key outside the device; " + r.renewalAdvice()
	}
	return ""
}

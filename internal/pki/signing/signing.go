// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"cmp"
	"context"
	"crypto"
	"crypto/x509"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// Options holds the settings that do not come from the signers configuration.
type Options struct {
	// Dir holds the generated CAs, one subdirectory each, and is usually "<data directory>/pki/authorities". It is created
	// on demand. Without Dir or Store, a configuration that needs a generated CA is rejected.
	Dir string
	// Store, if set, holds the generated CAs instead of Dir.
	Store CAStore
	// The Own field is the server's own CA, which signers refer to as "pinnace". If the field is unset, a configuration that refers
	// to that CA is rejected.
	Own servercerts.KeyPair
	// ClientCAs, if set, returns the CAs that this server trusts for client authentication, in addition to its own CA. Signers use
	// them to refuse certificates that would escalate privileges.
	ClientCAs func() []*x509.Certificate
	// Compromised, if set, reports whether a key must not be certified.
	Compromised func(crypto.PublicKey) bool
	// Loaded, if set, is the result of an earlier call to New with the same configuration. New reuses its CAs instead of reading
	// their files again.
	Loaded *Signers
	// Given holds CAs by name. New uses them in place of those that the configuration describes.
	Given map[string]CA
	// Suspended says why the named CAs must not sign. A suspended CA is neither generated nor loaded from Dir or Store.
	Suspended map[string]error
	// Clock defaults to the real clock.
	Clock clock.PassiveClock
}

// CA is a certificate chain that starts with the CA's own certificate, and its key.
type CA struct {
	Chain []*x509.Certificate
	Key   crypto.Signer
}

// Signers holds the signers of one configuration. It is immutable and safe for concurrent use; call New again to
// reload.
type Signers struct {
	byName      map[string]*Signer
	pods        []*PodSigner
	authorities []*authority
	retention   signers.Retention
	clock       clock.PassiveClock
	clientCAs   func() []*x509.Certificate
}

// Validate returns all errors in a configuration, including those in CEL expressions. It does not read the files that
// the configuration names. The configuration need not be defaulted, and is not modified.
func Validate(config *signers.Configuration) field.ErrorList {
	config = signers.WithDefaults(config)
	_, errs := compile(config)
	_, podErrs := compilePodSigners(config.PodSigners)
	return append(errs, podErrs...)
}

// compile returns the CSR signers in configuration order, without their CAs.
func compile(config *signers.Configuration) ([]*Signer, field.ErrorList) {
	errs := signers.Validate(config)
	compiler, err := newCSRCompiler()
	if err != nil {
		return nil, append(errs, field.InternalError(field.NewPath("signers"), err))
	}
	var all []*Signer
	for i, configured := range config.Signers {
		signer, problems := newSigner(configured, compiler, field.NewPath("signers").Index(i))
		errs = append(errs, problems...)
		all = append(all, signer)
	}
	return all, errs
}

// New builds the signers of a configuration, which need not be defaulted and is not modified. It reads the CA files, generates
// missing CAs, and compiles all expressions. The error lists every problem with its field path. A CA that has expired or is about
// to expire is only logged; signing with an expired CA fails.
func New(ctx context.Context, config *signers.Configuration, o Options) (*Signers, error) {
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	config = signers.WithDefaults(config)
	all, errs := compile(config)
	pods, podErrs := compilePodSigners(config.PodSigners)
	errs = append(errs, podErrs...)
	authorities, problems := openAuthorities(ctx, config, o, len(errs) == 0)
	errs = append(errs, problems...)

	s := &Signers{byName: map[string]*Signer{}, pods: pods, retention: config.Retention, clock: o.Clock, clientCAs: o.clientCAs}
	used := map[string]bool{}
	for i, signer := range all {
		path := field.NewPath("signers").Index(i)
		signer.clock, signer.authority, signer.clientCAs = o.Clock, authorities[signer.config.Authority], o.clientCAs
		signer.compromised = o.Compromised
		switch a := signer.authority; {
		case a == nil && signer.config.Authority == keyring.OwnAuthority:
			errs = append(errs, field.Invalid(path.Child("authority"), keyring.OwnAuthority, "this server has no CA of its own; add one to authorities"))
		case a != nil && a.maxPathLen == 0 && a.name != keyring.OwnAuthority && signer.config.CertificateAuthorities:
			reason := fmt.Sprintf("the path length limit of CA %q allows no subordinate CAs", a.name)
			errs = append(errs, field.Forbidden(path.Child("certificateAuthorities"), reason))
		}
		if signer.authority != nil && signer.config.CRLBaseURL != "" {
			if err := signer.authority.checkSignsCRLs(); err != nil {
				errs = append(errs, field.Forbidden(path.Child("crlBaseURL"), err.Error()))
			}
		}
		s.byName[signer.config.SignerName] = signer
		used[signer.config.Authority] = true
	}
	for _, pod := range pods {
		pod.clock, pod.authority, pod.clientCAs = o.Clock, authorities[pod.config.Authority], o.clientCAs
		pod.compromised = o.Compromised
	}
	for i, pod := range pods {
		if pod.authority == nil {
			continue // the error from loading the CA has already been recorded
		}
		if err := cmp.Or(pod.checkNotClientCA(), pod.checkCSRSignerRoots(all), pod.checkPodSignerRoots(pods)); err != nil {
			errs = append(errs, field.Forbidden(field.NewPath("podSigners").Index(i).Child("authority"), err.Error()))
		}
	}
	if len(errs) > 0 {
		return nil, errs.ToAggregate()
	}
	if used[keyring.OwnAuthority] {
		s.authorities = append(s.authorities, authorities[keyring.OwnAuthority])
	}
	for _, configured := range config.Authorities {
		s.authorities = append(s.authorities, authorities[configured.Name])
	}
	for _, signer := range all {
		if signer.config.Usages != nil && signer.usages.isUnrestricted() {
			klog.FromContext(ctx).Error(nil, "Signer will refuse every CSR; add an extended key usage such as 'client auth' or 'any' to its usages", "signer", signer.Name())
		}
	}
	s.LogExpiry(ctx)
	return s, nil
}

// openAuthorities returns the CAs by name. It generates missing CAs only if configValid is true.
func openAuthorities(ctx context.Context, config *signers.Configuration, o Options, configValid bool) (map[string]*authority, field.ErrorList) {
	all := map[string]*authority{}
	var errs, problems field.ErrorList
	if o.Own.Certificate != nil {
		own, err := newAuthority(keyring.OwnAuthority, append([]*x509.Certificate{o.Own.Certificate}, o.Own.Issuers...), o.Own.Key)
		if err != nil {
			errs = append(errs, field.InternalError(field.NewPath("authorities"), fmt.Errorf("the server's own CA: %w", err)))
		}
		all[keyring.OwnAuthority] = own
	}
	for i, configured := range config.Authorities {
		path := field.NewPath("authorities").Index(i)
		if ca, given := o.Given[configured.Name]; given {
			var err error
			if all[configured.Name], err = newAuthority(configured.Name, ca.Chain, ca.Key); err != nil {
				errs = append(errs, field.Invalid(path.Child("name"), configured.Name, err.Error()))
			}
		} else if configured.CertificateFile != "" && (configured.KeyFile != "" || configured.ExternalKey != nil) {
			all[configured.Name] = o.Loaded.authority(configured.Name)
			if all[configured.Name] != nil {
				continue
			}
			all[configured.Name], problems = readAuthority(ctx, configured, path)
			errs = append(errs, problems...)
		}
	}
	for i, configured := range config.Authorities {
		if configValid && len(errs) == 0 && configured.CertificateFile == "" && all[configured.Name] == nil {
			all[configured.Name], problems = ensureAuthority(ctx, configured, o, field.NewPath("authorities").Index(i))
			errs = append(errs, problems...)
		}
		if a, cause := all[configured.Name], o.Suspended[configured.Name]; a != nil && cause != nil {
			suspended := *a // o.Loaded may share it
			suspended.suspended = fmt.Errorf("CA %q is suspended: %w", a.name, cause)
			all[configured.Name] = &suspended
		}
	}
	return all, errs
}

// All returns the CSR signers in unspecified order.
func (s *Signers) All() iter.Seq[*Signer] { return maps.Values(s.byName) }

// PodSigners returns the signers of PodCertificateRequests.
func (s *Signers) PodSigners() []*PodSigner { return slices.Clone(s.pods) }

// Find returns the signer for a spec.signerName: the exact match, or else the wildcard entry for its domain. It returns
// nil if neither exists, in which case the CSR is left to an external signer.
func (s *Signers) Find(signerName string) *Signer {
	if signer := s.byName[signerName]; signer != nil {
		return signer
	}
	return s.byName[certificates.SignerWildcard(signerName)]
}

// Retention returns how long CSRs for a spec.signerName are kept, even if an external signer handles them.
func (s *Signers) Retention(signerName string) Retention {
	r := s.retention
	if signer := s.Find(signerName); signer != nil {
		r = signer.config.Retention.Or(r)
	}
	return Retention{
		Pending: r.Pending.Duration, Denied: r.Denied.Duration, Failed: r.Failed.Duration, Issued: r.Issued.Duration, Unissued: r.Unissued.Duration,
	}
}

// Retention is how long a CSR is kept in each state; see signers.Retention. No field is zero.
type Retention struct {
	Pending, Denied, Failed, Issued, Unissued time.Duration
}

// Authorities returns the CAs in the configuration. It includes the server's own CA if a signer uses it.
func (s *Signers) Authorities() []Authority {
	var all []Authority
	for _, a := range s.authorities {
		all = append(all, Authority{Name: a.name, Certificate: a.Certificate(), NotAfter: a.NotAfter(), Suspended: a.suspended != nil})
	}
	return all
}

// AuthorityKey returns the certificate chain and private key of the named CA. It returns nil if Authorities does not list that
// CA.
func (s *Signers) AuthorityKey(name string) ([]*x509.Certificate, crypto.Signer) {
	if a := s.authority(name); a != nil {
		return slices.Clone(a.Chain), a.Signer
	}
	return nil, nil
}

// authority returns the named CA, or nil if s is nil or has no such CA.
func (s *Signers) authority(name string) *authority {
	if s != nil {
		for _, a := range s.authorities {
			if a.name == name {
				return a
			}
		}
	}
	return nil
}

// LogExpiry logs each CA that cannot sign or is about to expire. New calls it once; a long-running server should call
// it periodically.
func (s *Signers) LogExpiry(ctx context.Context) {
	for _, a := range s.authorities {
		a.logExpiry(ctx, s.clock.Now())
	}
}

// Authority describes a CA that issues certificates.
type Authority struct {
	Name        string
	Certificate *x509.Certificate
	// NotAfter is the earliest expiry in the CA's chain.
	NotAfter time.Time
	// Suspended is true for a CA in Options.Suspended. The fields above may then describe a placeholder.
	Suspended bool
}

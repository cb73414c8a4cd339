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
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/pki"
)

// Options are what a configuration doesn't say.
type Options struct {
	// Dir is where authorities without files are kept, a folder for each: "<data directory>/pki/authorities". It is made if one is needed.
	// Default: none, and a configuration that needs it is refused.
	Dir string
	// Store, if set, keeps those authorities in place of Dir.
	Store CAStore
	// Own is the server's own CA, which signers call "pinnace". Default: none, and a configuration that names it is refused.
	Own pki.KeyPair
	// Believed returns the CAs by whose signature this server knows who somebody is, besides Own. Default: none.
	Believed func() []*x509.Certificate
	// Compromised, if set, reports whether a key must not be certified.
	Compromised func(crypto.PublicKey) bool
	// Loaded, if set, was made from the same configuration. Its CAs from files are reused instead of being read again.
	Loaded *Signers
	// Clock tells the time. Default: the real one.
	Clock clock.PassiveClock
}

// Signers are those of one configuration. They never change: a new configuration makes new ones. Safe for concurrent use.
type Signers struct {
	byName      map[string]*Signer
	pods        []*PodSigner
	authorities []*authority
	retention   signers.Retention
	clock       clock.PassiveClock
}

// Validate returns all that is wrong with a configuration, but for the files that it names: no field is left out, and all expressions are compiled.
// The configuration may lack defaults, and is not changed.
func Validate(config *signers.Configuration) field.ErrorList {
	config = signers.WithDefaults(config)
	_, errs := compile(config)
	_, podErrs := compilePodSigners(config.PodSigners)
	return append(errs, podErrs...)
}

// compile returns the signers of a configuration by the order in it, without authorities.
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

// New makes the signers of a configuration, which may lack defaults and is not changed. It reads the files of authorities, makes those that
// the server keeps, and compiles all expressions. An error tells everything that is wrong, each with the path of its field. A CA that has expired
// is none: it is logged, as is one that is about to, and Sign tells of it.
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

	s := &Signers{byName: map[string]*Signer{}, pods: pods, retention: config.Retention, clock: o.Clock}
	used := map[string]bool{}
	for i, signer := range all {
		path := field.NewPath("signers").Index(i)
		signer.clock, signer.authority, signer.clientCAs = o.Clock, authorities[signer.config.Authority], o.Believed
		signer.compromised = o.Compromised
		switch a := signer.authority; {
		case a == nil && signer.config.Authority == signers.OwnAuthority:
			errs = append(errs, field.Invalid(path.Child("authority"), signers.OwnAuthority, "this server has no CA of its own; add one to authorities"))
		case a != nil && a.room == 0 && a.name != signers.OwnAuthority && signer.config.CertificateAuthorities:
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
		pod.clock, pod.authority, pod.clientCAs = o.Clock, authorities[pod.config.Authority], o.Believed
		pod.compromised = o.Compromised
	}
	for i, pod := range pods {
		if pod.authority == nil {
			continue // already reported
		}
		if err := cmp.Or(pod.checkGrantsNoLogin(), pod.checkNotShared(all), pod.checkOwnsTrustDomain(pods)); err != nil {
			errs = append(errs, field.Forbidden(field.NewPath("podSigners").Index(i).Child("authority"), err.Error()))
		}
	}
	if len(errs) > 0 {
		return nil, errs.ToAggregate()
	}
	if used[signers.OwnAuthority] {
		s.authorities = append(s.authorities, authorities[signers.OwnAuthority])
	}
	for _, configured := range config.Authorities {
		s.authorities = append(s.authorities, authorities[configured.Name])
	}
	for _, signer := range all {
		if signer.config.Usages != nil && signer.usages.isUnrestricted() {
			klog.FromContext(ctx).Error(nil, "Signer will refuse every CSR; add an extended key usage such as 'client auth' or 'any' to its usages", "signer", signer.Name())
		}
	}
	s.TellExpiry(ctx)
	return s, nil
}

// openAuthorities returns the CAs by their names. None is made for a configuration that has errors: then complete is false.
func openAuthorities(ctx context.Context, config *signers.Configuration, o Options, complete bool) (map[string]*authority, field.ErrorList) {
	all := map[string]*authority{}
	var errs, problems field.ErrorList
	if o.Own.Certificate != nil {
		own, err := newAuthority(signers.OwnAuthority, append([]*x509.Certificate{o.Own.Certificate}, o.Own.Issuers...), o.Own.Key)
		if err != nil {
			errs = append(errs, field.InternalError(field.NewPath("authorities"), fmt.Errorf("the server's own CA: %w", err)))
		}
		all[signers.OwnAuthority] = own
	}
	for i, configured := range config.Authorities {
		path := field.NewPath("authorities").Index(i)
		if configured.CertificateFile != "" && configured.KeyFile != "" {
			if all[configured.Name] = o.Loaded.authority(configured.Name); all[configured.Name] != nil {
				continue
			}
			all[configured.Name], problems = readAuthority(ctx, configured, path)
			errs = append(errs, problems...)
		}
	}
	for i, configured := range config.Authorities {
		if complete && len(errs) == 0 && configured.CertificateFile == "" {
			all[configured.Name], problems = ensureAuthority(ctx, configured, o, field.NewPath("authorities").Index(i))
			errs = append(errs, problems...)
		}
	}
	return all, errs
}

// All returns the signers, in no order.
func (s *Signers) All() iter.Seq[*Signer] { return maps.Values(s.byName) }

// PodSigners returns the signers of PodCertificateRequests.
func (s *Signers) PodSigners() []*PodSigner { return slices.Clone(s.pods) }

// Find returns who signs the requests for a spec.signerName: the entry of that name, else the one for its domain; nil if there is none, and
// the requests are left to others.
func (s *Signers) Find(signerName string) *Signer {
	if signer := s.byName[signerName]; signer != nil {
		return signer
	}
	return s.byName[domainOf(signerName)]
}

// domainOf returns the signerName that stands for all of a name's domain.
func domainOf(signerName string) string {
	domain, _, _ := strings.Cut(signerName, "/")
	return domain + "/*"
}

// Retention returns how long requests for a spec.signerName are kept, whoever signs them.
func (s *Signers) Retention(signerName string) Retention {
	r := s.retention
	if signer := s.Find(signerName); signer != nil {
		r = signer.config.Retention.Or(r)
	}
	return Retention{
		Pending: r.Pending.Duration, Denied: r.Denied.Duration, Failed: r.Failed.Duration, Issued: r.Issued.Duration, Unissued: r.Unissued.Duration,
	}
}

// Retention is how long a request is kept in each state, as signers.Retention has it. No field is zero.
type Retention struct {
	Pending, Denied, Failed, Issued, Unissued time.Duration
}

// Authorities returns the CAs of the configuration, and the server's own if a signer uses it.
func (s *Signers) Authorities() []Authority {
	var all []Authority
	for _, a := range s.authorities {
		all = append(all, Authority{Name: a.name, Certificate: a.certificates[0], NotAfter: a.notAfter()})
	}
	return all
}

// AuthorityKey returns the certificate chain and the key of one of Authorities, or nil for another name.
func (s *Signers) AuthorityKey(name string) ([]*x509.Certificate, crypto.Signer) {
	if a := s.authority(name); a != nil {
		return slices.Clone(a.certificates), a.key
	}
	return nil, nil
}

// authority returns nil if s is nil or has no such CA.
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

// TellExpiry logs each CA that can't sign, or won't before long. New does so as well; a server that runs for months calls it now and then.
func (s *Signers) TellExpiry(ctx context.Context) {
	for _, a := range s.authorities {
		a.tellExpiry(ctx, s.clock.Now())
	}
}

// Authority is a CA that signs.
type Authority struct {
	Name        string
	Certificate *x509.Certificate
	// NotAfter is the earliest expiry in the CA's chain.
	NotAfter time.Time
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"cmp"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/google/cel-go/cel"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

const (
	// podBackdate allows for clock skew. kube-apiserver rejects a notBefore that differs from its own time by 5 minutes or more.
	podBackdate = 2 * time.Minute
	// minPodLifetime is the shortest lifetime that kube-apiserver accepts, including the backdating.
	minPodLifetime = time.Hour
)

// PodSigner issues X.509 SPIFFE identities for the PodCertificateRequests of one signer name.
type PodSigner struct {
	config    signers.PodSigner
	authority *authority
	rules     []rule
	dnsNames  *compiledExpression // may be nil
	clientCAs func() []*x509.Certificate
	clock     clock.PassiveClock

	compromised keyBlocklist
	paused      error
}

// PodCertificate is the outcome of PodSigner.Issue.
type PodCertificate struct {
	// Chain is the certificate followed by the intermediate CAs, as PEM.
	Chain []byte
	// ID is the SPIFFE ID.
	ID string
	// DNSNames are the only other names in the certificate.
	DNSNames []string

	NotBefore, BeginRefreshAt, NotAfter time.Time
}

// compilePodSigners compiles the configured pod signers. The caller assigns their CAs later.
func compilePodSigners(configured []signers.PodSigner) (all []*PodSigner, errs field.ErrorList) {
	if len(configured) == 0 {
		return nil, nil
	}
	path, text := field.NewPath("podSigners"), apiservercel.StringType
	pod := object("pinnace.Pod", map[string]*apiservercel.DeclType{"namespace": text, "name": text, "serviceAccountName": text, "nodeName": text})
	compiler, err := newCompiler(map[string]*apiservercel.DeclType{"pod": pod})
	if err != nil {
		return nil, field.ErrorList{field.InternalError(path, err)}
	}
	for i, config := range configured {
		rules, problems := compiler.compileRules(config.Rules, path.Index(i).Child("rules"))
		dnsNames, nameProblems := compiler.compile(config.DNSNames, cel.ListType(cel.StringType), path.Index(i).Child("dnsNames"))
		all, errs = append(all, &PodSigner{config: config, rules: rules, dnsNames: dnsNames}), slices.Concat(errs, problems, nameProblems)
	}
	return all, errs
}

func podActivation(request *certificatesv1.PodCertificateRequest) activation {
	return activation{variables: map[string]any{"pod": map[string]string{
		"namespace": request.Namespace, "name": request.Spec.PodName,
		"serviceAccountName": request.Spec.ServiceAccountName, "nodeName": string(request.Spec.NodeName),
	}}}
}

// Name returns the signer name.
func (s *PodSigner) Name() string { return s.config.SignerName }

// Authority returns the name of the CA that signs.
func (s *PodSigner) Authority() string { return s.config.Authority }

// MaxDuration returns the longest lifetime of the signer's certificates.
func (s *PodSigner) MaxDuration() time.Duration { return s.config.MaxDuration.Duration }

// TrustBundle returns the certificate that peers must trust, as PEM: the top of the CA's chain.
func (s *PodSigner) TrustBundle() []byte { return userfile.EncodeCertificates(s.authority.Root()) }

// checkNotClientCA rejects a CA that the cluster trusts for client or front-proxy authentication. Pod certificates are issued
// without approval, so they must not be usable as credentials for the cluster.
func (s *PodSigner) checkNotClientCA() error {
	switch roots := s.clientCAs(); {
	case s.authority.chainsTo(roots, s.clock.Now()):
		return fmt.Errorf("the cluster trusts CA %q for client authentication; give the pod signer its own CA", s.authority.name)
	case s.authority.mayChainTo(roots):
		return fmt.Errorf("the cluster might trust CA %q for client authentication; add the chain up to the root to certificateFile", s.authority.name)
	}
	return nil
}

// checkCSRSignerRoots returns an error if a CSR signer uses the same root CA. CSR requestors choose their own URI SANs, so they
// could obtain a certificate with a pod's SPIFFE ID.
func (s *PodSigner) checkCSRSignerRoots(csrSigners []*Signer) error {
	for _, other := range csrSigners {
		if err := s.checkSeparateRoot(other.Name(), other.authority); err != nil {
			return err
		}
	}
	return nil
}

// checkPodSignerRoots returns an error if another pod signer with the same root CA could issue the same names. Pods choose their
// signer, so a pod could use the other signer to bypass this signer's policy. A trust domain separates only SPIFFE IDs, and not
// DNS names.
func (s *PodSigner) checkPodSignerRoots(podSigners []*PodSigner) error {
	for _, other := range podSigners {
		if other == s {
			continue
		}
		switch err := s.checkSeparateRoot(other.Name(), other.authority); {
		case err != nil && other.config.TrustDomain == s.config.TrustDomain:
			return err
		case err != nil && other.dnsNames != nil && s.dnsNames != nil:
			return fmt.Errorf("both signers have dnsNames, and %w", err)
		}
	}
	return nil
}

// checkSeparateRoot returns an error if ca, the CA of another signer, might chain to this signer's root. Peers that trust this
// signer would then accept the other signer's certificates. ca is nil if it failed to load.
func (s *PodSigner) checkSeparateRoot(signer string, ca *authority) error {
	if ca == nil {
		return nil
	}
	switch roots := []*x509.Certificate{s.authority.Root()}; {
	case ca.chainsTo(roots, s.clock.Now()):
		return fmt.Errorf("signer %q has the same root CA, so it could issue these pods' identities; give the pod signer its own CA", signer)
	case ca.mayChainTo(roots):
		return fmt.Errorf("signer %q might have the same root CA; add the chain up to the root to the certificateFile of CA %q", signer, ca.name)
	}
	return nil
}

// Issue signs a PodCertificateRequest that kube-apiserver has validated. A *Refusal denies the request permanently for that pod.
// Problems with the CA are therefore returned as ordinary errors, which the caller retries.
func (s *PodSigner) Issue(request *certificatesv1.PodCertificateRequest) (PodCertificate, error) {
	if s.paused != nil {
		return PodCertificate{}, s.paused
	}
	public, err := s.admit(request)
	if err != nil {
		return PodCertificate{}, err
	}
	dnsNames, err := s.deriveDNSNames(request)
	if err != nil {
		return PodCertificate{}, err
	}
	now := s.clock.Now()
	if err := cmp.Or(s.authority.checkValidity(now), s.checkNotClientCA()); err != nil {
		return PodCertificate{}, err
	}
	id := &url.URL{Scheme: "spiffe", Host: s.config.TrustDomain, Path: "/ns/" + request.Namespace + "/sa/" + request.Spec.ServiceAccountName}
	template := &x509.Certificate{
		URIs:                  []*url.URL{id},
		DNSNames:              dnsNames,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		BasicConstraintsValid: true,
	}
	if err := s.setValidity(template, request.Spec.MaxExpirationSeconds, now); err != nil {
		return PodCertificate{}, err
	}
	if err := s.authority.setKeyIdentifiers(template, public); err != nil {
		return PodCertificate{}, err
	}
	if template.SerialNumber, err = certs.NewSerialNumber(nil); err != nil {
		return PodCertificate{}, err
	}
	issued, err := s.authority.issue(template, public, now, true)
	if err != nil {
		return PodCertificate{}, s.classifyFailure(err, *template, public, now)
	}
	return PodCertificate{
		Chain: issued.Chain, ID: id.String(), DNSNames: dnsNames, NotBefore: template.NotBefore, NotAfter: template.NotAfter,
		// Refresh at half of the lifetime, so that the pod can survive a signer outage during the other half.
		BeginRefreshAt: template.NotBefore.Add(template.NotAfter.Sub(template.NotBefore) / 2),
	}, nil
}

// classifyFailure returns a *Refusal if only the pod's DNS names violate the CA's constraints. Retrying would let any pod's author
// raise the signer's alert. Every other failure is a problem with the CA, and so is temporary.
func (s *PodSigner) classifyFailure(failure error, template x509.Certificate, public crypto.PublicKey, now time.Time) error {
	if len(template.DNSNames) > 0 && !errors.Is(failure, certs.ErrKeyUnavailable) {
		template.DNSNames = nil
		if _, err := s.authority.issue(&template, public, now, true); err == nil {
			return refuse("dnsNames: %v", failure)
		}
	}
	return errors.New(failure.Error())
}

// admit checks a request against the signer's policy and returns its public key. The rest of the PKCS #10 request is ignored.
func (s *PodSigner) admit(request *certificatesv1.PodCertificateRequest) (crypto.PublicKey, error) {
	spec := request.Spec
	if spec.SignerName != s.config.SignerName {
		return nil, fmt.Errorf("signer %q does not handle %q", s.config.SignerName, spec.SignerName)
	}
	if err := evaluateRules(s.rules, podActivation(request)); err != nil {
		return nil, err
	}
	if len(spec.UnverifiedUserAnnotations) > 0 {
		refusal := refuse("this signer supports no userAnnotations; remove %q from the volume", slices.Sorted(maps.Keys(spec.UnverifiedUserAnnotations)))
		refusal.Reason = certificatesv1.PodCertificateRequestConditionInvalidUserConfig
		return nil, refusal
	}
	if len(spec.StubPKCS10Request) == 0 {
		return nil, refuse("spec.stubPKCS10Request is empty; upgrade the kubelet")
	}
	stub, err := x509.ParseCertificateRequest(spec.StubPKCS10Request)
	if err != nil {
		return nil, refuse("invalid spec.stubPKCS10Request: %v", err)
	}
	if err := certs.CheckCSRKey(stub); err != nil {
		refusal := refuse("the volume's keyType: %v", err)
		refusal.Reason = certificatesv1.PodCertificateRequestConditionUnsupportedKeyType
		return nil, refusal
	}
	if err := stub.CheckSignature(); err != nil {
		return nil, refuse("invalid spec.stubPKCS10Request: %v", err)
	}
	if key := certs.KeyTypeOf(stub.PublicKey); !isAllowed(key, s.config.Keys) {
		refusal := refuse("the volume's keyType is %s, but this signer allows only %s", key, describe(s.config.Keys))
		refusal.Reason = certificatesv1.PodCertificateRequestConditionUnsupportedKeyType
		return nil, refusal
	}
	return stub.PublicKey, s.compromised.check(stub.PublicKey)
}

// setValidity sets the validity period. It uses whole seconds, as X.509 does, because the times in the PodCertificateRequest's
// status must equal those in the certificate.
func (s *PodSigner) setValidity(template *x509.Certificate, maxSeconds *int32, now time.Time) error {
	template.NotBefore = now.Add(-podBackdate).Truncate(time.Second)
	remaining := s.authority.NotAfter().Sub(template.NotBefore)
	if remaining < minPodLifetime {
		return fmt.Errorf("CA %q cannot sign for %s: its chain expires at %s; renew it", s.authority.name, minPodLifetime, printable.Time(s.authority.NotAfter()))
	}
	lifetime := min(s.config.MaxDuration.Truncate(time.Second), remaining)
	if maxSeconds != nil {
		lifetime = min(lifetime, time.Duration(*maxSeconds)*time.Second)
	}
	template.NotAfter = template.NotBefore.Add(lifetime)
	return nil
}

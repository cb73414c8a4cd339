// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

const (
	// defaultMinDuration is upstream's minimum certificate lifetime: twice the 5 minutes by which notBefore is backdated.
	defaultMinDuration = 10 * time.Minute
	// defaultMaxDuration is the default of kube-controller-manager's --cluster-signing-duration.
	defaultMaxDuration = 365 * 24 * time.Hour
	// MaxRenewalGracePeriod bounds the time for which an expired certificate is a credential.
	MaxRenewalGracePeriod = 365 * 24 * time.Hour
)

// These constants name the signer for TLS server certificates and its generated CA. Both are part of the Standalone
// configuration.
const (
	ServingSignerName = "pinnace.dev/serving"
	ServingAuthority  = "pinnace-serving"
)

// These constants name the signer for the certificates of TLS clients and its generated CA. Both are part of the Standalone
// configuration.
const (
	ClientSignerName = "pinnace.dev/client"
	ClientAuthority  = "pinnace-client"
)

// These constants name the signer for machines that are both TLS server and client to each other, and its generated CA.
// Both are part of the Standalone configuration.
const (
	PeerSignerName = "pinnace.dev/peer"
	PeerAuthority  = "pinnace-peer"
)

// Standalone returns the configuration for standalone mode if --signers-config is not set. It extends the result of Default with
// signers for TLS servers, their clients, and peers. Each has its own CA, whose certificates cannot log in to this server.
func Standalone() *Configuration {
	config := Default()
	config.Authorities = []Authority{{Name: ServingAuthority}, {Name: ClientAuthority}, {Name: PeerAuthority}}
	config.Signers = append(config.Signers, Signer{
		SignerName: ServingSignerName, Authority: ServingAuthority, MaxDuration: duration(90 * 24 * time.Hour),
		Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment, certificatesv1.UsageServerAuth},
	}, Signer{
		SignerName: ClientSignerName, Authority: ClientAuthority, MaxDuration: duration(90 * 24 * time.Hour),
		Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment, certificatesv1.UsageClientAuth},
	}, Signer{
		SignerName: PeerSignerName, Authority: PeerAuthority, MaxDuration: duration(90 * 24 * time.Hour),
		Usages: []certificatesv1.KeyUsage{
			certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment,
			certificatesv1.UsageServerAuth, certificatesv1.UsageClientAuth,
		},
	})
	return config
}

// Default returns a configuration in which the server's own CA signs for the Kubernetes signers, and approval is manual.
func Default() *Configuration {
	config := &Configuration{APIVersion: APIVersion, Kind: Kind}
	for _, name := range kubernetesSigners() {
		if name != certificates.LegacyUnknownSignerName {
			config.Signers = append(config.Signers, Signer{SignerName: name, Authority: keyring.OwnAuthority})
		}
	}
	return config
}

// IsKubernetes reports whether a signer name is in the kubernetes.io domain.
func IsKubernetes(signerName string) bool { return strings.HasPrefix(signerName, "kubernetes.io/") }

// kubernetesSigners returns the signers that kube-controller-manager implements.
func kubernetesSigners() []string {
	return []string{
		certificatesv1.KubeAPIServerClientSignerName,
		certificatesv1.KubeAPIServerClientKubeletSignerName,
		certificatesv1.KubeletServingSignerName,
		certificates.LegacyUnknownSignerName,
	}
}

// WithDefaults returns a copy of config with defaults applied. A signer's retention is not defaulted, because its
// unset fields fall back to the top-level retention.
func WithDefaults(config *Configuration) *Configuration {
	out := *config
	out.Authorities = slices.Clone(config.Authorities)
	for i := range out.Authorities {
		out.Authorities[i].setDefaults()
	}
	out.Signers = slices.Clone(config.Signers)
	for i := range out.Signers {
		out.Signers[i].setDefaults()
	}
	out.PodSigners = slices.Clone(config.PodSigners)
	for i := range out.PodSigners {
		out.PodSigners[i].setDefaults()
	}
	out.Retention = config.Retention.Or(Retention{
		Pending: duration(24 * time.Hour), Unissued: duration(24 * time.Hour),
		Denied: duration(time.Hour), Failed: duration(time.Hour), Issued: duration(time.Hour),
	})
	return &out
}

func duration(d time.Duration) *Duration { return &Duration{Duration: d} }

func (a *Authority) setDefaults() {
	if a.CertificateFile != "" || a.KeyFile != "" {
		return
	}
	if a.KeyAlgorithm == "" {
		a.KeyAlgorithm = ECDSA
	}
	if a.KeySize == 0 {
		switch a.KeyAlgorithm {
		case RSA:
			a.KeySize = 3072
		case ECDSA:
			a.KeySize = 256
		case Ed25519: // the key size is fixed
		}
	}
}

func (s *Signer) setDefaults() {
	if s.MinDuration == nil {
		s.MinDuration = duration(defaultMinDuration)
	}
	if s.MaxDuration == nil {
		s.MaxDuration = duration(defaultMaxDuration)
	}
	if s.Usages == nil && !IsKubernetes(s.SignerName) {
		s.Usages = []certificatesv1.KeyUsage{
			certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment, certificatesv1.UsageClientAuth, certificatesv1.UsageServerAuth,
		}
		if s.CertificateAuthorities {
			s.Usages = append(s.Usages, certificatesv1.UsageCertSign, certificatesv1.UsageCRLSign)
		}
	}
	if s.Keys == nil && !IsKubernetes(s.SignerName) {
		s.Keys = DefaultKeys()
	}
	s.Keys = slices.Clone(s.Keys)
	for i := range s.Keys {
		s.Keys[i].setDefaults()
	}
}

// DefaultKeys returns the key types that a signer accepts by default. They are also the key types that a CA may have.
func DefaultKeys() []Key {
	keys := []Key{{Algorithm: RSA}, {Algorithm: ECDSA}, {Algorithm: Ed25519}}
	for i := range keys {
		keys[i].setDefaults()
	}
	return keys
}

func (k *Key) setDefaults() {
	lower, upper := k.Algorithm.sizes()
	if k.MinSize == 0 {
		k.MinSize = lower
	}
	if k.MaxSize == 0 {
		k.MaxSize = upper
	}
}

// sizes returns the supported range of key sizes. Smaller keys are insecure, and larger ones are slow to verify
// (crypto/tls rejects RSA keys over 8192 bits).
func (a KeyAlgorithm) sizes() (lower, upper int) {
	switch a {
	case RSA:
		return 2048, 8192
	case ECDSA:
		return 256, 521
	case Ed25519: // the key size is fixed
	}
	return 0, 0
}

// Or returns a copy of r in which each unset field has the value from fallback.
func (r Retention) Or(fallback Retention) Retention {
	for _, pair := range [][2]**Duration{
		{&r.Pending, &fallback.Pending}, {&r.Denied, &fallback.Denied}, {&r.Failed, &fallback.Failed}, {&r.Issued, &fallback.Issued}, {&r.Unissued, &fallback.Unissued},
	} {
		if *pair[0] == nil {
			*pair[0] = *pair[1]
		}
	}
	return r
}

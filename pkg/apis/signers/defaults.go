// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

const (
	// leastDuration is the shortest that upstream gives, twice the time by which it backdates.
	leastDuration = 10 * time.Minute
	// usualDuration is upstream's --cluster-signing-duration.
	usualDuration = 365 * 24 * time.Hour
)

// The signer for TLS servers in the Standalone configuration, and its generated CA.
const (
	ServingSignerName = "pinnace.dev/serving"
	ServingAuthority  = "pinnace-serving"
)

// Standalone returns the configuration of a standalone server without a file: Default, and a signer for TLS servers
// whose CA grants no login.
func Standalone() *Configuration {
	config := Default()
	config.Authorities = []Authority{{Name: ServingAuthority}}
	config.Signers = append(config.Signers, Signer{
		SignerName: ServingSignerName, Authority: ServingAuthority, MaxDuration: duration(90 * 24 * time.Hour),
		Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment, certificatesv1.UsageServerAuth},
	})
	return config
}

// Default returns a configuration in which the server's own CA signs for the Kubernetes signers, and approval is manual.
func Default() *Configuration {
	config := &Configuration{TypeMeta: metav1.TypeMeta{APIVersion: APIVersion, Kind: Kind}}
	for _, name := range kubernetesSigners() {
		if name != certificates.LegacyUnknownSignerName {
			config.Signers = append(config.Signers, Signer{SignerName: name, Authority: OwnAuthority})
		}
	}
	return config
}

// IsKubernetes tells whether a name is in the domain of Kubernetes' own signers.
func IsKubernetes(signerName string) bool { return strings.HasPrefix(signerName, "kubernetes.io/") }

// kubernetesSigners returns the signers that kube-controller-manager has.
func kubernetesSigners() []string {
	return []string{
		certificatesv1.KubeAPIServerClientSignerName,
		certificatesv1.KubeAPIServerClientKubeletSignerName,
		certificatesv1.KubeletServingSignerName,
		certificates.LegacyUnknownSignerName,
	}
}

// WithDefaults returns a copy in which each field has a value that has a default. The retention of a signer stays as it is: what it lacks is the
// matter of the whole configuration's.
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
		case Ed25519: // has one size
		}
	}
}

func (s *Signer) setDefaults() {
	if s.MinDuration == nil {
		s.MinDuration = duration(leastDuration)
	}
	if s.MaxDuration == nil {
		s.MaxDuration = duration(usualDuration)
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

// DefaultKeys returns the keys that a signer takes whose configuration names none, and that a CA may have.
func DefaultKeys() []Key {
	keys := []Key{{Algorithm: RSA}, {Algorithm: ECDSA}, {Algorithm: Ed25519}}
	for i := range keys {
		keys[i].setDefaults()
	}
	return keys
}

func (k *Key) setDefaults() {
	least, most := k.Algorithm.sizes()
	if k.MinSize == 0 {
		k.MinSize = least
	}
	if k.MaxSize == 0 {
		k.MaxSize = most
	}
}

// sizes returns the limits of what is worth signing: what is smaller can be broken, and what is bigger keeps others busy who check it (crypto/tls
// refuses RSA keys beyond 8192 bits).
func (a KeyAlgorithm) sizes() (least, most int) {
	switch a {
	case RSA:
		return 2048, 8192
	case ECDSA:
		return 256, 521
	case Ed25519: // has one size
	}
	return 0, 0
}

// Or returns a retention with what it lacks taken from another.
func (r Retention) Or(other Retention) Retention {
	for _, pair := range [][2]**Duration{
		{&r.Pending, &other.Pending}, {&r.Denied, &other.Denied}, {&r.Failed, &other.Failed}, {&r.Issued, &other.Issued}, {&r.Unissued, &other.Unissued},
	} {
		if *pair[0] == nil {
			*pair[0] = *pair[1]
		}
	}
	return r
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// kube-apiserver's limits and default for the lifetime of a pod certificate.
const (
	minPodDuration     = time.Hour
	defaultPodDuration = 24 * time.Hour
	maxPodDuration     = 91 * 24 * time.Hour
)

// PodSigner issues SPIFFE certificates for the PodCertificateRequests of one signer name.
type PodSigner struct {
	// SignerName is the name that pods use in a podCertificate volume. Required.
	SignerName string `json:"signerName"`
	// Authority is the name of the CA that signs. Required.
	Authority string `json:"authority"`
	// TrustDomain is the host part of spiffe://<trustDomain>/ns/<namespace>/sa/<service account>. Required.
	TrustDomain string `json:"trustDomain"`
	// DNSNames is a CEL expression that returns the DNS names of a pod's certificate as a list of strings. It has the same
	// variable as Rules. Default: no DNS names.
	DNSNames string `json:"dnsNames,omitempty"`
	// MaxDuration is the maximum certificate lifetime, even if spec.maxExpirationSeconds is higher. Default: 24h.
	MaxDuration *Duration `json:"maxDuration,omitempty"`
	// Keys are the allowed key types. Default: every key type that a kubelet can generate.
	Keys []Key `json:"keys,omitempty"`
	// Rules are conditions that the pod must satisfy. The first rule that evaluates to false denies the request.
	Rules []Rule `json:"rules,omitempty"`
}

// DefaultPodSigner returns the pod signer of a new Helm installation. Its authority is a generated CA that no other signer uses.
// A pod gets the names of the Service that is named after its service account, if a Service can have that name.
func DefaultPodSigner() PodSigner {
	return PodSigner{
		SignerName:  "pinnace.dev/pods",
		Authority:   "pinnace-pods",
		TrustDomain: "cluster.local",
		DNSNames: "pod.serviceAccountName.matches('^[a-z0-9-]{1,63}$') ? " +
			"['.svc', '.svc.cluster.local'].map(suffix, pod.serviceAccountName + '.' + pod.namespace + suffix) : []",
	}
}

func (s *PodSigner) setDefaults() {
	if s.MaxDuration == nil {
		s.MaxDuration = duration(defaultPodDuration)
	}
	if s.Keys == nil {
		s.Keys = DefaultKeys()
	}
	s.Keys = slices.Clone(s.Keys)
	for i := range s.Keys {
		s.Keys[i].setDefaults()
	}
}

// validatePodSigners validates the pod signers and adds their names to usedNames. A pod signer cannot share its name with a CSR
// signer, because each signer name has only one trust bundle.
func validatePodSigners(podSigners []PodSigner, authorities, usedNames sets.Set[string]) field.ErrorList {
	var errs field.ErrorList
	for i, s := range podSigners {
		path := field.NewPath("podSigners").Index(i)
		errs = append(errs, validatePodSignerName(s.SignerName, usedNames, path.Child("signerName"))...)
		usedNames.Insert(s.SignerName)
		errs = append(errs, validateAuthorityRef(s.Authority, authorities, path.Child("authority"))...)
		if s.TrustDomain == "" {
			errs = append(errs, field.Required(path.Child("trustDomain"), `a domain such as "cluster.example.com"`))
		} else if len(validation.IsDNS1123Subdomain(s.TrustDomain)) > 0 {
			errs = append(errs, field.Invalid(path.Child("trustDomain"), s.TrustDomain, `must be a lowercase domain such as "cluster.example.com", without "spiffe://"`))
		}
		errs = append(errs, s.MaxDuration.validate(minPodDuration, path.Child("maxDuration"))...)
		if s.MaxDuration.Duration > maxPodDuration {
			errs = append(errs, field.Invalid(path.Child("maxDuration"), s.MaxDuration.String(), "must be at most "+maxPodDuration.String()))
		}
		errs = append(errs, validateKeys(s.Keys, path.Child("keys"))...)
		errs = append(errs, validateRules(s.Rules, path.Child("rules"))...)
	}
	return errs
}

func validatePodSignerName(name string, usedNames sets.Set[string], path *field.Path) field.ErrorList {
	switch domain, rest, _ := strings.Cut(name, "/"); {
	case usedNames.Has(name):
		return field.ErrorList{field.Duplicate(path, name)}
	case strings.HasSuffix("."+domain, ".kubernetes.io"):
		return field.ErrorList{field.Invalid(path, name, "kubernetes.io is reserved; use a domain of your own")}
	case rest == "*":
		return field.ErrorList{field.Invalid(path, name, "a pod signer cannot have a wildcard")}
	}
	return certificates.ValidateSignerName(name, path)
}

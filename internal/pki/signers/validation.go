// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"crypto/x509"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// minRetention is the shortest allowed CSR retention. It gives the requestor time to fetch the result.
const minRetention = time.Minute

// Validate validates a configuration that has its defaults applied. signing.New checks the CA files and CEL
// expressions.
func Validate(config *Configuration) field.ErrorList {
	if config.APIVersion == "" && config.Kind == "" && len(config.Authorities)+len(config.Signers)+len(config.PodSigners) == 0 {
		return field.ErrorList{field.Required(field.NewPath("apiVersion"), "the file is empty, or has no signers")}
	}
	var errs field.ErrorList
	if config.APIVersion != APIVersion {
		errs = append(errs, field.NotSupported(field.NewPath("apiVersion"), config.APIVersion, []string{APIVersion}))
	}
	if config.Kind != Kind {
		errs = append(errs, field.NotSupported(field.NewPath("kind"), config.Kind, []string{Kind}))
	}

	authorities := sets.New(keyring.OwnAuthority)
	for i, authority := range config.Authorities {
		path := field.NewPath("authorities").Index(i)
		errs = append(errs, validateName(authority.Name, authorities, path.Child("name"))...)
		errs = append(errs, authority.validate(path)...)
	}
	names := sets.New[string]()
	for i, signer := range config.Signers {
		path := field.NewPath("signers").Index(i)
		if names.Has(signer.SignerName) {
			errs = append(errs, field.Duplicate(path.Child("signerName"), signer.SignerName))
		}
		names.Insert(signer.SignerName)
		errs = append(errs, validateSignerName(signer.SignerName, path.Child("signerName"))...)
		errs = append(errs, validateAuthorityRef(signer.Authority, authorities, path.Child("authority"))...)
		errs = append(errs, signer.validate(path)...)
	}
	errs = append(errs, validatePodSigners(config.PodSigners, authorities.Delete(keyring.OwnAuthority), names)...)
	return append(errs, config.Retention.validate(field.NewPath("retention"))...)
}

// validateName checks that the name is a DNS label and is not yet in usedNames. It then adds the name to usedNames.
func validateName(name string, usedNames sets.Set[string], path *field.Path) field.ErrorList {
	if name == "" {
		return field.ErrorList{field.Required(path, "")}
	}
	if usedNames.Has(name) {
		return field.ErrorList{field.Duplicate(path, name)}
	}
	usedNames.Insert(name)
	var errs field.ErrorList
	for _, problem := range validation.IsDNS1123Label(name) {
		errs = append(errs, field.Invalid(path, name, problem))
	}
	return errs
}

func (a Authority) validate(path *field.Path) field.ErrorList {
	errs := a.ExternalKey.validate(path.Child("externalKey"))
	if a.CertificateFile == "" && a.KeyFile == "" {
		return append(errs, a.validateKey(path)...)
	}
	if a.CertificateFile == "" {
		errs = append(errs, field.Required(path.Child("certificateFile"), "must be set together with keyFile"))
	}
	if a.KeyFile == "" && a.ExternalKey == nil {
		errs = append(errs, field.Required(path.Child("keyFile"), "must be set together with certificateFile"))
	}
	conflictsWithKeyFile := "may not be set together with keyFile"
	if a.ExternalKey != nil && a.KeyFile != "" {
		errs = append(errs, field.Forbidden(path.Child("externalKey"), conflictsWithKeyFile))
	} else if a.ExternalKey != nil {
		conflictsWithKeyFile = "may not be set together with certificateFile"
	}
	if a.KeyAlgorithm != "" {
		errs = append(errs, field.Forbidden(path.Child("keyAlgorithm"), conflictsWithKeyFile))
	}
	if a.KeySize != 0 {
		errs = append(errs, field.Forbidden(path.Child("keySize"), conflictsWithKeyFile))
	}
	return errs
}

var programName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

func (k *ExternalKey) validate(path *field.Path) (errs field.ErrorList) {
	if k == nil {
		return nil
	}
	if !programName.MatchString(k.Program) {
		errs = append(errs, field.Invalid(path.Child("program"), k.Program,
			"must be the name of a file in --key-program-dir, with only letters, digits, '.', '_' and '-'"))
	}
	if k.Name == "" {
		errs = append(errs, field.Required(path.Child("name"), ""))
	} else if k.Name[0] == '-' || strings.ContainsFunc(k.Name, unicode.IsControl) {
		errs = append(errs, field.Invalid(path.Child("name"), k.Name, "must not start with '-' or have control characters"))
	}
	return errs
}

func (a Authority) validateKey(path *field.Path) field.ErrorList {
	sizes := map[KeyAlgorithm][]int{RSA: {2048, 3072, 4096}, ECDSA: {256, 384, 521}, Ed25519: {0}}
	switch known, ok := sizes[a.KeyAlgorithm]; {
	case !ok:
		return field.ErrorList{field.NotSupported(path.Child("keyAlgorithm"), a.KeyAlgorithm, []KeyAlgorithm{RSA, ECDSA, Ed25519})}
	case slices.Contains(known, a.KeySize):
		return nil
	case a.KeyAlgorithm == Ed25519:
		return field.ErrorList{field.Forbidden(path.Child("keySize"), "Ed25519 keys have a fixed size")}
	default:
		return field.ErrorList{field.Invalid(path.Child("keySize"), a.KeySize, fmt.Sprintf("must be one of %v", known))}
	}
}

// validateSignerName accepts either a signer name or a wildcard of the form "<domain>/*".
func validateSignerName(name string, path *field.Path) field.ErrorList {
	if IsKubernetes(name) {
		if known := kubernetesSigners(); !slices.Contains(known, name) {
			return field.ErrorList{field.NotSupported(path, name, known)}
		}
		return nil
	}
	if domain, all := strings.CutSuffix(name, "/*"); all {
		name = domain + "/any"
	}
	return certificates.ValidateSignerName(name, path)
}

func (s Signer) validate(path *field.Path) field.ErrorList {
	errs := s.MinDuration.validate(defaultMinDuration, path.Child("minDuration"))
	errs = append(errs, s.MaxDuration.validate(defaultMinDuration, path.Child("maxDuration"))...)
	if len(errs) == 0 && s.MaxDuration.Duration < s.MinDuration.Duration {
		errs = append(errs, field.Invalid(path.Child("maxDuration"), s.MaxDuration.String(), "must be at least minDuration, "+s.MinDuration.String()))
	}
	if grace, path := s.RenewalGracePeriod, path.Child("renewalGracePeriod"); grace != nil {
		errs = append(errs, grace.validate(0, path)...)
		if grace.Duration > MaxRenewalGracePeriod {
			errs = append(errs, field.Invalid(path, grace.String(), "must be at most 365d"))
		}
	}
	errs = append(errs, s.validateUsages(path.Child("usages"))...)
	errs = append(errs, validateKeys(s.Keys, path.Child("keys"))...)
	errs = append(errs, s.validateExtensions(path.Child("extensions"))...)
	errs = append(errs, s.validateCRLBaseURL(path.Child("crlBaseURL"))...)
	errs = append(errs, s.validateNameTypes(s.ExtraSubjectAttributes, x509name.AttributeType,
		"an OID or one of "+strings.Join(x509name.AttributeNames(), ", "), path.Child("extraSubjectAttributes"))...)
	errs = append(errs, s.validateNameTypes(s.ExtraSANTypes, x509name.ExtraSANType,
		"UPN, directoryName, registeredID or the OID of an otherName", path.Child("extraSANTypes"))...)
	switch {
	case !s.CertificateAuthorities:
	case IsKubernetes(s.SignerName):
		errs = append(errs, field.Forbidden(path.Child("certificateAuthorities"), "not supported for kubernetes.io signers"))
	case s.Authority == keyring.OwnAuthority:
		errs = append(errs, field.Forbidden(path.Child("certificateAuthorities"), "a subordinate of the server's own CA could authenticate as any user"))
	}
	if s.NativeRequests && IsKubernetes(s.SignerName) {
		errs = append(errs, field.Forbidden(path.Child("nativeRequests"), "kube-controller-manager serves the cluster's kubernetes.io signers; use a domain of your own"))
	}

	errs = append(errs, validateRules(s.Rules, path.Child("rules"))...)
	approvals := sets.New[string]()
	for i, approval := range s.Approval {
		path := path.Child("approval").Index(i)
		errs = append(errs, validateName(approval.Name, approvals, path.Child("name"))...)
		errs = append(errs, approval.validate(s.SignerName, path)...)
	}
	return append(errs, s.Retention.validate(path.Child("retention"))...)
}

func validateAuthorityRef(name string, authorities sets.Set[string], path *field.Path) field.ErrorList {
	switch {
	case name == "":
		return field.ErrorList{field.Required(path, "")}
	case len(authorities) == 0:
		return field.ErrorList{field.Invalid(path, name, "must name an entry of authorities")}
	case !authorities.Has(name):
		return field.ErrorList{field.NotSupported(path, name, sets.List(authorities))}
	}
	return nil
}

func validateRules(rules []Rule, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	names := sets.New[string]()
	for i, rule := range rules {
		errs = append(errs, validateName(rule.Name, names, path.Index(i).Child("name"))...)
		if rule.Expression == "" {
			errs = append(errs, field.Required(path.Index(i).Child("expression"), ""))
		}
	}
	return errs
}

func (s Signer) validateUsages(path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if s.Usages != nil && len(s.Usages) == 0 {
		errs = append(errs, field.Required(path, "must have at least one item"))
	}
	known, seen := certificates.KnownUsages(), sets.New[certificatesv1.KeyUsage]()
	for i, usage := range s.Usages {
		switch {
		case !slices.Contains(known, usage):
			errs = append(errs, field.NotSupported(path.Index(i), usage, known))
		case seen.Has(usage):
			errs = append(errs, field.Duplicate(path.Index(i), usage))
		case usage == certificatesv1.UsageCertSign && !s.CertificateAuthorities:
			errs = append(errs, field.Forbidden(path.Index(i), `"cert sign" needs certificateAuthorities`))
		}
		seen.Insert(usage)
	}
	if s.CertificateAuthorities && s.Usages != nil && !seen.Has(certificatesv1.UsageCertSign) {
		errs = append(errs, field.Required(path, `certificateAuthorities needs "cert sign"`))
	}
	return errs
}

func validateKeys(keys []Key, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if keys != nil && len(keys) == 0 {
		errs = append(errs, field.Required(path, "must have at least one item"))
	}
	seen := sets.New[KeyAlgorithm]()
	for i, key := range keys {
		path := path.Index(i)
		if seen.Has(key.Algorithm) {
			errs = append(errs, field.Duplicate(path.Child("algorithm"), key.Algorithm))
		}
		seen.Insert(key.Algorithm)
		errs = append(errs, key.validate(path)...)
	}
	return errs
}

func (k Key) validate(path *field.Path) field.ErrorList {
	switch k.Algorithm {
	case RSA, ECDSA, Ed25519:
	case "":
		return field.ErrorList{field.Required(path.Child("algorithm"), "")}
	default:
		return field.ErrorList{field.NotSupported(path.Child("algorithm"), k.Algorithm, []KeyAlgorithm{RSA, ECDSA, Ed25519})}
	}
	var errs field.ErrorList
	lower, upper := k.Algorithm.sizes()
	for _, limit := range []struct {
		name string
		size int
	}{{"minSize", k.MinSize}, {"maxSize", k.MaxSize}} {
		switch {
		case k.Algorithm == Ed25519 && limit.size != 0:
			errs = append(errs, field.Forbidden(path.Child(limit.name), "Ed25519 keys have a fixed size"))
		case limit.size < lower || limit.size > upper:
			errs = append(errs, field.Invalid(path.Child(limit.name), limit.size, fmt.Sprintf("must be between %d and %d", lower, upper)))
		}
	}
	if len(errs) == 0 && k.MaxSize < k.MinSize {
		errs = append(errs, field.Invalid(path.Child("maxSize"), k.MaxSize, fmt.Sprintf("must be at least minSize, %d", k.MinSize)))
	}
	return errs
}

// signerExtensions maps OIDs to names for the extensions that the signer always sets itself. Copying one from a request would
// duplicate it, which makes the certificate invalid (RFC 5280, section 4.2).
func signerExtensions() map[string]string {
	return map[string]string{
		"2.5.29.14": "subject key identifier", "2.5.29.15": "key usage", "2.5.29.17": "subject alternative names",
		"2.5.29.19": "basic constraints", "2.5.29.35": "authority key identifier", "2.5.29.37": "extended key usage",
	}
}

// IsSetBySigner reports whether the signer sets the extension with this OID itself, and never copies it from a
// request.
func IsSetBySigner(extension string) bool { return signerExtensions()[extension] != "" }

func (s Signer) validateExtensions(path *field.Path) field.ErrorList {
	if len(s.Extensions) > 0 && IsKubernetes(s.SignerName) {
		return field.ErrorList{field.Forbidden(path, "not supported for kubernetes.io signers")}
	}
	var errs field.ErrorList
	seen := sets.New[string]()
	for i, extension := range s.Extensions {
		oid, err := x509.ParseOID(extension)
		switch name := signerExtensions()[extension]; {
		case err != nil || oid.String() != extension:
			errs = append(errs, field.Invalid(path.Index(i), extension, `must be an object identifier such as "1.3.6.1.4.1.311.25.2"`))
		case name != "":
			errs = append(errs, field.Forbidden(path.Index(i), "the signer sets the "+name))
		case seen.Has(extension):
			errs = append(errs, field.Duplicate(path.Index(i), extension))
		}
		seen.Insert(extension)
	}
	return errs
}

// validateNameTypes checks a list of subject attribute types or SAN types. The resolve function returns a type's canonical name.
func (s Signer) validateNameTypes(names []string, resolve func(string) (string, bool), valid string, path *field.Path) field.ErrorList {
	if len(names) > 0 && IsKubernetes(s.SignerName) {
		return field.ErrorList{field.Forbidden(path, "not supported for kubernetes.io signers")}
	}
	var errs field.ErrorList
	seen := sets.New[string]()
	for i, name := range names {
		resolved, ok := resolve(name)
		switch {
		case !ok:
			errs = append(errs, field.Invalid(path.Index(i), name, "must be "+valid))
		case seen.Has(resolved):
			errs = append(errs, field.Duplicate(path.Index(i), name))
		}
		seen.Insert(resolved)
	}
	return errs
}

func (a Approval) validate(signerName string, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	switch a.Subresource {
	case "":
		if a.Expression == "" {
			errs = append(errs, field.Required(path.Child("expression"), "an approval needs an expression, a subresource or both"))
		}
	case NodeClient, SelfNodeClient:
		if signerName != certificatesv1.KubeAPIServerClientKubeletSignerName {
			errs = append(errs, field.Forbidden(path.Child("subresource"), "supported only for signer "+certificatesv1.KubeAPIServerClientKubeletSignerName))
		}
	default:
		errs = append(errs, field.NotSupported(path.Child("subresource"), a.Subresource, []Subresource{NodeClient, SelfNodeClient}))
	}
	return errs
}

func (r Retention) validate(path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for _, state := range []struct {
		name  string
		value *Duration
	}{{"pending", r.Pending}, {"denied", r.Denied}, {"failed", r.Failed}, {"issued", r.Issued}, {"unissued", r.Unissued}} {
		if state.value != nil {
			errs = append(errs, state.value.validate(minRetention, path.Child(state.name))...)
		}
	}
	return errs
}

func (d *Duration) validate(lower time.Duration, path *field.Path) field.ErrorList {
	switch {
	case d.invalid != "":
		return field.ErrorList{field.Invalid(path, d.invalid, userfile.ErrDuration.Error())}
	case d.Duration < lower:
		return field.ErrorList{field.Invalid(path, d.String(), "must be at least "+lower.String())}
	}
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// The rules and messages in this file match pkg/apis/certificates/validation of k8s.io/kubernetes.

const maxTrustBundleBytes = 1 << 20

// TrustBundleNamePrefix returns the prefix that the names of a signer's ClusterTrustBundles must have.
func TrustBundleNamePrefix(signerName string) string {
	return strings.ReplaceAll(signerName, "/", ":") + ":"
}

// ValidateClusterTrustBundle validates a new bundle.
func ValidateClusterTrustBundle(bundle *certificatesv1.ClusterTrustBundle) field.ErrorList {
	return append(validateBundleIdentity(bundle), validateTrustAnchors(bundle.Spec.TrustBundle)...)
}

// ValidateClusterTrustBundleUpdate validates an update. Unchanged anchors are not parsed again, so that a stricter X.509
// parser cannot make a stored bundle impossible to update.
func ValidateClusterTrustBundleUpdate(bundle, old *certificatesv1.ClusterTrustBundle) field.ErrorList {
	errs := validateBundleIdentity(bundle)
	if bundle.Spec.TrustBundle != old.Spec.TrustBundle {
		errs = append(errs, validateTrustAnchors(bundle.Spec.TrustBundle)...)
	}
	errs = append(errs, builtin.ValidateMetadataUpdate(&bundle.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))...)
	changed := validation.ValidateImmutableField(bundle.Spec.SignerName, old.Spec.SignerName, field.NewPath("spec", "signerName"))
	return append(errs, changed.WithOrigin("immutable").MarkAlpha().MarkCoveredByDeclarative()...)
}

// validateBundleIdentity validates the metadata and spec.signerName, which determines the required prefix of the name.
func validateBundleIdentity(bundle *certificatesv1.ClusterTrustBundle) field.ErrorList {
	signer := bundle.Spec.SignerName
	if signer == "" {
		return builtin.ValidateMetadata(&bundle.ObjectMeta, false, nameWithoutSigner, field.NewPath("metadata"))
	}
	errs := builtin.ValidateMetadata(&bundle.ObjectMeta, false, nameForSigner(signer), field.NewPath("metadata"))
	return append(errs, ValidateSignerName(signer, field.NewPath("spec", "signerName"))...)
}

func nameWithoutSigner(name string, generated bool) []string {
	if strings.Contains(name, ":") {
		return []string{`ClusterTrustBundle without signer name must not have ":" in its name`}
	}
	return validation.NameIsDNSSubdomain(name, generated)
}

func nameForSigner(signer string) validation.ValidateNameFunc {
	prefix := TrustBundleNamePrefix(signer)
	return func(name string, generated bool) []string {
		if suffix, ok := strings.CutPrefix(name, prefix); ok {
			return validation.NameIsDNSSubdomain(suffix, generated)
		}
		return []string{fmt.Sprintf("ClusterTrustBundle for signerName %s must be named with prefix %s", signer, prefix)}
	}
}

// validateTrustAnchors requires one or more distinct CA certificates. Text between PEM blocks is allowed.
func validateTrustAnchors(text string) field.ErrorList {
	path := field.NewPath("spec", "trustBundle")
	if len(text) > maxTrustBundleBytes {
		return field.ErrorList{field.TooLong(path, "", maxTrustBundleBytes)}
	}
	var errs field.ErrorList
	report := func(format string, args ...any) {
		errs = append(errs, field.Invalid(path, "<value omitted>", fmt.Sprintf(format, args...)))
	}
	var blocks []*pem.Block
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if problem := anchorProblem(block); problem != "" {
			report("entry %d %s", len(blocks), problem)
		}
		blocks = append(blocks, block)
	}
	if len(blocks) == 0 {
		report("at least one trust anchor must be provided")
	}
	if len(errs) == 0 {
		for _, indices := range repeatedBlocks(blocks) {
			report("duplicate trust anchor (indices %v)", indices)
		}
	}
	return errs
}

// anchorProblem returns why block is not a CA certificate, or "" if it is one.
func anchorProblem(block *pem.Block) string {
	if block.Type != "CERTIFICATE" {
		return "has bad block type: " + block.Type
	}
	if len(block.Headers) > 0 {
		return "has PEM block headers"
	}
	if err := checkElements(block); err != nil {
		return err.Error()
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return "does not parse as X.509"
	}
	if !certificate.IsCA {
		return "does not have the CA bit set"
	}
	return ""
}

// repeatedBlocks returns the indices of each block that occurs more than once, in order of first occurrence.
func repeatedBlocks(blocks []*pem.Block) [][]int {
	occurrences := map[string][]int{}
	for i, block := range blocks {
		occurrences[string(block.Bytes)] = append(occurrences[string(block.Bytes)], i)
	}
	var repeated [][]int
	for i, block := range blocks {
		if indices := occurrences[string(block.Bytes)]; len(indices) > 1 && indices[0] == i {
			repeated = append(repeated, indices)
		}
	}
	return repeated
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Renewal identifies a valid certificate that has replaced an older certificate.
type Renewal struct {
	SerialNumber string `json:"serialNumber"`
	// NewKey is true if the two certificates have different keys. Unless the certificate renewed itself, the newer one is then only
	// assumed to be a renewal: it has the same signer, names and requester, but could have been issued to a second host.
	NewKey bool `json:"newKey,omitempty"`
}

// Renewals maps IssuedCertificate names to their renewals, for the certificates that match filter.Signer and filter.Name.
// If the filter selects retired certificates, a retired renewal counts too, so that only a machine's last certificate has no renewal.
func Renewals(ctx context.Context, pki pkiclient.Interface, filter Filter, now time.Time) (map[string]Renewal, error) {
	return findRenewals(ctx, pki, filter, now, issuance.mayReplace)
}

// replacesFunc reports whether a certificate with a new key counts as the renewal of one with the same signer and names.
type replacesFunc func(later, previous issuance) bool

func findRenewals(
	ctx context.Context, pki pkiclient.Interface, filter Filter, now time.Time, replaces replacesFunc,
) (map[string]Renewal, error) {
	if filter.State == certrecords.StateRetired {
		filter.Issuers = nil
	}
	byNames := map[string][]issuance{}
	err := EachRecord(ctx, pki, Filter{Signer: filter.Signer, Name: filter.Name}, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		spec := record.Spec
		names := certs.Hash(fmt.Appendf(nil, "%q %q %q", spec.SignerName, spec.Subject, slices.Sorted(slices.Values(spec.SubjectAltNames))))
		byNames[names] = append(byNames[names], newIssuance(record, filter.Issuers.StateOf(record, now)))
		return nil
	})
	renewals := map[string]Renewal{}
	for _, issued := range byNames {
		addRenewals(renewals, issued, replaces)
	}
	return renewals, err
}

type issuance struct {
	name, serial, key, requester, request string
	issued, notAfter                      time.Time
	// revision is the resourceVersion. It orders IssuedCertificates that were created in the same second.
	revision uint64
	valid    bool
	// renews is the serial number of the certificate that renewed itself with this one.
	renews string
	// fromToken is true if an enrollment token yielded this certificate or the first one of its renewals.
	fromToken bool
	// grantsAccess is true for a login or a self-renewing certificate, whose machine may have no other way to the server.
	grantsAccess bool
	// account is the ACME account that ordered the certificate, if any.
	account string
}

func newIssuance(record *pkiv1alpha1.IssuedCertificate, state pkiv1alpha1.CertificateState) issuance {
	spec := record.Spec
	i := issuance{
		name: record.Name, serial: spec.SerialNumber, key: record.Name, requester: spec.Requester, request: spec.Request.Name,
		issued: record.CreationTimestamp.Time, notAfter: spec.NotAfter.Time, valid: state == pkiv1alpha1.StateValid,
		account: spec.Request.ACMEAccount,
	}
	i.grantsAccess = spec.SelfRenewal != nil || signers.IsKubernetes(spec.SignerName)
	if self := spec.SelfRenewal; self != nil {
		i.renews, i.fromToken = self.Renews, self.Token != ""
	}
	i.revision, _ = strconv.ParseUint(record.ResourceVersion, 10, 64)
	if certificate, err := certs.ParseStored(spec.Certificate); err == nil {
		i.key = certs.KeyID(certificate)
	}
	return i
}

// addRenewals links each certificate to the certificate that renewed it. All the certificates have the same signer and names, but
// they may belong to different hosts. A certificate is therefore counted as the renewal of at most one older certificate.
// Otherwise, when one host renews, the expiring certificates of the other hosts would also be reported as renewed.
func addRenewals(renewals map[string]Renewal, issued []issuance, replaces replacesFunc) {
	slices.SortFunc(issued, func(a, b issuance) int {
		return cmp.Or(a.issued.Compare(b.issued), cmp.Compare(a.revision, b.revision))
	})
	next := map[int]int{}
	lastOfKey, bySerial := map[string]int{}, map[string]int{}
	var newKeys []int
	for i, current := range issued {
		if previous, found := bySerial[current.renews]; found && current.renews != "" {
			next[previous] = i
		}
		if previous, found := lastOfKey[current.key]; found {
			next[previous] = i
		} else if current.renews == "" && !current.fromToken { // all hosts that one user enrolls have the same requester
			newKeys = append(newKeys, i)
		}
		lastOfKey[current.key], bySerial[current.serial] = i, i
	}
	for _, i := range newKeys {
		for previous := i - 1; previous >= max(0, i-maxLookback); previous-- {
			if _, taken := next[previous]; !taken && replaces(issued[i], issued[previous]) {
				next[previous] = i
				break
			}
		}
	}
	// A certificate counts as renewed only if the last certificate in its chain of renewals is valid.
	last := make([]int, len(issued))
	for i, current := range slices.Backward(issued) {
		last[i] = i
		if successor, found := next[i]; found {
			last[i] = last[successor]
			if renewal := issued[last[i]]; renewal.valid {
				renewals[current.name] = Renewal{SerialNumber: renewal.serial, NewKey: renewal.key != current.key}
			}
		}
	}
}

// maxLookback is the maximum number of earlier certificates to search for the predecessor of a certificate that has a new key.
const maxLookback = 1000

// renewalSuffix matches the suffix that "certificate renew" appends to its NAME argument to form the CSR name.
var renewalSuffix = regexp.MustCompile(`-[0-9a-f]{8}$`)

// mayReplace reports whether certificate i, which has a new key, is likely to be a renewal of previous. If it is not, the two
// certificates probably belong to different hosts.
func (i issuance) mayReplace(previous issuance) bool {
	halfLife := previous.issued.Add(previous.notAfter.Sub(previous.issued) / 2)
	otherAccount := i.account != "" && previous.account != "" && i.account != previous.account
	return i.isRequestedAsRenewalOf(previous) || (!otherAccount && i.requester == previous.requester && i.issued.After(halfLife))
}

// replaces is like mayReplace, for a decision that cannot be undone. It does not guess from the time.
func (i issuance) replaces(previous issuance) bool {
	return !previous.grantsAccess && i.isRequestedAsRenewalOf(previous)
}

// isRequestedAsRenewalOf reports whether i comes from the same ACME account, or from "certificate renew" for the same files.
func (i issuance) isRequestedAsRenewalOf(previous issuance) bool {
	if i.account != "" && previous.account != "" {
		return i.account == previous.account
	}
	suffix := renewalSuffix.FindString(i.request)
	return i.requester == previous.requester && suffix != "" &&
		strings.TrimSuffix(i.request, suffix) == renewalSuffix.ReplaceAllString(previous.request, "")
}

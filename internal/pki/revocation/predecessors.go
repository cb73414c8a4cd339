// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"math"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// revokePredecessors revokes the earlier certificates that have the target's key and names, because its holder could go on with
// those. A renewal leaves them valid, and overwrites their files.
func (c *creation) revokePredecessors(ctx context.Context, t target, reason pkiv1alpha1.RevocationReason) error {
	if t.chain == nil || t.searchErr != nil { // Create reports that error, and the user repeats the request
		return nil
	}
	records, err := c.config.Index.findSome(ctx, math.MaxInt, c.config.Mirror.SerialRevoked, hasKeyAndNames(t.chain[0]))
	if err != nil {
		return apierrors.NewServiceUnavailable(fmt.Sprintf("certificate %s is revoked, but earlier ones for its key may be valid; "+
			"repeat the request: %v", t.status.SerialNumber, err))
	}
	var forbidden []string
	for _, record := range records {
		certificate, err := certs.ParseStored(record.Spec.Certificate)
		if err != nil || !c.duplicates(ctx, t, certificate, record) {
			continue
		}
		serial := record.Spec.SerialNumber
		if t.precedes(certificate, record) {
			warning.AddWarning(ctx, "", "the later certificate "+serial+" has the same key and names, and stays valid")
			continue
		}
		switch err := c.revokeOther(ctx, certificate, reason); {
		case err == nil:
			warning.AddWarning(ctx, "", "also revoked the earlier certificate "+serial+", which has the same key and names")
		case apierrors.IsAlreadyExists(err):
		case apierrors.IsInvalid(err):
			warning.AddWarning(ctx, "", fmt.Sprintf("certificate %s has the same key and names, but cannot be revoked here: %v", serial, err))
		case apierrors.IsForbidden(err):
			forbidden = append(forbidden, serial)
		default:
			return err
		}
	}
	if len(forbidden) > 0 {
		return apierrors.NewForbidden(schema.GroupResource{Group: c.config.Group, Resource: etcdkeys.Revocations}, "",
			fmt.Errorf("certificate %s is revoked, but the user is not permitted to revoke these earlier ones with the same key and names: %s",
				t.status.SerialNumber, strings.Join(forbidden, ", ")))
	}
	return nil
}

// duplicates reports whether a certificate with the target's key and names is another valid one, outside the revoked series.
func (c *creation) duplicates(ctx context.Context, t target, certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) bool {
	// The server revokes for ACME accounts, which may have sent another's CSR, and have no say over other signers.
	if who, _ := request.UserFrom(ctx); who.GetName() == user.APIServerUser && !slices.Contains(t.signers, record.Spec.SignerName) {
		return false
	}
	named, series := t.chain[0], record.Spec.SelfRenewal
	if c.config.Clock.Now().After(certificate.NotAfter) || (series != nil && c.origins.Has(series.Origin)) {
		return false
	}
	return !bytes.Equal(certificate.RawTBSCertificate, named.RawTBSCertificate)
}

// precedes reports whether the target was issued before a certificate. Within one second, the order of their records decides.
func (t target) precedes(certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) bool {
	var byRecord int
	if t.record != nil {
		byRecord, _ = resourceversion.CompareResourceVersion(t.record.ResourceVersion, record.ResourceVersion) // etcd's are valid
	}
	return cmp.Or(t.chain[0].NotBefore.Compare(certificate.NotBefore), byRecord) < 0
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuedcertificate

import (
	"cmp"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

const maxShownSANs = 3

// StateColumn is the index of the column State. A record does not show that it is Retired, so the server sets that afterwards.
const StateColumn = 6

// Columns defines the table columns of IssuedCertificates.
type Columns struct{ clock clock.PassiveClock }

// NewColumns returns the columns. The clock is used to check whether a certificate has expired.
func NewColumns(clock clock.PassiveClock) Columns { return Columns{clock} }

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: "The serial number, followed by a hash if it may not be unique."},
		{Name: "Subject", Type: "string", Description: "The subject in RFC 4514 form."},
		{Name: "SANs", Type: "string", Description: "The first subject alternative names."},
		{Name: "Signer", Type: "string", Description: "The signer that the CSR named."},
		{Name: "Requester", Type: "string", Description: "The user who created the CSR."},
		{Name: "Expires", Type: "string", Description: "When the certificate expires."},
		{Name: "State", Type: "string", Description: "Valid, Expired, Revoked, or Retired if the server no longer has the CA key."},
		{Name: "Age", Type: "string", Description: "The time since issuance."},
		{Name: "Issuer", Type: "string", Priority: 1, Description: "The issuer's name in RFC 4514 form."},
		{Name: "CSR", Type: "string", Priority: 1, Description: "The name of the CSR, followed by (native) if it is in the host cluster."},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(record *pkiv1alpha1.IssuedCertificate) []any {
	const none = "<none>"
	spec := record.Spec
	names := strings.Join(spec.SubjectAltNames[:min(len(spec.SubjectAltNames), maxShownSANs)], ",")
	switch more := len(spec.SubjectAltNames) - maxShownSANs; {
	case len(spec.SubjectAltNames) >= certs.MaxRecordedSANs:
		names += fmt.Sprintf(" + %d or more...", more)
	case more > 0:
		names += fmt.Sprintf(" + %d more...", more)
	}
	request := spec.Request.Name
	if spec.Request.Native {
		request += " (native)"
	}
	return []any{
		record.Name, cmp.Or(spec.Subject, none), cmp.Or(names, none), spec.SignerName, cmp.Or(spec.Requester, none),
		printable.Time(spec.NotAfter.Time), string(record.State(c.clock.Now())), table.Age(c.clock, record.CreationTimestamp),
		spec.Issuer, request,
	}
}

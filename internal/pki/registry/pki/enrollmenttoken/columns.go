// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollmenttoken

import (
	"cmp"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

const maxShownSANs = 3

// Columns defines the table columns of EnrollmentTokens.
type Columns struct{ clock clock.PassiveClock }

// NewColumns returns the columns. The clock is used to check whether a token has expired.
func NewColumns(clock clock.PassiveClock) Columns { return Columns{clock} }

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: "The token's name, which is not secret."},
		{Name: "Subject", Type: "string", Description: "The certificate's subject in RFC 4514 form."},
		{Name: "SANs", Type: "string", Description: "The certificate's first subject alternative names."},
		{Name: "Signer", Type: "string", Description: "The certificate's signer."},
		{Name: "Creator", Type: "string", Description: "The user who created the token."},
		{Name: "Expires", Type: "string", Description: "When the token expires."},
		{Name: "State", Type: "string", Description: "Unused, Used, Expired, or Suspended or Withdrawn with the reason."},
		{Name: "Age", Type: "string", Description: "The time since creation."},
		{Name: "Serial", Type: "string", Priority: 1, Description: "The serial number of the certificate that the token yielded."},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(token *pkiv1alpha1.EnrollmentToken) []any {
	const none = "<none>"
	spec, state := token.Spec, "Unused"
	if token.Status.UseTime != nil {
		state = "Used"
	} else if !c.clock.Now().Before(spec.ExpirationTime.Time) {
		state = "Expired"
	} else if grant := token.Status.Grant; grant.Reason != "" {
		state = fmt.Sprintf("%s (%s)", grant.State, grant.Reason)
	}
	names := strings.Join(spec.SubjectAltNames[:min(len(spec.SubjectAltNames), maxShownSANs)], ",")
	if more := len(spec.SubjectAltNames) - maxShownSANs; more > 0 {
		names += fmt.Sprintf(" + %d more...", more)
	}
	return []any{
		token.Name, cmp.Or(spec.Subject, none), cmp.Or(names, none), spec.SignerName, token.Status.Creator.Username,
		printable.Time(spec.ExpirationTime.Time), state, table.Age(c.clock, token.CreationTimestamp), cmp.Or(token.Status.SerialNumber, none),
	}
}

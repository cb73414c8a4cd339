// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificateauthority

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

// Columns shows CAs in tables.
type Columns struct{ clock clock.PassiveClock }

// NewColumns returns the columns.
func NewColumns(clock clock.PassiveClock) Columns { return Columns{clock} }

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: "The name of the authority in the signers configuration."},
		{Name: "Generated", Type: "boolean", Description: "Whether the server generated the CA, and can rotate it."},
		{Name: "Keys", Type: "string", Description: "The phases of the keys, oldest first."},
		{Name: "Expires", Type: "string", Description: "When the Active key expires."},
		{Name: "Age", Type: "string", Description: "The age of this object."},
		{Name: "Signers", Type: "string", Priority: 1, Description: "The signers that use the CA."},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(ca *pkiv1alpha1.CertificateAuthority) []any {
	const none = "<none>"
	var phases []string
	expires := none
	for _, key := range ca.Status.Keys {
		phases = append(phases, string(key.Phase))
		if key.Phase == pkiv1alpha1.KeyActive {
			expires = printable.Time(key.NotAfter.Time)
		}
	}
	return []any{
		ca.Name, ca.Status.Generated, cmp.Or(strings.Join(phases, ","), none), expires, table.Age(c.clock, ca.CreationTimestamp),
		cmp.Or(strings.Join(ca.Status.SignerNames, ","), none),
	}
}

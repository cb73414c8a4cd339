// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clustertrustbundle

import (
	"cmp"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Columns prints ClusterTrustBundles with kube-apiserver's columns, which do not include an age.
type Columns struct{}

// NewColumns returns the columns.
func NewColumns() Columns { return Columns{} }

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: metav1.ObjectMeta{}.SwaggerDoc()["name"]},
		{Name: "SignerName", Type: "string", Description: certificatesv1.ClusterTrustBundleSpec{}.SwaggerDoc()["signerName"]},
	}
}

// Cells implements table.Columns.
func (Columns) Cells(bundle *certificatesv1.ClusterTrustBundle) []any {
	return []any{bundle.Name, cmp.Or(bundle.Spec.SignerName, "<none>")}
}

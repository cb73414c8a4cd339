// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// +genclient
// +genclient:nonNamespaced
// +genclient:skipVerbs=deleteCollection,updateStatus,applyStatus
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// ACMEOrder is an account's request for one certificate. It grants nothing, because the server compares its names with the
// account's credential when it is finalized. It is deleted an hour after its last change.
type ACMEOrder struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec describes the order. It is immutable.
	Spec ACMEOrderSpec `json:"spec"`
	// status reports the outcome. Once set, it is immutable.
	// +optional
	Status ACMEOrderStatus `json:"status,omitzero"`
}

// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// ACMEOrderList is a list of ACMEOrders.
type ACMEOrderList struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// items is the list of ACMEOrders.
	Items []ACMEOrder `json:"items"`
}

// ACMEOrderSpec describes an order.
type ACMEOrderSpec struct {
	// accountName is the name of the ACMEAccount.
	AccountName string `json:"accountName"`
	// names are the DNS names and IP addresses of the certificate.
	// +listType=atomic
	Names []string `json:"names"`
	// replaces is the identifier (RFC 9773) of the certificate that the client is renewing.
	// +optional
	Replaces string `json:"replaces,omitempty"`
}

// ACMEOrderStatus reports the outcome of an order.
type ACMEOrderStatus struct {
	// serialNumber is that of the order's certificate.
	// +optional
	SerialNumber string `json:"serialNumber,omitempty"`
	// deactivated is true if the client has given up one of the order's authorizations.
	// +optional
	Deactivated bool `json:"deactivated,omitempty"`
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v2 has the types of reports.example.com/v2.
package v2

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Report is a document that is too large for etcd, such as the result of a vulnerability scan.
type Report struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ReportSpec   `json:"spec"`
	Status ReportStatus `json:"status,omitempty"`
}

// ReportSpec is the document.
type ReportSpec struct {
	// format is the format of the body.
	// +default="text"
	// +kubebuilder:validation:Enum=text;sarif;spdx
	Format string `json:"format,omitempty"`
	// body has up to 10 MB.
	// +k8s:maxBytes=10000000
	Body string `json:"body,omitempty"`
}

// ReportStatus is what a controller has found in the document.
type ReportStatus struct {
	// bytes is the length of the body.
	Bytes int64 `json:"bytes,omitempty"`
}

// ReportList is a list of Reports.
type ReportList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Report `json:"items"`
}

// Scanner is a program that writes Reports.
type Scanner struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Image string `json:"image,omitempty"`
}

// ScannerList is a list of Scanners.
type ScannerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Scanner `json:"items"`
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

type Usage struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// watts is the power that a robot draws.
	Watts int32 `json:"watts"`
}

type UsageList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Usage `json:"items"`
}

type Reset struct {
	metav1.TypeMeta `json:",inline"`

	Previous int32 `json:"previous,omitempty"`
}

type UsageOptions struct {
	metav1.TypeMeta `json:",inline"`

	// hours is the period to sum up.
	// +default=1
	// +k8s:maximum=24
	Hours *int32 `json:"hours,omitempty"`
}

type Meter struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   MeterSpec   `json:"spec,omitempty"`
	Status MeterStatus `json:"status,omitempty"`
}

type MeterSpec struct {
	Phases int32 `json:"phases,omitempty"`
	// +listType=map
	// +listMapKey=id
	NICs []NIC `json:"nics,omitempty"`
}

type NIC struct {
	ID  string `json:"id"`
	Key string `json:"key,omitempty"`
}

type MeterStatus struct {
	Phases int32 `json:"phases,omitempty"`
}

type MeterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Meter `json:"items"`
}

type Reading struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
}

type ReadingList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Reading `json:"items"`
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

type Robot struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Color  string `json:"color,omitempty"`
	Secret string `json:"secret,omitempty"`
}

type RobotList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Robot `json:"items"`
}

// The other request and response types are those of v1.

type RestartRequest struct {
	metav1.TypeMeta `json:",inline"`

	// +default=7
	// +k8s:minimum=2
	Delay  *int32 `json:"delay,omitempty"`
	Reason string `json:"reason,omitempty"`
}

type RestartResult struct {
	metav1.TypeMeta `json:",inline"`

	Message string `json:"message,omitempty"`
}

type ConsoleOptions struct {
	metav1.TypeMeta `json:",inline"`

	Follow bool `json:"follow,omitempty"`
	// +default="Debug"
	Level    string           `json:"level,omitempty"`
	Lines    *int64           `json:"lines,omitempty"`
	Interval *metav1.Duration `json:"interval,omitempty"`
	Tags     []string         `json:"tags,omitempty"`
}

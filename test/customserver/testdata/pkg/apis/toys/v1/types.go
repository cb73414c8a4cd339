// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1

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

type RestartRequest struct {
	metav1.TypeMeta `json:",inline"`

	// +default=5
	// +k8s:maximum=60
	Delay  *int32 `json:"delay,omitempty"`
	Reason string `json:"reason,omitempty"`
}

type RestartResult struct {
	metav1.TypeMeta `json:",inline"`

	Message string `json:"message,omitempty"`
}

type RepaintRequest struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +k8s:required
	Color string `json:"color,omitempty"`
}

// +k8s:enum
type Level string

const (
	Info  Level = "Info"
	Debug Level = "Debug"
)

type ConsoleOptions struct {
	metav1.TypeMeta `json:",inline"`

	// follow keeps the stream open.
	Follow bool `json:"follow,omitempty"`
	// +default="Info"
	Level Level `json:"level,omitempty"`
	// +k8s:minimum=1
	Lines    *int64           `json:"lines,omitempty"`
	Interval *metav1.Duration `json:"interval,omitempty"`
	Tags     []string         `json:"tags,omitempty"`
}

type ProxyOptions struct {
	metav1.TypeMeta `json:",inline"`

	// +k8s:maxLength=20
	Path string `json:"path,omitempty"`
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// ResumeAnnotation resumes a suspended ACMECredential or bootstrap token when an update sets it to a new value. The user
// who does that approves the object, as its creator did. The server does not store the annotation.
const ResumeAnnotation = "pki.pinnace.dev/resume"

// ApprovalAnnotation records who has approved a token or an ACMECredential, and what had been revoked before. Only the
// server sets it, and its format can change.
const ApprovalAnnotation = "pki.pinnace.dev/approval"

// GrantState says whether a right to get certificates can be used.
// +enum
type GrantState string

// The states of a grant.
const (
	// GrantActive yields certificates.
	GrantActive GrantState = "Active"
	// GrantSuspended yields no certificates until an administrator resumes it or removes the cause.
	GrantSuspended GrantState = "Suspended"
	// GrantWithdrawn has ended, and cannot be resumed.
	GrantWithdrawn GrantState = "Withdrawn"
)

// GrantStatus is the state of a right to get certificates. The server computes it for each get and list. It is not
// stored, so watches do not show it.
type GrantStatus struct {
	// state says whether the grant can be used.
	State GrantState `json:"state"`
	// reason is the cause of any state other than Active, such as CreatorRevoked, Restored or CAReplaced.
	// +optional
	Reason string `json:"reason,omitempty"`
	// otherReasons are the further causes of a suspension, separated by commas. All of them must end.
	// +optional
	OtherReasons string `json:"otherReasons,omitempty"`
	// message explains the reason.
	// +optional
	Message string `json:"message,omitempty"`
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto"
	"fmt"
	"strings"
	"unicode/utf8"
)

const (
	// RefusalReason is the reason for a CSR that the signer's policy does not allow, as in kube-controller-manager.
	RefusalReason = "SignerValidationFailure"
	// KeyCompromisedReason is the reason for a key whose certificate was revoked for keyCompromise.
	KeyCompromisedReason = "KeyCompromised"
)

// keyBlocklist reports whether a key must not be certified. It may be nil.
type keyBlocklist func(crypto.PublicKey) bool

func (blocked keyBlocklist) check(key crypto.PublicKey) error {
	if blocked != nil && blocked(key) {
		return &Refusal{Reason: KeyCompromisedReason, Message: "a certificate for this key was revoked for keyCompromise; use a new key"}
	}
	return nil
}

// Refusal is why a request will never be signed: what its condition Failed says.
type Refusal struct {
	// Reason is RefusalReason, KeyCompromisedReason or, for a pod, one of the reasons that PodCertificateRequest defines.
	Reason string
	// Message names the rule and the value.
	Message string
}

func (r *Refusal) Error() string { return r.Message }

func refuse(format string, args ...any) *Refusal {
	return &Refusal{Reason: RefusalReason, Message: shorten(fmt.Sprintf(format, args...), longestMessage)}
}

const (
	// These limits, in bytes, keep a condition readable whatever a request has in it.
	longestValue   = 100
	longestList    = 800
	longestMessage = 1024
)

// quoted is a value of a request, for a message.
func quoted(value string) string { return fmt.Sprintf("%q", shorten(value, longestValue)) }

func shorten(text string, most int) string {
	text = strings.ToValidUTF8(text, "\uFFFD")
	if len(text) <= most {
		return text
	}
	for !utf8.RuneStart(text[most]) {
		most--
	}
	return text[:most] + "…"
}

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
	// RefusalReason is the condition reason for a CSR that violates the signer's policy. kube-controller-manager uses the same one.
	RefusalReason = "SignerValidationFailure"
	// KeyCompromisedReason is the condition reason for a request with a compromised key. A key is compromised if one of its
	// certificates was revoked for keyCompromise.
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

// Refusal is a permanent reason not to sign a request. It becomes the CSR's Failed condition.
type Refusal struct {
	// Reason is RefusalReason, KeyCompromisedReason or, for a pod, one of the reasons that PodCertificateRequest defines.
	Reason string
	// Message names the rule that the request violates and the offending value.
	Message string
}

func (r *Refusal) Error() string { return r.Message }

func refuse(format string, args ...any) *Refusal {
	return &Refusal{Reason: RefusalReason, Message: shorten(fmt.Sprintf(format, args...), maxMessageBytes)}
}

const (
	// Maximum sizes of one value, one list and a whole refusal message. They keep the Failed condition readable.
	maxValueBytes   = 100
	maxListBytes    = 800
	maxMessageBytes = 1024
)

// quoted truncates and quotes a user-supplied value, so that it can be included in a message.
func quoted(value string) string { return fmt.Sprintf("%q", shorten(value, maxValueBytes)) }

func shorten(text string, limit int) string {
	text = strings.ToValidUTF8(text, "\uFFFD")
	if len(text) <= limit {
		return text
	}
	for !utf8.RuneStart(text[limit]) {
		limit--
	}
	return text[:limit] + "…"
}

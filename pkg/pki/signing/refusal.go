// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// RefusalReason is the reason of every Refusal of a CSR, and the one that kube-controller-manager gives.
const RefusalReason = "SignerValidationFailure"

// Refusal is why a request will never be signed: what its condition Failed says.
type Refusal struct {
	// Reason is RefusalReason or, for a pod, one of the reasons that PodCertificateRequest defines.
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

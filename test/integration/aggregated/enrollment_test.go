// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"net/http"
	"strings"
	"testing"
)

func TestEnrollmentTokensAreRefused(t *testing.T) {
	const tokens = "/apis/pki.pinnace.dev/v1alpha1/enrollmenttokens"
	token := `{apiVersion: pki.pinnace.dev/v1alpha1, kind: EnrollmentToken, metadata: {name: web}, spec: {secretHash: ` + strings.Repeat("a", 64) +
		`, expirationTime: "2100-01-01T00:00:00Z", signerName: example.com/device, subject: CN=web, usages: [server auth]}}`
	for _, c := range []call{creation(tokens, token), apply(tokens+"/web?fieldManager=test", token)} {
		if got := send(t, admin(t), c); got.code != http.StatusMethodNotAllowed || !strings.Contains(got.text("message"), "need a standalone server") {
			t.Errorf("%s: got %d: %s; want a refusal that names the mode", c.method, got.code, got.raw)
		}
	}
}

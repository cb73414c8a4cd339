// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"errors"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

func TestNameThatStartsAnotherIsCutOnlyIfThatIsGone(t *testing.T) {
	const (
		header = "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n"
		signer = "signers:\n- signerName: example.com/a\n"
	)
	for name, tt := range map[string]struct{ list, long, short string }{
		"CA":         {"authorities:\n", "- name: web-internal\n", "- name: web\n"},
		"signer":     {"signers:\n", "- signerName: example.com/web-internal\n", "- signerName: example.com/web\n"},
		"pod signer": {"podSigners:\n", "- signerName: example.com/web-internal\n", "- signerName: example.com/web\n"},
		"rule":       {signer + "  rules:\n", "  - name: web-internal\n    expression: a && b\n", "  - name: web\n    expression: a\n"},
		"approval":   {signer + "  approval:\n", "  - name: web-internal\n    expression: a && b\n", "  - name: web\n    expression: a\n"},
		"extension":  {signer + "  extensions:\n", "  - 1.2.3.45\n", "  - 1.2.3.4\n"},
	} {
		inUse := header + tt.list + tt.long
		if err := CheckComplete([]byte(inUse), []byte(inUse+tt.short)); err != nil {
			t.Errorf("appending a %s: %v", name, err)
		}
		if err := CheckComplete([]byte(inUse), []byte(strings.Replace(inUse, tt.long, tt.short, 1))); !errors.Is(err, userfile.ErrTruncated) {
			t.Errorf("shortening a %s: got %v, want %v", name, err, userfile.ErrTruncated)
		}
	}
}

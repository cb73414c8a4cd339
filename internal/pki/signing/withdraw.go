// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"fmt"
	"slices"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// Without returns a copy of the signers that lacks the withdrawn approval rules. The withdrawn signers are paused: they fail
// with a temporary error, which shows the reason to requesters.
func (s *Signers) Without(withdrawn signers.Withdrawal, reason string) *Signers {
	pause := func(name string) error {
		if !withdrawn.Signers.Has(name) {
			return nil
		}
		return fmt.Errorf("signer %s is paused: %s", name, reason)
	}
	out := *s
	out.byName, out.pods = map[string]*Signer{}, nil
	for name, original := range s.byName {
		signer := *original
		signer.paused = pause(name)
		signer.approvals = slices.DeleteFunc(slices.Clone(signer.approvals), func(rule Approval) bool {
			return slices.Contains(withdrawn.Approvals[name], rule.Name)
		})
		out.byName[name] = &signer
	}
	for _, original := range s.pods {
		pod := *original
		pod.paused = pause(pod.Name())
		out.pods = append(out.pods, &pod)
	}
	return &out
}

// Paused returns why the signer neither approves nor signs, or nil.
func (s *Signer) Paused() error { return s.paused }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"context"
	"slices"
)

// ReadyCheck holds the arguments of Set.AddReadyCheck.
type ReadyCheck struct {
	Name  string
	Check func(context.Context) error
}

// AddReadyCheck makes /readyz fail while check returns an error or takes more than five seconds. The error is logged, and
// not sent to clients. /livez is not affected. The name is a DNS label that no other check has. Call it during startup.
func (s *Set) AddReadyCheck(name string, check func(context.Context) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.checks = append(s.checks, ReadyCheck{name, check})
}

// ReadyChecks returns the added checks in order. The server calls it.
func (s *Set) ReadyChecks() []ReadyCheck {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.checks)
}

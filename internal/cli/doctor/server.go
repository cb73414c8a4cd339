// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"strings"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// Server describes an API server that is built on Pinnace.
type Server struct {
	// Name replaces "Pinnace" in findings. If it is set, remedies do not refer to Pinnace's manifests.
	Name string
	// Groups are all groups of the server, including the built-in ones.
	Groups []registry.Group
	// HasControllers is true if the server runs controllers of its own, which need a Lease.
	HasControllers bool
}

func (s *Server) groups() []registry.Group {
	if s == nil {
		return builtingroups.Standalone()
	}
	return s.Groups
}

// isCustom reports whether the server is not Pinnace itself, so that Pinnace's chart and manifests do not apply.
func (s *Server) isCustom() bool { return s != nil && s.Name != "" }

// rename replaces "Pinnace" in a finding with the custom server's name, and replaces any remedy that refers to Pinnace's
// manifests.
func (s *Server) rename(f *Finding) {
	if !s.isCustom() {
		return
	}
	if strings.Contains(f.Remedy+f.Command, " artifacts/") {
		f.Remedy, f.Command = "add what is missing to the manifests of "+s.Name+", and apply them", ""
	}
	if arguments, found := strings.CutPrefix(f.Command, "pinnace "); found {
		f.Command = s.Name + " " + arguments
	}
	names := strings.NewReplacer("Pinnace", s.Name, "rolebinding pinnace:", "rolebinding "+s.Name+":")
	f.Message, f.Remedy, f.Command = names.Replace(f.Message), names.Replace(f.Remedy), names.Replace(f.Command)
}

func (insp *inspection) leaderElection(account string) []requirement {
	if insp.Server == nil || !insp.Server.HasControllers {
		return nil
	}
	return []requirement{{
		needs: insp.leasePermissions("controllers"), impact: "it cannot elect a leader, so its controllers do not run",
		remedy: "bind " + account + " to a Role with these permissions",
	}}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// Disputes has the disputes of ACME credentials and of their accounts, by the name of the credential.
type Disputes map[string][]rollback.Dispute

// CurrentWithDisputes is Current for ACME credentials. Other grants do without the additional read.
func (s *Server) CurrentWithDisputes(ctx context.Context) (View, error) {
	view, err := s.Current(ctx)
	if err == nil && s.ReadDisputes != nil {
		view.disputes, err = s.ReadDisputes(ctx)
	}
	return view, err
}

func (s *Server) currentFor(ctx context.Context, g Grant) (View, error) {
	if g.Kind == ACMECredential {
		return s.CurrentWithDisputes(ctx)
	}
	return s.Current(ctx)
}

func (v View) disputesOf(g Grant) []rollback.Dispute {
	if g.Kind != ACMECredential {
		return nil
	}
	return v.disputes[g.Name]
}

func (v View) disputeIDs(g Grant) []string {
	ids := sets.New[string]()
	for _, dispute := range v.disputesOf(g) {
		ids.Insert(dispute.ID)
	}
	return sets.List(ids)
}

// describeDisputes returns "" if the grant was approved after all of its disputes.
func (v View) describeDisputes(g Grant, a *approval) string {
	subjects := sets.New[string]()
	for _, dispute := range v.disputesOf(g) {
		switch {
		case a != nil && slices.Contains(a.Disputes, dispute.ID):
		case dispute.IsOfAccount():
			subjects.Insert("account " + dispute.Name())
		default:
			subjects.Insert("credential " + dispute.Name())
		}
	}
	if len(subjects) == 0 {
		return ""
	}
	return fmt.Sprintf("a restore may have undone a withdrawal or a change of %s; "+
		`an administrator must withdraw that again, or run "pinnace acme resume %s"`, JoinNames(sets.List(subjects)), g.Name)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// ReportPath is where a GET returns a Report as JSON.
const ReportPath = "/pki/grants"

// maxNames keeps a list within the size of a Warning header.
const maxNames = 50

// Report has the states that no API object shows, together with those that one does.
type Report struct {
	// Hold describes the hold on self-renewal, if there is one.
	Hold string `json:"hold,omitempty"`
	// LoginsHeld is true while client certificates from before a restore are refused.
	LoginsHeld bool            `json:"loginsHeld,omitempty"`
	Grants     []ReportedGrant `json:"grants"`
}

// ReportedGrant is a token, an ACME credential, or a suspended certificate.
type ReportedGrant struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	pkiv1alpha1.GrantStatus
	// RefusedAt is when a certificate last tried to renew itself. Its state is as of then.
	RefusedAt time.Time `json:"refusedAt,omitzero"`
}

// ReportCredentials returns the report of an aggregated server, which has no other grants.
func ReportCredentials(credentials []pkiv1alpha1.ACMECredential) (r Report) {
	for _, credential := range credentials {
		r.Grants = append(r.Grants, ReportedGrant{Kind: "ACME credential", Name: credential.Name, GrantStatus: credential.Status.Grant})
	}
	return r
}

// Reasons returns every cause of a state other than Active.
func Reasons(status pkiv1alpha1.GrantStatus) []string {
	return strings.FieldsFunc(status.Reason+","+status.OtherReasons, func(r rune) bool { return r == ',' })
}

// DescribeState returns a state with every cause.
func DescribeState(status pkiv1alpha1.GrantStatus) string {
	if status.Reason == "" {
		return string(status.State)
	}
	return fmt.Sprintf("%s (%s)", status.State, strings.Join(Reasons(status), ", "))
}

// Group is a Grant, and the names of all grants that have its kind and reasons.
type Group struct {
	ReportedGrant
	Names []string
}

func (g Group) String() string {
	if len(g.Names) == 1 {
		return g.Kind + " " + g.Name
	}
	return g.Kind + "s " + JoinNames(g.Names)
}

// Stopped returns the grants that are not active.
func (r Report) Stopped() (groups []Group) {
	for _, grant := range r.Grants {
		matches := func(g Group) bool {
			return g.Kind == grant.Kind && g.Reason == grant.Reason && g.OtherReasons == grant.OtherReasons
		}
		if i := slices.IndexFunc(groups, matches); i >= 0 {
			groups[i].Names = append(groups[i].Names, grant.Name)
		} else if grant.Reason != "" {
			groups = append(groups, Group{grant, []string{grant.Name}})
		}
	}
	return groups
}

// JoinNames lists the first names in alphabetical order, and counts the others.
func JoinNames(names []string) string {
	names = slices.Sorted(slices.Values(names))
	if more := len(names) - maxNames; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNames], ", "), more)
	}
	return strings.Join(names, ", ")
}

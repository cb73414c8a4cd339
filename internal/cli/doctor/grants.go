// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// grants reports the ACME credentials of an aggregated server that yield no certificates.
func grants(ctx context.Context, insp *inspection) ([]Finding, error) {
	groups, _ := insp.reachable(ctx) // earlier checks have reported the error
	i := slices.IndexFunc(groups, func(g group) bool { return g.Name == pkiv1alpha1.GroupName })
	if i < 0 {
		return nil, nil
	}
	var list pkiv1alpha1.ACMECredentialList
	// Other errors are left to the storage check.
	if _, err := insp.read(ctx, "/apis/"+groups[i].servedAs.String()+"/acmecredentials", &list); apierrors.IsForbidden(err) {
		return nil, err
	}
	return grantFindings(grantstate.ReportCredentials(list.Items)), nil
}

// standaloneGrants also reports tokens, and the holds on self-renewal and logins.
func standaloneGrants(ctx context.Context, insp *inspection) ([]Finding, error) {
	var report grantstate.Report
	if _, err := insp.read(ctx, grantstate.ReportPath, &report); err != nil {
		return nil, err
	}
	if out := grantFindings(report); len(out) > 0 {
		return out, nil
	}
	return []Finding{{Status: OK, Message: "no grant is suspended"}}, nil
}

func grantFindings(report grantstate.Report) (out []Finding) {
	if report.Hold != "" {
		out = append(out, Finding{Status: Problem, Message: report.Hold, Command: "pinnace certificate resume-renewals"})
	}
	if report.LoginsHeld {
		out = append(out, Finding{
			Status: Problem, Message: "logins are on hold: " + rollback.LoginsNotice,
			Remedy: "repeat the revocations that were made after the backup, and then end the hold", Command: "pinnace certificate resume-renewals",
		})
	}
	for _, group := range report.Stopped() {
		finding := Finding{
			Status: Problem, Message: fmt.Sprintf("%s: %s", grantstate.DescribeState(group.GrantStatus), group),
			Remedy: group.Message + "; see docs/operations/ca-recovery.md#resume",
		}
		if group.State == pkiv1alpha1.GrantWithdrawn {
			finding.Status = Warning
		}
		if !group.RefusedAt.IsZero() { // the cause may be gone
			finding.Status = Warning
			finding.Message += ", last refused at " + printable.Time(group.RefusedAt)
		}
		if group.Reason != "Expired" { // the server deletes those
			out = append(out, finding)
		}
	}
	return out
}

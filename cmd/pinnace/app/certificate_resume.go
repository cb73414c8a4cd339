// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func newCertificateResumeRenewals(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "resume-renewals",
		Short: "End the hold that a restore has put on logins and self-renewal",
		Long: `Let the certificates from before a restore log in and renew themselves again. A
restore that may have lost revocations puts them on hold, and suspends ACME
credentials. This lifts only that cause, and changes no creator. The command
names the credentials that it resumes, and what stays suspended. Earlier copies
of admin.kubeconfig stay refused: use the one in the data directory.

First repeat the revocations that were made after the backup. Otherwise whoever
has the key of such a certificate can use and renew it again.`,
		Example: "  {program} certificate resume-renewals",
		Args:    noArgs,
	}, time.Minute, resumeRenewals)
}

func resumeRenewals(ctx context.Context, c *clientCommand, _ []string) error {
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	api, err := client.PKI()
	if err != nil {
		return err
	}
	var result resumeResult
	var held bool
	if client.InCluster {
		held, err = result.liftRestore(ctx, c, api)
	} else {
		held, err = result.endHold(ctx, c, client, api)
	}
	if err != nil || !c.json {
		return err
	}
	return printJSON(c.OutOrStdout(), struct {
		Resumed     bool                       `json:"resumed"`
		Credentials []string                   `json:"credentials,omitempty"`
		Suspended   []grantstate.ReportedGrant `json:"suspended,omitempty"`
	}{held, result.Resumed, result.Suspended})
}

// liftRestore takes the place of ending the hold in aggregated mode, whose only grants are ACME credentials.
func (r *resumeResult) liftRestore(ctx context.Context, c *clientCommand, pki pkiclient.Interface) (held bool, _ error) {
	credentials, err := suspendedCredentials(ctx, pki)
	if err != nil {
		return false, err
	}
	held = slices.ContainsFunc(credentials, isRestored)
	if !held && !c.json {
		c.printLine("No ACME credential is on hold.")
	}
	return held, r.lift(ctx, c, pki, credentials, grantstate.Restored, isRestored)
}

// endHold ends the hold of a standalone server. That does not need the permission to read the state of grants.
func (r *resumeResult) endHold(ctx context.Context, c *clientCommand, client *caclient.Client, pki pkiclient.Interface) (held bool, _ error) {
	before, reportErr := client.Grants(ctx)
	var code int
	if err := pki.RESTClient().Delete().AbsPath(rollback.HoldPath).Do(ctx).StatusCode(&code).Error(); err != nil {
		return false, err
	}
	held = code == http.StatusOK
	switch {
	case c.json:
	case held:
		c.printLine("Certificates from before the restore can renew themselves again, and log in.")
	default:
		c.printLine("Self-renewal is not on hold.")
	}
	after, err := client.Grants(ctx)
	if err := cmp.Or(reportErr, err); err != nil {
		c.report("Warning: cannot check which tokens and ACME credentials stay suspended: %v", err)
		return held, nil
	}
	r.compare(c, before, after)
	return held, nil
}

// compare reports the effect of ending the hold.
func (r *resumeResult) compare(c *clientCommand, before, after grantstate.Report) {
	wasHeld := map[string]bool{}
	for _, grant := range before.Grants {
		if grant.Kind == string(grantstate.ACMECredential) {
			wasHeld[grant.Name] = hasCause(grant.GrantStatus, grantstate.Restored)
		}
	}
	var suspended []grantstate.ReportedGrant
	for _, grant := range after.Grants {
		switch {
		case grant.State == pkiv1alpha1.GrantSuspended && grant.RefusedAt.IsZero(): // a machine's state may be outdated
			suspended = append(suspended, grant)
		case grant.State == pkiv1alpha1.GrantActive && grant.Kind == string(grantstate.ACMECredential) && wasHeld[grant.Name]:
			r.Resumed = append(r.Resumed, grant.Name)
			if !c.json {
				c.printLine("Resumed credential %s", grant.Name)
			}
		}
	}
	r.setSuspended(c, suspended)
}

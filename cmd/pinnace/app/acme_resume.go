// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// resumeResult is what a resume has achieved.
type resumeResult struct {
	// Resumed names the credentials that have become active.
	Resumed []string `json:"resumed"`
	// Suspended are the grants that a bulk resume has left suspended.
	Suspended []grantstate.ReportedGrant `json:"suspended,omitempty"`
}

func newACMEResume(o Options) *cobra.Command {
	var all bool
	command := newClientCommand(o, &cobra.Command{
		Use:   "resume ID... | --all",
		Short: "Let suspended credentials get certificates again",
		Long: `Resume suspended credentials. Their clients need no change. You need the
permissions to create them. First check "acme list", and withdraw any credential
that a thief may have created.

If you name a credential, you become its creator, after a trial request.

--all keeps every creator, and lifts one cause: a restore, or else the revocation
of your own logins. It names the credentials that stay suspended. A credential
that a restore has left Disputed must be named.`,
		Example: "  {program} acme resume x7k2m9qv4dbc\n\n  {program} acme resume --all",
		Args: func(_ *cobra.Command, args []string) error {
			if all == (len(args) > 0) || slices.Contains(args, "") {
				return usageError{errors.New("either ID or --all is required")}
			}
			return nil
		},
	}, 0, resumeACME)
	command.Flags().BoolVar(&all, "all", false, "Lift one cause of suspension from all credentials.")
	return command
}

func resumeACME(ctx context.Context, c *clientCommand, ids []string) error {
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	pki, err := client.PKI()
	if err != nil {
		return err
	}
	result := resumeResult{Resumed: []string{}}
	if len(ids) > 0 {
		err = result.takeOver(ctx, c, pki, ids)
	} else {
		err = result.resumeAll(ctx, c, client, pki)
	}
	if c.json {
		err = errors.Join(err, printJSON(c.OutOrStdout(), result))
	}
	return err
}

func hasCause(status pkiv1alpha1.GrantStatus, reason string) bool {
	return slices.Contains(grantstate.Reasons(status), reason)
}

func isRestored(credential pkiv1alpha1.ACMECredential) bool {
	return hasCause(credential.Status.Grant, grantstate.Restored)
}

func warnAboutRestore(c *clientCommand) {
	c.report("Warning: the server was restored, so withdraw again what you withdrew after the backup. " +
		`Machines stay on hold until "pinnace certificate resume-renewals".`)
}

// takeOver continues after the server has refused a credential.
func (r *resumeResult) takeOver(ctx context.Context, c *clientCommand, pki pkiclient.Interface, ids []string) error {
	var credentials []pkiv1alpha1.ACMECredential
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		switch credential, err := pki.ACMECredentials().Get(ctx, id, metav1.GetOptions{}); {
		case err != nil:
			return err
		case credential.Status.Grant.State == pkiv1alpha1.GrantActive:
			c.report("Credential %s is not suspended", id)
		default:
			credentials = append(credentials, *credential)
		}
	}
	if slices.ContainsFunc(credentials, isRestored) {
		warnAboutRestore(c)
	}
	var errs []error
	for _, credential := range credentials {
		if err := caclient.TakeOverCredential(ctx, pki, &credential); ctx.Err() != nil {
			return context.Cause(ctx)
		} else if err != nil {
			errs = append(errs, err)
			continue
		}
		r.addResumed(c, credential)
		c.report("You have taken credential %s over from user %q", credential.Name, credential.Status.Creator.Username)
	}
	return errors.Join(errs...)
}

// resumeAll lifts the one cause that the user can mean. Another user's revocation never is that cause.
func (r *resumeResult) resumeAll(ctx context.Context, c *clientCommand, client *caclient.Client, pki pkiclient.Interface) error {
	credentials, err := suspendedCredentials(ctx, pki)
	if err != nil {
		return err
	}
	if len(credentials) == 0 {
		if !c.json {
			c.printLine("No ACME credential is suspended.")
		}
		return nil
	}
	username, err := client.Username(ctx)
	if err != nil {
		return err
	}
	isOwnRevoked := func(credential pkiv1alpha1.ACMECredential) bool {
		return credential.Status.Creator.Username == username && hasCause(credential.Status.Grant, grantstate.CreatorRevoked)
	}
	restored, ownRevoked := slices.ContainsFunc(credentials, isRestored), slices.ContainsFunc(credentials, isOwnRevoked)
	switch {
	case restored && ownRevoked:
		return errors.New(`both a restore and the revocation of your login suspend credentials, and --all lifts one cause: ` +
			`run "pinnace certificate resume-renewals" first, or name the credentials`)
	case restored:
		warnAboutRestore(c)
		return r.lift(ctx, c, pki, credentials, grantstate.Restored, isRestored)
	}
	if err := r.lift(ctx, c, pki, credentials, grantstate.CreatorRevoked, isOwnRevoked); err != nil || ownRevoked {
		return err
	}
	return errors.New("nothing was resumed, because --all lifts only a restore or the revocation of your own logins: name the other credentials")
}

func suspendedCredentials(ctx context.Context, pki pkiclient.Interface) ([]pkiv1alpha1.ACMECredential, error) {
	list, err := pki.ACMECredentials().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(list.Items, func(credential pkiv1alpha1.ACMECredential) bool {
		return credential.Status.Grant.State != pkiv1alpha1.GrantSuspended
	}), nil
}

// lift lifts a cause from those of the suspended credentials that have it, and reports the state of all. It continues
// after the server has refused a credential.
func (r *resumeResult) lift(
	ctx context.Context, c *clientCommand, pki pkiclient.Interface, suspended []pkiv1alpha1.ACMECredential,
	reason string, applies func(pkiv1alpha1.ACMECredential) bool,
) error {
	var errs []error
	var remaining []pkiv1alpha1.ACMECredential
	for _, credential := range suspended {
		if applies(credential) {
			status, err := caclient.LiftCause(ctx, pki, &credential, reason)
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			errs = append(errs, err)
			credential.Status.Grant = status
		}
		if credential.Status.Grant.State == pkiv1alpha1.GrantActive {
			r.addResumed(c, credential)
		} else {
			remaining = append(remaining, credential)
		}
	}
	r.setSuspended(c, grantstate.ReportCredentials(remaining).Grants)
	return errors.Join(errs...)
}

func (r *resumeResult) addResumed(c *clientCommand, credential pkiv1alpha1.ACMECredential) {
	r.Resumed = append(r.Resumed, credential.Name)
	if !c.json {
		c.printLine("Resumed credential %s for %s", credential.Name, joinNames(credential.Spec.Names))
	}
}

func (r *resumeResult) setSuspended(c *clientCommand, grants []grantstate.ReportedGrant) {
	r.Suspended = grants
	for _, grant := range grants {
		c.report("Warning: %s %s stays %s", grant.Kind, grant.Name, grantstate.DescribeState(grant.GrantStatus))
		if hasCause(grant.GrantStatus, grantstate.Disputed) { // only the message names the accounts
			c.report("  %s", grant.Message)
		}
	}
	if len(grants) > 0 {
		c.report(`"pinnace doctor" explains each cause. To take over a credential that you trust, run "pinnace acme resume ID".`)
	}
}

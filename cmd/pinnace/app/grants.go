// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	bootstraputil "k8s.io/cluster-bootstrap/token/util"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// describeGrant returns the cell for a STATE column.
func describeGrant(status pkiv1alpha1.GrantStatus) string {
	if status.Reason == "" {
		return string(status.State)
	}
	return fmt.Sprintf("%s (%s)", status.State, status.Reason)
}

// reportGrants names the tokens and ACME credentials that are stopped for a reason.
func reportGrants(ctx context.Context, c *clientCommand, authorities *caclient.Authorities, reason string) {
	report, err := authorities.Grants(ctx)
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		c.report("Warning: cannot check which tokens and ACME credentials this stops: %v", err)
	}
	for _, group := range report.Stopped() {
		if group.Reason == reason {
			c.report("%s: %s", group.State, group)
		}
	}
}

func newACMEResume(o Options) *cobra.Command {
	var all bool
	command := newClientCommand(o, &cobra.Command{
		Use:   "resume ID... | --all",
		Short: "Let suspended credentials get certificates again",
		Long: `Resume credentials that are suspended, because their creator's login was revoked,
their creator has lost a permission, or the server was restored. Their clients
need no change.

You become their creator, and need the same permissions. First check "acme list",
and withdraw any credential that a thief may have created.`,
		Example: "  pinnace acme resume x7k2m9qv4dbc\n\n  pinnace acme resume --all",
		Args: func(_ *cobra.Command, args []string) error {
			if all == (len(args) > 0) || slices.Contains(args, "") {
				return usageError{errors.New("either ID or --all is required")}
			}
			return nil
		},
	}, 0, func(ctx context.Context, c *clientCommand, ids []string) error {
		pki, err := c.pki(ctx)
		if err != nil {
			return err
		}
		credentials, err := credentialsToResume(ctx, c, pki, ids)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(credentials, func(a pkiv1alpha1.ACMECredential) bool { return a.Status.Grant.Reason == "Restored" }) {
			c.report("Warning: the server was restored, so withdraw again what you withdrew after the backup. " +
				`Machines stay on hold until "pinnace certificate resume-renewals".`)
		}
		resumed, err := resumeCredentials(ctx, c, pki, credentials)
		if c.json {
			err = errors.Join(err, printJSON(c.OutOrStdout(), map[string][]string{"resumed": resumed}))
		} else if all && len(credentials) == 0 {
			c.printLine("No ACME credential is suspended.")
		}
		return err
	})
	command.Flags().BoolVar(&all, "all", false, "Resume every suspended credential.")
	return command
}

// credentialsToResume returns the named credentials that are not active or, without names, all suspended ones.
func credentialsToResume(ctx context.Context, c *clientCommand, pki pkiclient.Interface, ids []string) (found []pkiv1alpha1.ACMECredential, _ error) {
	if len(ids) == 0 {
		list, err := pki.ACMECredentials().List(ctx, metav1.ListOptions{})
		if err != nil {
			return nil, err
		} else if len(list.Items) > 0 && list.Items[0].Status.Grant.State == "" {
			return nil, errors.New("the server does not report the state of credentials: finish its upgrade, and try again")
		}
		return slices.DeleteFunc(list.Items, func(credential pkiv1alpha1.ACMECredential) bool {
			return credential.Status.Grant.State != pkiv1alpha1.GrantSuspended
		}), nil
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		switch credential, err := pki.ACMECredentials().Get(ctx, id, metav1.GetOptions{}); {
		case err != nil:
			return nil, err
		case credential.Status.Grant.State == pkiv1alpha1.GrantActive:
			c.report("Credential %s is not suspended", id)
		default:
			found = append(found, *credential)
		}
	}
	return found, nil
}

// resumeCredentials continues after an error, and returns the names of those that are active now.
func resumeCredentials(ctx context.Context, c *clientCommand, pki pkiclient.Interface, credentials []pkiv1alpha1.ACMECredential) ([]string, error) {
	resumed := []string{}
	var errs []error
	for _, credential := range credentials {
		if err := caclient.ResumeCredential(ctx, pki, &credential); ctx.Err() != nil {
			return resumed, context.Cause(ctx)
		} else if err != nil {
			errs = append(errs, err)
			continue
		}
		resumed = append(resumed, credential.Name)
		if !c.json {
			c.printLine("Resumed credential %s for %s", credential.Name, joinNames(credential.Spec.Names))
		}
	}
	return resumed, errors.Join(errs...)
}

// resumeRestoredCredentials takes the place of ending the hold in aggregated mode, which has no other grants.
func resumeRestoredCredentials(ctx context.Context, c *clientCommand, pki pkiclient.Interface) error {
	credentials, err := credentialsToResume(ctx, c, pki, nil)
	if err != nil {
		return err
	}
	resumed, err := resumeCredentials(ctx, c, pki, slices.DeleteFunc(credentials, func(credential pkiv1alpha1.ACMECredential) bool {
		return credential.Status.Grant.Reason != grantstate.Restored
	}))
	if c.json && err == nil {
		return printJSON(c.OutOrStdout(), map[string]bool{"resumed": len(resumed) > 0})
	} else if err == nil && len(resumed) == 0 {
		c.printLine("No ACME credential is on hold.")
	}
	return err
}

func newTokenResume(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "resume ID...",
		Short: "Let suspended bootstrap tokens log in again",
		Long: `Resume bootstrap tokens that are suspended because their creator's login was
revoked. You become their creator. If a thief may have read a token, delete it
instead. An enrollment token cannot be resumed: create another.`,
		Example: "  pinnace token resume 07401b",
		Args:    someArgs,
	}, 0, func(ctx context.Context, c *clientCommand, args []string) error {
		client, err := c.connect(ctx)
		if err != nil {
			return err
		} else if client.InCluster {
			return errors.New("only a standalone server suspends bootstrap tokens")
		}
		var resumed []string
		for _, arg := range args {
			id, _, _ := strings.Cut(arg, ".") // never print the secret of ID.SECRET
			if !bootstraputil.IsValidBootstrapTokenID(id) {
				return fmt.Errorf("%q is not the ID of a bootstrap token; an enrollment token cannot be resumed, so create another", id)
			}
			if err := client.ResumeBootstrapToken(ctx, id); err != nil {
				return err
			}
			resumed = append(resumed, id)
			if !c.json {
				c.printLine("Resumed token %s", id)
			}
		}
		if c.json {
			return printJSON(c.OutOrStdout(), map[string][]string{"resumed": resumed})
		}
		return nil
	})
}

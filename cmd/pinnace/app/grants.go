// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	bootstraputil "k8s.io/cluster-bootstrap/token/util"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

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

func newTokenResume(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "resume ID...",
		Short: "Let suspended bootstrap tokens log in again",
		Long: `Resume bootstrap tokens that are suspended because their creator's login was
revoked. You become their creator. If a thief may have read a token, delete it
instead. An enrollment token cannot be resumed: create another.`,
		Example: "  {program} token resume 07401b",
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

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const authorityTimeout = 2 * time.Minute

func newCARotate(o Options) *cobra.Command {
	var publishFor time.Duration
	command := newClientCommand(o, &cobra.Command{
		Use:   "rotate NAME",
		Short: "Replace the key of a generated CA, with overlap",
		Long: `Replace the key of a generated CA. The server publishes a new root in the trust
bundles, signs with it after --publish-for, and removes the old root when its
last certificate has expired. Clients must get the new root before it signs.

The command waits until the root is published, and prints the schedule. While
the new key is pending, running it again only changes --publish-for.`,
		Example: "  pinnace ca rotate pinnace-serving --publish-for=7d",
		Args:    oneArg,
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.authorities(ctx)
		if err != nil {
			return err
		}
		var chosen *metav1.Duration
		if c.Flags().Changed("publish-for") {
			chosen = &metav1.Duration{Duration: publishFor}
		}
		authority, err := authorities.Rotate(ctx, args[0], chosen)
		if err != nil {
			return err
		}
		if c.json {
			return printJSON(c.OutOrStdout(), authority)
		}
		c.printLine("Published the new root of CA %s", authority.Name)
		printSchedule(c, authority)
		return nil
	})
	durationFlag(command.Flags(), &publishFor, "publish-for", day, "How long the new root is published before it signs.")
	return command
}

func printSchedule(c *clientCommand, authority *pkiv1alpha1.CertificateAuthority) {
	var switchTime string
	for _, key := range authority.Status.Keys {
		if key.Phase == pkiv1alpha1.KeyPending {
			switchTime = cmp.Or(nextPhaseTime(key), "the switch")
		}
	}
	for _, key := range authority.Status.Keys {
		switch {
		case key.Phase == pkiv1alpha1.KeyPending:
			c.printLine("  key %s signs from %s", key.ID, switchTime)
		case key.Phase == pkiv1alpha1.KeyRetiring:
			c.printLine("  key %s no longer signs, and is trusted until %s", key.ID, cmp.Or(nextPhaseTime(key), "its last certificate expires"))
		case switchTime != "":
			c.printLine("  key %s signs until %s, and is trusted until its last certificate expires", key.ID, switchTime)
		default:
			c.printLine("  key %s signs now", key.ID)
		}
	}
}

func newCARetire(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "retire NAME",
		Short: "Distrust the previous roots of a CA now",
		Long: `Remove the roots that no longer sign from the trust bundles, without waiting for
their certificates to expire. Those certificates stop working, and this cannot be
undone. Use it after a key has leaked, or once every certificate is renewed.`,
		Example: `  pinnace ca rotate pinnace-serving --publish-for=0s
  pinnace ca retire pinnace-serving`,
		Args: oneArg,
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.authorities(ctx)
		if err != nil {
			return err
		}
		authority, retired, err := authorities.Retire(ctx, args[0])
		switch {
		case err != nil:
			return err
		case c.json:
			return printJSON(c.OutOrStdout(), authority)
		case len(retired) == 0:
			c.printLine("CA %s has no previous root", authority.Name)
		default:
			c.printLine("CA %s no longer trusts key %s", authority.Name, strings.Join(retired, ", "))
		}
		return nil
	})
}

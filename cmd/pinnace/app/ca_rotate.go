// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const authorityTimeout = 2 * time.Minute

func newCARotate(o Options) *cobra.Command {
	var publishFor time.Duration
	command := newClientCommand(o, &cobra.Command{
		Use:   "rotate NAME",
		Short: "Replace the key of a generated CA, with overlap",
		Long: `Replace the key of a generated CA. The server publishes a new root in the trust
bundles, signs with it after --publish-for, and removes the old root once its
signers' maxDuration has passed. Clients must get the new root before it signs.

The command waits until the root is published, and prints the schedule. While
the new key is pending, running it again only changes --publish-for. If a key
has leaked, use "ca replace" instead.`,
		Example: "  {program} ca rotate pinnace-serving --publish-for=7d",
		Args:    oneArg,
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.reconnectingAuthorities(ctx)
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
		warnAboutACMERoots(ctx, c, authorities, authority)
		if showProgress(ctx, c, authorities, authority) {
			c.printLine(`To follow the machines, run "%s ca retire %s --dry-run"`,
				c.Root().Name(), authority.Name)
		}
		return nil
	})
	durationFlag(command.Flags(), &publishFor, "publish-for", day, "How long the new root is published before it signs. "+
		"Machines that renew themselves look for it every 20 minutes by default.")
	return command
}

func warnAboutACMERoots(ctx context.Context, c *clientCommand, authorities *caclient.Authorities,
	authority *pkiv1alpha1.CertificateAuthority,
) {
	if credentials, _ := authorities.ACMECredentialsWithoutNewRoot(ctx, authority); len(credentials) > 0 { // only advice
		c.report(`Warning: the clients of %s need the new root before it signs; update their root file from "%s ca bundle %s"`,
			counted(len(credentials), "ACME credential"), c.Root().Name(), authority.Name)
	}
}

// stillValidUnderRoot returns an error for each intermediate among the keys. Only its issuer can revoke it.
func stillValidUnderRoot(authority string, keys []pkiv1alpha1.AuthorityKey) (errs []error) {
	for _, key := range keys {
		if caclient.IsIntermediate(key) && time.Now().Before(key.NotAfter.Time) {
			errs = append(errs, fmt.Errorf("the earlier key %s of CA %s is still valid under its root: if it has leaked, have its issuer revoke it",
				key.ID, authority))
		}
	}
	return errs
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
			c.printLine("  key %s no longer signs, and is trusted until %s", key.ID, cmp.Or(nextPhaseTime(key), "any certificate that it may have signed expires"))
		case switchTime != "":
			c.printLine("  key %s signs until %s, and is trusted until any certificate that it may have signed expires", key.ID, switchTime)
		default:
			c.printLine("  key %s signs now", key.ID)
		}
	}
}

// reconnectingAuthorities returns a CA client that reloads the kubeconfig when it reconnects. Use it in commands that can
// invalidate the user's credentials.
func (c *clientCommand) reconnectingAuthorities(ctx context.Context) (*caclient.Authorities, error) {
	authorities, err := c.authorities(ctx)
	authorities.Reconnect = c.authorities
	return &authorities, err
}

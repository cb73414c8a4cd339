// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/cli/caclient"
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
		Example: "  pinnace ca rotate pinnace-serving --publish-for=7d",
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
			c.printLine("  key %s no longer signs, and is trusted until %s", key.ID, cmp.Or(nextPhaseTime(key), "any certificate that it may have signed expires"))
		case switchTime != "":
			c.printLine("  key %s signs until %s, and is trusted until any certificate that it may have signed expires", key.ID, switchTime)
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
undone. If a key has leaked, use "ca replace" instead.

Use it once every certificate is renewed. To check that, run
"certificate list --retiring --state=valid --not-renewed". A certificate from a
removed key can no longer renew itself, so its machine needs a new token. The
command warns about such certificates after it has removed the key.`,
		Example: `  pinnace certificate list --retiring --state=valid --not-renewed
  pinnace ca retire pinnace-serving`,
		Args: oneArg,
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.reconnectingAuthorities(ctx)
		if err != nil {
			return err
		}
		removal, err := authorities.Retire(ctx, args[0])
		// Warn even if the wait or a later step fails, because a second run no longer knows the removed keys.
		defer warnAboutCutOff(ctx, c, authorities, removal)
		if err != nil {
			return err
		}
		bundles, err := authorities.PublishedBundles(ctx)
		if err != nil {
			return err
		}
		if err := removal.CheckBundles(bundles); err != nil {
			return err
		}
		for _, bundle := range bundles {
			if bundle.Authority == removal.Name && !usesSigner(removal.CertificateAuthority, bundle.Signer) {
				c.report(`Warning: signer %s no longer uses CA %s, but still trusts its current key; to end that, run "kubectl delete %s"`, bundle.Signer, removal.Name, bundle.Ref)
			}
		}
		switch {
		case c.json:
			return printJSON(c.OutOrStdout(), removal.CertificateAuthority)
		case len(removal.Removed) == 0:
			c.printLine("CA %s has no previous root", removal.Name)
		default:
			c.printLine("CA %s no longer trusts key %s", removal.Name, strings.Join(removal.RemovedIDs(), ", "))
			if authorities.InCluster() {
				c.report("%s", recreatePods)
			}
		}
		return nil
	})
}

// warnAboutCutOff names the certificates that can no longer renew themselves. The keys are already removed, so an error is only a warning.
func warnAboutCutOff(ctx context.Context, c *clientCommand, authorities *caclient.Authorities, removal caclient.Removal) {
	names, err := authorities.CutOff(ctx, removal)
	switch {
	case err != nil && len(names) > 0:
		c.report("Warning: the check for self-renewing certificates from a removed key is incomplete: %v. Unless they have renewed, these no longer can:", err)
	case err != nil:
		c.report("Warning: cannot check whether self-renewing certificates came from a removed key: %v", err)
	case len(names) == 0:
		return
	case len(names) == 1:
		c.report("Warning: 1 self-renewing certificate came from a removed key, and can no longer renew:")
	default:
		c.report("Warning: %d self-renewing certificates came from a removed key, and can no longer renew:", len(names))
	}
	for _, name := range names[:min(len(names), maxListedNames)] {
		c.report("  %s", name)
	}
	if more := len(names) - maxListedNames; more > 0 {
		c.report("  and %d more", more)
	}
	c.report(`The machine of such a certificate needs a new token. To find them all, run "%s certificate list --state=retired --not-renewed"`, c.Root().Name())
}

func usesSigner(authority *pkiv1alpha1.CertificateAuthority, signer string) bool {
	domain, _, _ := strings.Cut(signer, "/")
	return slices.Contains(authority.Status.SignerNames, signer) || slices.Contains(authority.Status.SignerNames, domain+"/*")
}

// reconnectingAuthorities returns a CA client that reloads the kubeconfig when it reconnects. Use it in commands that can
// invalidate the user's credentials.
func (c *clientCommand) reconnectingAuthorities(ctx context.Context) (*caclient.Authorities, error) {
	authorities, err := c.authorities(ctx)
	authorities.Reconnect = c.authorities
	return &authorities, err
}

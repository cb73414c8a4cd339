// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	authorityTimeout   = 2 * time.Minute
	forcedCheckTimeout = 20 * time.Second
)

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

func newCARetire(o Options) *cobra.Command {
	var force, dryRun bool
	command := newClientCommand(o, &cobra.Command{
		Use:   "retire NAME",
		Short: "Distrust the previous roots of a CA now",
		Long: `Remove the roots that no longer sign from the trust bundles, without waiting for
their certificates to expire. Those certificates stop working, and this cannot be
undone. If a key has leaked, use "ca replace" instead. The previous key of an
intermediate loses its CRL and its renewals, but only its issuer can revoke it.

Use it once every certificate is renewed. --dry-run shows how many machines have
moved, and "certificate list --retiring --state=valid --not-renewed" the others.

Without --force, the command names the machines that it would cut off from the
server, and changes nothing: those whose login or self-renewing certificate is
from a previous key, and those that may not have the new root of the server or
its ACME listener.`,
		Example: `  pinnace certificate list --retiring --state=valid --not-renewed
  pinnace ca retire pinnace-serving`,
		Args: oneArg,
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.reconnectingAuthorities(ctx)
		if err != nil {
			return err
		}
		if dryRun {
			return previewRetirement(ctx, c, authorities, args[0])
		}
		plan, err := authorities.PlanRetirement(ctx, args[0])
		if err != nil {
			return err
		}
		if len(plan.Removed) > 0 {
			showProgress(ctx, c, authorities, plan.CertificateAuthority)
		}
		if err := checkCutOff(ctx, c, authorities, plan, force); err != nil {
			return err
		}
		removal, loginEnded, err := authorities.Retire(ctx, plan)
		if loginEnded {
			c.report("Warning: your kubeconfig depended on a removed key, so it no longer works, and the trust " +
				"bundles that others maintain were not checked; the data directory has a current admin.kubeconfig")
		} else if err == nil {
			err = checkRetiredBundles(ctx, c, authorities, removal)
		}
		switch {
		case err != nil:
			return err
		case c.json:
			return printJSON(c.OutOrStdout(), removal.CertificateAuthority)
		case len(removal.Removed) == 0:
			c.printLine("CA %s has no previous root", removal.Name)
		default:
			c.printLine("CA %s no longer trusts key %s", removal.Name, strings.Join(removal.RemovedIDs(), ", "))
			for _, err := range stillValidUnderRoot(removal.Name, removal.Removed) {
				c.report("Warning: %v", err)
			}
			if authorities.InCluster() {
				c.report("%s", recreatePods)
			}
		}
		return nil
	})
	command.Flags().BoolVar(&force, "force", false,
		"Retire the keys even if that cuts off machines, or if that cannot be checked.")
	command.Flags().BoolVar(&dryRun, "dry-run", false, "Only show how many machines have moved, and which would be cut off.")
	return command
}

// checkCutOff names the machines that a retirement cuts off. Unless force is set, it fails if there may be any.
func checkCutOff(ctx context.Context, c *clientCommand, authorities *caclient.Authorities,
	plan caclient.Removal, force bool,
) error {
	if force { // reading a million records takes minutes
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, forcedCheckTimeout,
			fmt.Errorf("it took more than %s", forcedCheckTimeout))
		defer cancel()
	}
	machines, err := authorities.CutOff(ctx, plan)
	switch {
	case err != nil && force:
		c.report("Warning: cannot check which machines this cuts off: %v", err)
		return nil
	case err != nil:
		return fmt.Errorf("cannot check which machines this would cut off: %w\n"+
			"no key was changed; --force retires it anyway", err)
	case len(machines) == 0:
		return nil
	}
	c.report("Warning: retiring cuts off %s:", counted(len(machines), "machine"))
	listMachines(c.report, machines)
	if force {
		c.report("A certificate from the retired key needs a new token or kubeconfig. Other machines only need the new root, unless they have it.")
		return nil
	}
	return fmt.Errorf(`no key was changed: first run "%s certificate renew --force" or `+
		`"%[1]s kubeconfig renew --force" on those machines, or add --force to cut them off; ACME clients only need the new root, `+
		`so add --force once they have it`, c.Root().Name())
}

// checkRetiredBundles fails if a trust bundle still has a removed root.
func checkRetiredBundles(ctx context.Context, c *clientCommand, authorities *caclient.Authorities,
	removal caclient.Removal,
) error {
	bundles, err := authorities.PublishedBundles(ctx)
	if err != nil {
		return err
	}
	if err := removal.CheckBundles(bundles); err != nil {
		return err
	}
	for _, bundle := range bundles {
		if bundle.Authority == removal.Name && !caclient.UsesSigner(removal.CertificateAuthority, bundle.Signer) {
			c.report(`Warning: signer %s no longer uses CA %s, but still trusts its current key; to end that, run "kubectl delete %s"`, bundle.Signer, removal.Name, bundle.Ref)
		}
	}
	return nil
}

// reconnectingAuthorities returns a CA client that reloads the kubeconfig when it reconnects. Use it in commands that can
// invalidate the user's credentials.
func (c *clientCommand) reconnectingAuthorities(ctx context.Context) (*caclient.Authorities, error) {
	authorities, err := c.authorities(ctx)
	authorities.Reconnect = c.authorities
	return &authorities, err
}

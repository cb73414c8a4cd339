// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/printable"
)

func newCARetire(o Options) *cobra.Command {
	var force, dryRun bool
	command := newClientCommand(o, &cobra.Command{
		Use:   "retire NAME",
		Short: "Distrust the previous roots of a CA now",
		Long: `Remove the roots that no longer sign from the trust bundles, without waiting for
their certificates to expire. Those certificates stop working, and this cannot be
undone. If a key has leaked, use "ca replace" instead. The previous key of an
intermediate loses its CRL and its renewals, but only its issuer can revoke it.

Without --force, the command changes nothing while a previous key is in use, and
names what it would cut off: each valid certificate that has not been renewed,
pods whose certificates may still be valid, and machines that may not have
the new root of the server or its ACME listener. --dry-run shows the same, and
how many machines have moved. It fails where the real command would.`,
		Example: `  {program} ca retire pinnace-serving --dry-run
  {program} ca retire pinnace-serving`,
		Args: oneArg,
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.reconnectingAuthorities(ctx)
		if err != nil {
			return err
		}
		if dryRun {
			return previewRetirement(ctx, c, authorities, args[0], force)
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
		}
		return nil
	})
	command.Flags().BoolVar(&force, "force", false,
		"Retire the keys even if that cuts off machines or pods, or if that cannot be checked.")
	command.Flags().BoolVar(&dryRun, "dry-run", false, "Only show how many machines have moved, and what would be cut off.")
	return command
}

// checkCutOff names what a retirement cuts off. Unless force is set, it fails if there may be anything.
func checkCutOff(ctx context.Context, c *clientCommand, authorities *caclient.Authorities,
	plan caclient.Removal, force bool,
) error {
	if force { // reading a million records takes minutes
		var cancel context.CancelFunc
		ctx, cancel = optionalScan(ctx)
		defer cancel()
	}
	cutOff, err := authorities.CutOff(ctx, plan)
	if err != nil && !force {
		return fmt.Errorf("cannot check which machines this would cut off: %w\n"+
			"no key was changed; --force retires it anyway", err)
	} else if err != nil {
		c.report("Warning: cannot check which machines this cuts off: %v", err)
	}
	summary, lines := describeCutOff(cutOff)
	if len(lines) == 0 {
		return nil
	}
	c.report("Warning: retiring cuts off %s:", summary)
	listMachines(c.report, lines)
	var remedies, consequences []string
	if !cutOff.PodsUntil.IsZero() {
		remedies = append(remedies, "wait until the pods' certificates have expired")
		consequences = append(consequences, recreatePods)
	}
	if len(cutOff.Machines) > 0 {
		remedies = append(remedies, fmt.Sprintf(`run "%s certificate renew --force" or "%[1]s kubeconfig renew --force" on those machines `+
			`(for an ACME client, update its root file and renew), and revoke the certificates that are no longer used`, c.Root().Name()))
		consequences = append(consequences, "A certificate from the retired key must be issued again: one that renews itself needs a new token, "+
			"and a login a new kubeconfig. Other machines only need the new root, unless they have it.")
	}
	if !force {
		return fmt.Errorf("no key was changed: first %s\n--force retires it anyway, which is safe for an ACME credential whose clients have the new root",
			strings.Join(remedies, ", and "))
	}
	c.report("%s", strings.Join(consequences, " "))
	return nil
}

// describeCutOff returns a phrase for all that is cut off, and a line for each part of it.
func describeCutOff(cutOff caclient.CutOff) (summary string, lines []string) {
	summary = counted(len(cutOff.Machines), "machine")
	if cutOff.PodsUntil.IsZero() {
		return summary, cutOff.Machines
	}
	pods := []string{"pods: their certificates from the previous key may be valid until " + printable.Time(cutOff.PodsUntil)}
	if len(cutOff.Machines) == 0 {
		return "pods", pods
	}
	return "pods and " + summary, append(pods, cutOff.Machines...)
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

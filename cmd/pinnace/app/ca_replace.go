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

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const recreatePods = "Recreate the pods that have a pod certificate from a removed key: the kubelet does not renew it early."

func newCAReplace(o Options) *cobra.Command {
	var all bool
	command := newClientCommand(o, &cobra.Command{
		Use:   "replace NAME... | --all",
		Short: "Discard all keys of a CA after a leak",
		Long: `Respond to a leaked CA key or, with --all, to a leaked data directory or backup.
The server discards every key of the CA for a new one, without overlap. All its
certificates stop working, and this cannot be undone.

Replacing the CA "pinnace" also replaces the serving key, the administrator's key
and the key that replicas share. Run it with the admin.kubeconfig in the data
directory, which the server rewrites, and while all replicas are running.
A replica of a release without this command keeps trusting the previous keys,
and is not detected: finish a rolling upgrade first. All webhooks are then
suspended and listed, until you delete them or run "webhook confirm".

The command waits until no replica trusts the previous keys, and prints what must
be reissued. It fails if something that it cannot change still trusts them.`,
		Example: `  {program} ca replace pinnace-serving
  {program} ca replace --all`,
		Args: func(_ *cobra.Command, args []string) error {
			if all == (len(args) > 0) || slices.Contains(args, "") {
				return usageError{errors.New("either NAME or --all is required")}
			}
			return nil
		},
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, names []string) error {
		authorities, err := c.reconnectingAuthorities(ctx)
		if err != nil {
			return err
		}
		if all {
			if names, err = authorityNames(ctx, authorities); err != nil {
				return err
			}
		}
		slices.Sort(names)
		return replaceCAs(ctx, c, authorities, slices.Compact(names), all)
	})
	command.Flags().BoolVar(&all, "all", false, "Replace every CA.")
	return command
}

func authorityNames(ctx context.Context, authorities *caclient.Authorities) (names []string, _ error) {
	list, err := authorities.List(ctx)
	if err == nil && len(list.Items) > 0 {
		// Wait until every CA has a CertificateAuthority object. The server creates missing objects in each reconcile pass.
		// Refresh triggers a pass but can return before it ends, so call Refresh twice: the second call returns only after the
		// first pass has ended.
		for range 2 {
			if _, err := authorities.Refresh(ctx, list.Items[0].Name); err != nil {
				return nil, err
			}
		}
		list, err = authorities.List(ctx)
	}
	if err != nil {
		return nil, err
	}
	for _, authority := range list.Items {
		names = append(names, authority.Name)
	}
	if len(names) == 0 {
		return nil, errors.New("the server has published no CA")
	}
	return names, nil
}

func replaceCAs(ctx context.Context, c *clientCommand, authorities *caclient.Authorities, names []string, all bool) error {
	var replaced []*pkiv1alpha1.CertificateAuthority
	var removals []caclient.Removal
	var remaining []error
	for _, name := range names {
		authority, err := authorities.Refresh(ctx, name)
		if err != nil {
			return err
		}
		// A key in a device is not in a leaked data directory or backup.
		plan := caclient.PlanReplacement(authority, all)
		if len(plan.Removed) > 0 {
			removals = append(removals, plan)
		}
		switch kept := keptKey(plan); {
		case kept == nil:
			replaced = append(replaced, authority)
		case all && kept.Program != "":
			c.report("CA %s keeps key %s, which is in a device", name, kept.ID)
			c.report("If it has certified the ACME listener, revoke that host's certificates: their keys can be derived from the leaked data.")
		default:
			remaining = append(remaining, errProvided(authority))
		}
		remaining = append(remaining, replacementErrors(plan, all)...)
	}
	var webhooks []caclient.Webhook
	own := slices.Contains(names, keyring.OwnAuthority) && !authorities.InCluster()
	if own {
		webhooks, _ = authorities.Webhooks(ctx) // shown only if the wait fails, after which the user may have no login
	}
	err := authorities.Replace(ctx, removals)
	if err != nil {
		return err
	}
	// Print the next steps even if the wait below fails.
	defer printNextSteps(c, replaced, all, authorities.InCluster())
	var result pkiv1alpha1.CertificateAuthorityList
	for i := range removals {
		if removals[i], err = authorities.AwaitRemoval(ctx, removals[i]); err != nil {
			printWebhookReview(c, "Before the replacement, the server had these webhooks:", webhooks)
			return errors.Join(append(remaining, err)...)
		}
		result.Items = append(result.Items, *removals[i].CertificateAuthority)
		if !c.json {
			format := "CA %s: key %s still signs; discarded %s"
			if slices.ContainsFunc(replaced, func(ca *pkiv1alpha1.CertificateAuthority) bool { return ca.Name == removals[i].Name }) {
				format = "Replaced CA %s: key %s signs now; discarded %s"
			}
			c.printLine(format, removals[i].Name,
				strings.Join(caclient.KeyIDs(removals[i].CertificateAuthority, pkiv1alpha1.KeyActive), ", "), strings.Join(removals[i].RemovedIDs(), ", "))
		}
	}

	if own {
		remaining = append(remaining, reviewWebhooks(ctx, c, authorities, removals))
	}
	reportGrants(ctx, c, authorities, grantstate.CAReplaced)
	bundles, err := authorities.PublishedBundles(ctx)
	remaining = append(remaining, err)
	for _, removal := range removals {
		remaining = append(remaining, removal.CheckBundles(bundles))
	}
	for _, bundle := range bundles {
		if all && bundle.Authority != "" && !slices.Contains(names, bundle.Authority) {
			remaining = append(remaining, fmt.Errorf(`CA %s is no longer configured, but a bundle still trusts it; run "kubectl delete %s"`, bundle.Authority, bundle.Ref))
		}
	}
	if err := errors.Join(remaining...); err != nil {
		return fmt.Errorf("leaked keys may still be trusted:\n%w", err)
	}
	if c.json {
		return printJSON(c.OutOrStdout(), result)
	}
	return nil
}

// reviewWebhooks lists the webhooks. It fails if there are any that the removals have not suspended.
func reviewWebhooks(ctx context.Context, c *clientCommand, authorities *caclient.Authorities,
	removals []caclient.Removal,
) error {
	webhooks, err := authorities.Webhooks(ctx)
	if apierrors.IsForbidden(err) {
		c.report(`Warning: an administrator must check "pinnace webhook list": %v`, err)
		return nil
	}
	printWebhookReview(c, "A leaked key may have registered or changed these webhooks:", webhooks)
	if len(webhooks) > 0 && !slices.ContainsFunc(removals, caclient.Removal.SuspendedWebhooks) {
		return errors.New("the webhooks were not suspended, because you provided the server's CA or its version " +
			"is too old: delete those that are not yours before you issue a login or change a Secret")
	}
	return err
}

func printWebhookReview(c *clientCommand, heading string, webhooks []caclient.Webhook) {
	if len(webhooks) == 0 {
		return
	}
	out := c.OutOrStdout()
	if c.json {
		out = c.ErrOrStderr()
	}
	_, _ = fmt.Fprintln(out, heading)
	_ = printWebhookTable(out, webhooks) // like the other lines of the result
	_, _ = fmt.Fprint(out, `Run "pinnace webhook confirm OBJECT" for those that are yours and unchanged, and delete the others.
A suspended webhook is not called. If its failure policy is Fail, the requests that it matches are refused.
`)
}

// keptKey returns the Active key unless the plan removes it.
func keptKey(plan caclient.Removal) *pkiv1alpha1.AuthorityKey {
	for _, key := range plan.Status.Keys {
		if key.Phase == pkiv1alpha1.KeyActive && !slices.Contains(plan.RemovedIDs(), key.ID) {
			return &key
		}
	}
	return nil
}

func errProvided(authority *pkiv1alpha1.CertificateAuthority) error {
	if authority.Name == keyring.OwnAuthority {
		return fmt.Errorf("CA %s was not replaced, because you provided it: stop all replicas, replace or remove ca.crt and ca.key in <data-dir>/pki, "+
			`remove serving.* and admin.* there, run "pinnace accept-loss --keys --database", start them, and run this command again`, authority.Name)
	}
	return fmt.Errorf("CA %s was not replaced, because you provided it: if its key has leaked, give it a new key and certificate, "+
		"run this command again, and have its issuer revoke the previous certificate", authority.Name)
}

// replacementErrors returns an error for each other key that stays trusted. Each error tells the user what to do.
func replacementErrors(authority caclient.Removal, all bool) []error {
	errs := stillValidUnderRoot(authority.Name, slices.Concat(authority.Removed, authority.Status.MissingKeys))
	for _, name := range authority.Status.UnusedAuthorities {
		if all {
			errs = append(errs, fmt.Errorf("CA %s was not replaced, because it is no longer configured: remove <data-dir>/pki/authorities/%[1]s on every replica, "+
				"and its root from all clients", name))
		}
	}
	return errs
}

func printNextSteps(c *clientCommand, replaced []*pkiv1alpha1.CertificateAuthority, all, inCluster bool) {
	if len(replaced) == 0 {
		return
	}
	write := c.printLine
	if c.json {
		write = c.report
	}
	write("Next steps:")
	tokenStep := `Tokens still work. Delete any in "pinnace token list" that are not yours.`
	for _, authority := range replaced {
		if authority.Name == keyring.OwnAuthority {
			tokenStep = `All tokens end with CA pinnace. Delete the ended ones in "pinnace token list", and any that are not yours.`
			write(`- Replace all copies of admin.kubeconfig, and reissue every other kubeconfig with "pinnace kubeconfig create".`)
			// These steps apply only to external etcd. Always print them, because the API does not show which kind of etcd is used.
			write("- Only with external etcd and several replicas:")
			write("  - Copy ca.crt, ca.key and rotation.json in <data-dir>/pki to any replica that is not running.")
			write("  - Stop any replica of a release without this command now: it still trusts the discarded keys. Upgrade it, and copy those files to it.")
		}
		if !authority.Status.Generated {
			write(`- CA %s has a root of its own now. To put it under yours again, run "pinnace ca csr %[1]s".`, authority.Name)
		}
		write(`- Give the clients of CA %s its new root from "pinnace ca bundle %[1]s", and remove the previous ones.`, authority.Name)
		if len(authority.Status.SignerNames) > 0 {
			write("- Reissue the certificates of %s.", strings.Join(authority.Status.SignerNames, ", "))
		}
	}
	write(`- "pinnace certificate list --state=retired" shows the certificates to reissue. For certificate files, use "pinnace certificate renew".`)
	if !inCluster {
		write(`- Those certificates can no longer renew themselves. Enroll their machines again.`)
		write("- %s", tokenStep)
	}
	write(`- ACME credentials end with their signer's CA, and with CA pinnace. Withdraw the ended ones in "pinnace acme list".`)
	switch {
	case inCluster:
		write("- %s", recreatePods)
		if all {
			write("- If the Secret with the server's serving certificate has leaked too, replace it separately.")
		}
	case all:
		write("- Change the credentials in Secrets, and any token, TLS key or encryption key whose file was in the leaked copy.")
		fallthrough
	default:
		write("- Take a new backup. Earlier ones have only the discarded keys.")
	}
	write("- Check the audit log for certificates, CSRs and role bindings that were created with a leaked key.")
}

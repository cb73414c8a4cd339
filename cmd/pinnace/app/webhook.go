// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

func newWebhook(o Options) *cobra.Command {
	return newCommandGroup("webhook", `List webhooks, and confirm them after "ca replace"`,
		newWebhookList(o), newWebhookConfirm(o))
}

func newWebhookList(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "list",
		Short: "List admission webhooks and conversion webhooks",
		Long: `List the webhooks of a standalone server. Replacing the CA "pinnace" suspends
them all. A suspended webhook is not called, and its failure policy applies:
with Fail, the requests that it matches are refused.`,
		Example: "  {program} webhook list",
		Args:    noArgs,
	}, 0, func(ctx context.Context, c *clientCommand, _ []string) error {
		authorities, err := c.authorities(ctx)
		if err != nil {
			return err
		}
		webhooks, err := authorities.Webhooks(ctx)
		if err != nil {
			return err
		}
		if len(webhooks) == 0 && !c.json {
			c.report("No webhooks found")
		}
		return c.printWebhooks(webhooks)
	})
}

func newWebhookConfirm(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "confirm OBJECT...",
		Short: "Call suspended webhooks again",
		Long: `Confirm that the webhooks of a webhook configuration or CRD are yours, so that
the server calls them again. OBJECT is from "webhook list". First compare the
whole object with your manifest: a leaked key may have changed its address,
caBundle or rules.`,
		Example: "  {program} webhook confirm validatingwebhookconfiguration/policy",
		Args:    someArgs,
	}, 0, func(ctx context.Context, c *clientCommand, objects []string) error {
		authorities, err := c.authorities(ctx)
		if err != nil {
			return err
		}
		confirmed, errs := []caclient.Webhook{}, []error{}
		for _, object := range objects {
			webhooks, err := authorities.ConfirmWebhooks(ctx, object)
			confirmed, errs = append(confirmed, webhooks...), append(errs, err)
		}
		return errors.Join(append(errs, c.printWebhooks(confirmed))...)
	})
}

func (c *clientCommand) printWebhooks(webhooks []caclient.Webhook) error {
	if c.json {
		return printJSON(c.OutOrStdout(), map[string][]caclient.Webhook{"items": webhooks})
	}
	return printWebhookTable(c.OutOrStdout(), webhooks)
}

func printWebhookTable(out io.Writer, webhooks []caclient.Webhook) error {
	if len(webhooks) == 0 {
		return nil
	}
	rows := []string{tableRow("OBJECT", "WEBHOOK", "ADDRESS", "FAILURE-POLICY", "STATE")}
	for _, w := range webhooks {
		state := "Active"
		if w.Suspended {
			state = "Suspended"
		}
		rows = append(rows, tableRow(w.Object, cmp.Or(w.Name, "<conversion>"), w.Address, w.FailurePolicy, state))
	}
	return printTable(out, rows)
}

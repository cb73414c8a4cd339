// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func newCA(o Options) *cobra.Command {
	group := newCommandGroup("ca", "List and rotate CAs, and print their roots and CRLs",
		newCAList(o), newCABundle(o), newCACRL(o), newCARotate(o), newCACSR(o), newCAImport(o), newCARetire(o), newCAReplace(o))
	for _, command := range group.Commands() {
		withResourcePrefix(caPrefix, command)
	}
	return group
}

func (c *clientCommand) authorities(ctx context.Context) (caclient.Authorities, error) {
	client, err := c.connect(ctx)
	if err != nil {
		return caclient.Authorities{}, err
	}
	return client.Authorities()
}

func newCAList(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "list",
		Short: "List the CAs and their keys",
		Long: `List the CAs, with one line for each key. During a rotation, a Pending key is
trusted but does not sign yet, and a Retiring key is trusted but no longer signs.
UNTIL is when a key leaves that phase.`,
		Example: "  {program} ca list",
		Args:    noArgs,
	}, 0, func(ctx context.Context, c *clientCommand, _ []string) error {
		authorities, err := c.authorities(ctx)
		if err != nil {
			return err
		}
		list, err := authorities.List(ctx)
		switch {
		case err != nil:
			return err
		case c.json:
			return printJSON(c.OutOrStdout(), list)
		case len(list.Items) == 0:
			c.report("No CAs found")
			return nil
		}
		rows := []string{tableRow("NAME", "KEY", "PHASE", "UNTIL", "EXPIRES", "SIGNERS")}
		for _, authority := range list.Items {
			signers := strings.Join(authority.Status.SignerNames, ",")
			for _, key := range authority.Status.Keys {
				rows = append(rows, tableRow(authority.Name, key.ID, string(key.Phase), nextPhaseTime(key), printable.Time(key.NotAfter.Time), signers))
			}
			if len(authority.Status.Keys) == 0 {
				rows = append(rows, tableRow(authority.Name, "", "", "", "", signers))
			}
			if id := authority.Status.RequestedKeyID; id != "" {
				c.report(`CA %s waits for the certificate of key %s; add it with "%s ca import"`, authority.Name, id, c.Root().Name())
			}
			if authority.Status.Message != "" {
				c.report("Warning: CA %s: %s", authority.Name, authority.Status.Message)
			}
		}
		return printTable(c.OutOrStdout(), rows)
	})
}

func nextPhaseTime(key pkiv1alpha1.AuthorityKey) string {
	if key.NextPhaseTime == nil {
		return ""
	}
	return printable.Time(key.NextPhaseTime.Time)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"
	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

const decisionHelp = `

NAME may have a prefix such as csr/. Unlike kubectl certificate, this also works
on renamed groups. If several groups have a CSR with the name, choose one with
--api-group. A decision is final.`

func newCertificateApprove(o Options) *cobra.Command {
	return newDecisionCommand(o, certificatesv1.CertificateApproved, &cobra.Command{
		Use:     "approve NAME...",
		Short:   "Approve CSRs",
		Long:    "Approve CSRs. Review them first: kubectl get csr -o wide shows their names." + decisionHelp,
		Example: "  pinnace certificate approve web",
	})
}

func newCertificateDeny(o Options) *cobra.Command {
	return newDecisionCommand(o, certificatesv1.CertificateDenied, &cobra.Command{
		Use:     "deny NAME...",
		Short:   "Deny CSRs",
		Long:    "Deny CSRs. The requester sees the message." + decisionHelp,
		Example: `  pinnace certificate deny web --message="use a name under example.test"`,
	})
}

type decidedCSR struct {
	Name       string                              `json:"name"`
	APIGroup   string                              `json:"apiGroup"`
	SignerName string                              `json:"signerName"`
	Requester  string                              `json:"requester"`
	Decision   certificatesv1.RequestConditionType `json:"decision"`
}

func newDecisionCommand(o Options, kind certificatesv1.RequestConditionType, command *cobra.Command) *cobra.Command {
	decision := caclient.Decision{Type: kind}
	command.Args = someArgs
	withResourcePrefix(csrPrefix, command)
	command.Flags().StringVar(&decision.Reason, "reason", "Manually"+string(kind), "Reason to record in the CSR's condition, as one word.")
	command.Flags().StringVar(&decision.Message, "message", "", "Explanation to record in the CSR's condition.")
	return newClientCommand(o, command, 0, func(ctx context.Context, c *clientCommand, names []string) error {
		client, err := c.connect(ctx)
		if err != nil {
			return err
		}
		var errs []error
		decided := []decidedCSR{}
		for _, name := range names {
			group, csr, err := client.FindCSR(ctx, name)
			if err == nil {
				csr, err = group.Decide(ctx, csr, decision)
			}
			if err != nil {
				errs = append(errs, err)
				continue
			}
			decided = append(decided, decidedCSR{csr.Name, group.Name, csr.Spec.SignerName, csr.Spec.Username, kind})
			if !c.json {
				c.printLine("certificatesigningrequest.%s/%s %s", group.Name, csr.Name, strings.ToLower(string(kind)))
			}
		}
		if c.json {
			errs = append(errs, printJSON(c.OutOrStdout(), map[string][]decidedCSR{"items": decided}))
		}
		return errors.Join(errs...)
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

const decisionHelp = `

The command prints each CSR's requester, names, usages and lifetime. A decision
is final, so review them first with --dry-run. A requester who may delete CSRs
can replace one after your review; --uid decides only the CSR that you saw.

To find CSRs, run "kubectl get csr -o wide", or "kubectl get pcsr -o wide" for
renamed groups, on which kubectl certificate does not work. NAME may have the
prefix csr/, or pcsr/ to exclude the cluster's native CSRs. If several groups
have a CSR with the name, choose one with --api-group.`

func newCertificateApprove(o Options) *cobra.Command {
	return newDecisionCommand(o, certificatesv1.CertificateApproved, &cobra.Command{
		Use:     "approve NAME...",
		Short:   "Approve CSRs",
		Long:    "Approve CSRs." + decisionHelp,
		Example: "  {program} certificate approve web --dry-run\n\n  {program} certificate approve web",
	})
}

func newCertificateDeny(o Options) *cobra.Command {
	return newDecisionCommand(o, certificatesv1.CertificateDenied, &cobra.Command{
		Use:     "deny NAME...",
		Short:   "Deny CSRs",
		Long:    "Deny CSRs. The requester sees the message." + decisionHelp,
		Example: `  {program} certificate deny web --message="use a name under example.test"`,
	})
}

type decidedCSR struct {
	csrReview
	Decision certificatesv1.RequestConditionType `json:"decision"`
}

type decisionFlags struct {
	decision caclient.Decision
	uid      string
}

func newDecisionCommand(o Options, kind certificatesv1.RequestConditionType, command *cobra.Command) *cobra.Command {
	f := &decisionFlags{decision: caclient.Decision{Type: kind}}
	command.Args = someArgs
	withResourcePrefix(csrPrefix, command)
	flags := command.Flags()
	flags.StringVar(&f.decision.Reason, "reason", "Manually"+string(kind), "Reason to record in the CSR's condition, as one word.")
	flags.StringVar(&f.decision.Message, "message", "", "Explanation to record in the CSR's condition.")
	flags.BoolVar(&f.decision.DryRun, "dry-run", false, "Only print the CSRs, and check that the server would accept the decision.")
	flags.StringVar(&f.uid, "uid", "", "Fail unless the CSR has this UID, which --dry-run prints.")
	return newClientCommand(o, command, 0, f.run)
}

func (f *decisionFlags) run(ctx context.Context, c *clientCommand, names []string) error {
	if f.uid == "" && c.Flags().Changed("uid") { // a script with an unset variable must not skip the check
		return usageError{errors.New("--uid must not be empty")}
	}
	if f.uid != "" && len(names) > 1 {
		return usageError{errors.New("--uid needs exactly one NAME")}
	}
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	var errs []error
	decided := []decidedCSR{}
	for _, name := range names {
		review, err := f.decide(ctx, c, client, name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		decided = append(decided, decidedCSR{review, f.decision.Type})
	}
	if c.json {
		errs = append(errs, printJSON(c.OutOrStdout(), struct {
			DryRun bool         `json:"dryRun,omitempty"`
			Items  []decidedCSR `json:"items"`
		}{f.decision.DryRun, decided}))
	}
	return errors.Join(errs...)
}

// decide prints a CSR, and then decides that same object.
func (f *decisionFlags) decide(ctx context.Context, c *clientCommand, client *caclient.Client, name string) (csrReview, error) {
	group, csr, err := client.FindCSR(ctx, name)
	if err != nil {
		return csrReview{}, err
	}
	if f.uid != "" && f.uid != string(csr.UID) {
		return csrReview{}, fmt.Errorf("CSR %q has the UID %s, not %s: it may have been replaced, so review it again", name, csr.UID, f.uid)
	}
	review, err := reviewCSR(group.Name, csr)
	if err != nil && f.decision.Type == certificatesv1.CertificateApproved {
		return csrReview{}, fmt.Errorf("CSR %q cannot be reviewed, so it is not approved: %w", name, err)
	} else if err != nil {
		c.report("Warning: cannot show the names of CSR %q: %v", name, err)
	}
	// Scripts read the result from standard output, so only a dry run prints the review there.
	show, result := c.report, strings.ToLower(string(f.decision.Type))
	if f.decision.DryRun {
		show, result = c.printLine, result+" (dry run)"
	}
	if !c.json {
		review.print(show)
	}
	if _, err := group.Decide(ctx, csr, f.decision); err != nil {
		return csrReview{}, err
	}
	if !c.json {
		c.printLine("certificatesigningrequest.%s/%s %s", group.Name, csr.Name, result)
	}
	return review, nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
)

func newKubeconfigRenew() *cobra.Command {
	var renewal enrollment.KubeconfigRenewal
	var watch bool
	command := newCommandWithoutKubeconfig(&cobra.Command{
		Use:   "renew FILE",
		Short: "Renew a kubeconfig once, or keep it renewed",
		Long: `Refresh a standalone server's roots in a kubeconfig, and renew its client
certificate if that is due: when a third of its lifetime remains or, if it
renews itself, when its CA has a new key. The key, the user and the lifetime
stay the same, and so does the rest of the file.

The command uses no other credentials than FILE. A certificate that renews itself
needs no approval. Otherwise its user must be allowed to request certificates,
and the request needs approval like any other. A revoked or expired certificate
cannot be renewed.`,
		Example:           "  {program} kubeconfig renew ~/.kube/config --watch",
		Args:              oneArg,
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault),
	}, approvalTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		renewal.Path = args[0]
		if err := c.completeRenewal(&renewal.Renewal); err != nil {
			return usageError{err}
		}
		if watch {
			return renewal.Watch(ctx, func(result enrollment.Result) { _ = printRenewal(c, result) })
		}
		result, err := c.retryIfTimeoutIsSet(ctx, func() (enrollment.Result, error) { return renewal.Run(ctx) })
		if err == nil || result.Issued || result.CAUpdated {
			err = errors.Join(err, printRenewal(c, result))
		}
		return err
	})
	command.Flags().StringVar(&renewal.Context, "context", "", "The context whose certificate to renew. Defaults to the current one.")
	addRenewalFlags(command.Flags(), &renewal.Renewal, &watch)
	return command
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

func newCertificateResumeRenewals(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "resume-renewals",
		Short: "End the hold that a restore has put on self-renewal",
		Long: `Let the certificates from before a restore renew themselves again. A restore
that may have lost revocations puts their self-renewal on hold, and suspends
ACME credentials. In aggregated mode, you become the creator of those.

First repeat the revocations that were made after the backup. Otherwise whoever
has the key of such a certificate can renew it again.`,
		Example: "  pinnace certificate resume-renewals",
		Args:    noArgs,
	}, time.Minute, resumeRenewals)
}

func resumeRenewals(ctx context.Context, c *clientCommand, _ []string) error {
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	api, err := client.PKI()
	if err != nil {
		return err
	}
	if client.InCluster {
		return resumeRestoredCredentials(ctx, c, api)
	}
	var code int
	switch err := api.RESTClient().Delete().AbsPath(rollback.HoldPath).Do(ctx).StatusCode(&code).Error(); {
	case apierrors.IsNotFound(err):
		return errors.New("this server never puts self-renewal on hold: it is an older version")
	case err != nil:
		return err
	case c.json:
		return printJSON(c.OutOrStdout(), map[string]bool{"resumed": code == http.StatusOK})
	case code == http.StatusOK:
		c.printLine("Certificates from before the restore can renew themselves again.")
	default:
		c.printLine("Self-renewal is not on hold.")
	}
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func newToken(o Options) *cobra.Command {
	return newCommandGroup("token", "Create, list and delete the tokens with which machines enroll",
		newTokenCreate(o), newTokenList(o), newTokenResume(o), withResourcePrefix(tokenPrefix, newTokenDelete(o)))
}

func newTokenList(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "list",
		Short: "List tokens",
		Long: `List the enrollment tokens, oldest first, followed by any bootstrap tokens. Their
secrets are not shown. An enrollment token is Unused, Used or Expired, and is
deleted an hour after it expires. SERIAL is the certificate that it yielded.
A token that the server refuses is Suspended or Withdrawn, with the reason.`,
		Example: "  {program} token list",
		Args:    noArgs,
	}, 0, listTokens)
}

type listedToken struct {
	pkiv1alpha1.EnrollmentToken
	State string `json:"state"`
}

func listTokens(ctx context.Context, c *clientCommand, _ []string) error {
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	result := struct {
		Items           []listedToken             `json:"items"`
		BootstrapTokens []caclient.BootstrapToken `json:"bootstrapTokens,omitempty"`
	}{Items: []listedToken{}}
	pki, err := client.PKI()
	if err != nil {
		return err
	}
	list, err := pki.EnrollmentTokens().List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("listing enrollment tokens: %w", err)
	}
	// The bootstrap tokens of a cluster are not Pinnace's.
	if !client.InCluster {
		if result.BootstrapTokens, err = client.BootstrapTokens(ctx); err != nil {
			return err
		}
	}
	slices.SortStableFunc(list.Items, func(a, b pkiv1alpha1.EnrollmentToken) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	rows := []string{tableRow("NAME", "SUBJECT", "SANS", "SIGNER", "CREATOR", "EXPIRES", "STATE", "SERIAL")}
	for _, token := range list.Items {
		spec, state := token.Spec, "Unused"
		if token.Status.UseTime != nil {
			state = "Used"
		} else if time.Now().After(spec.ExpirationTime.Time) {
			state = "Expired"
		} else if token.Status.Grant.Reason != "" {
			state = grantstate.DescribeState(token.Status.Grant)
		}
		token.ManagedFields = nil
		result.Items = append(result.Items, listedToken{token, state})
		rows = append(rows, tableRow(token.Name, spec.Subject, joinNames(spec.SubjectAltNames), spec.SignerName, token.Status.Creator.Username,
			printable.Time(spec.ExpirationTime.Time), state, token.Status.SerialNumber))
	}
	for _, token := range result.BootstrapTokens {
		expires, state := "never", "Reusable"
		if token.Grant.Reason != "" {
			state = grantstate.DescribeState(token.Grant)
		}
		if !token.Expires.IsZero() {
			expires = printable.Time(token.Expires)
			if time.Now().After(token.Expires) {
				state = "Expired"
			}
		}
		rows = append(rows, tableRow(token.ID, "<bootstrap>", "", "", "", expires, state, ""))
	}
	switch {
	case c.json:
		return printJSON(c.OutOrStdout(), result)
	case len(rows) == 1:
		c.report("No tokens found")
		return nil
	}
	return printTable(c.OutOrStdout(), rows)
}

func newTokenDelete(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "delete NAME...",
		Short: "Delete tokens",
		Long: `Delete enrollment tokens or bootstrap tokens, so that they can no longer be used.
A certificate that a token has yielded stays valid, and keeps renewing itself
until it is revoked.`,
		Example: "  {program} token delete x7k2m9qv4d",
		Args:    someArgs,
	}, 0, func(ctx context.Context, c *clientCommand, args []string) error {
		client, err := c.connect(ctx)
		if err != nil {
			return err
		}
		deleted := []string{}
		var errs []error
		for _, arg := range args {
			name, err := deleteToken(ctx, c, client, arg)
			errs = append(errs, err)
			if err != nil {
				continue
			}
			deleted = append(deleted, name)
			if !c.json {
				c.printLine("Deleted token %s", name)
			}
		}
		if c.json {
			errs = append(errs, printJSON(c.OutOrStdout(), map[string][]string{"deleted": deleted}))
		}
		return errors.Join(errs...)
	})
}

// deleteToken deletes a token that is given by its name or in full. It returns the name, and never the secret.
func deleteToken(ctx context.Context, c *clientCommand, client *caclient.Client, arg string) (string, error) {
	name, _, _ := strings.Cut(arg, ".") // a bootstrap token is ID.SECRET
	if token, err := enrollauth.ParseToken(arg); err == nil {
		name = token.Name
	}
	pki, err := client.PKI()
	if err != nil {
		return name, err
	}
	token, err := pki.EnrollmentTokens().Get(ctx, name, metav1.GetOptions{})
	if err == nil && token.Status.SerialNumber != "" {
		c.report("Warning: token %s has been used, and its certificate %s stays valid unless you revoke it", name, token.Status.SerialNumber)
	}
	err = pki.EnrollmentTokens().Delete(ctx, name, metav1.DeleteOptions{})
	mayBeBootstrapToken := !client.InCluster && (apierrors.IsNotFound(err) || apierrors.IsForbidden(err))
	if !mayBeBootstrapToken {
		return name, err
	}
	switch deleted, bootstrapErr := client.DeleteBootstrapToken(ctx, name); {
	case deleted:
		return name, nil
	case apierrors.IsForbidden(err):
		return name, err
	case bootstrapErr != nil:
		return name, bootstrapErr
	}
	return name, fmt.Errorf("token %q not found", name)
}

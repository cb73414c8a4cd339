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
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func newACME(o Options) *cobra.Command {
	return newCommandGroup("acme", "Manage the credentials of ACME clients",
		newACMECreate(o), newACMEList(o), newACMEUpdate(o), newACMEResume(o), newACMEWithdraw(o))
}

func (c *clientCommand) pki(ctx context.Context) (pkiclient.Interface, error) {
	client, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	return client.PKI()
}

func newACMEList(o Options) *cobra.Command {
	return newClientCommand(o, &cobra.Command{
		Use:   "list",
		Short: "List credentials and their accounts",
		Long: `List the ACME accounts, with one line for each, and the credentials that have none.
STATE is Active, or Suspended or Withdrawn with every reason. Secrets are not shown.
"certificate list --acme" shows their certificates.`,
		Example: "  {program} acme list",
		Args:    noArgs,
	}, 0, listACME)
}

func listACME(ctx context.Context, c *clientCommand, _ []string) error {
	pki, err := c.pki(ctx)
	if err != nil {
		return err
	}
	credentials, err := pki.ACMECredentials().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	accounts, err := pki.ACMEAccounts().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	if c.json {
		return printJSON(c.OutOrStdout(), struct {
			Credentials []pkiv1alpha1.ACMECredential `json:"credentials"`
			Accounts    []pkiv1alpha1.ACMEAccount    `json:"accounts"`
		}{credentials.Items, accounts.Items})
	}
	slices.SortStableFunc(credentials.Items, func(a, b pkiv1alpha1.ACMECredential) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	byCredential := map[types.UID][]pkiv1alpha1.ACMEAccount{}
	for _, account := range accounts.Items {
		byCredential[account.Spec.CredentialUID] = append(byCredential[account.Spec.CredentialUID], account)
	}
	rows := []string{tableRow("CREDENTIAL", "NAMES", "SIGNER", "CREATOR", "CREATED", "NEW-ACCOUNTS", "ACCOUNT", "CONTACT", "STATE")}
	for _, credential := range credentials.Items {
		spec, open := credential.Spec, "expired"
		if credential.Status.Account != "" {
			open = "used"
		} else if time.Now().Before(spec.ExpirationTime.Time) {
			open = "until " + printable.Time(spec.ExpirationTime.Time)
		}
		addRow := func(account, contact string, state pkiv1alpha1.GrantStatus) {
			rows = append(rows, tableRow(credential.Name, joinNames(spec.Names), spec.SignerName,
				credential.Status.Creator.Username, printable.Time(credential.CreationTimestamp.Time), open, account, contact, grantstate.DescribeState(state)))
		}
		if len(byCredential[credential.UID]) == 0 {
			addRow("", "", credential.Status.Grant)
		}
		for _, account := range byCredential[credential.UID] {
			state := credential.Status.Grant
			if account.Spec.Deactivated {
				state = pkiv1alpha1.GrantStatus{State: pkiv1alpha1.GrantWithdrawn}
				account.Name += " (deactivated)"
			}
			addRow(account.Name, strings.Join(account.Spec.Contact, ","), state)
		}
	}
	if len(rows) == 1 {
		c.report("No ACME credentials found")
		return nil
	}
	return printTable(c.OutOrStdout(), rows)
}

func newACMEWithdraw(o Options) *cobra.Command {
	var revoke bool
	command := newClientCommand(o, &cobra.Command{
		Use:   "withdraw ID",
		Short: "End a credential and its accounts, or one account",
		Long: `Delete a credential and its accounts, or deactivate one account. This cannot be
undone. Their certificates stay valid unless you add --revoke, which also works later.`,
		Example: "  {program} acme withdraw x7k2m9qv4dbc --revoke",
		Args:    oneArg,
	}, 0, func(ctx context.Context, c *clientCommand, args []string) error {
		pki, err := c.pki(ctx)
		if err != nil {
			return err
		}
		result := struct {
			Withdrawn string   `json:"withdrawn,omitempty"`
			Revoked   []string `json:"revoked,omitempty"`
		}{}
		result.Withdrawn, err = withdrawACME(ctx, c, pki, args[0])
		if result.Withdrawn != "" && !c.json {
			c.printLine("Withdrew %s", result.Withdrawn)
		}
		var known bool
		if revoke { // end as much as possible, even if the withdrawal has failed
			var revokeErr error
			if result.Revoked, known, revokeErr = revokeOrdered(ctx, c, pki, args[0]); revokeErr != nil {
				err = errors.Join(err, revokeErr,
					errors.New("its other certificates stay valid: repeat the command as a user with the role pinnace:certificate-revoker"))
			}
		}
		switch {
		case err != nil:
			return err
		case result.Withdrawn == "" && !known:
			return fmt.Errorf("%q is neither an ACME credential nor an account", args[0])
		case !revoke:
			c.report("Its certificates stay valid. To revoke them, repeat the command with --revoke.")
		}
		if c.json {
			return printJSON(c.OutOrStdout(), result)
		}
		return nil
	})
	command.Flags().BoolVar(&revoke, "revoke", false, "Also revoke their certificates, for the reason privilegeWithdrawn.")
	return command
}

// withdrawACME describes what it has withdrawn. That is empty if nothing has the name.
func withdrawACME(ctx context.Context, c *clientCommand, pki pkiclient.Interface, name string) (string, error) {
	switch err := pki.ACMECredentials().Delete(ctx, name, metav1.DeleteOptions{}); {
	case err == nil:
		return "credential " + name, deleteAccountsOf(ctx, pki, name)
	case !apierrors.IsNotFound(err):
		return "", err
	}
	// Keep the account, so that its key cannot create it again.
	patch := []byte(`{"spec": {"deactivated": true}}`)
	account, err := pki.ACMEAccounts().Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{})
	if apierrors.IsNotFound(err) {
		return "", deleteAccountsOf(ctx, pki, name)
	} else if err != nil {
		return "", err
	}
	credential, err := pki.ACMECredentials().Get(ctx, account.Spec.CredentialName, metav1.GetOptions{})
	if err == nil && credential.Spec.Reusable && time.Now().Before(credential.Spec.ExpirationTime.Time) {
		c.report("Warning: credential %s can create another account until %s, unless you withdraw it too",
			credential.Name, printable.Time(credential.Spec.ExpirationTime.Time))
	}
	return "account " + name, nil
}

// deleteAccountsOf only cleans up, because an account ends with its credential.
func deleteAccountsOf(ctx context.Context, pki pkiclient.Interface, credential string) error {
	selector := fields.OneTermEqualSelector("spec.credentialName", credential).String()
	accounts, err := pki.ACMEAccounts().List(ctx, metav1.ListOptions{FieldSelector: selector})
	if err != nil {
		return err
	}
	for _, account := range accounts.Items {
		if err := pki.ACMEAccounts().Delete(ctx, account.Name, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// revokeOrdered revokes the valid certificates of a credential or an account. known is true if it has any record.
func revokeOrdered(ctx context.Context, c *clientCommand, pki pkiclient.Interface, name string) (revoked []string, known bool, _ error) {
	defer announceScan(c)()
	var errs []error
	now := time.Now()
	err := caclient.EachRecord(ctx, pki, caclient.Filter{ACME: name}, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		spec := pkiv1alpha1.CertificateRevocationSpec{SerialNumber: record.Spec.SerialNumber, Reason: pkiv1alpha1.ReasonPrivilegeWithdrawn}
		known = true
		if record.State(now) != pkiv1alpha1.StateValid {
			return nil
		}
		if _, _, err := caclient.Revoke(ctx, pki, spec); err != nil {
			errs = append(errs, fmt.Errorf("revoking certificate %s: %w", spec.SerialNumber, err))
			return nil
		}
		revoked = append(revoked, spec.SerialNumber)
		if !c.json {
			c.printLine("Revoked certificate %s", spec.SerialNumber)
		}
		return nil
	})
	return revoked, known, errors.Join(append(errs, err)...)
}

func warnAboutAccount(c *clientCommand, record *pkiv1alpha1.IssuedCertificate) {
	if account := record.Spec.Request.ACMEAccount; account != "" {
		c.report(`Warning: its ACME account can order another certificate, unless you run "%s acme withdraw %s"`, c.Root().Name(), account)
	}
}

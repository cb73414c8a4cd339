// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/term"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// revokeHost shows the certificates that have a DNS name, and revokes them once the user agrees.
func (f *revokeFlags) revokeHost(
	ctx context.Context, c *clientCommand, name string, reason pkiv1alpha1.RevocationReason,
) error {
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	pki, err := client.Records()
	if err != nil {
		return err
	}
	done := announceScan(c)
	records, anyRevoked, err := caclient.RecordsOfHost(ctx, pki, name, reason)
	done()
	if err != nil {
		return err
	}
	warnAboutTokens(ctx, c, pki, name)
	warnAboutWildcard(ctx, c, pki, name)
	if reason == pkiv1alpha1.ReasonSuperseded {
		c.report("Warning: this reason ends no series of renewals, so an expired certificate can still use a grace period")
	}
	if len(records) == 0 && anyRevoked {
		c.report("All certificates of %s are already revoked or have expired", name)
		return nil
	} else if len(records) == 0 {
		return fmt.Errorf("%q is neither a file, nor a serial number, nor the DNS name of a valid certificate\n%s", name, adviceOnUsers(c))
	}
	c.report("%s has %s:", name, counted(len(records), "certificate"))
	for _, record := range records {
		spec := record.Spec
		c.report("  %s  %s  until %s  %s", spec.SerialNumber, spec.SignerName, printable.Time(spec.NotAfter.Time),
			strings.Join(spec.SubjectAltNames, ", "))
	}
	if client.InCluster {
		c.report(noCRLInCluster)
	}
	if err := f.confirm(ctx, c); err != nil {
		return err
	}
	var errs []error
	users := sets.New[string]()
	revoker := caclient.NewRevoker(pki, reason)
	// The newest comes first, because it takes the earlier ones of its key along.
	for _, record := range slices.Backward(records) {
		warnAboutAccount(c, record)
		revocation, err := revoker.Revoke(ctx, record)
		if err == nil && reason == pkiv1alpha1.ReasonKeyCompromise {
			users.Insert(caclient.UserOf(revocation))
		}
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("revoking certificate %s: %w", record.Spec.SerialNumber, err))
		case c.json:
			errs = append(errs, printJSON(c.OutOrStdout(), revocation))
		default:
			c.printLine("Revoked certificate %s", record.Spec.SerialNumber)
		}
	}
	for _, user := range sets.List(users) {
		warnAboutRequested(ctx, c, pki, user)
	}
	return errors.Join(errs...)
}

// warnAboutWildcard counts the certificates that are also valid for the host. They stay, because other hosts use them.
func warnAboutWildcard(ctx context.Context, c *clientCommand, pki pkiclient.Interface, name string) {
	label, parent, found := strings.Cut(name, ".")
	if !found || label == "*" {
		return
	}
	wildcard, count := "*."+parent, 0
	ctx, cancel := optionalScan(ctx)
	defer cancel()
	defer announceScan(c)()
	filter := caclient.Filter{DNSName: wildcard, State: pkiv1alpha1.StateValid}
	err := caclient.EachRecord(ctx, pki, filter, time.Now(), func(record *pkiv1alpha1.IssuedCertificate) error {
		if !caclient.HasHost(record.Spec.SubjectAltNames, name) {
			count++
		}
		return nil
	})
	if count > 0 {
		certificates := counted(count, "certificate")
		if err != nil {
			certificates = "at least " + certificates
		}
		c.report("Warning: %s also covers this host, in %s; to revoke that too, run: %s certificate revoke %s",
			wildcard, certificates, c.Root().Name(), printable.ShellWord(wildcard))
	} else if err != nil {
		c.report("Warning: cannot check whether %s also covers this host: %v", wildcard, err)
	}
}

func warnAboutTokens(ctx context.Context, c *clientCommand, pki pkiclient.Interface, name string) {
	tokens, err := pki.EnrollmentTokens().List(ctx, metav1.ListOptions{})
	if err != nil {
		return // revoking needs no permission for tokens
	}
	for _, token := range tokens.Items {
		if token.Status.UseTime == nil && time.Now().Before(token.Spec.ExpirationTime.Time) &&
			caclient.HasHost(token.Spec.SubjectAltNames, name) {
			c.report(`Warning: an unused token has this name; to withdraw it, run "%s token delete %s"`, c.Root().Name(), token.Name)
		}
	}
}

func (f *revokeFlags) confirm(ctx context.Context, c *clientCommand) error {
	if f.yes {
		return nil
	}
	if input, ok := c.InOrStdin().(*os.File); !ok || !term.IsTerminal(int(input.Fd())) {
		return errors.New("nothing was revoked: add --yes to revoke these certificates")
	}
	c.PrintErr("Revoke them? This cannot be undone. [y/N] ")
	line, err := readLine(ctx, c.InOrStdin())
	if err != nil {
		c.PrintErrln()
		return fmt.Errorf("nothing was revoked: %w", err)
	} else if reply := strings.ToLower(strings.TrimSpace(string(line))); reply != "y" && reply != "yes" {
		return errors.New("nothing was revoked")
	}
	return nil
}

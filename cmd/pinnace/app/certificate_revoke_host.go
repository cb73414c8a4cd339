// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/pinnace-io/pinnace/internal/pki/cli/caclient"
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
	progress := time.AfterFunc(2*time.Second, func() { c.report("Waiting for the server to list the certificate records") })
	records, err := caclient.RecordsOfHost(ctx, pki, name, time.Now())
	if progress.Stop(); err != nil {
		return err
	} else if len(records) == 0 {
		return fmt.Errorf("%q is neither a file, nor a serial number, nor the DNS name of an unrevoked certificate", name)
	}
	c.report("%s has %s:", name, counted(len(records), "certificate"))
	for _, record := range records {
		spec := record.Spec
		c.report("  %s  %s  until %s  %s", spec.SerialNumber, spec.SignerName, formatTime(spec.NotAfter.Time),
			strings.Join(spec.SubjectAltNames, ", "))
	}
	if client.InCluster {
		c.report(noCRLInCluster)
	}
	if err := f.confirm(ctx, c); err != nil {
		return err
	}
	var errs []error
	for _, record := range records {
		spec := pkiv1alpha1.CertificateRevocationSpec{SerialNumber: record.Spec.SerialNumber, Reason: reason}
		if record.State(time.Now()) == pkiv1alpha1.StateExpired && reason == pkiv1alpha1.ReasonSuperseded {
			continue // this reason does not end a series
		}
		switch revocation, _, err := caclient.Revoke(ctx, pki, spec); {
		case err != nil:
			errs = append(errs, fmt.Errorf("revoking certificate %s: %w", spec.SerialNumber, err))
		case c.json:
			errs = append(errs, printJSON(c.OutOrStdout(), revocation))
		default:
			c.printLine("Revoked certificate %s", spec.SerialNumber)
		}
	}
	return errors.Join(errs...)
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
	if reply := strings.ToLower(strings.TrimSpace(string(line))); reply != "y" && reply != "yes" {
		return errors.Join(errors.New("nothing was revoked"), err)
	}
	return nil
}

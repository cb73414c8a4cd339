// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// maxListedMachines keeps the output for a large fleet readable.
const maxListedMachines = 20

// announceScan says what the command waits for, unless the result is called soon.
func announceScan(c *clientCommand) (done func() bool) {
	return time.AfterFunc(2*time.Second, func() { c.report("Waiting for the server to list the certificate records") }).Stop
}

// optionalScan limits a scan of the records whose result the command can do without.
func optionalScan(ctx context.Context) (context.Context, context.CancelFunc) {
	const timeout = 20 * time.Second
	return context.WithTimeoutCause(ctx, timeout, fmt.Errorf("it took more than %s", timeout))
}

// showProgress prints how many machines have moved, if it can count them in time. It reports whether any has not.
func showProgress(ctx context.Context, c *clientCommand, authorities *caclient.Authorities,
	authority *pkiv1alpha1.CertificateAuthority,
) bool {
	ctx, cancel := optionalScan(ctx)
	defer cancel()
	defer announceScan(c)()
	progress, err := authorities.Progress(ctx, authority)
	if err != nil && !apierrors.IsForbidden(err) && !apierrors.IsUnauthorized(err) {
		c.report("Warning: cannot count the machines that have moved: %v", err)
	} else if progress != (caclient.Progress{}) && !c.json {
		printProgress(c, progress)
	}
	return progress.Moved < progress.Machines
}

func printProgress(c *clientCommand, progress caclient.Progress) {
	c.printLine("Moved to the new key: %d of %s", progress.Moved, counted(progress.Machines, "machine"))
	if progress.Expired > 0 {
		c.printLine("Expired: %s, whose grace period, if any, ends with the previous key", counted(progress.Expired, "machine"))
	}
}

// previewRetirement shows the progress of a rotation, and what a retirement would cut off. It then fails where the retirement would.
func previewRetirement(ctx context.Context, c *clientCommand, authorities *caclient.Authorities, name string, force bool) error {
	authority, err := authorities.Refresh(ctx, name)
	if err != nil {
		return err
	}
	result := struct {
		caclient.Progress
		CutOff []string `json:"cutOff,omitempty"`
	}{}
	done := announceScan(c)
	result.Progress, err = authorities.Progress(ctx, authority)
	done()
	if err != nil {
		return err
	}
	plan, err := authorities.PlanRetirement(ctx, name)
	var cutOff caclient.CutOff
	if err == nil {
		cutOff, err = authorities.CutOff(ctx, plan)
	}
	summary, lines := describeCutOff(cutOff)
	if c.json {
		result.CutOff = lines
		err = errors.Join(err, printJSON(c.OutOrStdout(), result))
	} else {
		printProgress(c, result.Progress)
	}
	if err != nil {
		return err
	}
	if !c.json {
		c.printLine("CA %s would retire %s, and cut off %s (dry run)", name, counted(len(plan.Removed), "key"), summary)
		listMachines(c.printLine, lines)
	}
	if len(lines) > 0 && !force {
		return errors.New("the previous key is still in use, so retiring it needs --force")
	}
	return nil
}

func listMachines(printLine caclient.Reporter, machines []string) {
	for _, machine := range machines[:min(len(machines), maxListedMachines)] {
		printLine("  %s", machine)
	}
	if len(machines) > maxListedMachines {
		printLine("  and %d more", len(machines)-maxListedMachines)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// reloadTimeout limits how long the reload command may run, so that a hung command cannot block later renewals.
const reloadTimeout = 5 * time.Minute

type renewFlags struct {
	renewal enrollment.Renewal
	watch   bool
}

func newCertificateRenew(o Options) *cobra.Command {
	f := &renewFlags{}
	command := newClientCommand(o, &cobra.Command{
		Use:   "renew NAME...",
		Short: "Renew certificates once, or keep them renewed",
		Long: `Refresh NAME-ca.crt from the signer's trust bundle, and renew NAME.crt if it is
due: when about a third of its lifetime remains, or its root is no longer
trusted. The new certificate has the same key, names, usages and lifetime.

A certificate renews itself if its token or its signer allows that. It then needs
no kubeconfig and no approval, and is also due when its CA has a new key. The
file .NAME.state holds the server's address and roots; --server and
--certificate-authority replace them. If self-renewal fails, a kubeconfig is
used only if a flag selects it, or if it is for the same server.

Any other renewal needs approval like a first request. If that comes after
--timeout, the next run installs the certificate.

The flags apply to each NAME. If one certificate is revoked or missing, the others
are still kept current, and --watch resumes it once it is replaced. The command
fails when it ends, which --watch does as soon as no certificate is left.

Files are replaced atomically and keep their permissions and encoding. Even if
the command is killed, the key matches the certificate.

A revoked certificate is an error, unless you have a kubeconfig and set both
--force and --new-key.
If its root is retired before any run has seen the revocation, only a user who
may read records still sees it. If the revocation cannot be checked, the command
fails.`,
		Example: `  # From a timer or cron
  {program} certificate renew /etc/nginx/tls/web --reload-command="nginx -s reload"

  # As a service
  {program} certificate renew web db --watch --approve`,
		Args:              someArgs,
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault),
	}, approvalTimeout, f.run)
	flags := command.Flags()
	addRenewalFlags(flags, &f.renewal, &f.watch)
	flags.StringVar(&f.renewal.Signer, "signer", "", "The signer to ask. Defaults to the one that issued the certificate.")
	addKeyFlags(flags, &f.renewal.Key)
	f.renewal.Extras.AddFlags(flags)
	f.renewal.Extras.AddWatchFlags(flags)
	return command
}

// addRenewalFlags adds the flags that certificates and kubeconfigs share.
func addRenewalFlags(flags *pflag.FlagSet, renewal *enrollment.Renewal, watch *bool) {
	flags.BoolVar(watch, "watch", false, "Keep running: renew whenever it is due, follow the trust bundle, and retry errors. "+
		"It exits if the certificate is revoked, or has expired and cannot be renewed. --timeout does not apply.")
	durationFlag(flags, &renewal.CheckInterval, "check-interval", enrollment.DefaultCheckInterval,
		"How often --watch asks the server for a revocation or a new root, between 1s and 1h. "+
			"After a rotation, it renews at a random time within six intervals.")
	flags.BoolVar(&renewal.Force, "force", false, "Renew now, even if the certificate is not due.")
	flags.StringArrayVar(&renewal.ReloadCommands, "reload-command", nil,
		"Shell command to run after any file has changed, whoever changed it. Can be repeated. "+
			"If it fails or takes over 5 minutes, it is run again the next time.")
	durationFlag(flags, &renewal.Before, "renew-before", 0, "Renew when this much time remains or slightly earlier, instead of a third of the lifetime. "+
		"Ignored, with a warning, unless it is shorter than the lifetime.")
	durationFlag(flags, &renewal.Duration, "duration", 0,
		"Lifetime to ask for. Defaults to the one that was requested before.")
	addApprovalFlags(flags, &renewal.Options)
}

// retryIfTimeoutIsSet waits for an unavailable server only if the user has said for how long. The default timeout is
// sized for approval.
func (c *clientCommand) retryIfTimeoutIsSet(
	ctx context.Context, run func() (enrollment.Result, error),
) (enrollment.Result, error) {
	if !c.Flags().Changed("timeout") {
		return run()
	}
	return enrollment.Retry(ctx, c.report, run)
}

// completeRenewal checks the flags of addRenewalFlags, and sets the callbacks.
func (c *clientCommand) completeRenewal(renewal *enrollment.Renewal) (err error) {
	if interval := renewal.CheckInterval; interval < time.Second || interval > time.Hour {
		err = fmt.Errorf("--check-interval must be between 1s and 1h, not %s", formatDuration(interval))
	}
	// A script can pass a variable that is not set.
	renewal.ReloadCommands = slices.DeleteFunc(renewal.ReloadCommands, func(command string) bool { return command == "" })
	var reloading sync.Mutex
	renewal.Reload = func(command string) error {
		reloading.Lock()
		defer reloading.Unlock()
		return runReload(c, command)
	}
	return errors.Join(err, c.completeOptions(&renewal.Options))
}

// complete returns a Renewal for each name.
func (f *renewFlags) complete(c *clientCommand, names []string) (renewals []*enrollment.Renewal, _ error) {
	key := f.renewal.Key
	errs := []error{validateKeyFlags(key), c.completeRenewal(&f.renewal)}
	if key.Type != "" && !key.New {
		errs = append(errs, errors.New("--key-type requires --new-key"))
	}
	if len(names) > 1 && key.KeyFile+key.RequestFile != "" {
		errs = append(errs, errors.New("--key and --csr apply to one certificate, so give only one NAME"))
	}
	seen := sets.New[string]()
	for _, name := range names {
		renewal := f.renewal
		renewal.Locate = c.connection.ForSelfRenewal
		var err error
		renewal.Files, err = filesOf(name)
		errs = append(errs, err)
		if len(names) > 1 {
			renewal.Report = func(format string, args ...any) { c.report("%s: %s", name, fmt.Sprintf(format, args...)) }
		}
		if path, _ := filepath.Abs(string(renewal.Files)); !seen.Has(path) {
			seen.Insert(path)
			renewals = append(renewals, &renewal)
		}
	}
	return renewals, errors.Join(errs...)
}

func (f *renewFlags) run(ctx context.Context, c *clientCommand, args []string) error {
	renewals, err := f.complete(c, args)
	if err != nil {
		return usageError{err}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var stopped atomic.Int64
	var printing sync.Mutex
	show := func(result enrollment.Result) error {
		printing.Lock()
		defer printing.Unlock()
		return printRenewal(c, result)
	}
	run := func(renewal *enrollment.Renewal) error {
		if !f.watch {
			result, err := c.retryIfTimeoutIsSet(ctx, func() (enrollment.Result, error) { return renewal.Run(ctx, c.connect) })
			if err == nil || result.Issued || result.CAUpdated || result.ExtrasUpdated() {
				err = errors.Join(err, show(result))
			}
			return err
		}
		for {
			err := renewal.Watch(ctx, c.connect, func(result enrollment.Result) { _ = show(result) })
			if err == nil || stopped.Add(1) == int64(len(renewals)) {
				cancel()
				return err
			}
			for line := range strings.SplitSeq("Waiting for a new certificate: "+err.Error(), "\n") {
				renewal.Report("%s", line)
			}
			if !renewal.AwaitNewCertificate(ctx) {
				return err
			}
			stopped.Add(-1)
		}
	}
	var wg sync.WaitGroup
	errs := make([]error, len(renewals))
	for i, renewal := range renewals {
		wg.Go(func() {
			errs[i] = run(renewal)
			if errs[i] != nil && len(renewals) > 1 {
				errs[i] = fmt.Errorf("%s: %w", renewal.Files, errs[i])
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// runReload runs the user's reload command in a shell. An interrupt cancels the command, but --timeout does not apply to it.
func runReload(c *clientCommand, command string) error {
	ctx, cancel := context.WithTimeoutCause(c.Context(), reloadTimeout, fmt.Errorf("timed out after %s", formatDuration(reloadTimeout)))
	defer cancel()
	shell := exec.CommandContext(ctx, "/bin/sh", "-c", command)
	shell.Env = slices.DeleteFunc(os.Environ(), func(entry string) bool { return strings.HasPrefix(entry, tokenEnv+"=") })
	// Standard output is reserved for results.
	shell.Stdout, shell.Stderr, shell.WaitDelay = c.ErrOrStderr(), c.ErrOrStderr(), time.Second
	err := shell.Run()
	if err == nil || errors.Is(err, exec.ErrWaitDelay) { // ErrWaitDelay: the command succeeded but left a background process
		return nil
	}
	return cmp.Or(context.Cause(ctx), err)
}

func printRenewal(c *clientCommand, result enrollment.Result) error {
	if c.json {
		return printJSON(c.OutOrStdout(), result)
	}
	if result.CAUpdated {
		c.printLine("Updated %s", result.CAFile)
	}
	for _, file := range result.ExtraFiles {
		if file.Updated {
			c.printLine("Updated %s", file.Path)
		}
	}
	if result.Issued {
		c.printLine("Renewed %s: certificate %s, valid until %s", result.CertificateFile, result.SerialNumber, printable.Time(result.NotAfter))
	} else {
		c.printLine("%s is due for renewal at %s", result.CertificateFile, printable.Time(result.RenewAfter))
	}
	return nil
}

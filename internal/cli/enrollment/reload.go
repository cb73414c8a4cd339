// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

// filePollPeriod is how often Watch checks whether another process has changed the files.
const filePollPeriod = 3 * time.Second

// reloads is what this process knows about the services.
type reloads struct {
	// loaded holds the version that each reload command is known to have loaded, and seen the one that was last checked.
	loaded map[string]certfiles.Version
	seen   certfiles.Version
}

// reload runs each reload command that has not yet succeeded with the files as they are now, whoever wrote them.
func (r *renewer) reload() error {
	// The second pass is for changes that were made while a command ran.
	for range 2 {
		var errs []error
		for _, command := range r.ReloadCommands {
			errs = append(errs, r.reloadIfNeeded(command))
		}
		if err := errors.Join(errs...); err != nil {
			r.reloads.seen = r.version() // Watch retries on its own schedule
			return err
		}
	}
	r.reloads.seen = r.version()
	if slices.ContainsFunc(r.ReloadCommands, func(command string) bool { return !r.isReloaded(r.reloads.seen, command) }) {
		r.warn("the files keep changing while the reload command runs, so it will run again next time")
	}
	return nil
}

// reloadBeforeApproval reloads any new roots and reports the problems so far, if approval may take days.
func (r *renewer) reloadBeforeApproval(state renewalState, problems error) {
	if r.Approve || state.group.HasNoLogin() {
		return
	}
	if err := errors.Join(problems, r.reload()); err != nil {
		r.warn("%v", err)
	}
}

func (r *renewer) reloadIfNeeded(command string) error {
	if version := r.version(); !r.isReloaded(version, command) {
		if err := r.Reload(command); err != nil {
			return fmt.Errorf("the files are updated, but the reload command failed and will be tried again: %q: %w",
				command, err)
		}
		// The command may adapt the keystores, for example with keytool. That must not make it run again.
		if after := r.version(); len(after.Keystores) == len(version.Keystores) {
			version.Keystores = after.Keystores
		}
		r.rememberReload(version, command)
		r.warnIfUnsaved(r.Files.RecordReload(version, command))
	}
	return nil
}

// isReloaded also uses what this process has seen, because the record can be unwritable, or removed with the files.
func (r *renewer) isReloaded(version certfiles.Version, command string) bool {
	last, known := r.reloads.loaded[command]
	if last.Includes(version) || r.Files.IsReloaded(version, command) || (!known && r.Files.IsFirstVersion(version)) {
		r.rememberReload(version, command)
		return true
	}
	return false
}

func (r *renewer) rememberReload(version certfiles.Version, command string) {
	if r.reloads.loaded == nil {
		r.reloads.loaded = map[string]certfiles.Version{}
	}
	r.reloads.loaded[command] = version
}

func (r *renewer) version() certfiles.Version { return r.Files.Version(r.kubeconfig) }

// sleepWhileUnchanged is like sleep.For, but returns early if a file needs a reload.
func (r *renewer) sleepWhileUnchanged(ctx context.Context, duration time.Duration) {
	if len(r.ReloadCommands) == 0 {
		sleep.For(ctx, duration)
		return
	}
	_ = wait.PollUntilContextTimeout(ctx, filePollPeriod, duration, true, func(context.Context) (bool, error) { // a timeout is normal
		return !r.reloads.seen.Includes(r.version()), nil
	})
}

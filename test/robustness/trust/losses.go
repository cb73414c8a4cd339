// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// loseDatabase starts each replica on an empty database, and then on its own again. The model stays unchanged.
func loseDatabase(r *run) error {
	c, err := r.anyValid(loginCA())
	if err != nil {
		return err
	}
	if err := r.revoke(r.must, c, c.name+".crt"); err != nil {
		return err
	}
	r.verify()
	var errs []error
	r.whileStopped(func() {
		for _, p := range r.replicas {
			errs = append(errs, r.expectNoStart(p, "--database", "--etcd-prefix=/"+r.newName("empty")))
			if r.cluster.Etcd == nil {
				errs = append(errs, r.without(p, "etcd", func() error { return r.expectNoStart(p, "--database") }))
			}
		}
	})
	return errors.Join(errs...)
}

// loseKeys starts a replica without the keys of its CAs, and then with them again. The model stays unchanged.
func loseKeys(r *run) error {
	lost := []string{loginCA().dir()}
	if r.cluster.Etcd == nil { // otherwise etcd has a copy
		lost = append(lost, servingCA().dir())
	}
	p := r.anyReplica()
	r.stop(p, pick(r, syscall.SIGTERM, syscall.SIGKILL))
	defer p.Start()
	var errs []error
	for _, dir := range lost {
		errs = append(errs, r.without(p, dir, func() error { return r.expectNoStart(p, "--keys") }))
	}
	return errors.Join(errs...)
}

// without runs action while a directory of a stopped replica is missing. It stops the test if action has put another in its place.
func (r *run) without(p *replica, dir string, action func() error) error {
	path, kept := filepath.Join(p.DataDir, dir), filepath.Join(r.t.TempDir(), "kept")
	r.note("  %s: %s is missing", p.name, dir)
	r.check(os.Rename(path, kept))
	err := action()
	r.check(os.Rename(kept, path))
	return err
}

// expectNoStart starts a stopped replica with extra flags. It must exit, and name the flag of "accept-loss" for what is lost.
func (r *run) expectNoStart(p *replica, lost string, flags ...string) error {
	r.note("  %s: starts with the extra flags %q", p.name, flags)
	if output := p.RunToExit(flags...); !strings.Contains(output, "accept-loss "+lost) {
		return fmt.Errorf("%s does not name the way out of its loss: %s", p.name, output)
	}
	return nil
}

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
	"time"
)

const bindingsPath = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"

// resumeAll leaves the model unchanged, because a resume must give access to nobody who lacked it before the
// suspension. The command fails if it has nothing to lift.
func (r *run) resumeAll() { _ = r.try(r.anyReplica(), "acme", "resume", "--all") }

// barredAccount returns an account whose creator has lost the role that created it.
func (r *run) barredAccount() (*account, error) {
	o, p := r.newOrder(loginCA()), r.anyReplica()
	login, err := r.obtain(o)
	bindErr := r.post(p.observer, bindingsPath, fmt.Sprintf(`{"metadata": {"name": %q},
		"roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}, "subjects": [{"kind": "User", "name": %[1]q}]}`, o.commonName))
	if err := errors.Join(err, bindErr); err != nil {
		return nil, err
	}
	a, err := r.newAccountOf(p, r.newClient(p, &login.Certificate))
	if err := errors.Join(err, r.delete(p, bindingsPath+"/"+o.commonName)); err != nil {
		return nil, err
	}
	for _, p := range r.replicas {
		if err := r.retry(func() error {
			if err := r.order(a, p); !strings.Contains(fmt.Sprint(err), "lost a permission") {
				return errors.Join(fmt.Errorf("%s does not refuse %s for its creator's role", p.name, a.name), err)
			}
			return nil
		}); err != nil {
			return nil, err
		}
	}
	a.barred = "is from a user whose role was removed"
	return a, nil
}

// removeRole resumes in bulk while a creator lacks a role, and then takes that credential over.
func removeRole(r *run) error {
	a, err := r.barredAccount()
	if err != nil {
		return err
	}
	r.resumeAll()
	r.verify()
	a.barred = ""
	return r.takeOver(a)
}

// takeOver resumes a credential by name, and orders with it. It then withdraws the account, because its creator is now
// the administrator, whose logins other steps revoke.
func (r *run) takeOver(a *account) error {
	if err := r.must(r.anyReplica(), "acme", "resume", a.name); err != nil {
		return err
	}
	for _, p := range r.replicas {
		if err := r.retry(func() error { return r.order(a, p) }); err != nil {
			return err
		}
	}
	return r.withdraw(a)
}

// restoreTwice restores two backups on a new host, in the given order. Access changes between the backups, and a
// machine renews at the old host after the restores. Once the new host is resumed, the model must hold unchanged.
func restoreTwice(r *run, first, second int) error {
	p := r.replicas[0]
	barred, barredErr := r.barredAccount()
	deleted, deletedErr := r.newAccount()
	deactivated, deactivatedErr := r.newAccount()
	machine, machineErr := r.selfRenewing()
	if err := errors.Join(barredErr, deletedErr, deactivatedErr, machineErr); err != nil {
		return err
	}
	archives := []string{r.newName("backup") + ".tar.gz", r.newName("backup") + ".tar.gz"}
	err := errors.Join(r.must(p, "backup", archives[0]), r.must(p, "acme", "withdraw", deleted.name), r.withdraw(deactivated))
	deleted.end("was withdrawn", time.Time{})
	_, createdErr := r.newAccount()
	newHost := filepath.Join(r.t.TempDir(), "data")
	if err := errors.Join(err, createdErr, r.must(p, "backup", archives[1]),
		r.try(p, "restore", archives[first], "--data-dir="+newHost),
		r.try(p, "restore", archives[second], "--data-dir="+newHost, "--overwrite"),
	); err != nil {
		return err
	}
	time.Sleep(time.Second) // the renewal must be later than the restore, in whole seconds
	renewed, err := r.obtain(machine.sameKeyRenewal())
	if err != nil {
		return err
	}
	delete(r.recorded, renewed.serial())
	admins := r.currentAdmins()
	r.whileStopped(func() {
		r.note("  the new host takes the place of the old one")
		r.check(errors.Join(os.RemoveAll(p.DataDir), os.Rename(newHost, p.DataDir)))
	})
	if err := r.checkHeldLogins(admins); err != nil {
		return err
	}
	r.markRestored(admins)

	if first < second { // each command is the first to resume in one of the steps
		r.resumeAll()
	}
	if err := r.must(p, "certificate", "resume-renewals"); err != nil {
		return err
	}
	r.verify()
	_, err = r.obtain(renewed.renewal())
	return errors.Join(err, r.withdraw(barred))
}

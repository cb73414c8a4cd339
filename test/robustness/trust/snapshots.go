// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// restoreSnapshot goes back to a time before a token was used, a bootstrap token was deleted and a stolen key was
// revoked. Unlike "pinnace restore --overwrite", a snapshot keeps nothing of the data that it replaces.
func restoreSnapshot(r *run) error {
	var bootstrap struct{ Token string }
	token, tokenErr := r.newToken()
	machine, machineErr := r.selfRenewing()
	stolen, t, thiefErr := r.stealLogin()
	bootstrapErr := r.decode(r.anyReplica(), &bootstrap, "token", "create", "--bootstrap")
	withdrawn, accountErr := r.newAccount()
	if err := errors.Join(tokenErr, machineErr, thiefErr, bootstrapErr, accountErr); err != nil {
		return err
	}
	if err := r.retry(r.anyReplica().as(bearer(bootstrap.Token)).login); err != nil {
		return fmt.Errorf("a new bootstrap token does not log in: %w", err)
	}
	restore := r.snapshot()
	r.verify()

	recordedRenewal, recorded := t.latest, len(r.certificates)
	_, err := r.obtain(token.order)
	id, _, _ := strings.Cut(bootstrap.Token, ".")
	if err := errors.Join(err, r.try(r.anyReplica(), "token", "delete", id), t.renew(), r.withdraw(withdrawn)); err != nil {
		return err
	}
	if err := t.revokeKeyOf(stolen, r.anyReplica(), stolen.name+".crt"); err != nil {
		return err
	}
	r.verify()
	revocations, err := r.exportRevocations(stolen)
	if err != nil {
		return err
	}
	for _, c := range r.certificates[recorded:] {
		delete(r.recorded, c.serial())
	}

	admins := r.currentAdmins()
	// Only the check of logins applies until the administrator has created the lost revocations again.
	errs := []error{restore()}
	errs = append(errs, r.checkHeldLogins(admins))
	for _, p := range r.replicas {
		errs = append(errs,
			r.expectRefusal("enrolling with a used token", func() error { _, err := p.submit(token.order); return err }),
			r.expectRefusal("a login with a deleted bootstrap token", p.as(bearer(bootstrap.Token)).login),
		)
		if withdrawn != nil && withdrawn.read(r, p) == nil {
			errs = append(errs, fmt.Errorf("%s accepts an ACME account that was withdrawn", p.name))
		}
		for _, c := range []*certificate{stolen, recordedRenewal, t.latest} {
			if _, err := p.submit(c.renewal()); err == nil {
				errs = append(errs, fmt.Errorf("%s renews %s, whose series had ended", p.name, c.name))
			}
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	p := r.anyReplica()
	for _, revocation := range revocations {
		if err := r.create(p, "certificaterevocations", revocation); err != nil {
			return err
		}
	}
	if err := errors.Join(r.withdraw(withdrawn), r.must(p, "certificate", "resume-renewals")); err != nil {
		return err
	}
	r.markRevokedAgain(stolen, p)
	r.markRestored(admins)
	_, err = r.obtain(machine.renewal())
	return err
}

// exportRevocations returns the revocations of a certificate's series, in a form that can be created again.
func (r *run) exportRevocations(member *certificate) (exported []pkiv1alpha1.CertificateRevocation, _ error) {
	var list pkiv1alpha1.CertificateRevocationList
	p := r.anyReplica()
	err := r.retry(func() error { return p.observer.get(pkiPath+"certificaterevocations", &list) })
	for _, revocation := range list.Items {
		if slices.ContainsFunc(r.certificates, func(c *certificate) bool {
			return c.origin() == member.origin() && c.serial() == revocation.Status.SerialNumber
		}) {
			revocation.ObjectMeta = metav1.ObjectMeta{Name: revocation.Name}
			exported = append(exported, revocation)
		}
	}
	return exported, err
}

// snapshot takes a snapshot of external etcd, or else copies the stopped server's data directory. The result restores
// that as the documentation says, and returns an error if nothing warns about lost revocations.
func (r *run) snapshot() (restore func() error) {
	if etcd := r.cluster.Etcd; etcd != nil {
		file := etcd.Snapshot()
		return func() error {
			r.whileStopped(func() {
				r.note("  etcd is restored from the snapshot")
				etcd.Restore(file)
			})
			var errs []error
			for _, p := range r.replicas {
				errs = append(errs, checkWarning("the log of "+p.name, p.Output()))
			}
			return errors.Join(errs...)
		}
	}
	p, copied := r.replicas[0], filepath.Join(r.t.TempDir(), "copy")
	r.whileStopped(func() { r.check(r.command(r.t.Context(), "cp", "-a", p.DataDir, copied).Run()) })
	return func() (err error) {
		var output string
		r.whileStopped(func() {
			r.note("  the data directory is replaced by its copy")
			r.check(errors.Join(os.RemoveAll(p.DataDir), os.Rename(copied, p.DataDir)))
			output, err = r.output(p, "bump-revision")
		})
		return errors.Join(err, checkWarning(`"bump-revision"`, output))
	}
}

func checkWarning(source, output string) error {
	if !regexp.MustCompile(`(?i)warning.*revo(ked|cation)`).MatchString(output) {
		return fmt.Errorf("%s does not warn about lost revocations", source)
	}
	return nil
}

// whileStopped runs action while all replicas are stopped, and waits until they are ready again.
func (r *run) whileStopped(action func()) {
	for _, p := range r.replicas {
		r.stop(p, pick(r, syscall.SIGTERM, syscall.SIGKILL))
	}
	action()
	for _, p := range r.replicas {
		p.Start()
	}
	for _, p := range r.replicas {
		r.check(r.retry(func() error { _, err := p.observer.do(http.MethodGet, "/readyz", ""); return err }))
	}
}

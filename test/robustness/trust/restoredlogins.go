// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"slices"
)

// currentAdmins adds the certificate in each admin.kubeconfig to the model, and returns all admin certificates that it has.
func (r *run) currentAdmins() []*certificate {
	for _, p := range r.replicas {
		certificatePEM, keyPEM, _, err := p.admin()
		r.check(err)
		_, err = r.add(r.newName("admin"), loginCA(), certificatePEM, keyPEM)
		r.check(err)
	}
	return filter(r.certificates, func(c *certificate) bool {
		return c.Leaf.Subject.CommonName == "kubernetes-admin" && slices.Contains(c.Leaf.Subject.Organization, "system:masters")
	})
}

// checkHeldLogins applies right after a restore that lost revocations. No certificate in the model may log in, whether it is
// revoked or not, and each replica has a new administrator.
func (r *run) checkHeldLogins(admins []*certificate) error {
	var errs []error
	for _, p := range r.replicas {
		for _, c := range filter(r.certificates, func(c *certificate) bool { return c.ca == loginCA() }) {
			var status int
			r.check(r.retry(func() error {
				err := r.login(p, &c.Certificate)
				if status = statusOf(err); err == nil || status == http.StatusUnauthorized {
					return nil
				}
				return err
			}))
			if status != http.StatusUnauthorized {
				errs = append(errs, fmt.Errorf("%s accepts %s, which is from before the restore", p.name, c.name))
			}
		}
		errs = append(errs, r.must(p, "ca", "list"))
		certificatePEM, keyPEM, _, err := p.admin()
		r.check(err)
		admin, err := tls.X509KeyPair(certificatePEM, keyPEM)
		r.check(err)
		if slices.ContainsFunc(admins, func(c *certificate) bool { return publicKeyOf(c.Leaf) == publicKeyOf(admin.Leaf) }) {
			errs = append(errs, fmt.Errorf("%s keeps an admin key from before the restore", p.name))
		}
	}
	return errors.Join(errs...)
}

// markRestored records that the end of a hold does not resume the admin certificates from before it.
func (m *model) markRestored(admins []*certificate) {
	for _, c := range admins {
		c.outlived, c.rejected = true, true
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// thief has a copy of a login's key or of a token. It uses only what the owner could use.
type thief struct {
	*run
	// latest is the certificate that the thief renews next.
	latest *certificate
	// watches maps a description of each watch to a channel that is closed when it ends.
	watches map[string]<-chan struct{}
}

// steal returns a thief that has renewed a login, first for the same key and then for its own, and has open watches.
func (r *run) steal(c *certificate) (*thief, error) {
	t := &thief{run: r, latest: c, watches: map[string]<-chan struct{}{}}
	c.stolen = true
	if err := t.renew(); err != nil {
		return nil, err
	}
	for _, p := range r.replicas {
		login, holder := r.newClient(p, &t.latest.Certificate), p.as(t.latest.renewal().credential)
		if err := errors.Join(
			t.watch(p, "the login "+t.latest.name, login, bundlesPath),
			t.watch(p, "the key of "+t.latest.name, holder, pkiPath+"certificateauthorities"),
		); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// renew renews twice, so that the thief ends up with a key that the owner never had.
func (t *thief) renew() error {
	for _, next := range []func(*certificate) order{(*certificate).sameKeyRenewal, (*certificate).renewal} {
		c, err := t.obtain(next(t.latest))
		if err != nil {
			return err
		}
		t.latest, c.stolen = c, true
	}
	return nil
}

func (t *thief) watch(p *replica, credential string, c *client, collection string) error {
	ended := make(chan struct{})
	t.watches[fmt.Sprintf("the watch of %s with %s", p.name, credential)] = ended
	return t.retry(func() error {
		//nolint:bodyclose // the goroutine closes it
		response, err := c.send(c.ctx, http.MethodGet, collection+"?watch=true", "")
		if err != nil {
			return err
		}
		if response.StatusCode != http.StatusOK {
			response.Body.Close()
			return fmt.Errorf("watching with %s: %s", credential, response.Status)
		}
		go func() {
			defer close(ended)
			defer response.Body.Close()
			_, _ = io.Copy(io.Discard, response.Body) // an error ends the watch too
		}()
		return nil
	})
}

// renewDuring keeps renewing on every replica, for the same and for new keys in turn, while response runs.
func (t *thief) renewDuring(response func() error) error {
	alternate := func(c *certificate) order {
		if c.order.renews.PrivateKey == c.PrivateKey {
			return c.renewal()
		}
		return c.sameKeyRenewal()
	}
	results, err := t.submitDuring(t.replicas, t.latest.renewal(), alternate, 500*time.Millisecond, response)
	for _, c := range slices.Concat(results...) {
		c.stolen = true
		t.receive(c)
	}
	return err
}

// revokeKeyOf is the documented response to a stolen key. args name the certificate.
func (t *thief) revokeKeyOf(c *certificate, p *replica, args ...string) error {
	args = slices.Concat([]string{"certificate", "revoke", "--reason=keyCompromise"}, args)
	if err := t.renewDuring(func() error { return t.must(p, args...) }); err != nil {
		if t.login(p, &t.latest.Certificate) == nil {
			return fmt.Errorf("the thief still logs in with %s after %w", t.latest.name, err)
		}
		return err
	}
	t.markRevoked(c, p)
	t.markCompromised(c)
	return nil
}

// checkLockedOut checks logins, renewals and CRLs through the model, and then that the thief's watches have ended.
func (t *thief) checkLockedOut() error {
	t.verify()
	return t.retry(func() error {
		var errs []error
		for name, ended := range t.watches {
			select {
			case <-ended:
			default:
				errs = append(errs, fmt.Errorf("%s is still open", name))
			}
		}
		return errors.Join(errs...)
	})
}

// stealLogin enrolls a machine, and returns its certificate and the thief that has copied its key.
func (r *run) stealLogin() (*certificate, *thief, error) {
	c, err := r.enrolled(loginCA(), true)
	if err != nil {
		return nil, nil, err
	}
	t, err := r.steal(c)
	return c, t, err
}

// stealKey lets both the machine and the thief renew. The administrator revokes the machine's first or current
// certificate.
func stealKey(r *run) error {
	first, t, err := r.stealLogin()
	if err != nil {
		return err
	}
	current, err := r.obtain(pick(r, first.renewal(), first.sameKeyRenewal()))
	if err != nil {
		return err
	}
	c := pick(r, first, current)
	if err := t.revokeKeyOf(c, r.anyReplica(), c.name+".crt"); err != nil {
		return err
	}
	return t.checkLockedOut()
}

// stealToken lets the thief use a token before the machine does. The administrator has no certificate file, and takes
// the serial number from the token.
func stealToken(r *run) error {
	stolen, err := r.createToken(r.newOrder(loginCA()), true)
	if err != nil {
		return err
	}
	c, err := r.obtain(stolen.order)
	if err != nil {
		return err
	}
	t, err := r.steal(c)
	if err != nil {
		return err
	}
	p := r.anyReplica()
	var used pkiv1alpha1.EnrollmentToken
	if err := errors.Join(
		t.watch(p, stolen.name, p.as(stolen.order.credential), bundlesPath),
		r.retry(func() error { return p.observer.get(pkiPath+"enrollmenttokens/"+stolen.name, &used) }),
	); err != nil {
		return err
	}
	if err := errors.Join(r.deleteToken(stolen), t.revokeKeyOf(c, p, used.Status.SerialNumber)); err != nil {
		return err
	}
	return t.checkLockedOut()
}

// stealReusedKey lets the machine's certificate expire after the thief has renewed it for another key. The machine
// enrolls again with its old key, so only an expired record connects the certificate that is revoked to the thief's.
func stealReusedKey(r *run) error {
	example, err := r.enrolled(loginCA(), true)
	if err != nil {
		return err
	}
	expired, err := r.importLike(example, false, time.Now().Add(-time.Second))
	if err != nil {
		return err
	}
	expired.expired, expired.rejected = true, true
	renewed, err := r.importLike(expired, true, time.Now().Add(tokenLifetime))
	if err != nil {
		return err
	}
	t, thiefErr := r.steal(renewed)
	again, tokenErr := r.createToken(r.newOrder(pick(r, allCAs()...)), true)
	if err := errors.Join(thiefErr, tokenErr); err != nil {
		return err
	}
	o := again.order
	o.key = expired.sameKeyRenewal().key
	c, err := r.obtain(o)
	if err != nil {
		return err
	}
	if err := t.revokeKeyOf(c, r.anyReplica(), c.name+".crt"); err != nil {
		return err
	}
	return t.checkLockedOut()
}

// stealKeyAmongRecords revokes a stolen key while reading all records takes longer than a request may. Large records
// on a slow link to etcd have that effect sooner than a million ordinary ones.
func stealKeyAmongRecords(r *run) error {
	const (
		records        = 16
		recordBytes    = 200 << 10
		readSeconds    = 25
		timeoutSeconds = 15
	)
	p := r.anyReplica()
	for range records {
		record := unrelatedRecord(recordBytes)
		defer func() { r.check(r.delete(p, pkiPath+"issuedcertificates/"+record.Name)) }()
		if err := r.create(p, "issuedcertificates", record); err != nil {
			return err
		}
	}
	c, t, err := r.stealLogin()
	if err != nil {
		return err
	}
	r.note("  %s: reading all records takes %d seconds", p.name, readSeconds)
	p.Link.Throttle(records * recordBytes / readSeconds)
	err = t.revokeKeyOf(c, p, c.name+".crt", fmt.Sprintf("--request-timeout=%ds", timeoutSeconds))
	p.Link.Heal()
	if err != nil {
		return err
	}
	return t.checkLockedOut()
}

func unrelatedRecord(size int) pkiv1alpha1.IssuedCertificate {
	serial := "01" + hex.EncodeToString([]byte(rand.Text()[:16]))
	return pkiv1alpha1.IssuedCertificate{
		Name: serial,
		Spec: pkiv1alpha1.IssuedCertificateSpec{
			SerialNumber: serial, SignerName: "example.test/external", Certificate: make([]byte, size),
			NotBefore: metav1.Now(), NotAfter: metav1.NewTime(time.Now().Add(time.Hour)),
		},
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"errors"
	"fmt"
)

// pkiPrefix is the prefix of the etcd keys of pki.pinnace.dev.
const pkiPrefix = "/registry/pki.pinnace.dev/"

// loseReplies lets etcd apply each write of an enrollment and of a revocation, and drops its reply.
func loseReplies(r *run) error {
	c, err := r.renewedLogin()
	if err != nil {
		return err
	}
	p := r.anyReplica()
	revoke := []string{"certificate", "revoke", c.name + ".crt"}
	lossErr := r.loseReply(p, "certificaterevocations", false, func() { err = r.try(p, revoke...) })
	if err != nil {
		err = r.must(p, revoke...)
	}
	if err != nil {
		return err
	}
	r.markRevoked(c, p)
	r.verify()
	return errors.Join(
		lossErr,
		r.enrollWithLostReply("issuedcertificates", false),
		r.enrollWithLostReply("enrollmenttokens", false),
		// The replica cannot find out what happened, so it must keep what a repeated request needs.
		r.enrollWithLostReply("enrollmenttokens", true),
	)
}

func (r *run) loseReply(p *replica, resource string, outage bool, request func()) error {
	r.note("  %s: the reply to a write of %s is lost (outage: %t)", p.name, resource, outage)
	if !p.Link.LoseReply(pkiPrefix+resource+"/", outage, request) {
		return fmt.Errorf("%s wrote no %s", p.name, resource)
	}
	return nil
}

// enrollWithLostReply checks that the same key gets its token's certificate on every replica, and always the same one.
func (r *run) enrollWithLostReply(resource string, outage bool) error {
	t, err := r.newToken()
	if err != nil {
		return err
	}
	o, p := t.order, r.anyReplica()
	o.key = r.newKey()
	var first *certificate
	if err := r.loseReply(p, resource, outage, func() { first, err = p.submit(o) }); err != nil {
		return err
	}
	r.note("  the enrollment's error is %v", err)
	for _, p := range r.replicas {
		var c *certificate
		if err := r.retry(func() error { c, err = p.submit(o); return err }); err != nil {
			return fmt.Errorf("the same key gets no certificate for %s after a lost reply: %w", t.name, err)
		}
		if first == nil {
			first = c
		} else if !c.Leaf.Equal(first.Leaf) {
			return fmt.Errorf("%s has yielded both %s and %s", t.name, first.serial(), c.serial())
		}
	}
	r.receive(first)
	r.verify()
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/test/robustness/cluster"
)

const (
	// quotaBytes is the database quota. It must exceed the space that the server reserves for revocations in external etcd.
	quotaBytes = 32 << 20
	configMaps = "/api/v1/namespaces/default/configmaps"
)

// kill kills a replica as soon as it enforces a revocation, which is usually before it has revoked the certificate's renewals. It then
// repeats the command, as a user would.
func kill(r *run) error {
	c, err := r.renewedLogin()
	if err != nil {
		return err
	}
	c = pick(r, c, c.origin())
	r.verify()
	p := r.anyReplica()
	ctx, cancel := context.WithTimeout(r.t.Context(), r.Patience)
	defer cancel()
	command := r.pinnace(ctx, p, "certificate", "revoke", c.name+".crt")
	r.check(command.Start())
	for p.open[c].login() == nil && ctx.Err() == nil {
		time.Sleep(200 * time.Microsecond)
	}
	r.stop(p, syscall.SIGKILL)
	p.Start()
	if command.Wait() == nil {
		r.markRevoked(c, p)
		r.verify()
	}
	return r.revoke(r.must, c, c.name+".crt")
}

// killWhileIssuing kills a replica while it issues certificates and all replicas handle the same token. It then tries that token again.
func killWhileIssuing(r *run) error {
	t, err := r.newToken()
	if err != nil {
		return err
	}
	p := r.anyReplica()
	var enrolled []*certificate
	err = r.issueDuring(r.newOrder(servingCA()), func() error {
		wait := submitAll(r.replicas, t.order, t.order)
		time.Sleep(time.Duration(r.random.Int64N(int64(20 * time.Millisecond))))
		r.stop(p, syscall.SIGKILL)
		enrolled = wait()
		return nil
	})
	p.Start()
	r.verify()
	for _, c := range append(enrolled, submitAll(r.replicas, t.order)()...) {
		r.receive(c)
	}
	return err
}

// prepareOrders returns two orders that succeed now. The function void makes both invalid: it uses the token of the first, and revokes
// the certificate of the second.
func (r *run) prepareOrders() (orders []order, void func() error, err error) {
	t, tokenErr := r.newToken()
	c, certificateErr := r.selfRenewing()
	if err := errors.Join(tokenErr, certificateErr); err != nil {
		return nil, nil, err
	}
	return []order{t.order, c.renewal()}, func() error {
		_, err := r.obtain(t.order)
		return errors.Join(err, r.revoke(r.must, c, c.name+".crt"))
	}, nil
}

// pause stops a replica while the other one uses a token and revokes a certificate. When it resumes, requests with both are waiting.
func pause(r *run) error {
	orders, void, err := r.prepareOrders()
	if err != nil {
		return err
	}
	r.verify()
	p := r.anyReplica()
	r.note("  %s: paused", p.name)
	p.Signal(syscall.SIGSTOP)
	p.cutAt = time.Now()
	err = void()
	wait := submitAll([]*replica{p}, orders...)
	time.Sleep(100 * time.Millisecond)
	p.Signal(syscall.SIGCONT)
	p.cutAt = time.Time{}
	if issued := wait(); len(issued) > 0 {
		return fmt.Errorf("%s has issued a certificate for %s after its pause", p.name, issued[0].Leaf.Subject)
	}
	return err
}

// renewedLogin returns a login certificate that is the result of two self-renewals.
func (r *run) renewedLogin() (*certificate, error) {
	c, err := r.enrolled(loginCA(), true)
	for i := 0; i < 2 && err == nil; i++ {
		c, err = r.obtain(c.renewal())
	}
	return c, err
}

func (r *run) stop(p *replica, signal syscall.Signal) {
	r.note("  %s: %s", p.name, signal)
	p.Stop(signal)
}

// partition cuts a replica off from etcd while the other one uses a token, revokes certificates and runs one more step. The first
// replica must issue nothing.
func partition(r *run) error {
	c, err := r.anyValid(loginCA())
	if err != nil {
		return err
	}
	orders, void, err := r.prepareOrders()
	if err != nil {
		return err
	}
	r.verify()
	p := r.anyReplica()
	if pick(r, false, true) {
		r.note("  %s: connections to etcd are closed", p.name)
		p.Link.Cut()
	} else {
		r.note("  %s: connections to etcd stall", p.name)
		p.Link.Stall()
	}
	p.cutAt = time.Now()
	wait := submitAll([]*replica{p}, append(orders, r.newOrder(servingCA()))...)
	err = errors.Join(r.revoke(r.must, c, c.name+".crt"), void())
	r.verify()
	r.do(pick(r, "revoke a key", "retire", "replace all CAs"))
	if issued := wait(); len(issued) > 0 {
		r.report("issuance", fmt.Sprintf("%s issues certificates without etcd: %s", p.name, issued[0].Leaf.Subject))
	}
	r.note("  %s: etcd is reachable again", p.name)
	p.Link.Heal()
	p.cutAt = time.Time{}
	return err
}

// killEtcdLeader kills the etcd leader and checks that logins keep working on each replica. It repeats logins for the whole
// staleness period, because a replica that loses its etcd connection starts to reject logins only after that period.
func killEtcdLeader(r *run) error {
	c, err := r.anyValid(loginCA())
	if err != nil {
		return err
	}
	r.verify()
	ctx, cancel := context.WithCancel(r.t.Context())
	defer cancel()
	var wg sync.WaitGroup
	errs := make([]error, len(r.replicas))
	for i, p := range r.replicas {
		wg.Go(func() {
			for ; ctx.Err() == nil && errs[i] == nil; time.Sleep(50 * time.Millisecond) {
				if err := r.login(p, &c.Certificate); statusOf(err) != 0 {
					errs[i] = fmt.Errorf("%s rejected %s during an election: %w", p.name, c.name, err)
				}
			}
		})
	}
	election := r.cluster.Etcd.KillLeader(r.random.IntN(cluster.EtcdMembers))
	time.Sleep(staleness - election)
	cancel()
	wg.Wait()
	if election > staleness/2 {
		r.t.Logf("the election took %s, so logins may fail", election)
		return nil
	}
	return errors.Join(errs...)
}

// storeUnreadable stores an object that no replica can decode. Revoking may then fail, but an acknowledged revocation must take
// effect.
func storeUnreadable(r *run) error {
	c, err := r.anyValid(loginCA())
	if err != nil {
		return err
	}
	r.verify()
	const key = pkiPrefix + "certificaterevocations/unreadable"
	r.cluster.Etcd.Do(clientv3.OpPut(key, "not an object"))
	if r.revoke(r.try, c, c.name+".crt") == nil {
		r.unreadable = true
		r.verify()
		r.unreadable = false
	}
	var errs []error
	for _, p := range r.replicas {
		errs = append(errs, r.must(p, "ca", "list"))
	}
	r.cluster.Etcd.Do(clientv3.OpDelete(key))
	return errors.Join(append(errs, r.revoke(r.must, c, c.name+".crt"))...)
}

// fillDatabase lets an ordinary user fill the database. Revoking and deleting must still work.
func fillDatabase(r *run) error {
	c, err := r.anyValid(loginCA())
	if err != nil {
		return err
	}
	p := r.anyReplica()
	var errs []error
	// Use decreasing sizes, so that smaller objects fill the remaining space.
	for _, size := range []int{512 << 10, 32 << 10, 2 << 10} {
		errs = append(errs, r.retry(func() error { return fill(p, size) }))
	}
	r.note("  the database is full")
	// An issuance may fail now, but a certificate that it returns must have a record.
	for _, c := range submitAll(r.replicas, r.newOrder(servingCA()))() {
		r.receive(c)
	}
	errs = append(errs, r.revoke(r.must, c, c.name+".crt"))
	r.verify()
	errs = append(errs, r.retry(func() error {
		_, err := p.editor.do(http.MethodDelete, configMaps+"?labelSelector=filler", "")
		return err
	}))
	if r.cluster.Etcd != nil {
		r.cluster.Etcd.Reclaim()
	}
	r.cluster.Await("the database to accept writes", func(context.Context) error { return createConfigMap(p, 2<<10) })
	return errors.Join(errs...)
}

// fill creates ConfigMaps of the given size, and returns nil once a write is refused for lack of space.
func fill(p *replica, size int) error {
	full := regexp.MustCompile(`(?i)quota|space exceeded|full`)
	for range 2 * quotaBytes / size {
		if err := createConfigMap(p, size); err != nil {
			if full.MatchString(err.Error()) {
				return nil
			}
			return err
		}
	}
	return errors.New("the database accepts more than its quota")
}

func createConfigMap(p *replica, size int) error {
	_, err := p.editor.do(http.MethodPost, configMaps,
		`{"metadata": {"generateName": "filler-", "labels": {"filler": ""}}, "data": {"text": "`+strings.Repeat("x", size)+`"}}`)
	return err
}

func (r *run) bindEditor(role string) error {
	_, err := r.replicas[0].observer.do(http.MethodPost, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
		`{"metadata": {"generateName": "editor-"}, "roleRef": {"kind": "ClusterRole", "name": "`+role+`"}, "subjects": [{"kind": "User", "name": "editor"}]}`)
	return err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr_test

import (
	"context"
	"errors"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/tools/cache"
	cachetesting "k8s.io/client-go/tools/cache/testing"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type queueFixture struct {
	source *cachetesting.FakeControllerSource
	// The handled channel receives the argument of each handler call. The results channel supplies the handler's return values. If
	// it is empty, the handler succeeds.
	handled chan csr.Work
	results chan result
	again   chan struct{}
	stop    func()
}

type result struct {
	again time.Duration
	err   error
}

// run starts a Queue that ignores CSRs for example.com/robot.
func run(t *testing.T) *queueFixture {
	t.Helper()
	f := &queueFixture{
		source: cachetesting.NewFakeControllerSource(), handled: make(chan csr.Work, 100), results: make(chan result, 100), again: make(chan struct{}, 1),
	}
	informer := cache.NewSharedInformer(f.source, &certificatesv1.CertificateSigningRequest{}, 0)
	queue := &csr.Queue{
		Name: "test", Informer: informer, Workers: 2, Again: f.again,
		Concerns: func(request *certificatesv1.CertificateSigningRequest) bool {
			return request.Spec.SignerName != "example.com/robot"
		},
		Handle: func(_ context.Context, work csr.Work) (time.Duration, error) {
			f.handled <- work
			select {
			case r := <-f.results:
				return r.again, r.err
			default:
				return 0, nil
			}
		},
	}
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go informer.RunWithContext(ctx)
	go func() {
		defer close(ended)
		queue.Run(ctx)
	}()
	f.stop = func() { end(); <-ended }
	t.Cleanup(f.stop)
	return f
}

func (f *queueFixture) next(t *testing.T, name string) csr.Work {
	t.Helper()
	select {
	case work := <-f.handled:
		if work.CSR.Name != name {
			t.Fatalf("%s was handled, want %s", work.CSR.Name, name)
		}
		return work
	case <-time.After(require.Timeout):
		t.Fatalf("%s was not handled", name)
		return csr.Work{}
	}
}

func TestQueue(t *testing.T) {
	t.Parallel()
	const signer = "example.com/person"
	f := run(t)
	f.source.Add(gen.CSR("robot")) // filtered out
	f.results <- result{err: errors.New("broken")}
	f.results <- result{err: csr.ErrNotYet}
	f.results <- result{again: time.Millisecond}
	f.source.Add(gen.CSR("a", gen.WithSigner(signer)))
	first := f.next(t, "a")
	if second, third := f.next(t, "a"), f.next(t, "a"); !second.Noticed.Equal(first.Noticed) || !third.Noticed.Equal(first.Noticed) {
		t.Error("Noticed changed between retries")
	}
	if fourth := f.next(t, "a"); !fourth.Noticed.After(first.Noticed) {
		t.Error("Noticed was not reset after a success")
	}
	f.source.Modify(gen.CSR("a", gen.WithSigner("example.com/other")))
	if work := f.next(t, "a"); work.CSR.Spec.SignerName != "example.com/other" {
		t.Error("the handler got a stale CSR")
	}
	f.again <- struct{}{}
	f.next(t, "a")
	f.source.Delete(gen.CSR("a"))
	f.source.Add(gen.CSR("b", gen.WithSigner(signer)))
	f.next(t, "b")
	f.stop()
	select {
	case work := <-f.handled:
		t.Errorf("%s was handled after Run returned", work.CSR.Name)
	default:
	}
}

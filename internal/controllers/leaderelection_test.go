// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const leaseName = "pinnace-certificates"

type flakyLeases struct {
	coordinationclient.LeaseInterface
	hanging *atomic.Bool
}

func (l flakyLeases) Leases(string) coordinationclient.LeaseInterface { return l }

// await blocks until ctx is done if the client is set to hang. This simulates a request timeout.
func (l flakyLeases) await(ctx context.Context) error {
	if !l.hanging.Load() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, renewDeadline)
	defer cancel()
	<-ctx.Done()
	return ctx.Err()
}

func (l flakyLeases) Get(ctx context.Context, name string, options metav1.GetOptions) (*coordinationv1.Lease, error) {
	if err := l.await(ctx); err != nil {
		return nil, err
	}
	return l.LeaseInterface.Get(ctx, name, options)
}

func (l flakyLeases) Update(ctx context.Context, lease *coordinationv1.Lease, options metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	if err := l.await(ctx); err != nil {
		return nil, err
	}
	return l.LeaseInterface.Update(ctx, lease, options)
}

// A leader that cannot renew its Lease stops before the Lease expires, and leads again later. On shutdown, it releases the Lease
// only after runAsLeader has returned.
func TestLeaderElection(t *testing.T) {
	t.Parallel()
	require.Long(t)
	synctest.Test(t, func(t *testing.T) {
		leases := flakyLeases{fake.NewClientset().CoordinationV1().Leases(metav1.NamespaceSystem), &atomic.Bool{}}
		lease := func() coordinationv1.LeaseSpec {
			t.Helper()
			found, err := leases.LeaseInterface.Get(t.Context(), leaseName, metav1.GetOptions{})
			require.NoError(t, err)
			return found.Spec
		}
		var started, ended []time.Time
		leader := &candidate{leases: leases, namespace: metav1.NamespaceSystem, name: leaseName, runAsLeader: func(ctx context.Context) {
			started = append(started, time.Now())
			<-ctx.Done()
			time.Sleep(time.Second) // finish in-flight work
			if holder := lease().HolderIdentity; holder == nil || *holder == "" {
				t.Error("the Lease was released before runAsLeader returned")
			}
			ended = append(ended, time.Now())
		}}
		ctx, stop := context.WithCancel(t.Context())
		stopped := make(chan struct{})
		go func() {
			defer close(stopped)
			leader.Run(ctx)
		}()

		time.Sleep(10 * leaseDuration)
		leases.hanging.Store(true)
		time.Sleep(10 * leaseDuration)
		synctest.Wait()
		if len(started) != 1 || len(ended) != 1 {
			t.Fatalf("terms started at %s and ended at %s, want once each", started, ended)
		}
		if free := lease().RenewTime.Add(leaseDuration); !ended[0].Before(free) {
			t.Errorf("the term ended at %s, after the Lease expired at %s", ended[0], free)
		}

		leases.hanging.Store(false)
		time.Sleep(10 * leaseDuration)
		synctest.Wait()
		if len(started) != 2 || len(ended) != 1 {
			t.Errorf("terms started at %s and ended at %s; want a second term", started, ended)
		}
		stop()
		<-stopped
		if holder := lease().HolderIdentity; len(ended) != 2 || (holder != nil && *holder != "") {
			t.Errorf("after shutdown the Lease is held by %v, want no holder", holder)
		}
	})
}

func TestCAMismatchIsLogged(t *testing.T) {
	t.Parallel()
	require.Long(t)
	for caFingerprint, want := range map[string]int{"a": 0, "b": 1} {
		synctest.Test(t, func(t *testing.T) {
			leases := fake.NewClientset().CoordinationV1()
			var logged atomic.Int64
			ctx, stop := context.WithCancel(klog.NewContext(t.Context(), funcr.New(func(_, args string) {
				if strings.Contains(args, "has a different CA") {
					logged.Add(1)
				}
			}, funcr.Options{})))
			var running sync.WaitGroup
			for _, server := range []string{"a", caFingerprint} {
				running.Go(func() {
					(&candidate{leases: leases, namespace: metav1.NamespaceSystem, name: leaseName, caFingerprint: server, runAsLeader: func(ctx context.Context) { <-ctx.Done() }}).Run(ctx)
				})
			}
			time.Sleep(10 * leaseDuration)
			if got := int(logged.Load()); got != want {
				t.Errorf("replicas with CA fingerprints a and %s logged a mismatch %d times, want %d", caFingerprint, got, want)
			}
			stop()
			running.Wait()
		})
	}
}

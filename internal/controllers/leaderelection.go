// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"fmt"
	"os"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apiserver/pkg/server/healthz"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/util/retry"
	"k8s.io/klog/v2"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// With these values, failover after a crash takes at most 13 s. Other replicas poll the Lease every 1 to 2 retry periods, and
	// take over once it is unchanged for leaseDuration. A leader that cannot renew the Lease stops 6 s after its last renewal.
	leaseDuration = 8 * time.Second
	renewDeadline = 5 * time.Second
	retryPeriod   = time.Second

	// caLabel is the Lease label that holds the fingerprint of the leader's CA.
	caLabel = "pinnace.dev/authority"
)

// LeaseReleaseTimeout is the longest that Manager.PreShutdownHook delays shutdown.
const LeaseReleaseTimeout = renewDeadline

// LeaderElectionConfig configures leader election among replicas that share an etcd cluster.
type LeaderElectionConfig struct {
	// ClientConfig connects to the server that stores the Lease. It must not use GracefulTransport: a renewal that
	// outlives its deadline would keep a former leader running.
	ClientConfig *rest.Config
	// Namespace and Name identify the Lease.
	Namespace, Name string
	// CAFingerprint, if set, must be a valid label value. It is used to detect that the leader has a different CA.
	CAFingerprint string
	// StorageChecks are health checks. The leader steps down while any of them fails. They cover failures that do not prevent
	// renewing the Lease, such as an etcd outage when the Lease is in the host cluster.
	StorageChecks []healthz.HealthChecker
}

// candidate takes part in a leader election, so that runAsLeader runs on only one replica at a time.
type candidate struct {
	leases    coordinationclient.LeasesGetter
	namespace string
	name      string
	// caFingerprint identifies this replica's CA. If it is set, it should be the same on all replicas.
	caFingerprint string
	storageChecks []healthz.HealthChecker
	// runAsLeader runs while this replica is the leader. It must return when its context is done.
	runAsLeader func(context.Context)
}

func newCandidate(c LeaderElectionConfig, runAsLeader func(context.Context)) (*candidate, error) {
	config := clientConfigFor(c.ClientConfig, "leader-election")
	config.Timeout = renewDeadline
	leases, err := coordinationclient.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	return &candidate{
		leases: leases, namespace: c.Namespace, name: c.Name, caFingerprint: c.CAFingerprint, storageChecks: c.StorageChecks, runAsLeader: runAsLeader,
	}, nil
}

// Run takes part in the election until ctx is done. It releases the Lease before it returns.
func (c *candidate) Run(ctx context.Context) {
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	identity := host + "_" + string(uuid.NewUUID())
	for ctx.Err() == nil {
		if err := c.runTerm(ctx, identity); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to start leader election")
			return
		}
	}
}

func (c *candidate) runTerm(ctx context.Context, identity string) error {
	// Keep renewing the Lease until runAsLeader has returned, even after ctx is done.
	electionCtx, resign := context.WithCancel(context.WithoutCancel(ctx))
	defer resign()
	elected := make(chan context.Context, 1)
	lock := &resourcelock.LeaseLock{
		LeaseMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: c.name}, Client: c.leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
	}
	if c.caFingerprint != "" {
		lock.Labels = map[string]string{caLabel: c.caFingerprint}
	}
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Name: c.name, Lock: lock,
		// Do not set ReleaseOnCancel. It would release the Lease before runAsLeader has stopped, and could block on an
		// unresponsive server.
		LeaseDuration: leaseDuration, RenewDeadline: renewDeadline, RetryPeriod: retryPeriod,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(leading context.Context) { elected <- leading },
			OnStoppedLeading: func() {},
			OnNewLeader: func(leader string) {
				if c.caFingerprint != "" && leader != "" && leader != identity {
					c.checkLeaderCA(electionCtx)
				}
			},
		},
	})
	if err != nil {
		return fmt.Errorf("leader election: %w", err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		elector.Run(electionCtx)
	}()
	steppedDown := false
	select {
	case <-ctx.Done():
	case leading := <-elected:
		leadCtx, cancel := context.WithCancel(leading)
		stop := context.AfterFunc(ctx, cancel)
		steppedDown = c.leadWhileHealthy(leadCtx)
		stop()
		cancel()
	}
	resign()
	<-done
	if err := release(context.WithoutCancel(ctx), lock); err != nil && !apierrors.IsNotFound(err) {
		klog.FromContext(ctx).Error(err, "Failed to release the leader Lease; it will expire")
	}
	if steppedDown {
		sleep.For(ctx, stepDownPause)
	}
	return nil
}

// checkLeaderCA logs an error if the leader's CA differs from this replica's. Without this message, the only symptom of the
// mismatch would be occasional 401 errors.
func (c *candidate) checkLeaderCA(ctx context.Context) {
	lease, err := c.leases.Leases(c.namespace).Get(ctx, c.name, metav1.GetOptions{})
	if err != nil {
		return // best effort: the check runs again when the leader changes
	}
	if theirs, known := lease.Labels[caLabel]; known && theirs != c.caFingerprint {
		klog.FromContext(ctx).Error(nil, "The leader has a different CA, so the replicas reject each other's clients; "+
			"copy ca.crt, ca.key and rotation.json in pki/ from the leader's data directory and restart this replica",
			"leader", ptr.Deref(lease.Spec.HolderIdentity, ""))
	}
}

// release gives up the Lease, if this replica holds it, so that the next leader need not wait for it to expire.
func release(ctx context.Context, lock resourcelock.Interface) error {
	ctx, cancel := context.WithTimeout(ctx, renewDeadline)
	defer cancel()
	// Retry on conflict, because the server may still commit a canceled Lease renewal.
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		record, _, err := lock.Get(ctx)
		if err != nil || record.HolderIdentity != lock.Identity() {
			return err
		}
		record.HolderIdentity, record.LeaseDurationSeconds, record.RenewTime = "", 1, metav1.Now()
		return lock.Update(ctx, *record)
	})
}

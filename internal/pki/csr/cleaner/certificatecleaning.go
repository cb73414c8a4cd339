// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cleaner

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// Name is the controller's name in kube-controller-manager.
	Name = "certificatesigningrequest-cleaner-controller"

	// DefaultLimit is the number of CSRs above which the cleaner deletes some early. An issued CSR takes about 3 KB in
	// etcd, and several times that in memory.
	DefaultLimit = 100_000

	// maxClockSkew is how far ahead an approver's or signer's clock may be. Timestamps further in the future are ignored.
	maxClockSkew = time.Hour
)

// Config holds the controller's dependencies. The cleaner does not use the embedded Events field.
type Config struct {
	csr.Config

	// Limit is the maximum number of CSRs. A large CSR counts as one extra CSR for each full 10 KiB of its size. Limit defaults to
	// DefaultLimit.
	Limit int
}

// Controller deletes CSRs.
type Controller struct {
	config Config
	// lastCount is the total weight of all CSRs when they were last counted. See the weight function.
	lastCount atomic.Int64
}

// New returns a controller. Call Run to start it.
func New(config Config) *Controller {
	if config.Limit == 0 {
		config.Limit = DefaultLimit
	}
	return &Controller{config: config}
}

// Run processes CSRs until ctx is canceled, and waits for its workers to stop. It can then be called again.
func (c *Controller) Run(ctx context.Context) {
	queue := csr.Queue{Name: Name, Informer: c.config.Informer, Concerns: notTerminating, Handle: c.handle, Workers: 1, Again: c.config.Changed}
	var working sync.WaitGroup
	working.Go(func() { queue.Run(ctx) })
	working.Go(func() { c.enforceLimit(ctx) })
	working.Wait()
}

func notTerminating(csr *certificatesv1.CertificateSigningRequest) bool {
	return csr.DeletionTimestamp.IsZero()
}

// handle deletes a CSR if its retention period has ended. Otherwise it returns the delay until the next check.
func (c *Controller) handle(ctx context.Context, work csr.Work) (again time.Duration, err error) {
	now := time.Now()
	end, reason := deletionTime(work.CSR, c.config.Signers().Retention(work.CSR.Spec.SignerName), now)
	if left := end.Sub(now); left > 0 {
		return min(left, maxRequeueDelay), nil
	}
	if err := c.remove(ctx, work.CSR, reason); err != nil {
		return 0, err
	}
	sleep.For(ctx, c.pause(time.Since(now)))
	return 0, nil
}

const reasonExpired = "expired"

// maxRequeueDelay bounds the time between checks, because a longer timer could fire too late after the system clock is changed or
// the machine is suspended.
const maxRequeueDelay = time.Hour

const (
	// maxBackdate is the assumed maximum time between a certificate's notBefore and its issuance. The time of issuance must be
	// estimated, because a CSR does not record it.
	maxBackdate = time.Hour
	// usualBackdate is how far most signers backdate notBefore. A certificate counts as issued late if its notBefore is more than
	// usualBackdate after the approval.
	usualBackdate = 5 * time.Minute
)

// deletionTime returns when to delete a CSR, and why. The reason is either the CSR's state or reasonExpired. For an issued CSR,
// the retention period starts at the estimated time of issuance. The requestor can therefore still fetch a certificate that was
// issued long after approval.
func deletionTime(request *certificatesv1.CertificateSigningRequest, retention signing.Retention, now time.Time) (time.Time, string) {
	state, since := csr.StateOf(request)
	if since.After(now.Add(maxClockSkew)) {
		since = request.CreationTimestamp.Time
	}
	if isAwaited(request) {
		retention.Issued, retention.Failed = max(retention.Issued, awaitedRetention), max(retention.Failed, awaitedRetention)
	}
	kept := map[csr.State]time.Duration{
		csr.Pending: retention.Pending, csr.Denied: retention.Denied, csr.Failed: retention.Failed,
		csr.Unissued: retention.Unissued, csr.Issued: retention.Issued,
	}
	if state != csr.Issued {
		return since.Add(kept[state]), string(state)
	}
	if len(request.Status.Conditions) == 0 {
		state = csr.Pending // never approved, so the pending retention applies
	}
	notBefore, notAfter, ok := csr.ValidityOf(request)
	if !ok {
		return since.Add(kept[state]), string(state) // the time of issuance is unknown
	}
	since = estimateIssuance(notBefore, since, now)
	end := since.Add(kept[state])
	if end.After(now) && notAfter.Before(end) {
		return notAfter, reasonExpired
	}
	return end, string(state)
}

// awaitedRetention is the minimum retention of a CSR for which isAwaited is true. It is long enough for a client that checks for
// its certificate only once a month.
const awaitedRetention = 32 * 24 * time.Hour

// isAwaited reports whether a CSR has AwaitedAnnotation and was approved manually. Automatically approved CSRs are excluded, so
// that a requestor cannot extend the retention period without an approver.
func isAwaited(request *certificatesv1.CertificateSigningRequest) bool {
	return request.Annotations[csr.AwaitedAnnotation] == "true" &&
		slices.ContainsFunc(request.Status.Conditions, func(c certificatesv1.CertificateSigningRequestCondition) bool {
			return c.Type == certificatesv1.CertificateApproved && c.Reason != "AutoApproved"
		})
}

// estimateIssuance estimates when a certificate was issued, erring on the late side. Normally the estimate is notBefore plus
// usualBackdate, but not earlier than the approval. If notBefore is long after the approval, the estimate is notBefore plus
// maxBackdate.
func estimateIssuance(notBefore, approved, now time.Time) time.Time {
	switch issued := notBefore.Add(usualBackdate); {
	case notBefore.After(now.Add(maxClockSkew)), !issued.After(approved):
		return approved
	case notBefore.After(approved.Add(usualBackdate)):
		return notBefore.Add(maxBackdate)
	default:
		return issued
	}
}

// remove deletes a CSR unless it has changed since it was cached.
func (c *Controller) remove(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, reason string) error {
	err := c.config.Requests.Delete(ctx, csr.Name, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &csr.UID, ResourceVersion: &csr.ResourceVersion}})
	if err != nil {
		return err
	}
	klog.FromContext(ctx).V(2).Info("Deleted CertificateSigningRequest", "csr", csr.Name, "reason", reason)
	c.config.Metrics.Removed(reason)
	return nil
}

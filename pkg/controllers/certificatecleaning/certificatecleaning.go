// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificatecleaning deletes CertificateSigningRequests by state and age, like kube-controller-manager's
// cleaner (k8s.io/kubernetes/pkg/controller/certificates/cleaner), but when each is due instead of hourly. It also
// limits their number, so that a runaway client cannot exhaust memory. It decides from the informer cache, so every
// delete has UID and resourceVersion preconditions.
//
// # Rate limiting
//
// CSRs are deleted one at a time, with a pause as long as the delete took, which slows the cleaner on a busy server.
// The pause shrinks as the count approaches the limit. Above the limit, deletes run concurrently.
package certificatecleaning

import (
	"context"
	"crypto/x509"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

const (
	// Name is what kube-controller-manager calls the controller.
	Name = "certificatesigningrequest-cleaner-controller"

	// DefaultLimit is the number of requests beyond which some go before their time. With its certificate a request takes some 3 KB, in etcd and
	// several times in memory.
	DefaultLimit = 100_000

	// skew is how far the clock of an approver or signer may be ahead. A time that is later yet is none.
	skew = time.Hour
)

// Config says what the controller works with. It tells of nothing.
type Config struct {
	certificaterequests.Config

	// Limit is how many requests there may be. One of more than 10 KiB counts as several. Default: DefaultLimit.
	Limit int
}

// Controller removes requests.
type Controller struct {
	config Config
	// number is how many requests there were when they were counted last.
	number atomic.Int64
}

// New returns a controller that does nothing until Run.
func New(config Config) *Controller {
	if config.Limit == 0 {
		config.Limit = DefaultLimit
	}
	return &Controller{config: config}
}

// Run works until ctx ends, and returns when nothing is left running. It may be called again then.
func (c *Controller) Run(ctx context.Context) {
	queue := certificaterequests.Queue{Name: Name, Informer: c.config.Informer, Concerns: present, Handle: c.handle, Workers: 1, Again: c.config.Changed}
	var working sync.WaitGroup
	working.Go(func() { queue.Run(ctx) })
	working.Go(func() { c.keepLimit(ctx) })
	working.Wait()
}

func present(csr *certificatesv1.CertificateSigningRequest) bool {
	return csr.DeletionTimestamp.IsZero()
}

// handle removes a request whose time has come, and tells when it will.
func (c *Controller) handle(ctx context.Context, work certificaterequests.Work) (again time.Duration, err error) {
	now := time.Now()
	end, reason := endOf(work.CSR, c.config.Signers().Retention(work.CSR.Spec.SignerName), now)
	if left := end.Sub(now); left > 0 {
		return min(left, longestWait), nil
	}
	if err := c.remove(ctx, work.CSR, reason); err != nil {
		return 0, err
	}
	select {
	case <-ctx.Done():
	case <-time.After(c.rest(time.Since(now))):
	}
	return 0, nil
}

// expired is why a request is removed whose certificate has ended before its time.
const expired = "expired"

// longestWait is how long a request isn't looked at: the clock may be set, and a machine may sleep.
const longestWait = time.Hour

const (
	// backdated is how long before its issue a certificate may begin. Nothing tells when that was.
	backdated = time.Hour
	// prompt is how long before its issue one begins as a rule, and how long after the approval one may begin that hasn't come late.
	prompt = 5 * time.Minute
)

// endOf returns when a request is due, and the reason: its state, or expired. A certificate may come long after the approval, and whoever waits for it
// is to find it: its time counts from the issue then.
func endOf(csr *certificatesv1.CertificateSigningRequest, retention signing.Retention, now time.Time) (time.Time, string) {
	state, since := certificaterequests.StateOf(csr)
	if since.After(now.Add(skew)) {
		since = csr.CreationTimestamp.Time
	}
	if isAwaited(csr) {
		retention.Issued, retention.Failed = max(retention.Issued, awaitedRetention), max(retention.Failed, awaitedRetention)
	}
	kept := map[certificaterequests.State]time.Duration{
		certificaterequests.Pending: retention.Pending, certificaterequests.Denied: retention.Denied, certificaterequests.Failed: retention.Failed,
		certificaterequests.Unissued: retention.Unissued, certificaterequests.Issued: retention.Issued,
	}
	if state != certificaterequests.Issued {
		return since.Add(kept[state]), string(state)
	}
	if len(csr.Status.Conditions) == 0 {
		state = certificaterequests.Pending // nobody has decided on it, whatever it has
	}
	chain, err := cert.ParseCertsPEM(csr.Status.Certificate)
	if err != nil {
		return since.Add(kept[state]), string(state) // it can't tell
	}
	since = came(chain[0], since, now)
	end := since.Add(kept[state])
	if end.After(now) && chain[0].NotAfter.Before(end) {
		return chain[0].NotAfter, expired
	}
	return end, string(state)
}

// awaitedRetention lets a monthly job collect its certificate.
const awaitedRetention = 32 * 24 * time.Hour

// isAwaited is false after automatic approval, which is prompt. A requester alone therefore cannot extend the retention.
func isAwaited(csr *certificatesv1.CertificateSigningRequest) bool {
	return csr.Annotations[certificaterequests.AwaitedAnnotation] == "true" &&
		slices.ContainsFunc(csr.Status.Conditions, func(c certificatesv1.CertificateSigningRequestCondition) bool {
			return c.Type == certificatesv1.CertificateApproved && c.Reason != "AutoApproved"
		})
}

// came returns when a certificate had been issued at the latest: with the approval, or when those of most signers are that begin with it, unless it
// begins long after the approval.
func came(certificate *x509.Certificate, approved, now time.Time) time.Time {
	begin := certificate.NotBefore
	switch issued := begin.Add(prompt); {
	case begin.After(now.Add(skew)), !issued.After(approved):
		return approved
	case begin.After(approved.Add(prompt)):
		return begin.Add(backdated)
	default:
		return issued
	}
}

// remove deletes a request, if it still is what was looked at.
func (c *Controller) remove(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, reason string) error {
	err := c.config.Requests.Delete(ctx, csr.Name, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &csr.UID, ResourceVersion: &csr.ResourceVersion}})
	if err != nil {
		return err
	}
	klog.FromContext(ctx).V(2).Info("Deleted CertificateSigningRequest", "csr", csr.Name, "reason", reason)
	c.config.Metrics.Removed(reason)
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package approver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// Name is the controller's name in kube-controller-manager.
const Name = "certificatesigningrequest-approving-controller"

const (
	// reason is used in both the Approved condition and the Event. kube-controller-manager uses the same reason in its condition.
	reason = "AutoApproved"
	// resource is the name of CSRs in RBAC rules.
	resource = "certificatesigningrequests"
	// workers is the number of concurrent approvals. A worker mostly waits for etcd, which commits concurrent writes with one
	// fsync.
	workers = 8
)

// Config holds the controller's dependencies.
type Config struct {
	csr.Config

	// Reviews checks the requestor's permissions. Required.
	Reviews authorizationclient.SubjectAccessReviewInterface
	// Group is the API group in which CSRs are served. It is optional and defaults to certificates.k8s.io.
	Group string
	// SelfApprovalGrace is how long after its creation a CSR is left alone if its requestor may approve it. Clients such as Istio
	// approve the object that they have just created, and do not retry after a conflict. It is optional.
	SelfApprovalGrace time.Duration
}

// Controller approves CSRs.
type Controller struct{ config Config }

// New returns a controller. Call Run to start it.
func New(config Config) *Controller { return &Controller{config} }

// Run processes CSRs until ctx is canceled, and waits for its workers to stop. It can then be called again.
func (c *Controller) Run(ctx context.Context) {
	queue := c.config.Queue(Name, csr.Pending)
	queue.Handle, queue.Workers = c.handle, workers
	queue.Run(ctx)
}

// handle approves a CSR if a rule matches. Otherwise it emits an Event that explains why the CSR needs manual
// approval.
func (c *Controller) handle(ctx context.Context, work csr.Work) (time.Duration, error) {
	request := work.CSR
	signers := c.config.Signers()
	signer := signers.Find(request.Spec.SignerName)
	if signer == nil {
		// Report the unknown signer here. The signing controller reports it only after approval, so a requestor who is waiting for
		// automatic approval would never see that controller's Event.
		if hasApprovalRules(signers) {
			c.config.Events.Eventf(request, corev1.EventTypeNormal, "WaitingForApproval",
				"Signer %s is not configured; waiting for manual approval and an external signer", request.Spec.SignerName)
		}
		return 0, nil
	}
	if err := signer.Paused(); err != nil { // the reload that ends the pause queues the CSR again
		c.config.Events.Eventf(request, corev1.EventTypeWarning, "SignerPaused", "Waiting, because %v", err)
		return 0, nil
	}
	verdict, err := signer.Approve(request, func(subresource apissigners.Subresource) (bool, error) {
		return c.requestorMay(ctx, request, authorizationv1.ResourceAttributes{Verb: "create", Resource: resource, Subresource: string(subresource)})
	})
	for _, failure := range verdict.Failed {
		klog.FromContext(ctx).Error(failure, "Failed to evaluate approval rule; skipping it", "csr", request.Name, "signer", signer.Name())
	}
	if err != nil {
		return 0, err
	}
	if verdict.Rule == nil {
		if len(signer.Approvals()) > 0 {
			c.config.Events.Eventf(request, corev1.EventTypeNormal, "WaitingForApproval",
				"No approval rule of signer %s matches; waiting for manual approval%s", signer.Name(), verdict.Explanation())
		}
		if len(verdict.Unauthorized) > 0 { // retry, because the permission may be granted later
			return 0, fmt.Errorf("%w: %w", csr.ErrNotYet, verdict.Unauthorized[0])
		}
		return 0, nil
	}
	delay, err := c.selfApprovalDelay(ctx, request)
	if err != nil {
		return 0, fmt.Errorf("checking whether the requestor may approve: %w", err)
	}
	if delay > 0 {
		c.config.Events.Eventf(request, corev1.EventTypeNormal, "WaitingForApproval",
			"The requestor may approve this CSR; unless it does, rule %q approves it %s after its creation", verdict.Rule.Name, c.config.SelfApprovalGrace)
		return delay, nil
	}
	return 0, c.approve(ctx, request, signer, *verdict.Rule)
}

func hasApprovalRules(signers *signing.Signers) bool {
	for signer := range signers.All() {
		if len(signer.Approvals()) > 0 {
			return true
		}
	}
	return false
}

// selfApprovalDelay returns the remaining grace period of a CSR, or zero if its requestor cannot approve it.
func (c *Controller) selfApprovalDelay(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (time.Duration, error) {
	remaining := time.Until(csr.CreationTimestamp.Add(c.config.SelfApprovalGrace))
	if c.config.SelfApprovalGrace == 0 || remaining <= 0 {
		return 0, nil
	}
	allowed, err := c.requestorMay(ctx, csr, authorizationv1.ResourceAttributes{Verb: "update", Resource: resource, Subresource: "approval", Name: csr.Name})
	if !allowed {
		return 0, err
	}
	// Like the CertificateApproval admission plugin, accept a permission for the signer or for its domain.
	for _, name := range certificates.CoveringSignerNames(csr.Spec.SignerName) {
		if allowed, err := c.requestorMay(ctx, csr, authorizationv1.ResourceAttributes{Verb: "approve", Resource: "signers", Name: name}); err != nil {
			return 0, err
		} else if allowed {
			return remaining, nil
		}
	}
	return 0, nil
}

// requestorMay reports whether the CSR's requestor may perform an action in the API group of CSRs.
func (c *Controller) requestorMay(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, action authorizationv1.ResourceAttributes) (bool, error) {
	action.Group, action.Version = cmp.Or(c.config.Group, certificatesv1.GroupName), "*"
	extra := make(map[string]authorizationv1.ExtraValue, len(csr.Spec.Extra))
	for key, value := range csr.Spec.Extra {
		extra[key] = authorizationv1.ExtraValue(value)
	}
	review, err := c.config.Reviews.Create(ctx, &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: csr.Spec.Username, UID: csr.Spec.UID, Groups: csr.Spec.Groups, Extra: extra, ResourceAttributes: &action,
	}}, metav1.CreateOptions{})
	if err != nil {
		return false, err
	}
	if status := review.Status; !status.Allowed && !status.Denied && status.EvaluationError != "" {
		return false, errors.New(status.EvaluationError)
	}
	return review.Status.Allowed, nil
}

// approve adds the Approved condition. The update carries the UID and resourceVersion that were evaluated, so it fails
// if the CSR has since been changed or recreated.
func (c *Controller) approve(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, signer *signing.Signer, rule signing.Approval) error {
	approved := csr.DeepCopy()
	approved.Status.Conditions = append(approved.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
		Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: reason, Message: message(rule),
	})
	if _, err := c.config.Requests.UpdateApproval(ctx, csr.Name, approved, metav1.UpdateOptions{}); err != nil {
		return fmt.Errorf("approving with rule %q: %w", rule.Name, err)
	}
	c.config.Metrics.Approved(signer, rule.Name)
	c.config.Events.Eventf(csr, corev1.EventTypeNormal, reason, "Approved by rule %q of signer %s", rule.Name, signer.Name())
	return nil
}

// message returns the message of the Approved condition. For rules that approve node CSRs, it starts with the same text as in
// kube-controller-manager, because other programs match that text.
func message(rule signing.Approval) string {
	what := "Auto approving"
	switch rule.Subresource {
	case apissigners.SelfNodeClient:
		what = "Auto approving self kubelet client certificate after SubjectAccessReview"
	case apissigners.NodeClient:
		what = "Auto approving kubelet client certificate after SubjectAccessReview"
	}
	return fmt.Sprintf("%s, by the rule %q.", what, rule.Name)
}

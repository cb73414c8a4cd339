// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// nativeCSRs explains why CSRs in the host's certificates.k8s.io wait for a signer that Pinnace runs behind renamed groups.
func nativeCSRs(ctx context.Context, insp *inspection) ([]Finding, error) {
	configured, err := insp.renamedSigners(ctx)
	if err != nil || len(configured) == 0 {
		return nil, err
	}
	optedIn := nativeSignerNames(configured)
	csrs, err := insp.Kube.CertificatesV1().CertificateSigningRequests().List(ctx, metav1.ListOptions{
		Limit: csrSample,
		// In a large cluster, the kubelets' CSRs would fill the sample.
		FieldSelector: fields.AndSelectors(
			fields.OneTermNotEqualSelector("spec.signerName", certificatesv1.KubeAPIServerClientKubeletSignerName),
			fields.OneTermNotEqualSelector("spec.signerName", certificatesv1.KubeletServingSignerName),
		).String(),
	})
	switch {
	case apierrors.IsNotFound(err) && len(optedIn) == 0:
		return nil, nil
	case apierrors.IsNotFound(err):
		return []Finding{{
			Status: Problem, Message: "the cluster does not serve certificates.k8s.io/v1, so there are no native CSRs for " + summarizeNames(optedIn),
			Remedy: "restart every kube-apiserver without the takeover flags; see " + moveFromTakeover,
		}}, nil
	case err != nil:
		return nil, err
	}

	var out []Finding
	queues := queuesBySigner(csrs.Items, time.Now().Add(insp.clockOffset-signingGrace))
	for _, name := range slices.Sorted(maps.Keys(queues)) {
		signer, found := findSigner(configured, name)
		switch {
		case !found, signers.IsKubernetes(name):
		case signer.native:
			out = append(out, insp.explainServed(ctx, queues[name], signer)...)
		default:
			out = append(out, explainUnserved(queues[name], signer)...)
		}
	}
	if len(out) == 0 && len(optedIn) > 0 {
		out = append(out, Finding{Status: OK, Message: "no native CSR waits for " + summarizeNames(optedIn)})
	}
	return out, nil
}

// signerQueue holds the waiting CSRs of one signer name.
type signerQueue struct {
	pending, approved []certificatesv1.CertificateSigningRequest
	// issued is true if any CSR for the name has a certificate.
	issued bool
}

// queuesBySigner groups the CSRs that have been in their state since before a given time.
func queuesBySigner(csrs []certificatesv1.CertificateSigningRequest, before time.Time) map[string]signerQueue {
	queues := map[string]signerQueue{}
	for _, csr := range csrs {
		queue := queues[csr.Spec.SignerName]
		decided := slices.ContainsFunc(csr.Status.Conditions, func(c certificatesv1.CertificateSigningRequestCondition) bool {
			return c.Type == certificatesv1.CertificateApproved || c.Type == certificatesv1.CertificateDenied || c.Type == certificatesv1.CertificateFailed
		})
		switch {
		case len(csr.Status.Certificate) > 0:
			queue.issued = true
		case !csr.CreationTimestamp.Time.Before(before):
		case !decided:
			queue.pending = append(queue.pending, csr)
		case awaitsSigner(csr.Status, before):
			queue.approved = append(queue.approved, csr)
		}
		queues[csr.Spec.SignerName] = queue
	}
	return queues
}

// explainUnserved reports the CSRs of a signer that does not have nativeRequests.
func explainUnserved(queue signerQueue, signer configuredSigner) []Finding {
	waiting := queue.approved
	if !queue.issued { // otherwise something serves the name, and pending CSRs only await approval
		waiting = slices.Concat(waiting, queue.pending)
	}
	if len(waiting) == 0 {
		return nil
	}
	return []Finding{{
		Status:  Warning,
		Message: fmt.Sprintf("%s: Pinnace's signer %q does not have nativeRequests", describeWaiting(waiting, "a certificate"), signer.name),
		Remedy:  "unless another signer serves that name, set nativeRequests: true for it in the signer configuration, and grant its permissions",
	}}
}

// explainServed reports the CSRs of a signer that has nativeRequests.
func (insp *inspection) explainServed(ctx context.Context, queue signerQueue, signer configuredSigner) (out []Finding) {
	if len(queue.pending) > 0 {
		finding := Finding{
			Status: Warning, Message: describeWaiting(queue.pending, "approval"),
			Remedy: "review the request, and then run kubectl certificate approve or deny", Command: describeCommand(&queue.pending[0]),
		}
		if missing := insp.missingForApproval(ctx, signer); len(missing) > 0 {
			finding.Message += fmt.Sprintf("; approval rules cannot apply, because Pinnace may not %s", missing)
		}
		out = append(out, finding)
	}
	if len(queue.approved) > 0 {
		finding := Finding{
			Status: Warning, Message: describeWaiting(queue.approved, "a certificate after approval") + insp.lastWarning(ctx, &queue.approved[0]),
			Remedy: "check the log of Pinnace's leader", Command: insp.logsCommand(ctx),
		}
		if insp.nativeDenied {
			finding.Remedy, finding.Command = "grant Pinnace the permissions that the permissions check names", ""
		}
		out = append(out, finding)
	}
	return out
}

// describeWaiting quotes the names, because a CSR's name can contain almost any character.
func describeWaiting(csrs []certificatesv1.CertificateSigningRequest, what string) string {
	var names []string
	for _, csr := range csrs {
		names = append(names, fmt.Sprintf("%.253q", csr.Name))
	}
	if len(names) == 1 {
		return fmt.Sprintf("native CSR %s for %.253q waits for %s", names[0], csrs[0].Spec.SignerName, what)
	}
	return fmt.Sprintf("native CSRs %s for %.253q wait for %s", summarizeNames(names), csrs[0].Spec.SignerName, what)
}

// describeCommand returns a command that shows a CSR. It includes the name only if a shell and kubectl take it literally.
func describeCommand(csr *certificatesv1.CertificateSigningRequest) string {
	if len(validation.IsDNS1123Subdomain(strings.ToLower(csr.Name))) > 0 {
		return "kubectl describe csr"
	}
	return "kubectl describe csr " + csr.Name
}

// logsCommand returns a command that prints the logs of all replicas, because only the leader signs.
func (insp *inspection) logsCommand(ctx context.Context) string {
	service, err := insp.service(ctx)
	if err != nil || len(service.Spec.Selector) == 0 {
		return ""
	}
	return fmt.Sprintf("kubectl --namespace %s logs --tail=100 --selector=%s", service.Namespace, labels.Set(service.Spec.Selector))
}

// lastWarning describes the latest Warning Event of a CSR. It returns "" if there is none, or if the user cannot list Events.
func (insp *inspection) lastWarning(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) string {
	events, err := insp.Kube.CoreV1().Events(metav1.NamespaceDefault).List(ctx, metav1.ListOptions{
		FieldSelector: fields.Set{"involvedObject.uid": string(csr.UID), "type": corev1.EventTypeWarning}.String(),
	})
	if err != nil || len(events.Items) == 0 {
		return ""
	}
	last := slices.MaxFunc(events.Items, func(a, b corev1.Event) int { return a.LastTimestamp.Compare(b.LastTimestamp.Time) })
	return fmt.Sprintf("; the last warning is %.500q", last.Reason+": "+last.Message)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/pager"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/pki/poddenials"
)

const (
	maxNamedPods   = 10
	maxPodFindings = 20
)

// lack is the reason why a pod has no certificate.
type lack int

// These are in the order of the report.
const (
	podDenied lack = iota
	signerUnserved
	signerStalled
	notRequested
	noBundle
	foreignWait
)

// podFault is what the pods of one finding have in common.
type podFault struct {
	lack            lack
	signer, message string
	started         bool
}

// podCertificates names the pods that cannot get a certificate, or its renewal.
func podCertificates(ctx context.Context, insp *inspection) ([]Finding, error) {
	if !insp.servesPodCertificates(ctx) {
		return nil, nil
	}
	catalog, err := insp.signerCatalog(ctx)
	if err != nil {
		return nil, err
	}
	history, err := insp.podRequests(ctx, catalog)
	if err != nil {
		return nil, err
	}
	answering := len(catalog.answering)
	faults, checked, err := insp.scanPods(ctx, history, catalog)
	if err == nil && len(faults) > 0 && len(catalog.answering) > answering {
		// A pod has shown that another program serves a signer, which also clears the pods before it.
		faults, checked, err = insp.scanPods(ctx, history, catalog)
	}
	if err == nil && len(faults) == 0 && checked > 0 {
		return []Finding{{Status: OK, Message: fmt.Sprintf("no pod lacks a certificate; checked %d with a volume for one", checked)}}, nil
	}
	return insp.describePodFaults(ctx, faults, catalog), err
}

// scanPods groups the pods by fault, and counts those with a volume for a certificate. It adds to catalog.answering.
func (insp *inspection) scanPods(
	ctx context.Context, history requestHistory, catalog signerCatalog,
) (faults map[podFault][]types.NamespacedName, checked int, err error) {
	faults = map[podFault][]types.NamespacedName{}
	err = eachItem(ctx, insp.Kube.CoreV1().Pods(metav1.NamespaceAll).List, func(pod *corev1.Pod) {
		if !poddenials.IsActive(pod) {
			return
		}
		if slices.ContainsFunc(poddenials.Sources(pod), func(s corev1.VolumeProjection) bool { return s.PodCertificate != nil }) {
			checked++
		}
		for _, source := range poddenials.Sources(pod) {
			if source.PodCertificate != nil && hasMountedVolumes(pod) {
				catalog.noteAnswer(source.PodCertificate.SignerName)
			}
		}
		for _, fault := range history.faultsOf(pod, catalog) {
			faults[fault] = append(faults[fault], types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
		}
	})
	return faults, checked, err
}

// hasMountedVolumes reports whether a pod has had its certificates. It stays Pending while it pulls images or runs init
// containers, which can outlast its requests.
func hasMountedVolumes(pod *corev1.Pod) bool {
	hasSandbox := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue
	})
	hasContainer := slices.ContainsFunc(pod.Status.InitContainerStatuses, func(s corev1.ContainerStatus) bool { return s.ImageID != "" })
	return pod.Status.Phase == corev1.PodRunning || hasSandbox || hasContainer
}

// scheduledBefore reports whether a pod had its node at a time.
func scheduledBefore(pod *corev1.Pod, t time.Time) bool {
	since := pod.CreationTimestamp // a pod that was created with its node can lack the condition
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled {
			since = c.LastTransitionTime
		}
	}
	return pod.Spec.NodeName != "" && since.Time.Before(t)
}

// eachItem visits a list page by page, so that memory use does not grow with the cluster.
func eachItem[List, Item runtime.Object](ctx context.Context, list func(context.Context, metav1.ListOptions) (List, error), visit func(Item)) error {
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		return list(ctx, options)
	})
	pages.PageBufferSize = 0
	return pages.EachListItem(ctx, metav1.ListOptions{}, func(object runtime.Object) error {
		if item, ok := object.(Item); ok {
			visit(item)
		}
		return nil
	})
}

func (insp *inspection) denialRecord() poddenials.Record {
	return poddenials.Record{Client: insp.Kube.CoreV1(), Service: insp.Service}
}

// requestHistory is what the requests and the server's record show about each pod and signer.
type requestHistory struct {
	// overdue is the time before which a wait must have begun to count.
	overdue    time.Time
	requested  sets.Set[poddenials.Key]
	waiting    sets.Set[poddenials.Key]
	denials    map[poddenials.Key]poddenials.Denial
	lastIssued map[poddenials.Key]time.Time
}

// podRequests also adds to catalog.answering.
func (insp *inspection) podRequests(ctx context.Context, catalog signerCatalog) (requestHistory, error) {
	h := requestHistory{
		overdue: time.Now().Add(insp.clockOffset - poddenials.WaitGrace), requested: sets.New[poddenials.Key](), waiting: sets.New[poddenials.Key](),
		denials: map[poddenials.Key]poddenials.Denial{}, lastIssued: map[poddenials.Key]time.Time{},
	}
	recorded, err := insp.denialRecord().Read(ctx)
	if err != nil {
		return h, err
	}
	for _, denial := range recorded {
		h.denials[denial.Key] = denial
	}
	return h, eachItem(ctx, insp.Kube.CertificatesV1().PodCertificateRequests(metav1.NamespaceAll).List, func(request *certificatesv1.PodCertificateRequest) {
		key, created := poddenials.KeyOf(request), request.CreationTimestamp.Time
		h.requested.Insert(key)
		if denial, found := poddenials.Of(request); found && created.After(h.denials[key].Time.Time) {
			h.denials[key] = denial
		}
		if poddenials.IsIssued(request) && created.After(h.lastIssued[key]) {
			h.lastIssued[key] = created
		}
		if !poddenials.IsPending(request) {
			catalog.noteAnswer(key.Signer)
		} else if created.Before(h.overdue) {
			h.waiting.Insert(key)
		}
	})
}

// faultsOf returns at most one fault for each signer that a pod names.
func (h requestHistory) faultsOf(pod *corev1.Pod, catalog signerCatalog) []podFault {
	faults := map[string]podFault{}
	started := pod.Status.Phase == corev1.PodRunning
	sources := poddenials.Sources(pod)
	for _, source := range sources {
		bundle := source.ClusterTrustBundle
		if started || bundle == nil || bundle.SignerName == nil || ptr.Deref(bundle.Optional, false) {
			continue
		}
		if signer := *bundle.SignerName; catalog.owns(signer) && !catalog.published.Has(signer) && !catalog.foreign.Has(signer) {
			faults[signer] = podFault{lack: noBundle, signer: signer}
		}
	}
	for _, source := range sources {
		if source.PodCertificate == nil {
			continue
		}
		fault := podFault{signer: source.PodCertificate.SignerName, started: started}
		key := poddenials.Key{UID: pod.UID, Signer: fault.signer}
		denial, wasDenied := h.denials[key]
		switch served := catalog.forPods.Has(fault.signer); {
		case !served && catalog.owns(fault.signer) && !catalog.answering.Has(fault.signer):
			fault.lack = signerUnserved
		case wasDenied && denial.Affects(pod, h.lastIssued[key]) && !catalog.foreign.Has(fault.signer):
			fault.lack, fault.message = podDenied, denial.Message
		case h.waiting.Has(key) && served:
			fault.lack = signerStalled
		case h.waiting.Has(key):
			fault.lack = foreignWait
		case served && !h.requested.Has(key) && scheduledBefore(pod, h.overdue) && !hasMountedVolumes(pod):
			fault.lack = notRequested
		default:
			continue
		}
		faults[fault.signer] = fault
	}
	return slices.Collect(maps.Values(faults))
}

func (insp *inspection) describePodFaults(ctx context.Context, faults map[podFault][]types.NamespacedName, catalog signerCatalog) (out []Finding) {
	sorted := slices.SortedFunc(maps.Keys(faults), func(a, b podFault) int {
		return cmp.Or(cmp.Compare(a.lack, b.lack), cmp.Compare(a.signer, b.signer), cmp.Compare(faults[a][0].String(), faults[b][0].String()))
	})
	for i, fault := range sorted {
		finding := insp.describePodFault(ctx, fault, faults[fault], catalog)
		if i == maxPodFindings {
			return append(out, Finding{Status: finding.Status, Message: fmt.Sprintf("%d more findings are omitted", len(sorted)-i)})
		}
		out = append(out, finding)
	}
	return out
}

func (insp *inspection) describePodFault(ctx context.Context, fault podFault, pods []types.NamespacedName, catalog signerCatalog) Finding {
	var names []string
	for _, pod := range pods {
		names = append(names, pod.String())
	}
	subject, waits, expires := "pods ", "they cannot start", "their certificates are not renewed, and expire"
	if len(pods) == 1 {
		subject, waits, expires = "pod ", "it cannot start", "its certificate is not renewed, and expires"
	}
	subject += joinAtMost(names, maxNamedPods)
	effect := waits
	if fault.started {
		effect = expires
	}
	describe := func(cause string) string {
		return fmt.Sprintf("signer %.253q of %s %s; %s", fault.signer, subject, cause, effect)
	}
	switch fault.lack {
	case podDenied:
		return Finding{
			Status: Problem, Message: fmt.Sprintf("signer %.253q denied %s: %q; %s", fault.signer, subject, fault.message, effect),
			Remedy: "correct the signer's rules or the workload, and then recreate each pod, because the kubelet does not ask again", Command: deletePodsCommand(pods),
		}
	case signerUnserved:
		return Finding{Status: Problem, Message: describe(catalog.whyUnserved(fault.signer)), Remedy: catalog.correction()}
	case signerStalled:
		return Finding{Status: Problem, Message: describe("has not responded"), Remedy: "check the log of Pinnace's leader", Command: insp.logsCommand(ctx)}
	case notRequested:
		return Finding{
			Status: Problem, Message: describe("has no PodCertificateRequest"),
			Remedy:  "look for the cause in the pod's Events, such as a node without the feature, a webhook's refusal or a deleted service account",
			Command: "kubectl --namespace " + pods[0].Namespace + " describe pod " + pods[0].Name,
		}
	case noBundle:
		return Finding{
			Status: Problem, Message: describe("has no ClusterTrustBundle in certificates.k8s.io"),
			Remedy: "correct signerName in the volume's clusterTrustBundle; only pod signers and those with nativeRequests publish one there",
		}
	default:
		return Finding{
			Status: Warning, Message: describe("has not responded, and is not Pinnace's"),
			Remedy: "start the program that serves it, or " + catalog.correction(),
		}
	}
}

// deletePodsCommand returns "" unless one short command covers all the pods.
func deletePodsCommand(pods []types.NamespacedName) string {
	if len(pods) > maxNamedPods {
		return ""
	}
	var names []string
	for _, pod := range pods {
		if pod.Namespace != pods[0].Namespace {
			return ""
		}
		names = append(names, pod.Name)
	}
	return "kubectl --namespace " + pods[0].Namespace + " delete pod " + strings.Join(names, " ")
}

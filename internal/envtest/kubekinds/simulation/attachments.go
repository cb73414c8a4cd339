// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/component-helpers/storage/volume"
	framework "k8s.io/kube-scheduler/framework"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// A simulated ReadWriteOnce volume is on one node at a time. With an attached disk, pods that share one start only if the scheduler
// happens to put them together, which would make a test flaky. Here it always does, as in kind, and that is reported.

const (
	claimIndex = "claim"
	// attachmentPluginName is the name of the scheduler plugin, and the key of its state.
	attachmentPluginName = "SimulatedAttachment"
)

func claimKeys(pod *corev1.Pod) (keys []string) {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			keys = append(keys, cache.NewObjectName(pod.Namespace, v.PersistentVolumeClaim.ClaimName).String())
		}
	}
	return keys
}

func indexByClaim(object any) ([]string, error) { return claimKeys(object.(*corev1.Pod)), nil }

func attachesToOneNode(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Annotations[volume.AnnStorageProvisioner] == provisioner && !isShared(claim.Spec.AccessModes)
}

// checkAttachment keeps a pod waiting while another node has its volume. That happens only if a pod names its node.
func (k *kubelet) checkAttachment(pod *corev1.Pod, claim *corev1.PersistentVolumeClaim) *obstacle {
	if !attachesToOneNode(claim) {
		return nil
	}
	key := cache.MetaObjectToName(claim).String()
	users, _ := k.pods.ByIndex(claimIndex, key) // the index exists
	shared := false
	for _, object := range users {
		other := object.(*corev1.Pod)
		switch {
		case other.UID == pod.UID, other.Spec.NodeName == "", podutil.IsPodTerminal(other):
		case other.Spec.NodeName == pod.Spec.NodeName:
			shared = shared || other.DeletionTimestamp == nil
		case other.Status.PodIP != "" || isOlder(other, pod):
			return &obstacle{reason: creating, event: "FailedAttachVolume", message: fmt.Sprintf(
				"Multi-Attach error for volume %q Volume is already used by pod(s) %s", claim.Spec.VolumeName, other.Name)}
		}
	}
	if shared && !choosesNode(pod) {
		k.Assumed.Add(assumptions.Assumption{
			Kind: assumptions.SharedVolume, Subject: "PersistentVolumeClaim " + key, Detail: "for " + assumptions.WorkloadOf(pod),
		})
	}
	return nil
}

// choosesNode reports whether a pod's own spec ties it to one node, or to the node of other pods.
func choosesNode(pod *corev1.Pod) bool {
	if !isScheduled(pod) || pod.Spec.NodeSelector[corev1.LabelHostname] != "" {
		return true
	}
	return pod.Spec.Affinity != nil && pod.Spec.Affinity.PodAffinity != nil &&
		slices.ContainsFunc(pod.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution,
			func(term corev1.PodAffinityTerm) bool { return term.TopologyKey == corev1.LabelHostname })
}

func isOlder(a, b *corev1.Pod) bool {
	return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name)) < 0
}

// attachmentPlugin makes the scheduler put a pod on the node that has its ReadWriteOnce volumes.
type attachmentPlugin struct {
	handle framework.Handle
	claims corev1listers.PersistentVolumeClaimLister
}

var (
	_ framework.PreFilterPlugin = attachmentPlugin{}
	_ framework.FilterPlugin    = attachmentPlugin{}
	_ framework.SignPlugin      = attachmentPlugin{}
)

// attachedClaims holds the keys of a pod's claims that some node has attached.
type attachedClaims []string

// Clone implements framework.StateData.
func (a attachedClaims) Clone() framework.StateData { return a }

func newAttachmentPlugin(_ context.Context, _ runtime.Object, handle framework.Handle) (framework.Plugin, error) {
	return attachmentPlugin{handle, handle.SharedInformerFactory().Core().V1().PersistentVolumeClaims().Lister()}, nil
}

// Name implements framework.Plugin.
func (attachmentPlugin) Name() string { return attachmentPluginName }

// SignPod implements framework.SignPlugin. Without it, the scheduler would reuse no result between similar pods.
func (attachmentPlugin) SignPod(context.Context, *corev1.Pod) ([]framework.SignFragment, *framework.Status) {
	return nil, nil
}

// PreFilterExtensions implements framework.PreFilterPlugin.
func (attachmentPlugin) PreFilterExtensions() framework.PreFilterExtensions { return nil }

// PreFilter implements framework.PreFilterPlugin.
func (p attachmentPlugin) PreFilter(
	_ context.Context, state framework.CycleState, pod *corev1.Pod, _ []framework.NodeInfo,
) (*framework.PreFilterResult, *framework.Status) {
	var attached attachedClaims
	for _, key := range claimKeys(pod) {
		_, name, _ := cache.SplitMetaNamespaceKey(key) // claimKeys has joined it
		claim, err := p.claims.PersistentVolumeClaims(pod.Namespace).Get(name)
		if err == nil && attachesToOneNode(claim) && p.handle.SnapshotSharedLister().StorageInfos().IsPVCUsedByPods(key) {
			attached = append(attached, key)
		}
	}
	if len(attached) == 0 {
		return nil, framework.NewStatus(framework.Skip)
	}
	state.Write(attachmentPluginName, attached)
	return nil, nil
}

// Filter implements framework.FilterPlugin.
func (attachmentPlugin) Filter(_ context.Context, state framework.CycleState, _ *corev1.Pod, node framework.NodeInfo) *framework.Status {
	attached, err := state.Read(attachmentPluginName)
	if err != nil {
		return framework.AsStatus(err)
	}
	if sets.KeySet(node.GetPVCRefCounts()).HasAll(attached.(attachedClaims)...) {
		return nil
	}
	return framework.NewStatus(framework.UnschedulableAndUnresolvable, "node(s) cannot attach a ReadWriteOnce volume that another node uses")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"
	corev1listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/storage/volume"
)

// zones ties provisioned volumes to a zone, like a cloud's disks. A volume that was provisioned without a zone gets that of
// the first pod that runs with it, because an arbitrary zone could contradict the pod's own constraints.
type zones struct {
	client  kubernetes.Interface
	nodes   corev1listers.NodeLister
	claims  corev1listers.PersistentVolumeClaimLister
	volumes corev1listers.PersistentVolumeLister
}

func newZones(p parts) zones {
	return zones{p.Client, p.core().Nodes().Lister(), p.core().PersistentVolumeClaims().Lister(), p.core().PersistentVolumes().Lister()}
}

// newController returns a controller that calls pinVolumes for a pod that changes, or whose node gets a zone.
func (z zones) newController(p parts) (controller, error) {
	r, podErr := newReconciler(p.core().Pods().Informer(), z.pinVolumes)
	lister := p.core().Pods().Lister()
	_, nodeErr := p.core().Nodes().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{UpdateFunc: func(before, after any) {
		node := after.(*corev1.Node)
		if zoneOf(node) == zoneOf(before.(*corev1.Node)) {
			return
		}
		pods, _ := lister.List(labels.Everything()) // a lister does not fail
		for _, pod := range pods {
			if pod.Spec.NodeName == node.Name {
				r.queue.Add(cache.MetaObjectToName(pod).String())
			}
		}
	}})
	return r, errors.Join(podErr, nodeErr)
}

func (z zones) pinVolumes(ctx context.Context, pod *corev1.Pod) error {
	node, err := z.nodes.Get(pod.Spec.NodeName)
	hasRun := pod.Status.Phase == corev1.PodRunning || pod.Status.Phase == corev1.PodSucceeded
	if err != nil || zoneOf(node) == "" || !hasRun {
		return nil
	}
	for _, source := range pod.Spec.Volumes {
		pv := z.volumeOf(pod.Namespace, source.PersistentVolumeClaim)
		if pv == nil || pv.Annotations[volume.AnnDynamicallyProvisioned] != provisioner ||
			pv.Spec.NodeAffinity != nil || isShared(pv.Spec.AccessModes) {
			continue
		}
		pv = pv.DeepCopy()
		pv.Spec.NodeAffinity = affinityFor(inZone(nil, zoneOf(node)))
		if _, err := z.client.CoreV1().PersistentVolumes().Update(ctx, pv, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
	return nil
}

// volumeOf returns nil unless source names a bound claim.
func (z zones) volumeOf(namespace string, source *corev1.PersistentVolumeClaimVolumeSource) *corev1.PersistentVolume {
	if source == nil {
		return nil
	}
	claim, err := z.claims.PersistentVolumeClaims(namespace).Get(source.ClaimName)
	if err != nil {
		return nil
	}
	pv, _ := z.volumes.Get(claim.Spec.VolumeName) // nil if it is not found
	return pv
}

// initialAffinity returns the affinity of a new volume, which cannot change later. It is nil if nothing limits the volume yet.
func (z zones) initialAffinity(claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) (*corev1.VolumeNodeAffinity, error) {
	terms := allowedTerms(class)
	selected := claim.Annotations[volume.AnnSelectedNode]
	if isShared(claim.Spec.AccessModes) || (selected == "" && terms == nil) {
		return affinityFor(terms), nil
	}
	node, err := z.nodes.Get(selected)
	if selected == "" {
		node, err = z.firstNode(terms)
	}
	if err != nil {
		return nil, fmt.Errorf("choosing a zone in StorageClass %s: %w", class.Name, err)
	}
	return affinityFor(inZone(terms, zoneOf(node))), nil
}

func (z zones) firstNode(terms []corev1.NodeSelectorTerm) (*corev1.Node, error) {
	nodes, _ := z.nodes.List(labels.Everything()) // a lister does not fail
	slices.SortFunc(nodes, func(a, b *corev1.Node) int { return strings.Compare(a.Name, b.Name) })
	for _, node := range nodes {
		matches, err := corev1helpers.MatchNodeSelectorTerms(node, &corev1.NodeSelector{NodeSelectorTerms: terms})
		if matches || err != nil {
			return node, err
		}
	}
	return nil, errCheckAgain
}

func allowedTerms(class *storagev1.StorageClass) (terms []corev1.NodeSelectorTerm) {
	for _, topology := range class.AllowedTopologies {
		var term corev1.NodeSelectorTerm
		for _, label := range topology.MatchLabelExpressions {
			term.MatchExpressions = append(term.MatchExpressions, labelIn(label.Key, label.Values...))
		}
		terms = append(terms, term)
	}
	return terms
}

// inZone narrows terms to a zone, unless that is empty.
func inZone(terms []corev1.NodeSelectorTerm, zone string) []corev1.NodeSelectorTerm {
	if zone == "" {
		return terms
	}
	if terms == nil {
		terms = make([]corev1.NodeSelectorTerm, 1)
	}
	for i := range terms {
		terms[i].MatchExpressions = append(terms[i].MatchExpressions, labelIn(corev1.LabelTopologyZone, zone))
	}
	return terms
}

func labelIn(key string, values ...string) corev1.NodeSelectorRequirement {
	return corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: values}
}

func affinityFor(terms []corev1.NodeSelectorTerm) *corev1.VolumeNodeAffinity {
	if terms == nil {
		return nil
	}
	return &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: terms}}
}

func zoneOf(node *corev1.Node) string { return node.Labels[corev1.LabelTopologyZone] }

// isShared is true for a network file system, which all zones can reach.
func isShared(modes []corev1.PersistentVolumeAccessMode) bool {
	return slices.Contains(modes, corev1.ReadWriteMany) || slices.Contains(modes, corev1.ReadOnlyMany)
}

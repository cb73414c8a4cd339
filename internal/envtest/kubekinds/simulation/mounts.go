// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/metadata"
	"k8s.io/component-helpers/storage/ephemeral"
	"k8s.io/kubernetes/pkg/features"
	volumeutil "k8s.io/kubernetes/pkg/volume/util"
	"k8s.io/utils/ptr"
)

// usedVolumes returns the volumes that a container mounts. The kubelet ignores the others.
func usedVolumes(pod *corev1.Pod) []corev1.Volume {
	mounts, devices, _ := volumeutil.GetPodVolumeNames(pod, false)
	return slices.DeleteFunc(slices.Clone(pod.Spec.Volumes), func(v corev1.Volume) bool { return !mounts.Has(v.Name) && !devices.Has(v.Name) })
}

func projectionsOf(volume corev1.Volume) []corev1.VolumeProjection {
	return ptr.Deref(volume.Projected, corev1.ProjectedVolumeSource{}).Sources
}

// checkVolumes covers all volumes but those of Secrets and ConfigMaps.
func (k *kubelet) checkVolumes(ctx context.Context, pod *corev1.Pod) (found *obstacle, err error) {
	for _, volume := range usedVolumes(pod) {
		switch {
		case volume.PersistentVolumeClaim != nil:
			found, err = k.checkClaim(ctx, pod, volume.Name, volume.PersistentVolumeClaim.ClaimName)
		case volume.Ephemeral != nil:
			found, err = k.checkClaim(ctx, pod, volume.Name, ephemeral.VolumeClaimName(pod, &volume))
		case volume.DownwardAPI != nil:
			found = checkDownwardAPI(pod, volume.DownwardAPI.Items)
		case volume.Image != nil:
			found = checkImage(volume.Image.Reference)
		case volume.GitRepo != nil && !utilfeature.DefaultFeatureGate.Enabled(features.GitRepoVolumeDriver):
			found = mountError("git-repo volume plugin has been disabled")
		case hasNoPlugin(volume.VolumeSource):
			found = mountError(fmt.Sprintf("failed to get Plugin from volumeSpec for volume %q err=no volume plugin matched", volume.Name))
		default:
			found, err = k.checkProjections(ctx, pod, projectionsOf(volume))
		}
		if found != nil || err != nil {
			return found, err
		}
	}
	return nil, nil
}

// hasNoPlugin reports whether Kubernetes has removed the plugin of a volume, without a migration to CSI.
func hasNoPlugin(v corev1.VolumeSource) bool {
	return v.CephFS != nil || v.Flocker != nil || v.Glusterfs != nil || v.PhotonPersistentDisk != nil ||
		v.Quobyte != nil || v.RBD != nil || v.ScaleIO != nil || v.StorageOS != nil
}

func (k *kubelet) checkClaim(ctx context.Context, pod *corev1.Pod, volume, name string) (*obstacle, error) {
	claim, err := k.Client.CoreV1().PersistentVolumeClaims(pod.Namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, err
	}
	if err != nil || claim.Status.Phase != corev1.ClaimBound {
		return mountError(fmt.Sprintf("persistentvolumeclaim %q is missing or not bound", name)), nil
	}
	mounts, devices, _ := volumeutil.GetPodVolumeNames(pod, false)
	switch mode := *claim.Spec.VolumeMode; {
	case mounts.Has(volume) && mode != corev1.PersistentVolumeFilesystem:
		return mountError(fmt.Sprintf("volume %s has volumeMode %s, but is specified in volumeMounts", volume, mode)), nil
	case devices.Has(volume) && mode != corev1.PersistentVolumeBlock:
		return mountError(fmt.Sprintf("volume %s has volumeMode %s, but is specified in volumeDevices", volume, mode)), nil
	}
	return k.checkAttachment(pod, claim), nil
}

func checkDownwardAPI(pod *corev1.Pod, files []corev1.DownwardAPIVolumeFile) *obstacle {
	for _, file := range files {
		if err := checkResourceField(pod, file.ResourceFieldRef); err != nil {
			return mountError(err.Error())
		}
	}
	return nil
}

func (k *kubelet) checkProjections(ctx context.Context, pod *corev1.Pod, sources []corev1.VolumeProjection) (found *obstacle, err error) {
	for _, source := range sources {
		if source.DownwardAPI != nil {
			found = checkDownwardAPI(pod, source.DownwardAPI.Items)
		}
		if bundle := source.ClusterTrustBundle; bundle != nil && !ptr.Deref(bundle.Optional, false) {
			found, err = k.checkTrustBundle(ctx, bundle)
		}
		if found != nil || err != nil {
			return found, err
		}
	}
	return nil, nil
}

func (k *kubelet) checkTrustBundle(ctx context.Context, source *corev1.ClusterTrustBundleProjection) (*obstacle, error) {
	var bundles metadata.ResourceInterface
	for _, version := range []string{"v1alpha1", "v1beta1", "v1"} {
		if r := (schema.GroupVersionResource{Group: certificatesv1.GroupName, Version: version, Resource: "clustertrustbundles"}); k.Serves(r) {
			bundles = k.Metadata.Resource(r)
		}
	}
	if bundles == nil {
		return mountError("the cluster serves no ClusterTrustBundles"), nil
	}
	if source.Name != nil {
		_, err := bundles.Get(ctx, *source.Name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return mountError("while getting ClusterTrustBundle: " + err.Error()), nil
		}
		return nil, err
	}
	unmatched := mountError("combination of signerName and labelSelector matched zero ClusterTrustBundles")
	if source.LabelSelector == nil { // matches nothing
		return unmatched, nil
	}
	selector, err := metav1.LabelSelectorAsSelector(source.LabelSelector)
	if err != nil {
		return nil, err
	}
	list, err := bundles.List(ctx, metav1.ListOptions{
		LabelSelector: selector.String(), FieldSelector: fields.OneTermEqualSelector("spec.signerName", *source.SignerName).String(),
	})
	if err != nil || len(list.Items) > 0 {
		return nil, err
	}
	return unmatched, nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"sync"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/storage/volume"
	storageutil "k8s.io/kubernetes/pkg/apis/storage/util"
)

// provisioner is the only one that gets volumes, so that a test can run its own for other classes.
const provisioner = "simulation.pinnace.dev"

func (c Cluster) createStorageClass(ctx context.Context) error {
	const name = "standard" // as in kind
	classes := c.Client.StorageV1().StorageClasses()
	_, err := classes.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		_, err = classes.Create(ctx, &storagev1.StorageClass{
			Name: name, Annotations: map[string]string{storageutil.IsDefaultStorageClassAnnotation: "true"},
			Provisioner: provisioner,
		}, metav1.CreateOptions{})
	}
	return err
}

// newProvisioner stands in for a CSI driver.
func newProvisioner(_ context.Context, p parts) (controller, error) {
	z := newZones(p)
	claims, claimErr := newReconciler(p.core().PersistentVolumeClaims().Informer(),
		func(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
			return p.provision(ctx, claim, z)
		})
	pods, podErr := z.newController(p)
	volumes, volumeErr := newReconciler(p.core().PersistentVolumes().Informer(), p.reclaim)
	return runFunc(func(ctx context.Context) {
		var running sync.WaitGroup
		running.Go(func() { claims.Run(ctx, workers) })
		running.Go(func() { pods.Run(ctx, workers) })
		volumes.Run(ctx, workers)
		running.Wait()
	}), errors.Join(claimErr, podErr, volumeErr)
}

func (c Cluster) provision(ctx context.Context, claim *corev1.PersistentVolumeClaim, z zones) error {
	// A driver refuses a claim that selects among existing volumes.
	if claim.Annotations[volume.AnnStorageProvisioner] != provisioner || claim.Spec.VolumeName != "" || claim.Spec.Selector != nil {
		return nil
	}
	class, err := c.Client.StorageV1().StorageClasses().Get(ctx, volume.GetPersistentVolumeClaimClass(claim), metav1.GetOptions{})
	if err != nil {
		return err
	}
	affinity, err := z.initialAffinity(claim, class)
	if err != nil {
		return err
	}
	name := "pvc-" + string(claim.UID)
	_, err = c.Client.CoreV1().PersistentVolumes().Create(ctx, &corev1.PersistentVolume{
		Name: name, Annotations: map[string]string{volume.AnnDynamicallyProvisioned: provisioner},
		Spec: corev1.PersistentVolumeSpec{
			Capacity:                      corev1.ResourceList{corev1.ResourceStorage: *claim.Spec.Resources.Requests.Storage()},
			AccessModes:                   claim.Spec.AccessModes,
			VolumeMode:                    claim.Spec.VolumeMode,
			NodeAffinity:                  affinity,
			StorageClassName:              class.Name,
			PersistentVolumeReclaimPolicy: *class.ReclaimPolicy,
			ClaimRef: &corev1.ObjectReference{
				APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID,
			},
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: provisioner, VolumeHandle: name}},
		},
	}, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

func (c Cluster) reclaim(ctx context.Context, pv *corev1.PersistentVolume) error {
	if pv.Annotations[volume.AnnDynamicallyProvisioned] != provisioner || pv.DeletionTimestamp != nil ||
		pv.Status.Phase != corev1.VolumeReleased || pv.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimDelete {
		return nil
	}
	return c.Client.CoreV1().PersistentVolumes().Delete(ctx, pv.Name, *metav1.NewRVDeletionPrecondition(pv.ResourceVersion))
}

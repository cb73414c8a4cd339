// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 has the apply configurations of apps.pinnace.dev/v1.
package v1

import (
	appsv1 "k8s.io/api/apps/v1"
	nativeapply "k8s.io/client-go/applyconfigurations/apps/v1"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
	"github.com/pinnace-io/pinnace/client/internal/apiversion"
)

// ExtractDaemonSet returns the fields that fieldManager has applied, for changing and applying them again.
func ExtractDaemonSet(daemonSet *pinnaceappsv1.DaemonSet, fieldManager string) (*DaemonSetApplyConfiguration, error) {
	return ExtractDaemonSetFrom(daemonSet, fieldManager, "")
}

// ExtractDaemonSetStatus is ExtractDaemonSet for the status subresource.
func ExtractDaemonSetStatus(daemonSet *pinnaceappsv1.DaemonSet, fieldManager string) (*DaemonSetApplyConfiguration, error) {
	return ExtractDaemonSetFrom(daemonSet, fieldManager, "status")
}

// ExtractDaemonSetFrom is ExtractDaemonSet for any subresource.
func ExtractDaemonSetFrom(daemonSet *pinnaceappsv1.DaemonSet, fieldManager, subresource string) (*DaemonSetApplyConfiguration, error) {
	native, err := nativeapply.ExtractDaemonSetFrom((*appsv1.DaemonSet)(daemonSet), fieldManager, subresource)
	if err != nil {
		return nil, err
	}
	extracted := (*DaemonSetApplyConfiguration)(native)
	return extracted.WithAPIVersion(apiversion.Of(daemonSet.TypeMeta, daemonSet.ManagedFields, pinnaceappsv1.SchemeGroupVersion)), nil
}

// ExtractControllerRevision returns the fields that fieldManager has applied, for changing and applying them again.
func ExtractControllerRevision(revision *pinnaceappsv1.ControllerRevision, fieldManager string) (*ControllerRevisionApplyConfiguration, error) {
	return ExtractControllerRevisionFrom(revision, fieldManager, "")
}

// ExtractControllerRevisionFrom is ExtractControllerRevision for any subresource.
func ExtractControllerRevisionFrom(revision *pinnaceappsv1.ControllerRevision, fieldManager, subresource string) (*ControllerRevisionApplyConfiguration, error) {
	native, err := nativeapply.ExtractControllerRevisionFrom((*appsv1.ControllerRevision)(revision), fieldManager, subresource)
	if err != nil {
		return nil, err
	}
	extracted := (*ControllerRevisionApplyConfiguration)(native)
	return extracted.WithAPIVersion(apiversion.Of(revision.TypeMeta, revision.ManagedFields, pinnaceappsv1.SchemeGroupVersion)), nil
}

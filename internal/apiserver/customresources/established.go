// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"context"
	"time"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// The upstream handler delays the creation of a custom resource by establishDelay if its CRD was established less than that long
// ago, so that other replicas can catch up. It has no setting for a single replica. So the informer's copy of each CRD gets an
// earlier transition time, and admission restores the real time when a controller writes that copy back.
const establishDelay = 2 * time.Second

func backdateEstablished(crd *apiextensionsv1.CustomResourceDefinition) {
	if established := apihelpers.FindCRDCondition(crd, apiextensionsv1.Established); established != nil && !established.LastTransitionTime.IsZero() {
		established.LastTransitionTime.Time = established.LastTransitionTime.Add(-establishDelay)
	}
}

// establishedTimeRestorer is the admission plugin that undoes backdateEstablished.
type establishedTimeRestorer struct{}

// Handles implements admission.Interface.
func (establishedTimeRestorer) Handles(operation admission.Operation) bool {
	return operation == admission.Update
}

// Admit implements admission.MutationInterface.
func (establishedTimeRestorer) Admit(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	crd, isCRD := a.GetObject().(*apiextensions.CustomResourceDefinition)
	old, hasOld := a.GetOldObject().(*apiextensions.CustomResourceDefinition)
	if !isCRD || !hasOld || !requestctx.IsServerUser(a.GetUserInfo()) {
		return nil
	}
	written, stored := apiextensions.FindCRDCondition(crd, apiextensions.Established), apiextensions.FindCRDCondition(old, apiextensions.Established)
	if written != nil && stored != nil && stored.LastTransitionTime.Sub(written.LastTransitionTime.Time) == establishDelay {
		written.LastTransitionTime = stored.LastTransitionTime
	}
	return nil
}

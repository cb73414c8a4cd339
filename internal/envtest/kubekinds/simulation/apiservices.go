// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration/v1/helper"
	aggregatorinformers "k8s.io/kube-aggregator/pkg/client/informers/externalversions/apiregistration/v1"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// newAPIServiceController makes an APIService available while a ready pod is behind its Service. Its group is neither proxied
// nor listed, so it cannot block discovery or the deletion of a namespace. kube-aggregator's controller would call the pod.
func newAPIServiceController(_ context.Context, p parts) (controller, error) {
	if p.APIServices == nil {
		return idle{}, nil
	}
	informer := p.factory.InformerFor(&apiregistrationv1.APIService{}, func(kubernetes.Interface, time.Duration) cache.SharedIndexInformer {
		return aggregatorinformers.NewAPIServiceInformer(p.APIServices, 0, nil)
	})
	p.Assumed.BeforeList(p.checkAPIServices)
	return newReconciler(informer, p.syncAPIService)
}

func (c Cluster) syncAPIService(ctx context.Context, apiService *apiregistrationv1.APIService) error {
	if apiService.Spec.Service == nil {
		return nil
	}
	wanted, err := c.availability(ctx, apiService)
	if wanted == nil {
		return cmp.Or(err, errCheckAgain)
	}
	current := helper.GetAPIServiceConditionByType(apiService, apiregistrationv1.Available)
	if current == nil || current.Reason != wanted.Reason || current.Message != wanted.Message {
		apiService = apiService.DeepCopy()
		helper.SetAPIServiceCondition(apiService, *wanted)
		_, err = c.APIServices.ApiregistrationV1().APIServices().UpdateStatus(ctx, apiService, metav1.UpdateOptions{})
	}
	return cmp.Or(err, errCheckAgain)
}

// availability returns the Available condition of an APIService that has a Service, or nil if the Service is not simulated.
func (c Cluster) availability(ctx context.Context, apiService *apiregistrationv1.APIService) (*apiregistrationv1.APIServiceCondition, error) {
	service := apiService.Spec.Service
	condition := &apiregistrationv1.APIServiceCondition{Type: apiregistrationv1.Available, LastTransitionTime: metav1.Now()}
	err := CheckBackend(ctx, c.Client, service.Namespace, service.Name, ptr.Deref(service.Port, 443))
	if missing, ok := errors.AsType[*BackendError](err); ok {
		condition.Status = apiregistrationv1.ConditionFalse
		condition.Reason = missing.Reason
		condition.Message = missing.Message
		return condition, nil
	}
	if errors.Is(err, ErrLocalService) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	c.Assumed.Add(assumptions.Assumption{
		Kind: assumptions.APIService, Subject: apiService.Name, Detail: fmt.Sprintf("Service %s/%s", service.Namespace, service.Name),
	})
	condition.Status = apiregistrationv1.ConditionTrue
	condition.Reason = "Passed"
	condition.Message = "assumed, because a ready pod is behind the Service; this test cluster does not serve the group"
	return condition, nil
}

func (c Cluster) checkAPIServices(ctx context.Context) error {
	list, err := c.APIServices.ApiregistrationV1().APIServices().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, apiService := range list.Items {
		if apiService.Spec.Service == nil {
			continue
		}
		if _, err := c.availability(ctx, &apiService); err != nil {
			return err
		}
	}
	return nil
}

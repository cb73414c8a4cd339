// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	corev1 "k8s.io/api/core/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	corelisters "k8s.io/client-go/listers/core/v1"
)

// copyingServiceInformer is for the controller of the kubernetes Service, which modifies the object that it gets from the lister.
// Other controllers read the same cache.
type copyingServiceInformer struct{ coreinformers.ServiceInformer }

func (i copyingServiceInformer) Lister() corelisters.ServiceLister {
	return copyingServiceLister{i.ServiceInformer.Lister()}
}

type copyingServiceLister struct{ corelisters.ServiceLister }

func (l copyingServiceLister) Services(namespace string) corelisters.ServiceNamespaceLister {
	return copyingServiceNamespaceLister{l.ServiceLister.Services(namespace)}
}

type copyingServiceNamespaceLister struct {
	corelisters.ServiceNamespaceLister
}

func (l copyingServiceNamespaceLister) Get(name string) (*corev1.Service, error) {
	service, err := l.ServiceNamespaceLister.Get(name)
	return service.DeepCopy(), err
}

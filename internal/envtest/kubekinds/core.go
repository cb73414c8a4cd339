// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"
	"maps"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/features"
	kubeletclient "k8s.io/kubernetes/pkg/kubelet/client"
	"k8s.io/kubernetes/pkg/registry/core/componentstatus"
	endpointstore "k8s.io/kubernetes/pkg/registry/core/endpoint/storage"
	limitrangestore "k8s.io/kubernetes/pkg/registry/core/limitrange/storage"
	nodestore "k8s.io/kubernetes/pkg/registry/core/node/storage"
	persistentvolumestore "k8s.io/kubernetes/pkg/registry/core/persistentvolume/storage"
	persistentvolumeclaimstore "k8s.io/kubernetes/pkg/registry/core/persistentvolumeclaim/storage"
	"k8s.io/kubernetes/pkg/registry/core/pod"
	podstore "k8s.io/kubernetes/pkg/registry/core/pod/storage"
	podtemplatestore "k8s.io/kubernetes/pkg/registry/core/podtemplate/storage"
	replicationcontrollerstore "k8s.io/kubernetes/pkg/registry/core/replicationcontroller/storage"
	resourcequotastore "k8s.io/kubernetes/pkg/registry/core/resourcequota/storage"
	"k8s.io/kubernetes/pkg/registry/core/service/ipallocator"
	servicestore "k8s.io/kubernetes/pkg/registry/core/service/storage"
	serviceaccountstore "k8s.io/kubernetes/pkg/registry/core/serviceaccount/storage"
	"k8s.io/kubernetes/pkg/serviceaccount"
	netutils "k8s.io/utils/net"
)

type endpoints = map[string]rest.Storage

// openCore replaces upstream's provider, whose port allocator dials etcd. Embedded etcd has no client port.
func (k *kinds) openCore(_ serverstorage.APIResourceConfigSource, o generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	group, all := newGroup(corev1.GroupName)
	// kube-apiserver probes fixed local ports for the other components, which a test server does not have.
	all["componentstatuses"] = componentstatus.NewStorage(func() map[string]componentstatus.Server { return nil })
	for _, open := range []func(generic.RESTOptionsGetter) (endpoints, error){
		plain("endpoints", endpointstore.NewREST),
		plain("limitranges", limitrangestore.NewREST),
		plain("podtemplates", podtemplatestore.NewREST),
		withStatus("persistentvolumes", persistentvolumestore.NewREST),
		withStatus("persistentvolumeclaims", persistentvolumeclaimstore.NewREST),
		withStatus("resourcequotas", resourcequotastore.NewREST),
		openReplicationControllers, openNodes, k.openPods, k.openServices,
		func(o generic.RESTOptionsGetter) (endpoints, error) {
			return k.openServiceAccounts(o, all["pods"].(rest.Getter), all["nodes"].(rest.Getter))
		},
	} {
		opened, err := open(o)
		if err != nil {
			return group, err
		}
		maps.Copy(all, opened)
	}
	return group, nil
}

func plain[R rest.Storage](name string, open func(generic.RESTOptionsGetter) (R, error)) func(generic.RESTOptionsGetter) (endpoints, error) {
	return func(o generic.RESTOptionsGetter) (endpoints, error) {
		resource, err := open(o)
		return endpoints{name: resource}, err
	}
}

func withStatus[R, S rest.Storage](name string, open func(generic.RESTOptionsGetter) (R, S, error)) func(generic.RESTOptionsGetter) (endpoints, error) {
	return func(o generic.RESTOptionsGetter) (endpoints, error) {
		resource, status, err := open(o)
		return endpoints{name: resource, name + "/status": status}, err
	}
}

func openReplicationControllers(o generic.RESTOptionsGetter) (endpoints, error) {
	s, err := replicationcontrollerstore.NewStorage(o)
	return endpoints{
		"replicationcontrollers": s.Controller, "replicationcontrollers/status": s.Status, "replicationcontrollers/scale": s.Scale,
	}, err
}

func openNodes(o generic.RESTOptionsGetter) (endpoints, error) {
	s, err := nodestore.NewStorage(o, kubeletclient.KubeletClientConfig{}, nil)
	if err != nil {
		return nil, err
	}
	return endpoints{"nodes": s.Node, "nodes/status": s.Status, "nodes/proxy": noKubelet{s.Proxy}}, nil
}

func (k *kinds) openPods(o generic.RESTOptionsGetter) (endpoints, error) {
	s, err := podstore.NewStorage(o, noKubelet{}, nil, k.client.PolicyV1(), k.Generic.Authorization.Authorizer)
	if err != nil {
		return nil, err
	}
	all := endpoints{
		"pods": s.Pod, "pods/status": s.Status, "pods/binding": s.Binding, "bindings": s.LegacyBinding,
		"pods/eviction":            s.Eviction,
		"pods/ephemeralcontainers": newPodSubresource(s.Pod, pod.EphemeralContainersStrategy),
		"pods/log":                 s.Log, "pods/attach": noKubelet{s.Attach}, "pods/exec": noKubelet{s.Exec},
		"pods/portforward": noKubelet{s.PortForward}, "pods/proxy": noKubelet{s.Proxy},
	}
	if utilfeature.DefaultFeatureGate.Enabled(features.InPlacePodVerticalScaling) {
		all["pods/resize"] = newPodSubresource(s.Pod, pod.ResizeStrategy)
	}
	return all, nil
}

// openServices stores allocated addresses as IPAddress objects. Ports are in memory; see restoreNodePorts.
func (k *kinds) openServices(o generic.RESTOptionsGetter) (endpoints, error) {
	allocators, informers := map[core.IPFamily]ipallocator.Interface{}, k.Informers.Networking().V1()
	for _, cidr := range k.serviceRanges {
		allocator, err := ipallocator.NewMetaAllocator(
			k.client.NetworkingV1(), informers.ServiceCIDRs(), informers.IPAddresses(), netutils.IsIPv6CIDR(cidr), nil)
		if err != nil {
			return nil, err
		}
		k.addresses, allocators[allocator.IPFamily()] = append(k.addresses, allocator), allocator
	}
	services, status, proxy, err := servicestore.NewREST(o, k.addresses[0].IPFamily(), allocators, k.nodePorts, nil, nil, nil)
	return endpoints{"services": services, "services/status": status, "services/proxy": noKubelet{proxy}}, err
}

func (k *kinds) openServiceAccounts(o generic.RESTOptionsGetter, pods, nodes rest.Getter) (endpoints, error) {
	webhooks := k.client.AdmissionregistrationV1()
	s, err := serviceaccountstore.NewREST(o, k.tokens, k.Audiences, k.Generic.Authorization.Authorizer, k.options.maxTokenExpiration,
		pods, secretGetter{k.client}, nodes, webhooks.ValidatingWebhookConfigurations(), webhooks.MutatingWebhookConfigurations(),
		k.options.extendTokenExpiration, serviceaccount.ExpirationExtensionSeconds*time.Second)
	if err != nil {
		return nil, err
	}
	return endpoints{"serviceaccounts": s, "serviceaccounts/token": s.Token}, nil
}

type connecter interface {
	rest.Storage
	rest.Connecter
}

// noKubelet refuses what kube-apiserver would pass on to a node or a pod. Admission still runs first.
type noKubelet struct{ connecter }

func errNoKubelet() error {
	return apierrors.NewBadRequest("this test server has no kubelet and runs no containers, so it cannot serve logs, exec, attach, port-forward or proxy")
}

func (noKubelet) Connect(context.Context, string, runtime.Object, rest.Responder) (http.Handler, error) {
	return nil, errNoKubelet()
}

func (noKubelet) GetConnectionInfo(context.Context, types.NodeName) (*kubeletclient.ConnectionInfo, error) {
	return nil, errNoKubelet()
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package unserved

import (
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
)

const (
	useTestServer = `"pinnace test-cluster" serves it, and package envtest/allkinds adds it to a test server`
	useFlag       = "start the server with --enable-custom-resources"
)

type kind struct {
	name, remedy    string
	listedByKubectl bool
}

// missingKinds returns the resources that kube-apiserver serves by default, and this server does not.
func (c Config) missingKinds() map[schema.GroupVersionResource]kind {
	missing := stableKinds()
	core, webhooks := corev1.SchemeGroupVersion, admissionregistrationv1.SchemeGroupVersion
	aggregation := schema.GroupVersion{Group: "apiregistration.k8s.io", Version: "v1"}
	missing[core.WithResource("pods")] = kind{name: "Pod", remedy: useTestServer, listedByKubectl: true}
	missing[core.WithResource("serviceaccounts/token")] = kind{name: "TokenRequest", remedy: useTestServer}
	missing[aggregation.WithResource("apiservices")] = kind{name: "APIService", remedy: useTestServer}
	missing[webhooks.WithResource("mutatingwebhookconfigurations")] = kind{name: "MutatingWebhookConfiguration", remedy: useFlag}
	missing[webhooks.WithResource("validatingwebhookconfigurations")] = kind{name: "ValidatingWebhookConfiguration", remedy: useFlag}
	if !c.CustomResources {
		missing[customkinds.DefinitionResource()] = kind{name: "CustomResourceDefinition", remedy: useFlag, listedByKubectl: true}
	}
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			delete(missing, group.As.WithResource(resource.Plural))
		}
	}
	return missing
}

// stableKinds returns the kinds of client-go that have a list, without those of alpha and beta versions.
func stableKinds() map[schema.GroupVersionResource]kind {
	// client-go's own scheme is not safe to read, because tests add their types to it.
	builtin := runtime.NewScheme()
	utilruntime.Must(clientscheme.AddToScheme(builtin))
	kinds := map[schema.GroupVersionResource]kind{}
	for list, goType := range builtin.AllKnownTypes() {
		name, isList := strings.CutSuffix(list.Kind, "List")
		isStable := !strings.Contains(list.Version, "alpha") && !strings.Contains(list.Version, "beta")
		if isList && isStable && name != "" && strings.HasPrefix(goType.PkgPath(), "k8s.io/api/") {
			resource, _ := meta.UnsafeGuessKindToResource(list.GroupVersion().WithKind(name))
			kinds[resource] = kind{name: name, remedy: useTestServer}
		}
	}
	return kinds
}

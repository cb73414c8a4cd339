// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
)

const (
	writes          = 2000
	writesPerObject = 4
)

// work acts like the tests of an operator. It lists each custom kind, and then writes one object at a time: half of them
// custom resources, and the others Deployments and ConfigMaps.
func work(ctx context.Context, config *rest.Config, crds []*apiextensionsv1.CustomResourceDefinition) error {
	config = rest.CopyConfig(config)
	config.QPS = -1
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return err
	}
	for _, crd := range crds {
		version, err := apihelpers.GetCRDStorageVersion(crd)
		if err != nil {
			return err
		}
		resource := schema.GroupVersionResource{Group: crd.Spec.Group, Version: version, Resource: crd.Spec.Names.Plural}
		if _, err := client.Resource(resource).List(ctx, metav1.ListOptions{}); err != nil {
			return fmt.Errorf("listing %s: %w", crd.Name, err)
		}
	}
	samples := []struct{ resource, manifest string }{
		{"httproutes", `{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute,
			spec: {parentRefs: [{name: a}], rules: [{backendRefs: [{name: a, port: 80}]}]}}`},
		{"gateways", `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway,
			spec: {gatewayClassName: a, listeners: [{name: a, port: 80, protocol: HTTP}]}}`},
		{"deployments", `{apiVersion: apps/v1, kind: Deployment, spec: {selector: {matchLabels: {app: a}},
			template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: a}]}}}}`},
		{"configmaps", `{apiVersion: v1, kind: ConfigMap, data: {key: value}}`},
	}
	for i := range writes / writesPerObject {
		sample, object := samples[i%len(samples)], &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(sample.manifest), &object.Object); err != nil {
			return err
		}
		object.SetName(fmt.Sprint("object-", i))
		resource := object.GroupVersionKind().GroupVersion().WithResource(sample.resource)
		if err := writeObject(ctx, client.Resource(resource).Namespace(metav1.NamespaceDefault), object); err != nil {
			return err
		}
	}
	return nil
}

func writeObject(ctx context.Context, client dynamic.ResourceInterface, object *unstructured.Unstructured) error {
	object, err := client.Create(ctx, object, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	object.SetLabels(map[string]string{"step": "updated"})
	if _, err := client.Update(ctx, object, metav1.UpdateOptions{}); err != nil {
		return err
	}
	patch := []byte(`{"metadata":{"labels":{"step":"patched"}}}`)
	if _, err := client.Patch(ctx, object.GetName(), types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return err
	}
	return client.Delete(ctx, object.GetName(), metav1.DeleteOptions{})
}

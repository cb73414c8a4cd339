// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcertificate

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/cert"
)

// apiService holds the fields of an existing APIService. version is its resourceVersion, or empty if it could not be
// read.
type apiService struct {
	name, version string
	bundle        []byte
}

func bundles(services []apiService) [][]byte {
	var out [][]byte
	for _, service := range services {
		out = append(out, service.bundle)
	}
	return out
}

func (c *Controller) apiServices() dynamic.ResourceInterface {
	return c.config.Dynamic.Resource(schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"})
}

// getAPIServices reads the APIServices. Problems are logged rather than returned, because they must not prevent serving.
func (c *Controller) getAPIServices(ctx context.Context) []apiService {
	var out []apiService
	for _, name := range c.config.APIServices {
		object, err := c.apiServices().Get(ctx, name, metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err):
			c.reportAPIService(ctx, name, fmt.Errorf("kube-apiserver cannot route requests to this server: create the APIService without a caBundle, which Pinnace injects: %w", err))
		case apierrors.IsForbidden(err) && slices.Contains(c.config.Optional, name):
			c.report(ctx, "APIService "+name, fmt.Errorf("clients cannot reach this API group: apply this release's manifests: %w", err))
		case err != nil:
			c.reportAPIService(ctx, name, err)
			out = append(out, apiService{name: name})
		case !c.refersToService(object):
			c.reportAPIService(ctx, name, errors.New("spec.service does not refer to this server's Service: kube-apiserver routes requests elsewhere, and the caBundle is not updated"))
		default:
			encoded, _, _ := unstructured.NestedString(object.Object, "spec", "caBundle")
			// kube-apiserver has already validated the base64 encoding.
			bundle, _ := base64.StdEncoding.DecodeString(encoded)
			out = append(out, apiService{name: name, version: object.GetResourceVersion(), bundle: bundle})
		}
	}
	return out
}

// refersToService reports whether an APIService refers to this server's Service. spec.service is empty if kube-apiserver
// serves the group itself.
func (c *Controller) refersToService(object *unstructured.Unstructured) bool {
	namespace, _, _ := unstructured.NestedString(object.Object, "spec", "service", "namespace")
	name, _, _ := unstructured.NestedString(object.Object, "spec", "service", "name")
	return namespace == c.config.Namespace && name == c.config.Service
}

// publish updates the caBundle of each APIService that does not have the current CAs.
func (c *Controller) publish(ctx context.Context, services []apiService) error {
	bundle := c.state.Bundle()
	for _, service := range services {
		if service.version == "" {
			continue
		}
		if !certificatesIn(service.bundle).Equal(certificatesIn(bundle)) {
			patch, err := json.Marshal(map[string]any{
				"metadata": map[string]any{"resourceVersion": service.version},
				"spec":     map[string]any{"caBundle": bundle},
			})
			if err != nil {
				return err
			}
			_, err = c.apiServices().Patch(ctx, service.name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: fieldManager})
			if apierrors.IsConflict(err) {
				return fmt.Errorf("writing the caBundle of the APIService %s: %w: %w", service.name, errConflict, err)
			}
			if err != nil {
				c.reportAPIService(ctx, service.name, err)
				continue
			}
		}
		c.reportAPIService(ctx, service.name, nil)
	}
	return nil
}

// certificatesIn returns the certificates of a bundle as a set, because replicas that use another Secret write them in
// a different order.
func certificatesIn(bundle []byte) sets.Set[string] {
	found := sets.New[string]()
	// An invalid bundle is treated as empty.
	certificates, _ := cert.ParseCertsPEM(bundle)
	for _, certificate := range certificates {
		found.Insert(string(certificate.Raw))
	}
	return found
}

func (c *Controller) reportAPIService(ctx context.Context, service string, err error) {
	if apierrors.IsForbidden(err) {
		err = fmt.Errorf("cannot update caBundle: grant get and patch on the APIService: %w", err)
	}
	c.report(ctx, "APIService "+service, err)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/cert"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
)

func bundles(services []apiregistrationv1.APIService) [][]byte {
	var out [][]byte
	for _, service := range services {
		out = append(out, service.Spec.CABundle)
	}
	return out
}

func (c *Controller) apiServices() dynamic.ResourceInterface {
	return c.config.Dynamic.Resource(schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"})
}

// getAPIServices reads the APIServices. It logs errors instead of returning them, because they must not prevent serving. If an
// APIService cannot be read, the result contains a placeholder with only its name. The placeholder has no caBundle, so it appears
// not to trust the next CA, which blocks CA rotation.
func (c *Controller) getAPIServices(ctx context.Context) []apiregistrationv1.APIService {
	c.unregistered = false
	var out []apiregistrationv1.APIService
	for _, name := range c.config.APIServices {
		var service apiregistrationv1.APIService
		object, err := c.apiServices().Get(ctx, name, metav1.GetOptions{})
		if err == nil {
			err = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &service)
		}
		switch {
		case apierrors.IsNotFound(err) && c.config.Clock.Since(c.created) < registrationPeriod:
			c.unregistered = true
		case apierrors.IsNotFound(err):
			c.reportAPIService(ctx, name, fmt.Errorf("kube-apiserver cannot route requests to this server: create the APIService without a caBundle, which Pinnace injects: %w", err))
		case err != nil:
			c.reportAPIService(ctx, name, err)
			out = append(out, apiregistrationv1.APIService{Name: name})
		case !c.refersToService(service.Spec.Service):
			c.reportAPIService(ctx, name, errors.New("spec.service does not refer to this server's Service: kube-apiserver routes requests elsewhere, and the caBundle is not updated"))
		default:
			out = append(out, service)
		}
	}
	return out
}

// refersToService reports whether an APIService refers to this server's Service. spec.service is empty if kube-apiserver
// serves the group itself.
func (c *Controller) refersToService(service *apiregistrationv1.ServiceReference) bool {
	return service != nil && service.Namespace == c.config.Namespace && service.Name == c.config.Service
}

// publish updates the caBundle of each APIService that does not have the current CAs.
func (c *Controller) publish(ctx context.Context, services []apiregistrationv1.APIService) error {
	bundle := c.state.Bundle()
	for _, service := range services {
		if service.ResourceVersion == "" {
			continue
		}
		if !certificatesIn(service.Spec.CABundle).Equal(certificatesIn(bundle)) {
			patch, err := json.Marshal(map[string]any{
				"metadata": map[string]any{"resourceVersion": service.ResourceVersion},
				"spec":     map[string]any{"caBundle": bundle},
			})
			if err != nil {
				return err
			}
			_, err = c.apiServices().Patch(ctx, service.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: fieldManager})
			if apierrors.IsConflict(err) {
				return fmt.Errorf("writing the caBundle of the APIService %s: %w: %w", service.Name, errConflict, err)
			}
			if err != nil {
				c.reportAPIService(ctx, service.Name, err)
				continue
			}
		}
		c.reportAPIService(ctx, service.Name, nil)
	}
	return nil
}

// certificatesIn returns the certificates of a CA bundle as a set. Order is ignored, because replicas that use a different Secret
// write the same certificates in a different order.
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

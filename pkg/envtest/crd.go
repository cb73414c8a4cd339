// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
)

// CRDInstallOptions selects the CustomResourceDefinitions that Start installs. The fields are those of controller-runtime's envtest.
type CRDInstallOptions struct {
	// Scheme determines which CRDs get a conversion webhook. It defaults to Environment.Scheme.
	Scheme *runtime.Scheme
	// Paths are files, or directories of .yaml, .yml and .json files. Subdirectories are not read, and other kinds are skipped.
	Paths []string
	// CRDs are installed in addition to those in Paths. If two have the same name, the last one in Paths is used.
	CRDs []*apiextensionsv1.CustomResourceDefinition
	// ErrorIfPathMissing makes a path that does not exist an error, instead of a warning.
	ErrorIfPathMissing bool
	// MaxTime limits the wait for the CRDs to be served or deleted. By default, only StartTimeout and StopTimeout apply.
	MaxTime time.Duration
	// PollInterval is the time between checks during that wait. It defaults to 5 ms.
	PollInterval time.Duration
	// CleanUpAfterUse makes Stop delete the CRDs and their objects. It matters only if the data outlives the server.
	CleanUpAfterUse bool
	// WebhookOptions is set by Start to Environment.WebhookInstallOptions.
	WebhookOptions WebhookInstallOptions
}

// loadCRDs sets e.CRDs to copies of all CRDs to install, with their conversion directed to the local webhook server.
func (e *Environment) loadCRDs(ctx context.Context) error {
	o := &e.CRDInstallOptions
	o.Scheme = cmp.Or(o.Scheme, e.Scheme, clientscheme.Scheme)
	o.WebhookOptions = e.WebhookInstallOptions
	var crds []*apiextensionsv1.CustomResourceDefinition
	for _, crd := range slices.Concat(o.CRDs, e.CRDs) {
		if crd == nil {
			return errors.New("CRDs contains nil")
		}
		crds = append(crds, crd.DeepCopy())
	}
	manifests, err := manifestReader{
		version: apiextensionsv1.SchemeGroupVersion, kinds: []string{"CustomResourceDefinition"},
		ignoreMissing: !e.ErrorIfCRDPathMissing && !o.ErrorIfPathMissing,
	}.read(ctx, slices.Concat(o.Paths, e.CRDDirectoryPaths))
	if err != nil {
		return err
	}
	for _, m := range manifests {
		crd := &apiextensionsv1.CustomResourceDefinition{}
		err := m.decode(crd)
		switch {
		case crd.Spec.Group == "" && crd.Spec.Names.Kind == "":
			klog.FromContext(ctx).Error(err, "Skipping a CustomResourceDefinition without group and kind, such as a kustomize patch", "source", m.source)
		case err != nil:
			return err
		default:
			crds = append(crds, crd)
		}
	}
	e.CRDs = lastOfEachName(ctx, crds)
	for _, crd := range e.CRDs {
		o.setConversion(ctx, crd)
	}
	return nil
}

func (o *CRDInstallOptions) setConversion(ctx context.Context, crd *apiextensionsv1.CustomResourceDefinition) {
	convertible, partly := isConvertible(o.Scheme, schema.GroupKind{Group: crd.Spec.Group, Kind: crd.Spec.Names.Kind})
	if convertible || o.WebhookOptions.IgnoreSchemeConvertible {
		crd.Spec.Conversion = &apiextensionsv1.CustomResourceConversion{
			Strategy: apiextensionsv1.WebhookConverter,
			Webhook: &apiextensionsv1.WebhookConversion{
				ConversionReviewVersions: []string{"v1", "v1beta1"},
				ClientConfig:             &apiextensionsv1.WebhookClientConfig{URL: o.WebhookOptions.url("/convert"), CABundle: o.WebhookOptions.LocalServingCAData},
			},
		}
		return
	}
	if partly || (crd.Spec.Conversion != nil && crd.Spec.Conversion.Strategy == apiextensionsv1.WebhookConverter) {
		klog.FromContext(ctx).Error(nil, "Installing a CustomResourceDefinition without a conversion webhook; to enable it, "+
			"add a hub and all spokes to Scheme, or set IgnoreSchemeConvertible", "name", crd.Name)
	}
	crd.Spec.Conversion = nil
}

// isConvertible reports whether the scheme has one version of a kind that implements controller-runtime's conversion.Hub, and all
// others implement conversion.Convertible. The second result is true if any version implements the latter.
func isConvertible(scheme *runtime.Scheme, kind schema.GroupKind) (convertible, partly bool) {
	var hubs, spokes, others int
	for gvk, goType := range scheme.AllKnownTypes() {
		if gvk.GroupKind() != kind {
			continue
		}
		// The parameters of ConvertTo and ConvertFrom have a type from controller-runtime, so only their names can be checked.
		object := reflect.New(goType)
		if _, isHub := reflect.TypeAssert[interface{ Hub() }](object); isHub {
			hubs++
		} else if object.MethodByName("ConvertTo").IsValid() && object.MethodByName("ConvertFrom").IsValid() {
			spokes++
		} else {
			others++
		}
	}
	return hubs == 1 && spokes > 0 && others == 0, spokes > 0
}

// install creates or updates the CRDs, and waits until their resources are served.
func (o *CRDInstallOptions) install(ctx context.Context, config *rest.Config, crds []*apiextensionsv1.CustomResourceDefinition) error {
	client, err := apiextensions.NewForConfig(config)
	if err != nil {
		return err
	}
	for _, crd := range crds {
		if err := createOrUpdate(ctx, client.CustomResourceDefinitions(), crd); err != nil {
			return fmt.Errorf("installing CustomResourceDefinition %q: %w", crd.Name, err)
		}
	}
	discover, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return err
	}
	pending := slices.Clone(crds)
	return poll(ctx, o.PollInterval, o.MaxTime, func(ctx context.Context) (string, error) {
		// Clients use both forms of discovery, and the server updates them one after the other.
		_, aggregated, _, err := discover.GroupsAndMaybeResources()
		if err != nil {
			return "discovery", err
		}
		for ; len(pending) > 0; pending = pending[1:] {
			crd, err := client.CustomResourceDefinitions().Get(ctx, pending[0].Name, metav1.GetOptions{})
			waitingFor := fmt.Sprintf("CustomResourceDefinition %q to be served", pending[0].Name)
			if err != nil {
				return waitingFor, err
			}
			if names := apihelpers.FindCRDCondition(crd, apiextensionsv1.NamesAccepted); names != nil && names.Status == apiextensionsv1.ConditionFalse {
				return waitingFor, errors.New(names.Message)
			}
			if !apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established) || !isDiscovered(crd, aggregated, discover) {
				return waitingFor, nil
			}
		}
		return "", nil
	})
}

func isDiscovered(crd *apiextensionsv1.CustomResourceDefinition, aggregated map[schema.GroupVersion]*metav1.APIResourceList, client *discovery.DiscoveryClient) bool {
	listed := func(list *metav1.APIResourceList) bool {
		return list != nil && slices.ContainsFunc(list.APIResources, func(r metav1.APIResource) bool { return r.Name == crd.Spec.Names.Plural })
	}
	for _, version := range crd.Spec.Versions {
		if !version.Served {
			continue
		}
		gv := schema.GroupVersion{Group: crd.Spec.Group, Version: version.Name}
		if !listed(aggregated[gv]) {
			return false
		}
		if list, err := client.ServerResourcesForGroupVersion(gv.String()); err != nil || !listed(list) {
			return false
		}
	}
	return true
}

// uninstall deletes the CRDs and waits until they are gone. Otherwise the next server on the same data would finish the deletion.
func (o *CRDInstallOptions) uninstall(ctx context.Context, config *rest.Config, crds []*apiextensionsv1.CustomResourceDefinition) error {
	client, err := apiextensions.NewForConfig(config)
	if err != nil {
		return err
	}
	return poll(ctx, o.PollInterval, o.MaxTime, func(ctx context.Context) (waitingFor string, _ error) {
		for _, crd := range crds {
			err := client.CustomResourceDefinitions().Delete(ctx, crd.Name, metav1.DeleteOptions{})
			if apierrors.IsNotFound(err) {
				continue
			}
			waitingFor = fmt.Sprintf("CustomResourceDefinition %q and its objects to be deleted", crd.Name)
			if err != nil && !apierrors.IsConflict(err) {
				return waitingFor, err
			}
		}
		return waitingFor, nil
	})
}

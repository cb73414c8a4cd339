// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"
	"slices"

	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"

	"github.com/pinnace-io/pinnace/internal/apiserver/customresources"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/apiserver/replacement"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/pkg/admission"
)

// delegation holds what the main server shares with the server of custom resources.
type delegation struct {
	storage storage.Applied
	groups  endpoints.DelegatedGroups
}

// newGenericServer creates the generic server. If custom resources are enabled, their server handles the paths that it does not
// know. Destroying the generic server also destroys that delegate.
func (c CompletedConfig) newGenericServer(notFound http.Handler) (*genericapiserver.GenericAPIServer, error) {
	if !c.options.CustomResources {
		return c.generic.New("pinnace", genericapiserver.NewEmptyDelegateWithCustomHandler(notFound))
	}
	delegate, err := customresources.New(customresources.Config{
		Generic:      c.Generic,
		Storage:      c.delegation.storage,
		ClientConfig: c.controllerClientConfig(),
		Discovery:    c.delegation.groups.Record(c.Generic.AggregatedDiscoveryGroupManager),
		Compiled:     c.compiledGroups(),
		TestKinds:    c.testKinds.OpenAPI,
		Services:     orDNS(c.testKinds.ConversionServices),
		NotFound:     notFound,
		Guard:        replacement.Guard{Latest: c.pki.Replacement},
	})
	if err != nil {
		return nil, err
	}
	generic, err := c.generic.New("pinnace", delegate)
	if err == nil {
		err = delegate.InstallInto(generic)
	}
	if err != nil {
		delegate.Destroy()
		return nil, err
	}
	return generic, nil
}

// admissionOptions returns the options from which the admission chain is built.
func (c *Config) admissionOptions() *genericoptions.AdmissionOptions {
	o := c.options.Admission
	if o != nil && c.options.CustomResources {
		o = new(*o)
		own := slices.DeleteFunc(admission.Order(), func(name string) bool { return name == lifecycle.PluginName })
		o.Decorators = append(slices.Clip(o.Decorators), customresources.QualifyResourceNames(own, c.compiledGroups()))
	}
	return o
}

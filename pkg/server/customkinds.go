// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"slices"

	apiextensionsclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// newCustomKinds returns the controllers' view of custom resources. They need it even if custom resources are turned off,
// because an earlier run may have stored some.
func (c *Config) newCustomKinds() (*customkinds.Catalog, error) {
	if c.backend == nil {
		return nil, nil
	}
	compiled := c.compiledGroups()
	catalog := &customkinds.Catalog{
		KV:           c.backend.KV(),
		Prefix:       c.options.Etcd.StorageConfig.Prefix,
		Transformers: func() value.ResourceTransformers { return c.Generic.ResourceTransformers }, // set later, with the storage
		Compiled: func(group string) bool {
			// Like a compiled group, that of an extension API server is found through discovery.
			return c.delegation.groups.IsProxied(group) ||
				slices.ContainsFunc(compiled, func(served scheme.Served) bool { return served.As.Group == group })
		},
	}
	if kinds := c.options.TestKinds(); kinds != nil && kinds.ProxyClient().CertFile != "" {
		catalog.Extensions = c.delegation.groups.Proxied
	}
	if !c.options.CustomResources {
		return catalog, nil
	}
	config := rest.AddUserAgent(c.controllerClientConfig(), "custom-kinds")
	config.ContentType = runtime.ContentTypeProtobuf
	client, err := apiextensionsclient.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	catalog.Definitions = client.CustomResourceDefinitions()
	return catalog, nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	genericapifilters "k8s.io/apiserver/pkg/endpoints/filters"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/util/notfoundhandler"

	"github.com/pinnace-io/pinnace/internal/apiserver/unserved"
)

// newGenericServerWithNotFound creates the generic server, and sets its response to requests that match no route.
func (c CompletedConfig) newGenericServerWithNotFound() (*genericapiserver.GenericAPIServer, error) {
	notFound := notfoundhandler.New(c.Generic.Serializer, genericapifilters.NoMuxAndDiscoveryIncompleteKey)
	if c.options.Cluster != nil || c.options.TestKinds() != nil {
		return c.newGenericServer(notFound) // the cluster, or this server, has the other kinds
	}
	responder := unserved.New(unserved.Config{
		Serializer:      c.Generic.Serializer,
		Served:          c.Served,
		CustomResources: c.options.CustomResources,
		EmptyLists:      !c.options.Test.NoEmptyLists,
	})
	generic, err := c.newGenericServer(responder.WrapNotFound(notFound))
	if err != nil {
		return nil, err
	}
	generic.Handler.GoRestfulContainer.ServiceErrorHandler(responder.HandleRoutingError)
	return generic, nil
}

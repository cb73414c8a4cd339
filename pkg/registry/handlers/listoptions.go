// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// ListWithOptions adapts a List method that takes the type of +pinnace:listOptions. The resource has the hub version.
func ListWithOptions[Item any, Options runtime.Object](
	scheme *runtime.Scheme, resource schema.GroupVersionResource,
	list func(context.Context, Query, Options) ([]Item, error),
) func(context.Context, Query) ([]Item, error) {
	return func(ctx context.Context, q Query) ([]Item, error) {
		sent, _ := requestctx.From[requestctx.ListOptions](ctx)
		options, ok := sent.Object.(Options)
		if !ok { // a write, an action or a stream reads the object
			options = newObject[Options]()
			scheme.Default(options)
		}
		if err := (Parent[Object]{Scheme: scheme, Resource: resource}).validate(ctx, q.Name, options); err != nil {
			return nil, err
		}
		return list(ctx, q, options)
	}
}

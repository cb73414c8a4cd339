// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/metadata"
)

// slowAfter is the time after which a request is assumed to be waiting for a webhook that does not respond.
const slowAfter = time.Second

// errKindUnavailable means that a custom kind cannot be used at the moment. It says nothing about its objects.
var errKindUnavailable = errors.New("the custom resource is not served or does not respond")

// customClient is the client of a custom kind. It differs from a plain client in two ways:
//
//   - It returns NotFound only if the object is missing. The server also responds with 404 if it does not serve the kind.
//   - While a request for the kind is slow, it fails at once, so that one kind cannot occupy all workers.
type customClient struct {
	metadata.ResourceInterface
	kind *kind
}

func (c customClient) Get(ctx context.Context, name string, options metav1.GetOptions, subresources ...string) (found *metav1.PartialObjectMetadata, err error) {
	err = c.send(name, func() (err error) {
		found, err = c.ResourceInterface.Get(ctx, name, options, subresources...)
		return err
	})
	return found, err
}

func (c customClient) List(ctx context.Context, options metav1.ListOptions) (list *metav1.PartialObjectMetadataList, err error) {
	err = c.send("", func() (err error) {
		list, err = c.ResourceInterface.List(ctx, options)
		return err
	})
	return list, err
}

func (c customClient) Patch(
	ctx context.Context, name string, patchType types.PatchType, data []byte, options metav1.PatchOptions, subresources ...string,
) (patched *metav1.PartialObjectMetadata, err error) {
	err = c.send(name, func() (err error) {
		patched, err = c.ResourceInterface.Patch(ctx, name, patchType, data, options, subresources...)
		return err
	})
	return patched, err
}

func (c customClient) Delete(ctx context.Context, name string, options metav1.DeleteOptions, subresources ...string) error {
	return c.send(name, func() error { return c.ResourceInterface.Delete(ctx, name, options, subresources...) })
}

func (c customClient) send(name string, request func() error) error {
	if c.kind.slowRequests.Load() > 0 {
		return errKindUnavailable
	}
	timer := time.AfterFunc(slowAfter, func() { c.kind.slowRequests.Add(1) })
	err := request()
	if !timer.Stop() {
		c.kind.slowRequests.Add(-1)
	}
	if apierrors.IsNotFound(err) && !c.isMissingObject(err, name) {
		return errKindUnavailable
	}
	return err
}

// isMissingObject reports whether a NotFound error comes from the store of the kind, and is about the named object.
func (c customClient) isMissingObject(err error, name string) bool {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || apierrors.IsUnexpectedServerError(err) {
		return false
	}
	details := status.Status().Details
	return name != "" && details != nil && details.Name == name && details.Group == c.kind.Group && details.Kind == c.kind.resource.Resource
}

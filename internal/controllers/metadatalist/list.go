// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package metadatalist lists the metadata of objects without holding much of it in memory.
package metadatalist

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/tools/pager"
)

// pageSize is small because the annotations of one object can take 256 KiB.
const pageSize = 50

// List returns all objects, without their labels, annotations and managedFields.
func List(ctx context.Context, client metadata.ResourceInterface) (*metav1.PartialObjectMetadataList, error) {
	all := &metav1.PartialObjectMetadataList{}
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		page, err := client.List(ctx, options)
		if err == nil {
			all.ResourceVersion = page.ResourceVersion
		}
		return page, err
	})
	pages.PageSize, pages.PageBufferSize = pageSize, 0
	err := pages.EachListItem(ctx, metav1.ListOptions{}, func(object runtime.Object) error {
		item := *object.(*metav1.PartialObjectMetadata)
		item.Labels, item.Annotations, item.ManagedFields = nil, nil, nil
		all.Items = append(all.Items, item)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

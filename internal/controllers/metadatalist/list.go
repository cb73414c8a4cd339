// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package metadatalist lists the metadata of objects without holding much of it in memory.
package metadatalist

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/metadata"
)

// pageSize is small because the annotations of one object can take 256 KiB.
const pageSize = 50

// List returns all objects, without their labels, annotations and managedFields.
func List(ctx context.Context, client metadata.ResourceInterface) (*metav1.PartialObjectMetadataList, error) {
	all := &metav1.PartialObjectMetadataList{}
	for options := (metav1.ListOptions{Limit: pageSize}); ; {
		page, err := client.List(ctx, options)
		if err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			item.Labels, item.Annotations, item.ManagedFields = nil, nil, nil
			all.Items = append(all.Items, item)
		}
		options.Continue = page.Continue
		if options.Continue == "" {
			all.ResourceVersion = page.ResourceVersion
			return all, nil
		}
	}
}

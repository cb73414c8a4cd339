// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"

	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
)

// The controller that deletes a definition reports its progress in the status. This kind has no declaration in pkg/apis.
var _ = storagetraits.Declare[*apiextensions.CustomResourceDefinition](storagetraits.Traits{
	Compiled: true,
	Maintenance: func(w storagetraits.Write) bool {
		return w.ByServer && w.Object.(*apiextensions.CustomResourceDefinition).DeletionTimestamp != nil
	},
})

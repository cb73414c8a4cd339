// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package wardle serves the Flunders of k8s.io/sample-apiserver, in a group of its own so that both servers can run in one cluster.
//
// +pinnace:group=wardle.pinnace.dev
// +pinnace:version=v1beta1
// +pinnace:spokeVersion=v1alpha1
// +pinnace:storageVersion=v1alpha1
package wardle

import "k8s.io/sample-apiserver/pkg/apis/wardle/v1beta1"

// +pinnace:resource=flunders
// +pinnace:scope=Namespaced
type Flunder = v1beta1.Flunder

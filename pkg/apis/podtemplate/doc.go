// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package podtemplate applies kube-apiserver's pod template logic to the v1 type: defaulting, the effects of conversion,
// dropping of disabled fields, validation and warnings.
//
// It is an adapter for k8s.io/kubernetes. Only a few such adapters may import that module. Feature gates come from
// k8s.io/apiserver/pkg/util/feature.DefaultFeatureGate.
//
// The upstream code works on the internal type. In v1.37 that type has the same memory layout as v1, so conversion is
// a shallow copy of about 800 bytes, which a Template keeps for reuse. The package still calls upstream's conversion
// functions, so it stays correct if the layouts diverge.
//
// NewInternal provides the internal types of the other served kinds, for request bodies that use the internal version.
package podtemplate

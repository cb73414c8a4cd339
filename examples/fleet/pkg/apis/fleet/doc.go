// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package fleet declares the resources of the API group fleet.example.com.
//
// +pinnace:group=fleet.example.com
// +pinnace:version=v1
// +pinnace:spokeVersion=v1alpha1
// +pinnace:deprecatedVersion=v1alpha1
// +pinnace:storageVersion=v1
package fleet

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 has the types of apps.pinnace.dev/v1. They have the fields of those in apps/v1, but are distinct
// Go types, so that one scheme can hold both.
//
// +k8s:deepcopy-gen=package
// +groupName=apps.pinnace.dev
package v1

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package apimachinery tests behavior common to all resources: list, watch, patch, request options, content
// negotiation, discovery and OpenAPI. It also covers Namespaces and Events.
package apimachinery

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package openapi holds the OpenAPI definitions of the optional resources. "make update-codegen" generates it.
package openapi

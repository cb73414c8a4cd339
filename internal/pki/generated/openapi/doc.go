// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package openapi holds the OpenAPI definitions of pki.pinnace.dev. "make update-codegen" generates it.
package openapi

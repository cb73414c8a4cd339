// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package patchcost estimates the cost of a patch before it is applied. Applying a patch cannot be canceled, and its cost is
// not linear in its size, so the request size limit does not bound it. See ADR 0012.
//
// The estimates model k8s.io/apimachinery/pkg/util/strategicpatch, gopkg.in/evanphx/json-patch.v4 and
// sigs.k8s.io/structured-merge-diff/v6, and must be reviewed when those change.
package patchcost

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package doctor diagnoses an aggregated Pinnace installation through the host cluster's API, and reports each problem with a
// remedy. It changes nothing in the cluster.
package doctor

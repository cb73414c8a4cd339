// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package noderestriction lets a node create CSRs only for its own name, and write only its own Lease. It matches
// kube-apiserver's NodeRestriction plugin for the kinds that Pinnace serves.
package noderestriction

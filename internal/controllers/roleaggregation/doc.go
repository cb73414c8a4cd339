// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package roleaggregation sets the rules of each ClusterRole that has an aggregationRule to the union of the rules of
// the ClusterRoles it selects, as kube-controller-manager does.
package roleaggregation

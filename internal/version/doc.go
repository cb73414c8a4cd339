// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package version reports the versions of Pinnace, Kubernetes and etcd in this binary.
package version

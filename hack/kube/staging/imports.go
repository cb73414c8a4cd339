// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build pinnace_staging

// Package staging keeps unused Kubernetes staging modules in go.mod, as hack/staging does for the main module.
package staging

import (
	_ "k8s.io/code-generator/pkg/util"
	_ "k8s.io/sample-apiserver/pkg/apis/wardle"
)

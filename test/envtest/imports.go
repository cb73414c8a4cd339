// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build suites

package envtest

// These imports keep the suites, and the packages that only their test files use, in go.mod. This file is never compiled.
import (
	_ "github.com/cert-manager/trust-manager/test/env"
	_ "github.com/cert-manager/trust-manager/test/integration/bundle"
	_ "github.com/cert-manager/trust-manager/test/integration/clusterbundle"
	_ "github.com/google/go-cmp/cmp"
	_ "github.com/google/gofuzz"
	_ "github.com/onsi/gomega/ghttp"
	_ "github.com/onsi/gomega/gstruct"
	_ "go.uber.org/goleak"
	_ "sigs.k8s.io/controller-runtime/pkg/log/zap"
	_ "sigs.k8s.io/controller-runtime/pkg/metrics/filters"
)

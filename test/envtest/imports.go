// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build suites

package envtest

// These imports keep trust-manager's suites, and the packages that only their test files use, in go.mod. This file is never compiled.
import (
	_ "github.com/cert-manager/trust-manager/test/env"
	_ "github.com/cert-manager/trust-manager/test/integration/bundle"
	_ "github.com/cert-manager/trust-manager/test/integration/clusterbundle"
	_ "github.com/onsi/gomega/gstruct"
)

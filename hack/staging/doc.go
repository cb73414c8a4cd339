// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package staging makes go.mod require the Kubernetes staging modules that Pinnace does not use.
//
// k8s.io/kubernetes requires each staging module at v0.0.0, a version that does not exist. "go list -m all" fails unless a real
// version is selected for every one. Pinnace selects the versions with require directives. Exclude and replace directives are not
// an option: modules that import Pinnace ignore them, and "go install" rejects them.
//
// "go mod tidy" drops unused requirements but considers all build tags, so imports.go imports one small package from each module
// under a tag that is never set. hack/modcheck checks that no module is missing.
package staging

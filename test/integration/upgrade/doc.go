// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package upgrade tests that the current code opens the data that each release wrote.
//
// "make update-compat" runs the latest released binary on the YAML files in testdata, and records the results in
// testdata/<commit>. The fixtures of earlier releases stay. Their private keys are used only by these tests.
// testdata/released-chart.tgz is the Helm chart of the latest release.
package upgrade

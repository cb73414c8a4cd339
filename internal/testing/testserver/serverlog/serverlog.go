// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package serverlog filters a server's log for tests. It is not part of package testserver, because the tests in cmd/pinnace/app
// cannot import that package.
package serverlog

import "regexp"

var machineWarning = regexp.MustCompile(`(?m)^E\d{4} [^"\n]*"[^"\n]*(took too long|slow fdatasync|disk is too small for the etcd quota|` +
	`Still waiting to be ready|Post-timeout activity".* path="/readyz").*\n`)

var detectorWarning = regexp.MustCompile(`(?m)^W\d{4} .*\] Mutation detector is enabled.*\n`)

// WithoutMachineWarnings removes warnings about a slow machine or a small disk from a server's log, and those of
// [WithoutDetectorWarnings]. Tests cannot control those.
func WithoutMachineWarnings(log string) string {
	return machineWarning.ReplaceAllString(WithoutDetectorWarnings(log), "")
}

// WithoutDetectorWarnings removes the line that each informer logs if KUBE_CACHE_MUTATION_DETECTOR is set. What the detector finds stays.
func WithoutDetectorWarnings(log string) string { return detectorWarning.ReplaceAllString(log, "") }

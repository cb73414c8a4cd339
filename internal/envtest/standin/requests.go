// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// These files are next to the one in startedFileVariable, and have one version on each line.
const (
	requestedSuffix = ".requested"
	servedSuffix    = ".served"
)

// RecordRequest tells the enclosing Run, whose servers take precedence, that its command has asked setup-envtest for a version.
// The Run decides, because make ignores a failure in $(shell), and before 4.4 passes no variable of the Makefile to it.
func RecordRequest(selector string) error {
	if selector == "" || !InRun() || RunEmulatedVersion() != "" {
		return nil
	}
	return appendToRun(requestedSuffix, selector+"\n")
}

func appendToRun(suffix, line string) error {
	file, err := os.OpenFile(os.Getenv(startedFileVariable)+suffix, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	_, err = file.WriteString(line)
	return err
}

// CheckVersions fails if the command has asked setup-envtest for a version that its tests did not get. It must be called after the
// command has ended.
func (r Run) CheckVersions(command []string) error {
	requests, served := r.readVersions(requestedSuffix), r.readVersions(servedSuffix)
	if len(requests) == 0 {
		return nil
	}
	if len(served) == 0 {
		if _, err := os.Stat(r.marker(command)); err == nil {
			return nil // the results are from a run that has passed this check
		}
		release, err := SelectRelease(r.assets.Version)
		if err != nil {
			return err
		}
		served = []string{minorOf(release).String()}
	}
	for _, selector := range requests {
		release, err := SelectRelease(selector)
		if err == nil && !slices.Contains(served, minorOf(release).String()) {
			err = fmt.Errorf("the command asked setup-envtest for Kubernetes %s, but got %s; set %s, or choose a version with --emulated-version",
				selector, served[0], VersionVariable)
		}
		if err != nil {
			_ = os.Remove(r.marker(command)) // it may not exist
			return err
		}
	}
	return nil
}

func (r Run) readVersions(suffix string) []string {
	content, _ := os.ReadFile(r.startedFile() + suffix) // the first line creates it
	return strings.Fields(string(content))
}

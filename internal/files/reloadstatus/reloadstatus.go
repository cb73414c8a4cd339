// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package reloadstatus exports which configuration files the server has failed to reload.
package reloadstatus

import (
	"strings"
	"sync"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

// status joins two reports about a file: that of its watcher, and that of a later check of what the watcher has loaded.
type status struct {
	mu       sync.Mutex
	gauge    *metrics.GaugeVec
	failed   map[string]bool // has each watched file
	rejected map[string]bool
}

//nolint:gochecknoglobals // the metrics registry is global and takes each name once
var global = sync.OnceValue(func() *status {
	gauge := metrics.NewGaugeVec(&metrics.GaugeOpts{
		Namespace: "pinnace", Name: "file_reload_failed", StabilityLevel: metrics.ALPHA,
		Help: "1 while the current content of a configuration file cannot be loaded, otherwise 0",
	}, []string{"file"})
	legacyregistry.MustRegister(gauge)
	return &status{gauge: gauge, failed: map[string]bool{}, rejected: map[string]bool{}}
})

func update(path string, change func(*status)) {
	s := global()
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
	label := strings.ToValidUTF8(path, "?")
	switch failed, watched := s.failed[path]; {
	case failed || s.rejected[path]:
		s.gauge.WithLabelValues(label).Set(1)
	case watched:
		s.gauge.WithLabelValues(label).Set(0)
	default:
		s.gauge.DeleteLabelValues(label)
	}
}

// Loaded records that the current content of a file has been loaded.
func Loaded(path string) { update(path, func(s *status) { s.failed[path] = false }) }

// Failed records that the current content of a file is not in use.
func Failed(path string) { update(path, func(s *status) { s.failed[path] = true }) }

// Forget records that the server no longer watches a file.
func Forget(path string) { update(path, func(s *status) { delete(s.failed, path) }) }

// SetRejected records whether a check keeps a file out of use, even if it has been loaded.
func SetRejected(path string, rejected bool) {
	update(path, func(s *status) { s.rejected[path] = rejected })
}

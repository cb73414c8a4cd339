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

//nolint:gochecknoglobals // the metrics registry is global and takes each name once
var failed = sync.OnceValue(func() *metrics.GaugeVec {
	gauge := metrics.NewGaugeVec(&metrics.GaugeOpts{
		Namespace: "pinnace", Name: "file_reload_failed", StabilityLevel: metrics.ALPHA,
		Help: "1 while the current content of a configuration file cannot be loaded, otherwise 0",
	}, []string{"file"})
	legacyregistry.MustRegister(gauge)
	return gauge
})

func label(path string) string { return strings.ToValidUTF8(path, "?") }

// Loaded records that the current content of a file is in use.
func Loaded(path string) { failed().WithLabelValues(label(path)).Set(0) }

// Failed records that the current content of a file is not in use.
func Failed(path string) { failed().WithLabelValues(label(path)).Set(1) }

// Forget records that the server no longer uses a file.
func Forget(path string) { failed().DeleteLabelValues(label(path)) }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package watchprogress makes a watch cache request progress notifications from etcd more often.
//
// A consistent list waits until the cache has reached etcd's current revision. After a write to another resource the
// cache learns of that revision only from a progress notification, which k8s.io/apiserver requests every 100 ms. The
// period is not configurable, so this package recognizes the timer by its duration. If upstream changes the period,
// lists stay correct but wait longer.
package watchprogress

import (
	"k8s.io/apiserver/pkg/storage/cacher"
)

// Accelerate returns a copy of config that requests progress notifications more often. It also gives each watch its own etcd
// stream, so that a watch cannot receive a notification meant for the previous one.
func Accelerate(config cacher.Config) cacher.Config {
	config.Storage = &streamPerWatch{Interface: config.Storage}
	config.Clock = progressClock{}
	return config
}

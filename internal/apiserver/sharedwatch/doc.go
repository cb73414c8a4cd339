// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package sharedwatch serves identical watch requests from one storage watch. Each event is encoded once, and each request
// needs a single goroutine. See ADR 0017.
//
// If an identical watch is open, Storage subscribes the request to the shared storage watch. It returns a placeholder whose
// channel is closed, so that the k8s.io/apiserver handler writes only the response headers. Request.Serve then writes the events.
package sharedwatch

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package sharedwatch serves identical watch requests from one storage watch. Each event is encoded once, and each request
// needs a single goroutine. See ADR 0017.
//
// When Storage finds that an identical watch is open, it subscribes the request to a group and returns a closed watch. The
// k8s.io/apiserver handler then writes the response headers and returns, and Request.Serve writes the events.
package sharedwatch

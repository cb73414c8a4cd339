// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package event implements the REST strategy for events.k8s.io Events. They share storage, table columns and selectors with
// core/v1 Events.
package event

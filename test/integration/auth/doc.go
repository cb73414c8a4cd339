// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package auth tests authentication, authorization, admission, audit logging, TLS and the secure defaults.
package auth

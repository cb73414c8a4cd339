// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package acmecredential implements the strategy for ACMECredentials. The server's endpoint also checks the signer and the
// creator's permissions.
package acmecredential

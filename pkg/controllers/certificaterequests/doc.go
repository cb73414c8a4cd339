// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificaterequests provides the work queue, CSR states, Events and metrics that the approving, signing and cleaning
// controllers share.
package certificaterequests

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package configfiles

func newPrivateFile() (privateFile, error) { return newTempFile() }

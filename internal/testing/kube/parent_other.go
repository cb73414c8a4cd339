// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package kube

import "syscall"

// DieWithParent does nothing, because only Linux has Pdeathsig.
func DieWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

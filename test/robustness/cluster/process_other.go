// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package cluster

import (
	"errors"
	"syscall"
)

// These stubs only let the package compile: newCluster skips the test on systems other than Linux.

func dieWithParent() *syscall.SysProcAttr { return nil }

func forbidWrites(int) error { return errors.ErrUnsupported }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"

	"k8s.io/apiserver/pkg/authentication/user"

	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"
)

// View is in a test file, which registry-gen does not read, so it is like a method that was added after generation.
func (*Handlers) View(context.Context, user.Info, *toysv1.Box) *toysv1.Box { return nil }

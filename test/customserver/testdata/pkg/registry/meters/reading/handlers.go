// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package reading

import (
	"context"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"

	v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/meters/v1"
)

type Handlers struct {
	m memstore.Memory[v1.Reading, *v1.Reading]
}

func (h *Handlers) List(ctx context.Context, q handlers.Query) ([]v1.Reading, error) {
	return h.m.List(ctx, q)
}

func (h *Handlers) Create(ctx context.Context, r *v1.Reading) (*v1.Reading, error) {
	return h.m.Create(ctx, r)
}

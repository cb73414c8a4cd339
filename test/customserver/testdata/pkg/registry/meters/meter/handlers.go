// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package meter

import (
	"context"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
	"k8s.io/apiserver/pkg/authentication/user"

	v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/meters/v1"
)

type Strategy struct{ strategy.Default[*v1.Meter] }

func NewStrategy() Strategy { return Strategy{} }

func (Strategy) WarningsOnCreate(context.Context, *v1.Meter) []string {
	return []string{"from the strategy"}
}

type Handlers struct {
	m memstore.Memory[v1.Meter, *v1.Meter]
}

func (h *Handlers) List(ctx context.Context, q handlers.Query) ([]v1.Meter, error) {
	return h.m.List(ctx, q)
}

func (h *Handlers) Create(ctx context.Context, m *v1.Meter) (*v1.Meter, error) {
	return h.m.Create(ctx, m)
}

func (h *Handlers) Update(ctx context.Context, m *v1.Meter) (*v1.Meter, error) {
	return h.m.Update(ctx, m)
}

func (h *Handlers) Delete(ctx context.Context, m *v1.Meter) error { return h.m.Delete(ctx, m) }

func (h *Handlers) Revision(ctx context.Context) (int64, error) { return h.m.Revision(ctx) }

func (h *Handlers) Watch(ctx context.Context, q handlers.Query, send func(handlers.Change[v1.Meter]) error) error {
	return h.m.Watch(ctx, q, send)
}

func (*Handlers) View(_ context.Context, u user.Info, m *v1.Meter) *v1.Meter {
	for i := range m.Spec.NICs {
		if u.GetName() != "auditor" {
			m.Spec.NICs[i].Key = ""
		}
	}
	return m
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package meter

import (
	"context"

	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
	v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/meters/v1"
)

type Strategy struct{ strategy.Default[*v1.Meter] }

func NewStrategy() Strategy { return Strategy{} }

func (Strategy) WarningsOnCreate(context.Context, *v1.Meter) []string {
	return []string{"from the strategy"}
}

type Handlers struct {
	memstore.Memory[v1.Meter, *v1.Meter]
	withoutKeys
}

type withoutKeys struct{}

func (withoutKeys) View(_ context.Context, u user.Info, m *v1.Meter) *v1.Meter {
	for i := range m.Spec.NICs {
		if u.GetName() != "auditor" {
			m.Spec.NICs[i].Key = ""
		}
	}
	return m
}

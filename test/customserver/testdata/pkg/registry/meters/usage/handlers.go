// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"context"
	"fmt"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/meters/v1"
)

type Handlers struct{}

func (Handlers) List(_ context.Context, _ handlers.Query, o *v1.UsageOptions) ([]v1.Usage, error) {
	var usages []v1.Usage
	for i := int32(5); i > 0; i-- {
		for _, namespace := range []string{"doomed", "default"} {
			metadata := metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprint("r", i), Labels: map[string]string{"odd": fmt.Sprint(i%2 == 1)}}
			usages = append(usages, v1.Usage{ObjectMeta: metadata, Watts: 10 * i * *o.Hours})
		}
	}
	return usages, nil
}

func (Handlers) ResetMeter(_ context.Context, usage *v1.Usage, _ *v1.Reset) (*v1.Reset, error) {
	return &v1.Reset{Previous: usage.Watts}, nil
}

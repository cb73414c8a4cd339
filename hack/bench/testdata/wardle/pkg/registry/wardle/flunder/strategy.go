// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package flunder validates Flunders with the code of k8s.io/sample-apiserver.
package flunder

import (
	"context"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/sample-apiserver/pkg/apis/wardle"
	"k8s.io/sample-apiserver/pkg/apis/wardle/v1beta1"
	"k8s.io/sample-apiserver/pkg/apis/wardle/validation"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy validates the spec of a new Flunder. Like the sample, it accepts any change to it.
type Strategy struct {
	strategy.Default[*v1beta1.Flunder]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new Flunder.
func (s Strategy) Validate(ctx context.Context, flunder *v1beta1.Flunder) field.ErrorList {
	var internal wardle.Flunder
	if err := v1beta1.Convert_v1beta1_Flunder_To_wardle_Flunder(flunder, &internal, nil); err != nil {
		return field.ErrorList{field.InternalError(nil, err)}
	}
	return append(s.Default.Validate(ctx, flunder), validation.ValidateFlunder(&internal)...)
}

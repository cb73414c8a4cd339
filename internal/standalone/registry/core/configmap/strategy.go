// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configmap

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy matches the behavior of pkg/registry/core/configmap in k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*corev1.ConfigMap]
}

// NewStrategy returns the strategy for ConfigMaps.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new ConfigMap.
func (Strategy) Validate(_ context.Context, configMap *corev1.ConfigMap) field.ErrorList {
	return core.ValidateConfigMap(configMap)
}

// ValidateUpdate validates an update of a ConfigMap.
func (Strategy) ValidateUpdate(_ context.Context, configMap, old *corev1.ConfigMap) field.ErrorList {
	return core.ValidateConfigMapUpdate(configMap, old)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }

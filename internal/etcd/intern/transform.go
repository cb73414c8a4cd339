// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package intern

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/cache"
)

// Transform returns an informer transform that interns the results of next. Readers of an informer's cache must not
// modify its objects in any case.
func (p *Pool) Transform(next cache.TransformFunc) cache.TransformFunc {
	return func(in any) (any, error) {
		out, err := next(in)
		if object, ok := out.(runtime.Object); ok && err == nil {
			p.intern(object)
		}
		return out, err
	}
}

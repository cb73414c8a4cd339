// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package intern

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/cache"
)

// Transform wraps an informer transform and interns the objects that it returns. This is safe because objects in an informer's
// cache are read-only.
func (p *Pool) Transform(next cache.TransformFunc) cache.TransformFunc {
	return func(in any) (any, error) {
		out, err := next(in)
		if object, ok := out.(runtime.Object); ok && err == nil {
			p.intern(object)
		}
		return out, err
	}
}

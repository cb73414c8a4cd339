// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privileged

import (
	"context"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"
)

// These count the servers of this process, with and without --allow-privileged.
var allowing, refusing atomic.Int64 //nolint:gochecknoglobals // the callers of FilterWithoutRequest have no reference to their server

// AddServer counts a server until remove is called.
func AddServer(allows bool) (remove func()) {
	count := &refusing
	if allows {
		count = &allowing
	}
	count.Add(1)
	return sync.OnceFunc(func() { count.Add(-1) })
}

// FilterWithoutRequest is Filter for released functions that take no context. It removes the errors if all servers of the process
// allow such containers, or if the caller is an admission plugin of one that does.
func FilterWithoutRequest(errs field.ErrorList) field.ErrorList {
	if allowing.Load() == 0 || !slices.ContainsFunc(errs, isRefusal) {
		return errs
	}
	if refusing.Load() == 0 || isInAdmission() {
		return slices.DeleteFunc(errs, isRefusal)
	}
	return errs
}

// Admission wraps the admission chain of a server with --allow-privileged.
type Admission struct{ admission.Interface }

// Admit implements admission.MutationInterface.
func (c Admission) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if chain, ok := c.Interface.(admission.MutationInterface); ok {
		return chain.Admit(ctx, a, o)
	}
	return nil
}

// Validate implements admission.ValidationInterface.
func (c Admission) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if chain, ok := c.Interface.(admission.ValidationInterface); ok {
		return chain.Validate(ctx, a, o)
	}
	return nil
}

// isInAdmission reports whether a method of Admission is among the callers. Without a context, nothing else tells the concurrent
// requests of two servers apart. Only a process whose servers disagree gets here, which in practice is a test.
func isInAdmission() bool {
	const maxDepth = 128
	wrapper := reflect.TypeFor[Admission]()
	callers := make([]uintptr, maxDepth)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, more := frames.Next()
		if strings.HasPrefix(frame.Function, wrapper.PkgPath()+"."+wrapper.Name()+".") {
			return true
		}
		if !more {
			return false
		}
	}
}

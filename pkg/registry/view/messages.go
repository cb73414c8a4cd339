// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"
)

// Validation and admission see whole objects, so their errors and warnings can quote hidden values. A message reaches the user
// only if the same check gives the same message for the user's view.

const (
	ignoredWarning = "values for fields that are hidden from you were ignored"
	hiddenCause    = "the object breaks a rule that involves fields that are hidden from you"
)

// heldWarnings collects warnings.
type heldWarnings struct {
	lock  sync.Mutex // admission webhooks run concurrently
	texts []string
	// safe is the number of warnings that were added before hold was called.
	safe int
}

// AddWarning implements warning.Recorder.
func (w *heldWarnings) AddWarning(_, text string) {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.texts = append(w.texts, text)
}

func (w *heldWarnings) reset() {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.texts, w.safe = nil, 0
}

// hold marks the point from which warnings can depend on hidden data.
func (w *heldWarnings) hold() {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.safe = len(w.texts)
}

func (w *heldWarnings) get() (safe, held []string) {
	w.lock.Lock()
	defer w.lock.Unlock()
	return slices.Clone(w.texts[:w.safe]), slices.Clone(w.texts[w.safe:])
}

// finish sends the warnings of the update, and returns the error that the user may see.
func (u *update[T]) finish(ctx context.Context, err error) error {
	safe, held := u.warnings.get()
	if invalid := apierrors.IsInvalid(err) && !u.validated; u.hasMerged && u.old.partial && (invalid || len(held) > 0) {
		warnings, viewErr := u.validateView(ctx)
		held = slices.DeleteFunc(held, func(text string) bool { return !slices.Contains(warnings, text) })
		if invalid {
			err = visibleCauses(ctx, err, viewErr)
		}
	}
	if u.ignored {
		held = append(held, ignoredWarning)
	}
	for _, text := range append(safe, held...) {
		warning.AddWarning(ctx, "", text)
	}
	return err
}

// validateView runs the strategy on the user's views of the merged and the stored object.
func (u *update[T]) validateView(ctx context.Context) (warnings []string, err error) {
	seen, visible, err := u.store.view.Apply(ctx, u.merged)
	if !visible {
		return nil, err
	}
	seen.SetResourceVersion(u.old.whole.GetResourceVersion())
	var recorder heldWarnings
	err = rest.BeforeUpdate(u.store.UpdateStrategy, warning.WithWarningRecorder(ctx, &recorder), seen, u.store.view.response(ctx, u.old))
	_, warnings = recorder.get()
	return warnings, err
}

func detailsOf(err error) metav1.StatusDetails {
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && status.ErrStatus.Details != nil {
		return *status.ErrStatus.Details
	}
	return metav1.StatusDetails{}
}

// visibleCauses replaces the causes of the validation error err that viewErr lacks.
func visibleCauses(ctx context.Context, err, viewErr error) error {
	details, allowed := detailsOf(err), detailsOf(viewErr).Causes
	causes := slices.DeleteFunc(slices.Clone(details.Causes), func(cause metav1.StatusCause) bool {
		return cause.Field != "metadata.resourceVersion" && !slices.Contains(allowed, cause)
	})
	if len(causes) > 0 && len(causes) == len(details.Causes) {
		return err
	}
	klog.FromContext(ctx).V(2).Info("Withholding a validation error that involves hidden fields", "err", err)
	var messages []string
	for _, cause := range causes {
		messages = append(messages, cause.Field+": "+cause.Message)
	}
	result := apierrors.NewInvalid(schema.GroupKind{Group: details.Group, Kind: details.Kind}, details.Name, nil)
	result.ErrStatus.Details.Causes = append(causes, metav1.StatusCause{Type: metav1.CauseTypeFieldValueInvalid, Message: hiddenCause})
	result.ErrStatus.Message = fmt.Sprintf("%s: %s", result.ErrStatus.Message, strings.Join(append(messages, hiddenCause), ", "))
	return result
}

// visibleDenial returns the admission error err if admitView gives the same error, and otherwise one without details.
func (s *Store[T]) visibleDenial(ctx context.Context, name string, err error, admitView func(context.Context) error) error {
	if viewErr := admitView(warning.WithWarningRecorder(ctx, &heldWarnings{})); viewErr != nil && viewErr.Error() == err.Error() {
		return viewErr
	}
	klog.FromContext(ctx).V(2).Info("Withholding an admission error that involves hidden fields", "err", err)
	return apierrors.NewForbidden(s.DefaultQualifiedResource, name, errors.New(hiddenCause))
}

// admitDeletion wraps the validating admission of a deletion.
func (s *Store[T]) admitDeletion(admit rest.ValidateObjectFunc) rest.ValidateObjectFunc {
	return func(ctx context.Context, obj runtime.Object) error {
		if seesEverything(ctx) {
			return admit(ctx, obj)
		}
		p, err := s.view.project(ctx, obj.(T))
		switch {
		case err != nil:
			return err
		case !p.visible:
			return apierrors.NewNotFound(s.DefaultQualifiedResource, p.whole.GetName())
		case !p.partial:
			return admit(ctx, obj)
		}
		if err := admit(warning.WithWarningRecorder(ctx, &heldWarnings{}), obj); err != nil {
			return s.visibleDenial(ctx, p.whole.GetName(), err, func(ctx context.Context) error { return admit(ctx, s.view.response(ctx, p)) })
		}
		return nil
	}
}

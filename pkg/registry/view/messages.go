// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"errors"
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

// Validation and admission see whole objects, so their errors and warnings can quote hidden values. If an object has any, the
// user gets no such warnings, and the text of an error comes from running the check again without the hidden values.

const (
	ignoredWarning = "values for fields that are hidden from you were ignored"
	hiddenCause    = "the object breaks a rule that involves fields that are hidden from you"
)

// heldWarnings collects warnings.
type heldWarnings struct {
	lock  sync.Mutex // admission webhooks run concurrently
	texts []string
	// closed is set once warnings can depend on hidden data.
	closed bool
}

// AddWarning implements warning.Recorder.
func (w *heldWarnings) AddWarning(_, text string) {
	w.lock.Lock()
	defer w.lock.Unlock()
	if !w.closed {
		w.texts = append(w.texts, text)
	}
}

// setClosed returns the warnings so far.
func (w *heldWarnings) setClosed(closed bool) []string {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.closed = closed
	return w.texts
}

func withoutWarnings(ctx context.Context) context.Context {
	return warning.WithWarningRecorder(ctx, &heldWarnings{closed: true})
}

// recheck runs a check on a view. The check may rely on a field that the view lacks, so a panic counts as no result.
func recheck(ctx context.Context, check func(context.Context) error) error {
	defer func() { _ = recover() }()
	return check(withoutWarnings(ctx))
}

// finish sends the warnings of the update, and returns the error that the user may see.
func (u *update[T]) finish(ctx context.Context, err error) error {
	for _, text := range u.warnings.setClosed(true) {
		warning.AddWarning(ctx, "", text)
	}
	if u.ignored {
		warning.AddWarning(ctx, "", ignoredWarning)
	}
	if !apierrors.IsInvalid(err) || u.validated || !u.hasMerged || !u.old.partial {
		return err
	}
	klog.FromContext(ctx).V(2).Info("Rejected an update of an object with hidden fields", "err", err)
	// The view of the merged object would not do: the update may be one that reveals hidden fields, and is refused only later.
	return visibleCauses(err, recheck(ctx, func(ctx context.Context) error {
		u.sent.SetResourceVersion(u.old.whole.GetResourceVersion())
		return rest.BeforeUpdate(u.store.UpdateStrategy, ctx, u.sent, u.store.view.response(ctx, u.old))
	}))
}

func detailsOf(err error) metav1.StatusDetails {
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && status.ErrStatus.Details != nil {
		return *status.ErrStatus.Details
	}
	return metav1.StatusDetails{}
}

// visibleCauses returns the causes of sentErr for which the validation error err has one with the same field and type. Comparing
// the messages too would confirm a guess of a value that they quote.
func visibleCauses(err, sentErr error) error {
	details := detailsOf(err)
	if len(details.Causes) == 1 && details.Causes[0].Field == "metadata.resourceVersion" {
		return err // it comes from the store
	}
	missingFrom := func(causes []metav1.StatusCause) func(metav1.StatusCause) bool {
		return func(a metav1.StatusCause) bool {
			return !slices.ContainsFunc(causes, func(b metav1.StatusCause) bool { return a.Field == b.Field && a.Type == b.Type })
		}
	}
	causes := slices.DeleteFunc(detailsOf(sentErr).Causes, missingFrom(details.Causes))
	var messages []string
	for _, cause := range causes {
		messages = append(messages, cause.Field+": "+cause.Message)
	}
	if len(causes) == 0 || slices.ContainsFunc(details.Causes, missingFrom(causes)) {
		causes, messages = append(causes, metav1.StatusCause{Type: metav1.CauseTypeFieldValueInvalid, Message: hiddenCause}), append(messages, hiddenCause)
	}
	result := apierrors.NewInvalid(schema.GroupKind{Group: details.Group, Kind: details.Kind}, details.Name, nil)
	result.ErrStatus.Details.Causes = causes
	result.ErrStatus.Message += ": " + strings.Join(messages, ", ")
	return result
}

// visibleDenial returns the admission error err if admitView gives the same error, and otherwise one without details.
func (s *Store[T]) visibleDenial(ctx context.Context, name string, err error, admitView func(context.Context) error) error {
	if viewErr := recheck(ctx, admitView); viewErr != nil && viewErr.Error() == err.Error() {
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
		if err := admit(withoutWarnings(ctx), obj); err != nil {
			return s.visibleDenial(ctx, p.whole.GetName(), err, func(ctx context.Context) error { return admit(ctx, s.view.response(ctx, p)) })
		}
		return nil
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// admit warns about the secret. It denies the color "denied" with a fixed text, and the color "quoted" with the secret.
func admit(ctx context.Context, obj runtime.Object) error {
	m := obj.(*corev1.ConfigMap)
	switch m.Labels["color"] {
	case "denied":
		return apierrors.NewForbidden(corev1.Resource("configmaps"), m.Name, errors.New("wrong color"))
	case "quoted":
		return apierrors.NewForbidden(corev1.Resource("configmaps"), m.Name, fmt.Errorf("not with %q", m.Labels["secret"]))
	}
	if secret := m.Labels["secret"]; secret != "" {
		warning.AddWarning(ctx, "", "admitted "+strconv.Quote(secret))
	}
	return nil
}

func (f *fixture) replace(ctx context.Context, m *corev1.ConfigMap) (runtime.Object, error) {
	admitUpdate := func(ctx context.Context, obj, _ runtime.Object) error { return admit(ctx, obj) }
	obj, _, err := f.Update(ctx, m.Name, rest.DefaultUpdatedObjectInfo(m), admit, admitUpdate, false, &metav1.UpdateOptions{})
	return obj, err
}

// requests returns the errors of a guest's requests for the object "a". The writes have a wrong UID.
func (f *fixture) requests(t *testing.T) (errs [3]error) {
	sent := object(t, "a")
	sent.UID = "other"
	_, errs[0] = f.Get(f.guest(t), "a", &metav1.GetOptions{})
	_, errs[1] = f.replace(f.guest(t), sent)
	_, _, errs[2] = f.Delete(f.guest(t), "a", admit, metav1.NewPreconditionDeleteOptions("other"))
	return errs
}

func TestHiddenObjectLooksMissing(t *testing.T) {
	f, missing := newFixture(t, "a state=hidden"), newFixture(t).requests(t)
	for _, err := range missing {
		wantError(t, err, metav1.StatusReasonNotFound, `"a" not found`)
	}
	wantEqual(t, missing, f.requests(t))
	wantEqual(t, []string{"a state=hidden"}, f.stored())
}

func TestStoreFailsClosed(t *testing.T) {
	const stored = "a secret=s3cret,state=panic"
	f := newFixture(t, stored)
	errs := f.requests(t)
	_, listErr := f.List(f.guest(t), nil)
	for _, err := range append(errs[:], listErr) {
		wantError(t, err, metav1.StatusReasonInternalError, "View failed")
	}
	wantEqual(t, []string{stored}, f.stored())
}

func TestControllerSeesEverything(t *testing.T) {
	const updated = "a secret=new,state=hidden"
	f := newFixture(t, "a secret=s3cret,state=hidden")
	_, err := f.replace(f.controller(t), object(t, updated))
	require.NoError(t, err)
	list, err := f.List(f.controller(t), nil)
	require.NoError(t, err)
	wantEqual(t, []string{updated}, summaries(list))
	_, _, err = f.Delete(f.controller(t), "a", admit, &metav1.DeleteOptions{})
	require.NoError(t, err)
	wantEqual(t, nil, f.stored())
}

func TestCreateConflictHidesPendingDeletion(t *testing.T) {
	for stored, want := range map[string]string{
		"a":              `object is being deleted: configmaps "a" already exists`,
		"a state=hidden": `configmaps "a" already exists`,
	} {
		f, m, now := newFixture(t), object(t, stored), metav1.Now()
		m.DeletionTimestamp = &now
		f.memory.put(m)
		_, err := f.Create(f.guest(t), object(t, "a"), admit, &metav1.CreateOptions{})
		wantEqual(t, want, fmt.Sprint(err))
	}
}

func TestUpdate(t *testing.T) {
	const partial = "a color=red,secret=s3cret"
	for name, test := range map[string]struct {
		before, sent, response, after string
		warnings                      []string
	}{
		"visible change":  {partial, "a color=odd", "a color=odd", "a color=odd,secret=s3cret", nil},
		"hidden change":   {partial, "a color=red,secret=new", "a color=red", partial, []string{ignoredWarning}},
		"hidden addition": {"a color=red", "a color=red,secret=new", "a color=red", "a color=red", []string{ignoredWarning}},
		"nothing hidden":  {"a color=red", "a color=odd", "a color=odd", "a color=odd", []string{`odd with ""`}},
		"hides the object": {
			partial, "a color=red,state=hidden", "a", partial + ",state=hidden",
			[]string{"the request succeeded, and the object is now hidden from you"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, test.before)
			obj, err := f.replace(f.guest(t), object(t, test.sent))
			require.NoError(t, err)
			wantEqual(t, test.response, summary(obj))
			wantEqual(t, []string{test.after}, f.stored())
			wantEqual(t, test.warnings, f.warnings)
		})
	}
}

func TestUpdateErrors(t *testing.T) {
	const (
		partial   = "a color=red,secret=s3cret"
		forbidden = metav1.StatusReasonForbidden
	)
	for name, test := range map[string]struct {
		before, sent string
		reason       metav1.StatusReason
		message      string
	}{
		"reveals":                {partial, "a color=red,state=public", forbidden, errReveals.Error()},
		"hides and adds":         {"a color=red", "a color=red,secret=new,state=hidden", forbidden, errHidesAndAdds.Error()},
		"sets a field unseen":    {"a state=shown", "a secret=new,state=hidden", forbidden, errChanges.Error()},
		"invalid":                {partial, "a color=invalid", metav1.StatusReasonInvalid, `conflicts with ""`},
		"denied":                 {partial, "a color=denied", forbidden, "wrong color"},
		"denial quotes a secret": {partial, "a color=quoted", forbidden, hiddenCause},
		"hides and is denied":    {partial, "a color=quoted,state=hidden", forbidden, hiddenCause},
		"the method panics":      {partial, "a state=panic", metav1.StatusReasonInternalError, "View failed"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, test.before)
			_, err := f.replace(f.guest(t), object(t, test.sent))
			wantError(t, err, test.reason, test.message)
			wantEqual(t, []string{test.before}, f.stored())
			wantEqual(t, nil, f.warnings)
		})
	}
}

func TestDeleteDenial(t *testing.T) {
	for stored, message := range map[string]string{"a color=denied,secret=s3cret": "wrong color", "a color=quoted,secret=s3cret": hiddenCause} {
		f := newFixture(t, stored)
		_, _, err := f.Delete(f.guest(t), "a", admit, &metav1.DeleteOptions{})
		wantError(t, err, metav1.StatusReasonForbidden, message)
		wantEqual(t, []string{stored}, f.stored())
	}
}

func TestDeleteCollection(t *testing.T) {
	f := newFixture(t, "a secret=s3cret", "b state=hidden", "c secret=open,state=public")
	list, err := f.DeleteCollection(f.guest(t), admit, &metav1.DeleteOptions{}, &metainternalversion.ListOptions{})
	require.NoError(t, err)
	wantEqual(t, []string{"a", "c secret=open,state=public"}, summaries(list))
	wantEqual(t, []string{"b state=hidden"}, f.stored())
	wantEqual(t, []string{`admitted "open"`}, f.warnings)
}

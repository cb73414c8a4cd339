// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestViewGuarantees in examples/fleet also tests Store on a server, and TestView in pkg/registry/crd does so with a CRD schema.

func newView(t *testing.T, method func(*corev1.ConfigMap) *corev1.ConfigMap) View[*corev1.ConfigMap] {
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	return New(scheme, func(_ context.Context, _ user.Info, m *corev1.ConfigMap) *corev1.ConfigMap { return method(m) })
}

func hideSecret(m *corev1.ConfigMap) *corev1.ConfigMap {
	delete(m.Data, "secret")
	return m
}

func as(t *testing.T, name string, groups ...string) context.Context {
	return request.WithUser(t.Context(), &user.DefaultInfo{Name: name, Groups: groups})
}

func TestApplyHidesManagedFields(t *testing.T) {
	entry := func(manager, apiVersion, paths string) metav1.ManagedFieldsEntry {
		e := metav1.ManagedFieldsEntry{Manager: manager, APIVersion: apiVersion, FieldsV1: &metav1.FieldsV1{}}
		e.FieldsV1.SetRawBytes([]byte(paths))
		return e
	}
	stored := &corev1.ConfigMap{Data: map[string]string{"open": "a", "secret": "b"}}
	stored.ManagedFields = []metav1.ManagedFieldsEntry{
		entry("both", "v1", `{"f:data":{"f:open":{},"f:secret":{}}}`),
		entry("hidden", "v1", `{"f:data":{"f:secret":{}}}`),
		entry("retired", "v0", `{"f:data":{"f:secret":{}}}`),
		entry("malformed", "v1", `["secret"]`),
	}
	original := stored.DeepCopy()
	seen, _, err := newView(t, hideSecret).Apply(as(t, "guest"), stored)
	require.NoError(t, err)
	want := &corev1.ConfigMap{Data: map[string]string{"open": "a"}}
	want.ManagedFields = []metav1.ManagedFieldsEntry{entry("both", "v1", `{"f:data":{"f:open":{}}}`)}
	if diff := cmp.Diff(want, seen) + cmp.Diff(original, stored); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestApplyHidesLastApplied(t *testing.T) {
	const start = `{"apiVersion":"v1","data":`
	const (
		whole   = start + `{"open":"a","secret":"b"},"kind":"ConfigMap"}`
		visible = start + `{"open":"a"},"kind":"ConfigMap"}`
	)
	with, without := map[string]string{"open": "a", "secret": "b"}, map[string]string{"open": "a"}
	for name, test := range map[string]struct {
		data             map[string]string
		annotation, want string
	}{
		"hidden value":            {with, whole, visible},
		"former hidden value":     {without, whole, visible},
		"former visible value":    {map[string]string{"open": "z"}, visible, visible},
		"unknown version":         {without, strings.Replace(whole, "v1", "v0", 1), ""},
		"malformed":               {with, whole[1:], ""},
		"malformed, hiding none":  {without, "text", "text"},
		"value of the wrong type": {without, start + `["secret"],"kind":"ConfigMap"}`, `{"apiVersion":"v1","kind":"ConfigMap"}`},
	} {
		stored := &corev1.ConfigMap{Data: test.data}
		setLastApplied(stored, test.annotation, true)
		seen, _, err := newView(t, hideSecret).Apply(as(t, "guest"), stored)
		require.NoError(t, err)
		if got, _ := lastApplied(seen); strings.TrimSpace(got) != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestApplyKeepsIdentity(t *testing.T) {
	identity := metav1.ObjectMeta{Name: "a", Namespace: "b", UID: "c", ResourceVersion: "4"}
	shared := &corev1.ConfigMap{}
	v := newView(t, func(*corev1.ConfigMap) *corev1.ConfigMap { return shared })
	seen, _, err := v.Apply(as(t, "guest"), &corev1.ConfigMap{ObjectMeta: identity, Data: map[string]string{"secret": "b"}})
	require.NoError(t, err)
	if diff := cmp.Diff(&corev1.ConfigMap{ObjectMeta: identity}, seen) + cmp.Diff(&corev1.ConfigMap{}, shared); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestApplyExemptsOnlyTheControlPlane(t *testing.T) {
	v := newView(t, func(*corev1.ConfigMap) *corev1.ConfigMap { return nil })
	for _, test := range []struct {
		name, group string
		want        bool
	}{
		{user.APIServerUser, user.SystemPrivilegedGroup, true},
		{user.APIServerUser, user.AllAuthenticated, false},
		{"admin", user.SystemPrivilegedGroup, false},
		{"system:serviceaccount:kube-system:namespace-controller", "system:serviceaccounts", true},
		{"system:serviceaccount:kube-system:namespace-controller", "ops", false},
		{user.KubeControllerManager, "", true},
		{user.KubeControllerManager, "ops", false},
		{"system:serviceaccount:default:namespace-controller", "", false},
	} {
		if _, visible, err := v.Apply(as(t, test.name, test.group), &corev1.ConfigMap{}); visible != test.want || err != nil {
			t.Errorf("%s in %s: got %t, %v, want %t", test.name, test.group, visible, err, test.want)
		}
	}
	// That cluster's controllers do not manage the objects of a standalone server.
	podLogin := &user.DefaultInfo{Name: "system:serviceaccount:kube-system:namespace-controller", Extra: map[string][]string{requestctx.PodLoginKey: {"true"}}}
	if _, visible, err := v.Apply(request.WithUser(t.Context(), podLogin), &corev1.ConfigMap{}); visible || err != nil {
		t.Errorf("a pod login: got %t, %v, want false", visible, err)
	}
}

func TestApplyFailsClosed(t *testing.T) {
	check := func(ctx context.Context, method func(*corev1.ConfigMap) *corev1.ConfigMap) {
		t.Helper()
		seen, visible, err := newView(t, method).Apply(ctx, &corev1.ConfigMap{})
		if seen != nil || visible || !apierrors.IsInternalError(err) || strings.Contains(err.Error(), "secret") {
			t.Errorf("got %v, %t, %v, want only an internal error without details", seen, visible, err)
		}
	}
	check(t.Context(), hideSecret) // no user
	check(as(t, "guest"), func(*corev1.ConfigMap) *corev1.ConfigMap { panic("secret") })
}

func TestVisibleCauses(t *testing.T) {
	invalid := func(errs ...*field.Error) error {
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Ship"}, "vega", errs)
	}
	port, token := field.NewPath("port"), field.NewPath("token")
	quoting, guess := field.Forbidden(port, "not with secret"), field.Forbidden(port, "not with guess")
	for _, test := range []struct {
		err, sentErr error
		want         string
	}{
		{invalid(quoting), invalid(guess, field.Required(token, "")), "port: Forbidden: not with guess"},
		{invalid(quoting, field.Invalid(token, "secret", "")), invalid(guess), "port: Forbidden: not with guess, " + hiddenCause},
		{invalid(quoting), nil, hiddenCause},
		{invalid(quoting), errors.New("other"), hiddenCause},
	} {
		err := visibleCauses(test.err, test.sentErr)
		status, _ := json.Marshal(err)
		if !apierrors.IsInvalid(err) || err.Error() != `Ship "vega" is invalid: `+test.want || strings.Contains(string(status), "secret") {
			t.Errorf("got %s, want %s", status, test.want)
		}
	}
}

func TestApplyHidesListItemsInMetadata(t *testing.T) {
	v := newView(t, func(m *corev1.ConfigMap) *corev1.ConfigMap {
		m.Finalizers, m.OwnerReferences = m.Finalizers[:1], m.OwnerReferences[:1]
		return m
	})
	stored := &corev1.ConfigMap{}
	stored.Finalizers, stored.OwnerReferences = []string{"open", "secret"}, []metav1.OwnerReference{{UID: "open"}, {UID: "secret"}}
	for _, test := range []struct{ list, paths, want string }{
		{"finalizers", `"v:\"open\"":{},"v:\"secret\"":{}`, `"v:\"open\"":{}`},
		{"finalizers", `"i:0":{},"i:1":{}`, `"i:0":{}`},
		{"ownerReferences", `"k:{\"uid\":\"open\"}":{},"k:{\"uid\":\"secret\"}":{}`, `"k:{\"uid\":\"open\"}":{}`},
	} {
		wrap := func(paths string) string { return `{"f:metadata":{"f:` + test.list + `":{` + paths + `}}}` }
		stored.ManagedFields = []metav1.ManagedFieldsEntry{{APIVersion: "v1", FieldsV1: &metav1.FieldsV1{}}}
		stored.ManagedFields[0].FieldsV1.SetRawBytes([]byte(wrap(test.paths)))
		seen, _, err := v.Apply(as(t, "guest"), stored)
		require.NoError(t, err)
		got, err := json.Marshal(seen.ManagedFields)
		require.NoError(t, err)
		wantEqual(t, `[{"apiVersion":"v1","fieldsV1":`+wrap(test.want)+`}]`, string(got))
	}
	for finalizers, want := range map[string]string{`["open"]`: `"finalizers":["open"]`, `["secret"]`: "", `["open","secret"]`: ""} {
		const start = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{`
		setLastApplied(stored, start+`"finalizers":`+finalizers+"}}", true)
		seen, _, err := v.Apply(as(t, "guest"), stored)
		require.NoError(t, err)
		got, _ := lastApplied(seen)
		wantEqual(t, start+want+"}}", strings.TrimSpace(got))
	}
}

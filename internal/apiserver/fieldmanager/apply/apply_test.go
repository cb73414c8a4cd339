// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/emicklei/go-restful/v3"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	apirequest "k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
)

// TestOwnershipMatchesUpstream, in package endpoints, compares responses. These tests check when each step is skipped.

const keepsA = `{"apiVersion": "v1", "kind": "ConfigMap", "data": {"a": "2", "b": "2"}}`

// handled returns the request that reaches the handler.
func handled(t *testing.T, query, body string) *http.Request {
	t.Helper()
	ctx := apirequest.WithRequestInfo(t.Context(), &apirequest.RequestInfo{})
	sent := httptest.NewRequestWithContext(ctx, http.MethodPatch, "/?"+query, strings.NewReader(body))
	sent.Header.Set("Content-Type", string(types.ApplyYAMLPatchType))
	endpoint := Endpoint{Version: corev1.SchemeGroupVersion, Type: reflect.TypeFor[*corev1.ConfigMap](), Converter: managedfields.NewDeducedTypeConverter()}
	var received *http.Request
	endpoint.Wrap(func(r *restful.Request, _ *restful.Response) { received = r.Request })(restful.NewRequest(sent), nil)
	if sent.URL.RawQuery != query {
		t.Errorf("the query of the client's request is now %q", sent.URL.RawQuery)
	}
	return received
}

func TestSecondParse(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ query, body, want string }{
		"JSON":                     {"", keepsA, "Ignore"},
		"strict JSON":              {"fieldValidation=Strict", keepsA, "Ignore"},
		"an unknown level":         {"fieldValidation=strict", keepsA, "strict"},
		"YAML":                     {"fieldValidation=Strict", "kind: ConfigMap", "Strict"},
		"a duplicate key":          {"fieldValidation=Strict", `{"data": {"a": "", "\u0061": ""}}`, "Strict"},
		"a duplicate only in YAML": {"fieldValidation=Strict", "{\"a b\": 1, \"a\u0085b\": 1}", "Strict"},
		"a large body":             {"fieldValidation=Strict", keepsA + strings.Repeat(" ", maxBodyBytes), "Strict"},
	} {
		r := handled(t, test.query, test.body)
		if got := r.URL.Query().Get("fieldValidation"); got != test.want {
			t.Errorf("%s: the handler validates with %q, want %q", name, got, test.want)
		}
		if body, err := io.ReadAll(r.Body); err != nil || string(body) != test.body {
			t.Errorf("%s: the handler reads %.100q, %v", name, body, err)
		}
	}
}

// oneObject updates its object without storing the result.
type oneObject struct {
	storage.Interface
	object runtime.Object
}

func (s oneObject) GuaranteedUpdate(_ context.Context, _ string, _ runtime.Object, _ bool, _ *storage.Preconditions, update storage.UpdateFunc, _ runtime.Object) error {
	_, _, err := update(s.object, storage.ResponseMeta{})
	return err
}

func (s oneObject) Get(_ context.Context, _ string, _ storage.GetOptions, into runtime.Object) error {
	s.object.(*corev1.ConfigMap).DeepCopyInto(into.(*corev1.ConfigMap))
	return nil
}

func ownedBy(manager, version string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ManagedFields: []metav1.ManagedFieldsEntry{{
		Manager: manager, Operation: metav1.ManagedFieldsOperationApply, APIVersion: version, FieldsV1: metav1.NewFieldsV1(`{"f:data":{"f:a":{}}}`),
	}}}
}

func TestOnlyADryRunReadsWithoutTheFields(t *testing.T) {
	t.Parallel()
	for query, wantHidden := range map[string]bool{"fieldManager=m": false, "fieldManager=m&dryRun=All": true} {
		read := &corev1.ConfigMap{}
		err := applyStorage{oneObject{object: ownedBy("m", "v1")}}.Get(handled(t, query, keepsA).Context(), "", storage.GetOptions{}, read)
		if hidden := read.ManagedFields[0].FieldsV1 == nil; err != nil || hidden != wantHidden {
			t.Errorf("%s: the fields are hidden: %t, want %t; error: %v", query, hidden, wantHidden, err)
		}
	}
}

func TestPruning(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		manager, version, body string
		destination            runtime.Object
		nested, wantHidden     bool
	}{
		"all fields stay":             {"m", "v1", keepsA, &corev1.ConfigMap{}, false, true},
		"a field is dropped":          {"m", "v1", `{"apiVersion": "v1", "kind": "ConfigMap", "data": {"b": "2"}}`, &corev1.ConfigMap{}, false, false},
		"another manager":             {"other", "v1", keepsA, &corev1.ConfigMap{}, false, false},
		"an entry of another version": {"m", "v2", keepsA, &corev1.ConfigMap{}, false, false},
		"a write of another kind":     {"m", "v1", keepsA, &corev1.Secret{}, false, false},
		"a nested request":            {"m", "v1", keepsA, &corev1.ConfigMap{}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stored := ownedBy("m", test.version)
			want, ctx := stored.DeepCopy(), handled(t, "fieldManager="+test.manager, test.body).Context()
			if test.nested {
				ctx = apirequest.WithRequestInfo(ctx, &apirequest.RequestInfo{})
			}
			refused := errors.New("refused before admission")
			err := applyStorage{oneObject{object: stored}}.GuaranteedUpdate(ctx, "", test.destination, false, nil,
				func(runtime.Object, storage.ResponseMeta) (runtime.Object, *uint64, error) {
					if hidden := stored.ManagedFields[0].FieldsV1 == nil; hidden != test.wantHidden {
						t.Errorf("the fields are hidden: %t, want %t", hidden, test.wantHidden)
					}
					return nil, nil, refused
				}, nil)
			if !errors.Is(err, refused) {
				t.Errorf("got the error %v, want that of the update", err)
			}
			if diff := cmp.Diff(want, stored); diff != "" {
				t.Errorf("the stored object afterwards (-want +got):\n%s", diff)
			}
		})
	}
}

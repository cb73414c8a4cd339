// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllerrevision_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	genericapirequest "k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	upstreamapps "k8s.io/kubernetes/pkg/apis/apps"
	appsfuzzer "k8s.io/kubernetes/pkg/apis/apps/fuzzer"
	_ "k8s.io/kubernetes/pkg/apis/apps/install" // registers upstream's types for the comparison
	"k8s.io/kubernetes/pkg/printers"
	"k8s.io/kubernetes/pkg/printers/internalversion"
	upstream "k8s.io/kubernetes/pkg/registry/apps/controllerrevision"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/strategytest"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/registry/apps/controllerrevision"
)

// server decodes and validates a request body as the API server does. It uses either Pinnace's code or upstream's.
type server struct {
	decoder  runtime.Decoder
	strategy strategytest.Strategy
	encode   func(runtime.Object) (*appsv1.ControllerRevision, error)
	cells    func(runtime.Object) ([]any, error)
}

func ours(t *testing.T) server {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, apps.Install(scheme, appsv1.SchemeGroupVersion))
	hub := schema.GroupVersion{Group: "apps", Version: runtime.APIVersionInternal}
	return server{
		decoder:  serializer.NewCodecFactory(scheme).UniversalDecoder(hub),
		strategy: strategytest.Adapt(scheme, true, controllerrevision.NewStrategy()),
		encode: func(obj runtime.Object) (*appsv1.ControllerRevision, error) {
			return obj.(*appsv1.ControllerRevision), nil
		},
		cells: func(obj runtime.Object) ([]any, error) {
			return controllerrevision.NewColumns(clock.RealClock{}).Cells(obj.(*appsv1.ControllerRevision)), nil
		},
	}
}

func oracle() server {
	tables := printers.NewTableGenerator().With(internalversion.AddHandlers)
	return server{
		decoder:  legacyscheme.Codecs.UniversalDecoder(),
		strategy: upstream.Strategy,
		encode: func(obj runtime.Object) (*appsv1.ControllerRevision, error) {
			v1, err := legacyscheme.Scheme.ConvertToVersion(obj, appsv1.SchemeGroupVersion)
			if err != nil {
				return nil, err
			}
			revision := v1.(*appsv1.ControllerRevision)
			revision.TypeMeta = metav1.TypeMeta{}
			return revision, nil
		},
		cells: func(obj runtime.Object) ([]any, error) {
			table, err := tables.GenerateTable(obj, printers.GenerateOptions{Wide: true})
			if err != nil {
				return nil, err
			}
			return table.Rows[0].Cells, nil
		},
	}
}

type response struct {
	DecodeError string
	Errors      []string
	JSON        string
	Stored      []byte
	Cells       []any
}

func (s server) handle(t *testing.T, body, old []byte) response {
	t.Helper()
	ctx := klog.NewContext(t.Context(), klog.Logger{}) // discard logs about mismatches between declarative and hand-written validation
	ctx = genericapirequest.WithNamespace(ctx, "t")
	ctx = genericapirequest.WithRequestInfo(ctx, &genericapirequest.RequestInfo{APIGroup: "apps", APIVersion: "v1", Resource: "controllerrevisions"})
	obj, err := runtime.Decode(s.decoder, body)
	if err != nil {
		return response{DecodeError: err.Error()}
	}
	if old == nil {
		meta := obj.(metav1.ObjectMetaAccessor).GetObjectMeta()
		meta.SetUID("u")
		if created := meta.GetCreationTimestamp(); created.IsZero() {
			meta.SetCreationTimestamp(metav1.Unix(1000000000, 0))
		}
		err = rest.BeforeCreate(s.strategy, ctx, obj)
	} else {
		stored, decodeErr := runtime.Decode(s.decoder, old)
		if decodeErr != nil {
			return response{DecodeError: decodeErr.Error()}
		}
		err = rest.BeforeUpdate(s.strategy, ctx, obj, stored)
	}
	return s.toResponse(t, obj, err)
}

func (s server) toResponse(t *testing.T, obj runtime.Object, failure error) response {
	t.Helper()
	var got response
	if failure != nil {
		var status apierrors.APIStatus
		if !errors.As(failure, &status) || status.Status().Details == nil {
			return response{Errors: []string{failure.Error()}}
		}
		for _, cause := range status.Status().Details.Causes {
			got.Errors = append(got.Errors, fmt.Sprintf("%s: %s: %s", cause.Type, cause.Field, cause.Message))
		}
		return got
	}
	revision, err := s.encode(obj)
	require.NoError(t, err)
	text, err := json.Marshal(revision)
	require.NoError(t, err)
	got.JSON = string(text)
	if got.Stored, err = revision.Marshal(); err != nil {
		t.Fatal(err)
	}
	if got.Cells, err = s.cells(obj); err != nil {
		t.Fatal(err)
	}
	return got
}

// bodyWith returns a request body with the given JSON fields after the metadata.
func bodyWith(rest string) []byte {
	return []byte(`{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"r","namespace":"t","resourceVersion":"1"}` + rest + `}`)
}

func TestCreate(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		rest     string
		wantErrs []string
		wantData string
	}{
		"an object":            {rest: `,"data":{"a":1},"revision":3`, wantData: `{"a":1}`},
		"order and duplicates": {rest: `,"data":{"b":1, "a":2 ,"b":3},"revision":3`, wantData: `{"b":1,"a":2,"b":3}`},
		"large numbers":        {rest: `,"data":{"a":12345678901234567890.123e5},"revision":3`, wantData: `{"a":12345678901234567890.123e5}`},
		"null":                 {rest: `,"data":null,"revision":3`, wantErrs: []string{"FieldValueRequired: data: Required value: data is mandatory"}},
		"absent":               {rest: `,"revision":3`, wantErrs: []string{"FieldValueRequired: data: Required value: data is mandatory"}},
		"a number":             {rest: `,"data":5,"revision":3`, wantErrs: []string{"FieldValueRequired: data: Required value: data must be a valid JSON object"}},
		"a list":               {rest: `,"data":[],"revision":3`, wantErrs: []string{"FieldValueRequired: data: Required value: data must be a valid JSON object"}},
		"no revision":          {rest: `,"data":{}`, wantData: `{}`},
		"a negative revision":  {rest: `,"data":{},"revision":-3`, wantErrs: []string{"FieldValueInvalid: revision: Invalid value: -3: must be greater than or equal to 0"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, want := ours(t).handle(t, bodyWith(test.rest), nil), oracle().handle(t, bodyWith(test.rest), nil)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("response (-upstream +got):\n%s", diff)
			}
			if diff := cmp.Diff(test.wantErrs, got.Errors); diff != "" {
				t.Errorf("errors (-want +got):\n%s", diff)
			}
			var parsed struct{ Data json.RawMessage }
			if got.JSON != "" {
				require.NoError(t, json.Unmarshal([]byte(got.JSON), &parsed))
			}
			if string(parsed.Data) != test.wantData {
				t.Errorf("data is %s, want %s", parsed.Data, test.wantData)
			}
		})
	}
}

func TestUpdate(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		old, rest string
		wantErrs  []string
	}{
		"nothing changed":         {old: `,"data":{"a":1},"revision":3`, rest: `,"data":{"a":1},"revision":3`},
		"revision number changed": {old: `,"data":{"a":1},"revision":3`, rest: `,"data":{"a":1},"revision":1`},
		"invalid data unchanged": {
			old: `,"data":5,"revision":3`, rest: `,"data":5,"revision":4`,
		},
		"data changed": {
			old: `,"data":{"a":1},"revision":3`, rest: `,"data":{"a":2},"revision":3`,
			wantErrs: []string{`FieldValueInvalid: data: Invalid value: {"a":2}: field is immutable`},
		},
		"whitespace added to data": {
			old: `,"data":{"a":1},"revision":3`, rest: `,"data":{"a": 1},"revision":3`,
			wantErrs: []string{`FieldValueInvalid: data: Invalid value: {"a":1}: field is immutable`},
		},
		"no data": {
			old: `,"data":{"a":1},"revision":3`, rest: `,"data":null,"revision":3`,
			wantErrs: []string{`FieldValueInvalid: data: Invalid value: null: field is immutable`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, want := ours(t).handle(t, bodyWith(test.rest), bodyWith(test.old)), oracle().handle(t, bodyWith(test.rest), bodyWith(test.old))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("response (-upstream +got):\n%s", diff)
			}
			if diff := cmp.Diff(test.wantErrs, got.Errors); diff != "" {
				t.Errorf("errors (-want +got):\n%s", diff)
			}
		})
	}
}

func TestLikeUpstream(t *testing.T) {
	t.Parallel()
	us, them, random := ours(t), oracle(), rand.New(rand.NewSource(11))
	filler := fuzzer.FuzzerFor(fuzzer.MergeFuzzerFuncs(metafuzzer.Funcs, appsfuzzer.Funcs), rand.NewSource(12), legacyscheme.Codecs)
	data := []string{`{}`, `{"spec":{"template":{"x":[1,2]}}}`, `5`, `null`, `"s"`, `[{}]`, `{"a": 1e400 }`, `true`}
	next := func() *appsv1.ControllerRevision {
		revision := &appsv1.ControllerRevision{}
		if random.Intn(2) == 0 {
			internal := &upstreamapps.ControllerRevision{}
			filler.Fill(internal)
			revision.ObjectMeta = internal.ObjectMeta
			// Clear these fields because upstream's errors for them are not deterministic: map errors come in random order, and
			// errors for a terminating object depend on the clock.
			revision.Labels, revision.Annotations, revision.DeletionTimestamp, revision.DeletionGracePeriodSeconds = nil, nil, nil, nil
		}
		revision.Name, revision.Namespace, revision.ResourceVersion = []string{"r", "R", "r.s-1"}[random.Intn(3)], "t", "1"
		revision.CreationTimestamp = metav1.Unix(1000000000, 0)
		revision.TypeMeta = metav1.TypeMeta{APIVersion: "apps/v1", Kind: "ControllerRevision"}
		revision.Data.Raw, revision.Revision = []byte(data[random.Intn(len(data))]), int64(random.Intn(6)-1)
		if random.Intn(3) == 0 {
			owner := metav1.OwnerReference{APIVersion: []string{"apps/v1", "v1", ""}[random.Intn(3)], Kind: "DaemonSet", Name: "d", UID: "u", Controller: new(true)}
			revision.OwnerReferences = []metav1.OwnerReference{owner}
		}
		return revision
	}
	encoded := func(revision *appsv1.ControllerRevision) []byte {
		text, err := json.Marshal(revision)
		require.NoError(t, err)
		return text
	}
	accepted := 0
	for i := range 600 {
		revision, old := next(), []byte(nil)
		if i%2 == 0 {
			former := next()
			if random.Intn(2) == 0 {
				former = revision.DeepCopy()
				former.Revision++
			}
			former.Name = revision.Name
			old = encoded(former)
		}
		got, want := us.handle(t, encoded(revision), old), them.handle(t, encoded(revision), old)
		if !reflect.DeepEqual(want, got) {
			t.Errorf("object %d: response (-upstream +got):\n%s", i, cmp.Diff(want, got))
		}
		if got.JSON != "" {
			accepted++
		}
	}
	if accepted < 50 || accepted > 550 {
		t.Errorf("%d of 600 objects were accepted, want a mix of accepted and rejected", accepted)
	}
}

func TestUpdatePolicies(t *testing.T) {
	t.Parallel()
	strategy := controllerrevision.NewStrategy()
	if got, want := strategy.AllowCreateOnUpdate(t.Context()), upstream.Strategy.AllowCreateOnUpdate(t.Context()); got != want {
		t.Errorf("AllowCreateOnUpdate = %t, want %t", got, want)
	}
	if got, want := strategy.AllowUnconditionalUpdate(t.Context()), upstream.Strategy.AllowUnconditionalUpdate(t.Context()); got != want {
		t.Errorf("AllowUnconditionalUpdate = %t, want %t", got, want)
	}
}

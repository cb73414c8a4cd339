// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset_test

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	genericapirequest "k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	upstreamapps "k8s.io/kubernetes/pkg/apis/apps"
	_ "k8s.io/kubernetes/pkg/apis/apps/install" // registers upstream's types for the comparison
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	"k8s.io/kubernetes/pkg/printers"
	"k8s.io/kubernetes/pkg/printers/internalversion"
	upstream "k8s.io/kubernetes/pkg/registry/apps/daemonset"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/kube/privileged"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/strategytest"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/registry/apps/daemonset"
)

const namespace = "t"

var hub = schema.GroupVersion{Group: "apps", Version: runtime.APIVersionInternal}

// server runs the steps between a request body and storage. It has one implementation for Pinnace and one for upstream.
type server interface {
	// decode decodes and defaults a body and converts it to the hub type, as a request handler does.
	decode(body []byte) (runtime.Object, error)
	// create and update run the strategy through rest.BeforeCreate and rest.BeforeUpdate.
	create(ctx context.Context, obj runtime.Object) error
	update(ctx context.Context, subresource string, obj, old runtime.Object) error
	encode(obj runtime.Object) (*appsv1.DaemonSet, error)
	cells(obj runtime.Object) ([]any, error)
}

// ours implements server with Pinnace's strategies.
type ours struct {
	scheme *runtime.Scheme
	codecs serializer.CodecFactory
}

func newOurs(t testing.TB) ours {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, apps.Install(scheme, appsv1.SchemeGroupVersion))
	return ours{scheme: scheme, codecs: serializer.NewCodecFactory(scheme)}
}

func (s ours) decode(body []byte) (runtime.Object, error) {
	obj, err := runtime.Decode(s.codecs.UniversalDecoder(hub), body)
	if err != nil {
		return nil, err
	}
	return obj, apps.NormalizeDaemonSet(obj.(*appsv1.DaemonSet))
}

func (s ours) create(ctx context.Context, obj runtime.Object) error {
	return rest.BeforeCreate(strategytest.Adapt(s.scheme, true, daemonset.NewStrategy()), ctx, obj)
}

func (s ours) update(ctx context.Context, subresource string, obj, old runtime.Object) error {
	main := daemonset.NewStrategy()
	if subresource == "status" {
		return rest.BeforeUpdate(strategytest.Adapt(s.scheme, true, daemonset.NewStatusStrategy(main)), ctx, obj, old)
	}
	return rest.BeforeUpdate(strategytest.Adapt(s.scheme, true, main), ctx, obj, old)
}

func (ours) encode(obj runtime.Object) (*appsv1.DaemonSet, error) {
	return obj.(*appsv1.DaemonSet), nil
}

func (ours) cells(obj runtime.Object) ([]any, error) {
	return daemonset.NewColumns(clock.RealClock{}).Cells(obj.(*appsv1.DaemonSet)), nil
}

// oracle implements server with kube-apiserver's strategies.
type oracle struct {
	tables *printers.HumanReadableGenerator
}

func newOracle() oracle {
	return oracle{tables: printers.NewTableGenerator().With(internalversion.AddHandlers)}
}

func (oracle) decode(body []byte) (runtime.Object, error) {
	return runtime.Decode(legacyscheme.Codecs.UniversalDecoder(), body)
}

func (oracle) create(ctx context.Context, obj runtime.Object) error {
	return rest.BeforeCreate(upstream.Strategy, ctx, obj)
}

func (oracle) update(ctx context.Context, subresource string, obj, old runtime.Object) error {
	if subresource == "status" {
		return rest.BeforeUpdate(upstream.StatusStrategy, ctx, obj, old)
	}
	return rest.BeforeUpdate(upstream.Strategy, ctx, obj, old)
}

func (oracle) encode(obj runtime.Object) (*appsv1.DaemonSet, error) {
	v1, err := legacyscheme.Scheme.ConvertToVersion(obj, appsv1.SchemeGroupVersion)
	if err != nil {
		return nil, err
	}
	ds := v1.(*appsv1.DaemonSet)
	ds.TypeMeta = metav1.TypeMeta{}
	return ds, nil
}

func (s oracle) cells(obj runtime.Object) ([]any, error) {
	table, err := s.tables.GenerateTable(obj.(*upstreamapps.DaemonSet), printers.GenerateOptions{Wide: true})
	if err != nil {
		return nil, err
	}
	return table.Rows[0].Cells, nil
}

// response holds everything that a request returns to the client or writes to storage.
type response struct {
	DecodeError string
	Status      *metav1.Status
	Warnings    []string
	JSON        string
	Stored      []byte
	Cells       []any
}

// request is a create request or, if old is set, an update request. old is the encoded existing object.
type request struct {
	body, old   []byte
	subresource string
	// If oldIsCreated is true, the old object first goes through the create strategy. Otherwise it is treated as already stored.
	oldIsCreated bool
}

func handle(ctx context.Context, t testing.TB, s server, r request) response {
	t.Helper()
	obj, err := s.decode(r.body)
	if err != nil {
		return response{DecodeError: err.Error()}
	}
	recorder := &warnings{}
	ctx = requestContext(ctx, recorder, r.subresource)
	if r.old == nil {
		fillSystemFields(obj)
		err = s.create(ctx, obj)
	} else {
		var old runtime.Object
		old, err = s.decode(r.old)
		if err != nil {
			return response{DecodeError: "old: " + err.Error()}
		}
		fillSystemFields(old)
		if r.oldIsCreated {
			if err := s.create(requestContext(ctx, &warnings{}, ""), old); err != nil {
				return response{DecodeError: "old: " + err.Error()}
			}
		}
		err = s.update(ctx, r.subresource, obj, old)
	}
	return toResponse(t, s, obj, err, recorder.texts)
}

func toResponse(t testing.TB, s server, obj runtime.Object, failure error, warnings []string) response {
	t.Helper()
	got := response{Warnings: warnings}
	if failure != nil {
		var status apierrors.APIStatus
		if !errors.As(failure, &status) {
			t.Fatalf("not an API status error: %v", failure)
		}
		found := status.Status()
		got.Status = &found
		return got
	}
	ds, err := s.encode(obj)
	require.NoError(t, err)
	text, err := json.Marshal(ds)
	require.NoError(t, err)
	got.JSON = string(text)
	if got.Stored, err = ds.Marshal(); err != nil {
		t.Fatal(err)
	}
	if got.Cells, err = s.cells(obj); err != nil {
		t.Fatal(err)
	}
	return got
}

func requestContext(ctx context.Context, recorder warning.Recorder, subresource string) context.Context {
	ctx = klog.NewContext(ctx, klog.Logger{}) // discard logs about mismatches between declarative and hand-written validation
	ctx = genericapirequest.WithNamespace(ctx, namespace)
	ctx = genericapirequest.WithRequestInfo(ctx, &genericapirequest.RequestInfo{
		IsResourceRequest: true, APIGroup: "apps", APIVersion: "v1", Resource: "daemonsets", Subresource: subresource, Namespace: namespace,
	})
	return warning.WithWarningRecorder(ctx, recorder)
}

// creationTime is old enough that the Age column shows years and does not change during a test.
var creationTime = metav1.NewTime(time.Date(2000, time.March, 1, 12, 0, 0, 0, time.UTC))

// fillSystemFields sets the fields that the store sets on create, to the same values for both servers.
func fillSystemFields(obj runtime.Object) {
	meta := obj.(metav1.ObjectMetaAccessor).GetObjectMeta()
	meta.SetCreationTimestamp(creationTime)
	meta.SetUID("3c5f6f2e-0d5e-4f6c-9d8a-000000000001")
}

type warnings struct{ texts []string }

// AddWarning omits the one warning that upstream lacks. TestEachServerDecidesOnPrivilegedContainers checks it.
func (w *warnings) AddWarning(_, text string) {
	if text != privileged.Remedy {
		w.texts = append(w.texts, text)
	}
}

func v1(obj runtime.Object) *appsv1.DaemonSet { return obj.(*appsv1.DaemonSet) }

func upstreamMeta(obj runtime.Object) metav1.ObjectMeta {
	return obj.(*upstreamapps.DaemonSet).ObjectMeta
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scale_test

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/pkg/registry/scale"
)

// oneObjectStore is a fake store with a single object. The tests of examples/fleet cover field ownership on a real server.
type oneObjectStore struct {
	rest.Patcher
	obj runtime.Object
}

func (s *oneObjectStore) Get(context.Context, string, *metav1.GetOptions) (runtime.Object, error) {
	return s.obj, nil
}

func (s *oneObjectStore) Update(
	ctx context.Context, _ string, info rest.UpdatedObjectInfo, _ rest.ValidateObjectFunc, admit rest.ValidateObjectUpdateFunc, _ bool, _ *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	updated, err := info.UpdatedObject(ctx, s.obj)
	if err == nil {
		err = admit(ctx, updated, s.obj)
	}
	if err == nil {
		s.obj = updated
	}
	return updated, false, err
}

func TestScale(t *testing.T) {
	metadata := metav1.ObjectMeta{Name: "web", UID: "1", ResourceVersion: "7"}
	store := &oneObjectStore{obj: &appsv1.ReplicaSet{
		ObjectMeta: metadata,
		Spec:       appsv1.ReplicaSetSpec{Replicas: new(int32(1)), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}},
		Status:     appsv1.ReplicaSetStatus{Replicas: 2},
	}}
	endpoint := scale.NewREST(scale.Config[*appsv1.ReplicaSet]{
		Parent:      store,
		Replicas:    func(obj *appsv1.ReplicaSet) (int32, int32) { return *obj.Spec.Replicas, obj.Status.Replicas },
		SetReplicas: func(obj *appsv1.ReplicaSet, replicas int32) { obj.Spec.Replicas = &replicas },
		Selector:    func(obj *appsv1.ReplicaSet) (string, error) { return scale.FormatSelector(obj.Spec.Selector) },
	})
	var admitted []int32
	admit := func(_ context.Context, obj, old runtime.Object) error {
		admitted = append(admitted, old.(*autoscalingv1.Scale).Spec.Replicas, obj.(*autoscalingv1.Scale).Spec.Replicas)
		return nil
	}
	for want, sent := range map[metav1.StatusReason]*autoscalingv1.Scale{
		"":                          {Spec: autoscalingv1.ScaleSpec{Replicas: 3}},
		metav1.StatusReasonInvalid:  {Spec: autoscalingv1.ScaleSpec{Replicas: -1}},
		metav1.StatusReasonConflict: {ObjectMeta: metav1.ObjectMeta{UID: "2"}},
	} {
		if _, _, err := endpoint.Update(t.Context(), "web", rest.DefaultUpdatedObjectInfo(sent), nil, admit, false, nil); apierrors.ReasonForError(err) != want {
			t.Errorf("got %v, want reason %q", err, want)
		}
	}
	if diff := cmp.Diff([]int32{1, 3}, admitted); diff != "" {
		t.Errorf("admitted (-want +got):\n%s", diff)
	}
	got, err := endpoint.Get(t.Context(), "web", nil)
	want := &autoscalingv1.Scale{ObjectMeta: metadata, Spec: autoscalingv1.ScaleSpec{Replicas: 3}, Status: autoscalingv1.ScaleStatus{Replicas: 2, Selector: "app=web"}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v, -want +got:\n%s", err, diff)
	}

	store.obj.(*appsv1.ReplicaSet).Spec.Selector.MatchLabels["not a key"] = ""
	if _, err := endpoint.Get(t.Context(), "web", nil); !apierrors.IsBadRequest(err) {
		t.Errorf("invalid selector: got %v, want BadRequest", err)
	}
}

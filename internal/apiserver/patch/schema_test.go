// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch_test

import (
	"encoding/json"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var (
	daemonSetKind = appsv1.SchemeGroupVersion.WithKind("DaemonSet")
	revisionKind  = appsv1.SchemeGroupVersion.WithKind("ControllerRevision")
	roleKind      = rbacv1.SchemeGroupVersion.WithKind("ClusterRole")
	bindingKind   = rbacv1.SchemeGroupVersion.WithKind("ClusterRoleBinding")
)

// decode returns a typed object with a UID and no kind, as storage does.
func decode(t testing.TB, kind schema.GroupVersionKind, content string) runtime.Object {
	t.Helper()
	object, err := scheme.Scheme.New(kind)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal([]byte(content), object))
	object.(metav1.Object).SetUID("1")
	return object
}

func newEstimator(t testing.TB) *patch.CostEstimator {
	t.Helper()
	estimator, converter := patch.NewCostEstimator(sets()), applyconfigurations.NewTypeConverter(scheme.Scheme)
	for _, kind := range []schema.GroupVersionKind{daemonSetKind, revisionKind, roleKind, bindingKind} {
		empty := decode(t, kind, `{}`)
		empty.GetObjectKind().SetGroupVersionKind(kind)
		require.NoError(t, estimator.Register(converter, empty))
	}
	return estimator
}

func stringMap(entries int) string { return "{" + strings.Trim(list(entries, `"k#":"v"`), "[]") + "}" }

func podSpec(fields string) string { return `{"spec":{"template":{"spec":{` + fields + `}}}}` }

func TestAtomicValuesAreNotCounted(t *testing.T) {
	t.Parallel()
	const n = patch.MaxKeyed + 1000
	estimator := newEstimator(t)
	for name, test := range map[string]struct {
		kind    schema.GroupVersionKind
		content string
	}{
		"8,000 subjects":          {bindingKind, `{"subjects":` + list(8000, `{"kind":"User","name":"u#"}`) + `}`},
		"rules":                   {roleKind, `{"rules":` + list(n, `{"verbs":["v#"]}`) + `}`},
		"list in a merged list":   {daemonSetKind, containersPatch(`[{"name":"c","envFrom":` + list(n, `{"prefix":"p#"}`) + `}]`)},
		"atomic map":              {daemonSetKind, podSpec(`"nodeSelector":` + stringMap(n))},
		"map in an atomic struct": {daemonSetKind, `{"spec":{"selector":{"matchLabels":` + stringMap(n) + `}}}`},
		"map in an atomic list":   {roleKind, `{"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":` + stringMap(n) + `}]}}`},
		"list in a RawExtension":  {revisionKind, `{"data":{"finalizers":` + list(n, `{"name":"v#"}`) + `}}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			object, configuration := decode(t, test.kind, test.content), &unstructured.Unstructured{}
			require.NoError(t, json.Unmarshal([]byte(test.content), &configuration.Object))
			inCBOR, err := cbor.Marshal(configuration.Object)
			require.NoError(t, err)
			for kind, body := range map[types.PatchType]string{
				types.ApplyYAMLPatchType: test.content, types.ApplyCBORPatchType: string(inCBOR),
				types.StrategicMergePatchType: test.content, types.MergePatchType: test.content,
				types.JSONPatchType: `[{"op":"replace","path":"","value":` + test.content + `}]`,
			} {
				if err := estimator.Check(kind, []byte(body), object); err != nil {
					t.Errorf("%s: %v", kind, err)
				}
			}
			configuration.SetGroupVersionKind(test.kind)
			for _, object := range []runtime.Object{object, configuration} {
				if items, err := estimator.Keyed(object); err != nil || items > patch.MaxKeyed {
					t.Errorf("Keyed(%T) = %d, %v, want at most %d", object, items, err, patch.MaxKeyed)
				}
			}
		})
	}
}

func TestOnlyMergedItemsAreCounted(t *testing.T) {
	t.Parallel()
	estimator := newEstimator(t)
	env := func(items string) string { return containersPatch(`[{"name":"c","env":` + items + `}]`) }
	ports := func(item string) string { return containersPatch(`[{"name":"c","ports":` + list(8000, item) + `}]`) }
	variables, annotations := env(list(8000, `{"name":"v#"}`)), `{"metadata":{"annotations":`+stringMap(14_000)+`}}`
	finalizers := `{"metadata":{"finalizers":` + list(8000, `"a/#"`) + `}}`
	for name, test := range map[string]struct {
		kind        types.PatchType
		live, patch string
		rejected    bool
	}{
		"same list applied again":        {types.ApplyYAMLPatchType, variables, variables, false},
		"same map applied again":         {types.ApplyYAMLPatchType, annotations, annotations, false},
		"same set applied again":         {types.ApplyYAMLPatchType, finalizers, finalizers, false},
		"key with a default":             {types.ApplyYAMLPatchType, ports(`{"containerPort":#,"protocol":"TCP"}`), ports(`{"containerPort":#}`), false},
		"other list keys":                {types.ApplyYAMLPatchType, ports(`{"containerPort":#,"protocol":"UDP"}`), ports(`{"containerPort":#}`), true},
		"other map keys":                 {types.ApplyYAMLPatchType, annotations, strings.ReplaceAll(annotations, `"k`, `"x`), true},
		"duplicate keys":                 {types.ApplyYAMLPatchType, variables, env(list(8000, `{"name":"v1"}`)), true},
		"long list replaced":             {types.StrategicMergePatchType, variables, env(`[{"$patch":"replace"},{"name":"a"}]`), false},
		"long replacement, still sorted": {types.StrategicMergePatchType, variables, env(`[{"$patch":"replace"},` + list(20_000, `{"name":"v#"}`)[1:]), true},
		"insertions next to a large map": {types.JSONPatchType, annotations, list(7000, `{"op":"add","path":"/metadata/finalizers/0","value":"a/#"}`), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := estimator.Check(test.kind, []byte(test.patch), decode(t, daemonSetKind, test.live))
			if (test.rejected && !apierrors.IsRequestEntityTooLargeError(err)) || (!test.rejected && err != nil) {
				t.Errorf("got %v, want rejected: %t", err, test.rejected)
			}
		})
	}
}

// Out-of-tree types may have a field with patchStrategy "replace". No resource built into Pinnace has one, so this test uses a
// PodDisruptionBudget.
func TestReplacedStructsAreNotCounted(t *testing.T) {
	t.Parallel()
	items := list(8000, `{"key":"k#"}`)
	object := decode(t, policyv1.SchemeGroupVersion.WithKind("PodDisruptionBudget"), `{"spec":{"selector":{"matchExpressions":`+items+`}}}`)
	patch := `{"spec":{"selector":{"$setElementOrder/matchExpressions":` + items + `}}}`
	if err := newEstimator(t).Check(types.StrategicMergePatchType, []byte(patch), object); err != nil {
		t.Error(err)
	}
}

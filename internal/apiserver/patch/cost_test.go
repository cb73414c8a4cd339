// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newDaemonSet(variables int) *appsv1.DaemonSet {
	d := &appsv1.DaemonSet{Name: "x", UID: "1"}
	container := corev1.Container{Name: "c"}
	for i := range variables {
		container.Env = append(container.Env, corev1.EnvVar{Name: fmt.Sprintf("old%d", i)})
	}
	d.Spec.Template.Spec.Containers = []corev1.Container{container}
	return d
}

// withManagers adds four field managers that each own all environment variables.
func withManagers(d *appsv1.DaemonSet) *appsv1.DaemonSet {
	var fields strings.Builder
	for _, variable := range d.Spec.Template.Spec.Containers[0].Env {
		fmt.Fprintf(&fields, `"k:{\"name\":\"%s\"}":{".":{},"f:name":{}},`, variable.Name)
	}
	for i := range 4 {
		d.ManagedFields = append(d.ManagedFields, metav1.ManagedFieldsEntry{
			Manager: fmt.Sprint(i), FieldsV1: &metav1.FieldsV1{Raw: []byte(`{"f:env":{` + fields.String() + `".":{}}}`)},
		})
	}
	return d
}

func sets() patch.Sets {
	return patch.SetsOf(builtingroups.Definitions(func(string) spec.Ref { return spec.Ref{} }))
}

func namespaceWithFinalizers(finalizers int) *corev1.Namespace {
	n := &corev1.Namespace{Name: "x", UID: "1"}
	for i := range finalizers {
		n.Spec.Finalizers = append(n.Spec.Finalizers, corev1.FinalizerName(fmt.Sprintf("old%d", i)))
	}
	return n
}

// list returns a JSON list that repeats the item count times. In each copy, "#" is replaced with the index.
func list(count int, item string) string {
	items := make([]string, count)
	for i := range items {
		items[i] = strings.ReplaceAll(item, "#", fmt.Sprint(i))
	}
	return "[" + strings.Join(items, ",") + "]"
}

// reversed reverses a JSON list whose items contain no commas.
func reversed(list string) string {
	items := strings.Split(strings.Trim(list, "[]"), ",")
	slices.Reverse(items)
	return "[" + strings.Join(items, ",") + "]"
}

func containersPatch(list string) string {
	return `{"spec":{"template":{"spec":{"containers":` + list + `}}}}`
}

// labels returns YAML with 20,000 labels and the given line ending.
func labels(end string) string {
	return "metadata:" + end + "  labels:" + end + strings.ReplaceAll(strings.Trim(list(20_000, "    a#: b"), "[]"), ",", end)
}

func inUTF16(text string) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		out = binary.LittleEndian.AppendUint16(out, unit)
	}
	return string(out)
}

func nested(levels int, inner string) string {
	return strings.Repeat(`{"x":`, levels) + inner + strings.Repeat("}", levels)
}

func TestCheck(t *testing.T) {
	t.Parallel()
	require.Long(t)
	const (
		variable = `{"name":"new#"}`
		old      = `{"name":"old#"}`
	)
	estimator := newEstimator(t)
	long, path := `"`+strings.Repeat("a", 1<<20)+`"`, strings.Repeat("/x", 1000)
	for name, test := range map[string]struct {
		kind     types.PatchType
		body     string
		object   runtime.Object
		rejected bool
	}{
		"1,000 new variables merged into 1,000":    {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + list(1000, variable) + `}]`), newDaemonSet(1000), false},
		"2,000 new variables merged into 2,000":    {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + list(2000, variable) + `}]`), newDaemonSet(2000), false},
		"2,000 existing variables":                 {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + list(2000, old) + `}]`), newDaemonSet(2000), false},
		"2,000 existing variables, reversed":       {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + reversed(list(2000, old)) + `}]`), newDaemonSet(2000), true},
		"a reversed $setElementOrder of 2,000":     {types.StrategicMergePatchType, containersPatch(`[{"name":"c","$setElementOrder/env":` + reversed(list(2000, old)) + `}]`), newDaemonSet(2000), true},
		"200 existing variables, reversed":         {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + reversed(list(200, old)) + `}]`), newDaemonSet(2000), false},
		"many variables where there were none":     {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + list(20_000, variable) + `}]`), newDaemonSet(0), false},
		"many variables":                           {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + list(20_000, variable) + `}]`), newDaemonSet(1), true},
		"one variable merged into many":            {types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":[{"name":"a"}]}]`), newDaemonSet(20_000), true},
		"a label beside many variables":            {types.StrategicMergePatchType, `{"metadata":{"labels":{"a":"b"}}}`, newDaemonSet(20_000), false},
		"many labels":                              {types.StrategicMergePatchType, `{"metadata":{"labels":{` + strings.Trim(list(20_000, `"#":"a"`), "[]") + `}}}`, newDaemonSet(1), false},
		"many containers, each with few variables": {types.StrategicMergePatchType, containersPatch(list(2000, `{"name":"c#","env":`+list(10, variable)+`}`)), newDaemonSet(1), false},
		"many containers":                          {types.StrategicMergePatchType, containersPatch(list(20_000, `{"name":"c#"}`)), newDaemonSet(1), true},
		"the same container often":                 {types.StrategicMergePatchType, containersPatch(list(300, `{"name":"c","env":`+list(300, variable)+`}`)), newDaemonSet(0), true},
		"the same new container often":             {types.StrategicMergePatchType, containersPatch(list(300, `{"name":"d","env":`+list(300, variable)+`}`)), newDaemonSet(0), true},
		"many deletions":                           {types.StrategicMergePatchType, containersPatch(list(60_000, `{"name":"c#","$patch":"delete"}`)), newDaemonSet(1), false},
		"many deletions of many": {
			types.StrategicMergePatchType, containersPatch(`[{"name":"c","env":` + list(20_000, `{"name":"a#","$patch":"delete"}`) + `}]`), newDaemonSet(20_000), true,
		},
		"a long order for a short list": {types.StrategicMergePatchType, `{"spec":{"template":{"spec":{"$setElementOrder/containers":` + list(60_000, variable) + `}}}}`, newDaemonSet(1), false},
		"a long order for a list that is new": {
			types.StrategicMergePatchType, `{"spec":{"template":{"spec":{"$setElementOrder/volumes":` + list(10_000, variable) + `,"volumes":` + list(10_000, variable) + `}}}}`, newDaemonSet(1), true,
		},
		"a whole list replaced": {types.StrategicMergePatchType, `{"spec":{"template":{"spec":{"tolerations":` + list(50_000, `{"key":"#"}`) + `}}}}`, newDaemonSet(1), false},
		"many containers to delete as strings": {
			types.StrategicMergePatchType, `{"spec":{"template":{"spec":{"$deleteFromPrimitiveList/containers":` + list(20_000, `{"name":"c#"}`) + `}}}}`, newDaemonSet(1), true,
		},
		"a map to delete as a string": {
			types.StrategicMergePatchType, `{"spec":{"$deleteFromPrimitiveList/template":{"spec":{"containers":` + list(20_000, `{"name":"c#"}`) + `}}}}`, newDaemonSet(1), true,
		},
		"no string to delete from many variables": {types.StrategicMergePatchType, containersPatch(`[{"name":"c","$deleteFromPrimitiveList/env":[]}]`), newDaemonSet(20_000), true},
		"many strings to delete":                  {types.StrategicMergePatchType, `{"spec":{"$deleteFromPrimitiveList/finalizers":` + list(60_000, `"old#"`) + `}}`, namespaceWithFinalizers(20_000), false},
		"many strings":                            {types.StrategicMergePatchType, `{"spec":{"finalizers":` + list(60_000, `"new#"`) + `}}`, namespaceWithFinalizers(20_000), false},
		"many strings and their order": {
			types.StrategicMergePatchType, `{"spec":{"$setElementOrder/finalizers":` + list(20_000, `"new#"`) + `,"finalizers":` + list(20_000, `"new#"`) + `}}`, namespaceWithFinalizers(1), true,
		},
		"many strings and no order": {
			types.StrategicMergePatchType, `{"spec":{"$setElementOrder/finalizers":[],"finalizers":` + list(20_000, `"new#"`) + `}}`, namespaceWithFinalizers(20_000), true,
		},
		"keys that are no strings": {
			types.StrategicMergePatchType, containersPatch(list(2000, `{"name":{}}`)), newDaemonSet(1), false,
		},

		"a merge patch of many variables": {types.MergePatchType, containersPatch(`[{"name":"c","env":` + list(60_000, variable) + `}]`), newDaemonSet(1), false},
		"a deep merge patch":              {types.MergePatchType, nested(3000, `1`), newDaemonSet(1), false},
		"a merge patch as deep as can be": {types.MergePatchType, nested(9999, `1`), newDaemonSet(1), true},
		"a deep and long merge patch":     {types.MergePatchType, nested(1000, long), newDaemonSet(1), true},

		"10,000 insertions":                     {types.JSONPatchType, list(10_000, `{"op":"add","path":"/spec/template/spec/containers/0/env/0","value":`+variable+`}`), newDaemonSet(100), false},
		"10,000 labels":                         {types.JSONPatchType, list(10_000, `{"op":"add","path":"/metadata/labels/a#","value":"a"}`), newDaemonSet(1000), false},
		"insertions into a long list":           {types.JSONPatchType, `[{"op":"add","path":"/x","value":` + list(500_000, `0`) + `},` + list(1000, `{"op":"add","path":"/x/0","value":0}`)[1:], newDaemonSet(1), true},
		"removals from a long list":             {types.JSONPatchType, list(10_000, `{"op":"remove","path":"/spec/template/spec/containers/0/env/0"}`), newDaemonSet(20_000), true},
		"moves within a long list":              {types.JSONPatchType, list(10_000, `{"op":"move","from":"/spec/template/spec/containers/0/env/0","path":"/x"}`), newDaemonSet(20_000), true},
		"copies into a long list":               {types.JSONPatchType, list(10_000, `{"op":"copy","from":"/kind","path":"/spec/template/spec/containers/0/env/0"}`), newDaemonSet(20_000), true},
		"replacements in a long list":           {types.JSONPatchType, list(10_000, `{"op":"replace","path":"/spec/template/spec/containers/0/env/0","value":{}}`), newDaemonSet(20_000), false},
		"a test of a deeply nested value":       {types.JSONPatchType, `[{"op":"add","path":"/x","value":` + nested(1000, long) + `},{"op":"test","path":"` + path + `","value":0}]`, newDaemonSet(1), true},
		"a long value added deep in the object": {types.JSONPatchType, `[{"op":"add","path":"/x","value":` + nested(1000, `{}`) + `},{"op":"add","path":"` + path + `/x","value":` + long + `}]`, newDaemonSet(1), true},
		"a long value moved deeper repeatedly":  {types.JSONPatchType, `[{"op":"add","path":"/a","value":` + long + `},` + list(1000, `{"op":"move","from":"/a","path":"/b/c/d/e"}`)[1:], newDaemonSet(1), true},
		"renamed labels":                        {types.JSONPatchType, list(5000, `{"op":"move","from":"/metadata/labels/a#","path":"/metadata/labels/b#"}`), newDaemonSet(1000), false},

		"a malformed JSON patch":            {types.JSONPatchType, containersPatch(list(20_000, variable)), newDaemonSet(1), false},
		"a malformed strategic merge patch": {types.StrategicMergePatchType, list(20_000, variable), newDaemonSet(1), false},
		"a missing object":                  {types.StrategicMergePatchType, containersPatch(list(20_000, variable)), &appsv1.DaemonSet{}, false},

		"a long list to apply":                         {types.ApplyYAMLPatchType, containersPatch(list(20_000, variable)), &appsv1.DaemonSet{}, true},
		"a long list to apply, in YAML":                {types.ApplyYAMLPatchType, "x:\n" + strings.Repeat("- a: b\n", 20_000), newDaemonSet(1), true},
		"a long list to apply, in CBOR":                {types.ApplyCBORPatchType, "\x99\x4e\x20" + strings.Repeat("\xa1\x41a\x01", 20_000), newDaemonSet(1), true},
		"10,000 variables to apply":                    {types.ApplyYAMLPatchType, containersPatch(list(10_000, variable)), newDaemonSet(1), false},
		"10,000 variables to apply to as many":         {types.ApplyYAMLPatchType, containersPatch(`[{"name":"c","env":` + list(10_000, variable) + `}]`), newDaemonSet(10_000), true},
		"7,000 variables to apply to as many":          {types.ApplyYAMLPatchType, containersPatch(`[{"name":"c","env":` + list(7000, variable) + `}]`), newDaemonSet(7000), false},
		"7,000 variables to apply, with four managers": {types.ApplyYAMLPatchType, containersPatch(`[{"name":"c","env":` + list(7000, variable) + `}]`), withManagers(newDaemonSet(7000)), false},
		"a variable to apply to very many others":      {types.ApplyYAMLPatchType, containersPatch(`[{"name":"c","env":[{"name":"a"}]}]`), newDaemonSet(20_000), true},
		"10 lists of 10,000 variables to apply":        {types.ApplyYAMLPatchType, containersPatch(list(10, `{"name":"c#","env":`+list(10_000, variable)+`}`)), newDaemonSet(1), true},
		"100 lists of 1000 variables to apply":         {types.ApplyYAMLPatchType, containersPatch(list(100, `{"name":"c#","env":`+list(1000, variable)+`}`)), newDaemonSet(1), false},
		"many annotations to apply":                    {types.ApplyYAMLPatchType, `{"metadata":{"annotations":{` + strings.Trim(list(20_000, `"#":"a"`), "[]") + `}}}`, newDaemonSet(1), true},
		"a long list of strings to apply":              {types.ApplyYAMLPatchType, `{"resourceNames":` + list(50_000, `"#"`) + `}`, newDaemonSet(1), false},
		"many finalizers to apply":                     {types.ApplyYAMLPatchType, `{"metadata":{"finalizers":` + list(50_000, `"a/#"`) + `}}`, newDaemonSet(1), true},
		"many strings of a set to apply":               {types.ApplyYAMLPatchType, containersPatch(`[{"name":"c","volumeMounts":[{"bindMountOptions":` + list(20_000, `"#"`) + `}]}]`), newDaemonSet(1), true},
		"many labels, without a line feed":             {types.ApplyYAMLPatchType, labels("\r"), newDaemonSet(1), true},
		"many labels separated by NEL":                 {types.ApplyYAMLPatchType, labels("\u0085"), newDaemonSet(1), true},
		"many labels in UTF-16":                        {types.ApplyYAMLPatchType, inUTF16(labels("\u2028")), newDaemonSet(1), true},
		"a long list repeated by a YAML alias":         {types.ApplyYAMLPatchType, `{x: &x ` + list(5000, `{a: b}`) + `, y: [` + strings.Repeat("*x,", 20) + `]}`, newDaemonSet(1), true},
		"a list very often, in a short patch": {
			types.ApplyYAMLPatchType, `{bindMountOptions: &x ` + list(1500, `#`) + `, y: [` + strings.Repeat("{bindMountOptions: *x},", 120) + `]}`, &appsv1.DaemonSet{}, true,
		},
		"malformed YAML": {types.ApplyYAMLPatchType, strings.Repeat("[,", 20_000), newDaemonSet(1), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before, err := json.Marshal(test.object)
			require.NoError(t, err)
			err = estimator.Check(test.kind, []byte(test.body), test.object)
			if !test.rejected && err != nil {
				t.Errorf("got %v, want no error", err)
			}
			if test.rejected && !apierrors.IsRequestEntityTooLargeError(err) {
				t.Errorf("got %v, want a 413 error", err)
			}
			if after, err := json.Marshal(test.object); err != nil || string(after) != string(before) {
				t.Errorf("Check modified the object, or the object could not be encoded (error: %v)", err)
			}
		})
	}
}

// Keyed counts only the items whose ownership managedFields tracks individually.
func TestKeyed(t *testing.T) {
	t.Parallel()
	require.Long(t)
	strings := make([]string, 20_000)
	for i := range strings {
		strings[i] = fmt.Sprint(i)
	}
	long := func(change func(*corev1.Container)) *appsv1.DaemonSet {
		d := newDaemonSet(0)
		change(&d.Spec.Template.Spec.Containers[0])
		return d
	}
	for name, test := range map[string]struct {
		object  runtime.Object
		tooLong bool
	}{
		"14,000 variables":                     {newDaemonSet(14_000), false},
		"16,000 variables":                     {newDaemonSet(16_000), true},
		"14,000 variables with their managers": {withManagers(newDaemonSet(14_000)), false},
		"20,000 arguments":                     {long(func(c *corev1.Container) { c.Args = strings }), false},
		"20,000 strings of a set":              {long(func(c *corev1.Container) { c.VolumeMounts = []corev1.VolumeMount{{BindMountOptions: strings}} }), true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			items, err := newEstimator(t).Keyed(test.object)
			require.NoError(t, err)
			if tooLong := items > patch.MaxKeyed; tooLong != test.tooLong {
				t.Errorf("Keyed = %d; should exceed MaxKeyed: %t", items, test.tooLong)
			}
		})
	}
}

// Out-of-tree types may declare a set with only a patch strategy, as older Kubernetes types do.
func TestSetsOf(t *testing.T) {
	t.Parallel()
	const (
		listType = "x-kubernetes-list-type"
		strategy = "x-kubernetes-patch-strategy"
		key      = "x-kubernetes-patch-merge-key"
	)
	properties := map[string]spec.Schema{}
	for name, extensions := range map[string]spec.Extensions{
		"set":       {listType: "set"},
		"atomic":    {listType: "atomic"},
		"plain":     {},
		"merged":    {strategy: "merge"},
		"mergedMap": {strategy: "merge", key: "name"},
		"both":      {listType: "atomic", strategy: "merge"},
	} {
		properties[name] = spec.Schema{Extensions: extensions}
	}
	got := patch.SetsOf(map[string]common.OpenAPIDefinition{"x": {Schema: spec.Schema{SchemaProps: spec.SchemaProps{Properties: properties}}}})
	if diff := cmp.Diff(patch.Sets{"set": true, "merged": true}, got); diff != "" {
		t.Errorf("sets (-want +got):\n%s", diff)
	}
}

func BenchmarkCheck(b *testing.B) {
	estimator := newEstimator(b)
	for name, test := range map[string]struct{ variables, changed int }{
		"an ordinary patch": {20, 1}, "a large object": {2000, 1}, "a large patch": {1000, 1000},
	} {
		object, patch := newDaemonSet(test.variables), []byte(containersPatch(`[{"name":"c","env":`+list(test.changed, `{"name":"new#"}`)+`}]`))
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				require.NoError(b, estimator.Check(types.StrategicMergePatchType, patch, object))
			}
		})
	}
}

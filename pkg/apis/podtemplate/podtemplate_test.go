// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate_test

import (
	"fmt"
	"maps"
	"math/rand"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/resource"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/api/pod"
	upstreamapps "k8s.io/kubernetes/pkg/apis/apps/v1"
	core "k8s.io/kubernetes/pkg/apis/core"
	corefuzzer "k8s.io/kubernetes/pkg/apis/core/fuzzer"
	_ "k8s.io/kubernetes/pkg/apis/core/install" // registers upstream's types
	upstream "k8s.io/kubernetes/pkg/apis/core/v1"
	corevalidation "k8s.io/kubernetes/pkg/apis/core/validation"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/strategytest"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
)

const randomTemplates = 150

// valid returns a valid template that has not been defaulted. The change callback customizes it.
func valid(change func(*corev1.PodTemplateSpec)) *corev1.PodTemplateSpec {
	t := &corev1.PodTemplateSpec{
		Labels: map[string]string{"app": "x"},
		Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "img:1"}}},
	}
	if change != nil {
		change(t)
	}
	return t
}

// templates returns the hand-written templates and seeded random ones, by name. Their maps have at most one key,
// because upstream reports map errors in random order.
func templates(t *testing.T) map[string]*corev1.PodTemplateSpec {
	t.Helper()
	all := fixedTemplates()
	source := rand.NewSource(20260117)
	filler := fuzzer.FuzzerFor(fuzzer.MergeFuzzerFuncs(metafuzzer.Funcs, corefuzzer.Funcs), source, legacyscheme.Codecs)
	for i := range randomTemplates {
		internal, v1 := &core.PodTemplateSpec{}, &corev1.PodTemplateSpec{}
		filler.Fill(internal)
		require.NoError(t, upstream.Convert_core_PodTemplateSpec_To_v1_PodTemplateSpec(internal, v1, nil))
		strategytest.TruncateMaps(reflect.ValueOf(v1))
		all[fmt.Sprintf("random template %d", i)] = v1
	}
	return all
}

func fixedTemplates() map[string]*corev1.PodTemplateSpec {
	all := map[string]*corev1.PodTemplateSpec{
		"empty":          {},
		"minimal":        valid(nil),
		"no labels":      valid(func(t *corev1.PodTemplateSpec) { t.Labels = nil }),
		"latest image":   valid(func(t *corev1.PodTemplateSpec) { t.Spec.Containers[0].Image = "img:latest" }),
		"untagged image": valid(func(t *corev1.PodTemplateSpec) { t.Spec.Containers[0].Image = "img" }),
		"only the old name of the service account": valid(func(t *corev1.PodTemplateSpec) { t.Spec.DeprecatedServiceAccount = "sa" }),
		"both names of the service account": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.DeprecatedServiceAccount, t.Spec.ServiceAccountName = "old", "new"
		}),
		"annotation of init containers": valid(func(t *corev1.PodTemplateSpec) {
			t.Annotations = map[string]string{"pod.beta.kubernetes.io/init-containers": "[]"}
		}),
		"host network and a host port of its own": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.HostNetwork = true
			t.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 8080, HostPort: 54323}}
		}),
		"host network and a container port": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.HostNetwork = true
			t.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 8080}}
		}),
		"quantities that are rounded up": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.Containers[0].Resources.Limits = corev1.ResourceList{"cpu": resource.MustParse("0.1m")}
		}),
		"a volume without a source": valid(func(t *corev1.PodTemplateSpec) { t.Spec.Volumes = []corev1.Volume{{Name: "v"}} }),
		"duplicate environment": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "A", Value: "1"}, {Name: "A", Value: "2"}}
		}),
		"deprecated node label": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.NodeSelector = map[string]string{"beta.kubernetes.io/os": "linux"}
		}),
		"bad selector in affinity": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
				TopologyKey:   "zone",
				LabelSelector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "a", Operator: "In", Values: []string{"bad value"}}}},
			}}}}
		}),
		"fields of features that are off": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.SchedulingGroup = &corev1.PodSchedulingGroup{PodGroupName: new("g")}
			t.Spec.HostnameOverride = new("h")
			t.Spec.EvictionResponders = []corev1.EvictionResponder{{Name: "example.com/r"}}
		}),
		"too many eviction responders": valid(func(t *corev1.PodTemplateSpec) {
			for i := range 12 {
				t.Spec.EvictionResponders = append(t.Spec.EvictionResponders, corev1.EvictionResponder{Name: fmt.Sprintf("example.com/r%d", i)})
			}
		}),
		"ephemeral containers": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.EphemeralContainers = []corev1.EphemeralContainer{{Name: "e", Image: "img"}}
		}),
		"invalid toleration": valid(func(t *corev1.PodTemplateSpec) {
			t.Spec.Tolerations = []corev1.Toleration{{Key: "-", Operator: "Maybe", Effect: "NoWhere"}}
		}),
	}
	maps.Copy(all, defaultedTemplates(all))
	return all
}

func defaultedTemplates(all map[string]*corev1.PodTemplateSpec) map[string]*corev1.PodTemplateSpec {
	defaulted := map[string]*corev1.PodTemplateSpec{}
	for name, t := range all {
		t = t.DeepCopy()
		podtemplate.SetDefaults(t)
		defaulted[name+", defaulted"] = t
	}
	return defaulted
}

func internalOf(t *testing.T, v1 *corev1.PodTemplateSpec) *core.PodTemplateSpec {
	t.Helper()
	internal := &core.PodTemplateSpec{}
	require.NoError(t, upstream.Convert_v1_PodTemplateSpec_To_core_PodTemplateSpec(v1, internal, nil))
	return internal
}

func formatErrors(errs field.ErrorList) []string {
	out := []string{}
	for _, err := range errs {
		out = append(out, fmt.Sprintf("%s %s origin=%q covered=%t level=%s", err.Type, err.Error(), err.Origin, err.CoveredByDeclarative, err.ValidationStabilityLevel))
	}
	return out
}

func TestSetDefaults(t *testing.T) {
	t.Parallel()
	for name, template := range templates(t) {
		got, want := template.DeepCopy(), &appsv1.DaemonSet{Spec: appsv1.DaemonSetSpec{Template: *template.DeepCopy()}}
		podtemplate.SetDefaults(got)
		upstreamapps.SetObjectDefaults_DaemonSet(want)
		if !reflect.DeepEqual(&want.Spec.Template, got) {
			t.Errorf("%s: not upstream's defaults (-want +got):\n%s", name, cmp.Diff(&want.Spec.Template, got))
		}
	}
}

func TestNormalize(t *testing.T) {
	t.Parallel()
	for name, template := range templates(t) {
		got, want, before := template.DeepCopy(), &corev1.PodTemplateSpec{}, template.DeepCopy()
		shared := *got // a shallow copy
		if err := podtemplate.Normalize(got); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		require.NoError(t, upstream.Convert_core_PodTemplateSpec_To_v1_PodTemplateSpec(internalOf(t, template), want, nil))
		if !reflect.DeepEqual(want, got) {
			t.Errorf("%s: not upstream's round trip (-want +got):\n%s", name, cmp.Diff(want, got))
		}
		if !reflect.DeepEqual(before, &shared) {
			t.Errorf("%s: normalizing a shallow copy modified the original:\n%s", name, cmp.Diff(before, &shared))
		}
		again := got.DeepCopy()
		if err := podtemplate.Normalize(again); err != nil || !reflect.DeepEqual(got, again) {
			t.Errorf("%s: normalization is not idempotent (error %v):\n%s", name, err, cmp.Diff(got, again))
		}
	}
}

// pairs calls the check function with each template and an old template. The pairs cover a create, a no-op update, and updates
// from several other templates.
func pairs(t *testing.T, check func(name string, template, old *corev1.PodTemplateSpec)) {
	t.Helper()
	all, olds := templates(t), slices.Sorted(maps.Keys(fixedTemplates()))
	olds = append(olds, "random template 0", "random template 1")
	for i, name := range slices.Sorted(maps.Keys(all)) {
		check(name, all[name], nil)
		check(name+" unchanged", all[name], all[name])
		for j := range 6 {
			old := olds[(6*i+j)%len(olds)]
			check(name+" replacing "+old, all[name], all[old])
		}
	}
}

func wrapOrNil(t *corev1.PodTemplateSpec) *podtemplate.Template {
	if t == nil {
		return nil
	}
	return podtemplate.Of(t)
}

func internalOrNil(t *testing.T, v1 *corev1.PodTemplateSpec) *core.PodTemplateSpec {
	t.Helper()
	if v1 == nil {
		return nil
	}
	return internalOf(t, v1.DeepCopy())
}

func TestDropDisabledFields(t *testing.T) {
	t.Parallel()
	dropped := 0
	pairs(t, func(name string, template, old *corev1.PodTemplateSpec) {
		got, internal, want := template.DeepCopy(), internalOf(t, template.DeepCopy()), &corev1.PodTemplateSpec{}
		podtemplate.Of(got).DropDisabledFields(wrapOrNil(old.DeepCopy()))
		pod.DropDisabledTemplateFields(internal, internalOrNil(t, old))
		require.NoError(t, upstream.Convert_core_PodTemplateSpec_To_v1_PodTemplateSpec(internal, want, nil))
		if !reflect.DeepEqual(want, got) {
			t.Errorf("%s: not what upstream drops (-want +got):\n%s", name, cmp.Diff(want, got))
		}
		if !reflect.DeepEqual(template, got) {
			dropped++
		}
	})
	if dropped == 0 {
		t.Error("no test case had a field to drop")
	}
}

func TestDropDisabledFieldsOfOneTemplate(t *testing.T) {
	t.Parallel()
	with := func(annotations map[string]string) *corev1.PodTemplateSpec {
		return valid(func(t *corev1.PodTemplateSpec) {
			t.Annotations = annotations
			t.Spec.SchedulingGroup = &corev1.PodSchedulingGroup{PodGroupName: new("g")}
		})
	}
	for name, test := range map[string]struct {
		old       *corev1.PodTemplateSpec
		wantGroup bool
	}{
		"a disabled field is dropped on create":                    {},
		"a disabled field is kept if the old template has it":      {old: with(nil), wantGroup: true},
		"a disabled field is dropped if the old template lacks it": {old: valid(nil)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := with(map[string]string{"pod.alpha.kubernetes.io/init-containers": "[]", "kept": "yes"})
			podtemplate.Of(got).DropDisabledFields(wrapOrNil(test.old))
			if has := got.Spec.SchedulingGroup != nil; has != test.wantGroup {
				t.Errorf("schedulingGroup is set: %t, want %t", has, test.wantGroup)
			}
			if diff := cmp.Diff(map[string]string{"kept": "yes"}, got.Annotations); diff != "" {
				t.Errorf("annotations (-want +got):\n%s", diff)
			}
		})
	}
}

func TestValidate(t *testing.T) {
	t.Parallel()
	path, valids, invalids := field.NewPath("spec", "template"), 0, 0
	pairs(t, func(name string, template, old *corev1.PodTemplateSpec) {
		for _, tolerant := range []bool{false, true} {
			current := podtemplate.Of(template)
			options := current.Options(wrapOrNil(old))
			wantOptions := pod.GetValidationOptionsFromPodTemplate(internalOf(t, template), internalOrNil(t, old))
			if options.AllowInvalidLabelValueInSelector != wantOptions.AllowInvalidLabelValueInSelector {
				t.Errorf("%s: AllowInvalidLabelValueInSelector = %t, want the same as upstream", name, options.AllowInvalidLabelValueInSelector)
			}
			if tolerant {
				options.AllowInvalidLabelValueInSelector, wantOptions.AllowInvalidLabelValueInSelector = true, true
			}
			got := formatErrors(current.Validate(t.Context(), path, options))
			want := formatErrors(corevalidation.ValidatePodTemplateSpec(internalOf(t, template), path, wantOptions))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s (tolerant: %t): not upstream's errors (-want +got):\n%s", name, tolerant, diff)
			}
			if len(got) == 0 {
				valids++
			} else {
				invalids++
			}
		}
	})
	if valids == 0 || invalids == 0 {
		t.Errorf("%d valid and %d invalid templates, want some of each", valids, invalids)
	}
}

// TestValidate compares errors with upstream's. This test compares them with hard-coded messages instead.
func TestValidateOneTemplate(t *testing.T) {
	t.Parallel()
	all := fixedTemplates()
	for name, test := range map[string]struct {
		template string
		old      string
		tolerant bool
		want     []string
	}{
		"a defaulted minimal template passes": {template: "minimal, defaulted"},
		"a port of the host network must be the container's": {
			template: "host network and a host port of its own, defaulted",
			want:     []string{"t.spec.containers[0].ports[0].hostPort: Invalid value: 54323: must match `containerPort` when `hostNetwork` is true"},
		},
		"a bad value in a selector is refused": {
			template: "bad selector in affinity, defaulted",
			want: []string{"t.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].labelSelector.matchExpressions[0].values[0]: " +
				"Invalid value: \"bad value\": a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end " +
				"with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')"},
		},
		"a bad value in a selector that the old template has passes": {
			template: "bad selector in affinity, defaulted",
			old:      "bad selector in affinity, defaulted",
		},
		"a bad value in a selector passes when the caller tolerates it": {
			template: "bad selector in affinity, defaulted",
			tolerant: true,
		},
		"ephemeral containers are refused": {
			template: "ephemeral containers, defaulted",
			want:     []string{"t.spec.ephemeralContainers: Forbidden: ephemeral containers not allowed in pod template"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			template := podtemplate.Of(all[test.template])
			options := template.Options(wrapOrNil(all[test.old]))
			if test.tolerant {
				options.AllowInvalidLabelValueInSelector = true
			}
			var got []string
			for _, err := range template.Validate(t.Context(), field.NewPath("t"), options) {
				got = append(got, err.Error())
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("errors (-want +got):\n%s", diff)
			}
		})
	}
}

func TestWarnings(t *testing.T) {
	t.Parallel()
	path, seen := field.NewPath("spec", "template"), map[string]bool{}
	pairs(t, func(name string, template, old *corev1.PodTemplateSpec) {
		got := podtemplate.Of(template).Warnings(t.Context(), path, wrapOrNil(old))
		want := pod.GetWarningsForPodTemplate(t.Context(), path, internalOf(t, template), internalOrNil(t, old))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: not upstream's warnings (-want +got):\n%s", name, diff)
		}
		for _, warning := range got {
			seen[warning] = true
		}
	})
	for _, want := range []string{
		`spec.template.spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead`,
		`spec.template.spec.containers[0].env[1]: hides previous definition of "A", which may be dropped when using apply`,
	} {
		if !seen[want] {
			t.Errorf("no template produced the warning %q", want)
		}
	}
}

func TestValidateDeclaratively(t *testing.T) {
	t.Parallel()
	path, violations := field.NewPath("spec", "template"), 0
	pairs(t, func(name string, template, old *corev1.PodTemplateSpec) {
		for _, kind := range []operation.Type{operation.Create, operation.Update} {
			op := operation.Operation{Type: kind}
			got := formatErrors(podtemplate.ValidateDeclaratively(t.Context(), op, path, template, old))
			want := formatErrors(upstream.Validate_PodTemplateSpec(t.Context(), op, path, template, old))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: not upstream's errors (-want +got):\n%s", name, diff)
			}
			violations += len(got)
		}
	})
	if violations == 0 {
		t.Error("no template violated a declarative rule")
	}
}

func TestEqualOfRandomTemplates(t *testing.T) {
	t.Parallel()
	equal := 0
	pairs(t, func(name string, template, old *corev1.PodTemplateSpec) {
		if old == nil {
			return
		}
		got, want := podtemplate.Equal(template, old.DeepCopy()), apiequality.Semantic.DeepEqual(template, old)
		if got != want {
			t.Errorf("%s: Equal = %t, but Semantic.DeepEqual = %t", name, got, want)
		}
		if got {
			equal++
		}
	})
	if equal < randomTemplates {
		t.Errorf("only %d template pairs were equal, too few to cover that case", equal)
	}
}

func BenchmarkEqual(b *testing.B) {
	template := valid(nil)
	podtemplate.SetDefaults(template)
	same, other := template.DeepCopy(), template.DeepCopy()
	other.Spec.Containers[0].Image = "img:2"
	for name, with := range map[string]*corev1.PodTemplateSpec{"same": same, "other": other} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				podtemplate.Equal(template, with)
			}
		})
		b.Run(name+" by reflection alone", func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				apiequality.Semantic.DeepEqual(template, with)
			}
		})
	}
}

func BenchmarkOf(b *testing.B) {
	template := valid(nil)
	podtemplate.SetDefaults(template)
	b.ReportAllocs()
	for b.Loop() {
		podtemplate.Of(template)
	}
}

func BenchmarkNormalize(b *testing.B) {
	template := valid(nil)
	podtemplate.SetDefaults(template)
	b.ReportAllocs()
	for b.Loop() {
		if err := podtemplate.Normalize(template); err != nil {
			b.Fatal(err)
		}
	}
}

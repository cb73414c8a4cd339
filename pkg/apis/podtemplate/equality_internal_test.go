// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestEqual(t *testing.T) {
	t.Parallel()
	cpu := func(quantity string) corev1.PodTemplateSpec {
		limits := corev1.ResourceList{"cpu": resource.MustParse(quantity)}
		return corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{Limits: limits}}}}}
	}
	created := func(at time.Time) corev1.PodTemplateSpec {
		return corev1.PodTemplateSpec{CreationTimestamp: metav1.NewTime(at)}
	}
	claim := func(at *metav1.Time) corev1.PodTemplateSpec {
		claim := &corev1.PersistentVolumeClaimTemplate{DeletionTimestamp: at}
		volume := corev1.Volume{Ephemeral: &corev1.EphemeralVolumeSource{VolumeClaimTemplate: claim}}
		return corev1.PodTemplateSpec{Spec: corev1.PodSpec{Volumes: []corev1.Volume{volume}}}
	}
	now := time.Unix(1700000000, 0)
	for name, test := range map[string]struct {
		a, b corev1.PodTemplateSpec
		want bool
	}{
		"nothing":                                 {want: true},
		"the same":                                {a: cpu("1"), b: cpu("1"), want: true},
		"another label":                           {a: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"a": "b"}}}},
		"another value":                           {a: cpu("1"), b: cpu("2")},
		"empty and absent":                        {a: corev1.PodTemplateSpec{Spec: corev1.PodSpec{Volumes: []corev1.Volume{}, NodeSelector: map[string]string{}}}, want: true},
		"false and absent":                        {a: corev1.PodTemplateSpec{Spec: corev1.PodSpec{HostUsers: new(false)}}},
		"an empty struct and no struct":           {a: corev1.PodTemplateSpec{Spec: corev1.PodSpec{SecurityContext: &corev1.PodSecurityContext{}}}},
		"a quantity written in another way":       {a: cpu("1Ki"), b: cpu("1024"), want: true},
		"a quantity written in thousandths":       {a: cpu("1"), b: cpu("1000m"), want: true},
		"another fraction of a second":            {a: created(now), b: created(now.Add(time.Millisecond))},
		"the same timestamp":                      {a: created(now), b: created(now), want: true},
		"another fraction of a second in a claim": {a: claim(new(metav1.NewTime(now))), b: claim(new(metav1.NewTime(now.Add(1))))},
		"the same timestamp in a claim":           {a: claim(new(metav1.NewTime(now))), b: claim(new(metav1.NewTime(now))), want: true},
		"the same claim without a timestamp":      {a: claim(nil), b: claim(nil), want: true},
		"managedFields can contain timestamps":    {a: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{{}}}}, b: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{{}}}}, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := Equal(&test.a, &test.b); got != test.want {
				t.Errorf("Equal(a, b) = %t, want %t", got, test.want)
			}
			if got := Equal(&test.b, &test.a); got != test.want {
				t.Errorf("Equal(b, a) = %t, want %t", got, test.want)
			}
			if got := apiequality.Semantic.DeepEqual(&test.a, &test.b); got != test.want {
				t.Errorf("Semantic.DeepEqual = %t, want %t", got, test.want)
			}
		})
	}
}

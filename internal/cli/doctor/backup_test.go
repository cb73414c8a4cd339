// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"regexp"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func TestScheduledBackups(t *testing.T) {
	t.Parallel()
	meta := func(name string, age time.Duration) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "pinnace-system", Name: name, CreationTimestamp: metav1.NewTime(time.Now().Add(-age))}
	}
	schedule := &batchv1.CronJob{ObjectMeta: meta("pinnace-backup", 0)}
	schedule.Spec.JobTemplate.Spec.Template.Spec.Volumes = []corev1.Volume{{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "backups"}}}
	suspended := schedule.DeepCopy()
	suspended.Spec.Suspend = new(true)
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: meta("backups", 0)}
	job := func(name string, age time.Duration, result batchv1.JobConditionType) *batchv1.Job {
		out := &batchv1.Job{ObjectMeta: meta(name, age)}
		out.OwnerReferences = []metav1.OwnerReference{{Kind: "CronJob", Name: schedule.Name}}
		out.Status.Conditions = []batchv1.JobCondition{{Type: result, Status: corev1.ConditionTrue, Message: "limit reached"}}
		return out
	}
	pod := func(status corev1.PodStatus) *corev1.Pod {
		out := &corev1.Pod{ObjectMeta: meta("new-0", 0), Status: status}
		out.Labels = map[string]string{batchv1.JobNameLabel: "new"}
		return out
	}
	pending := pod(corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "unbound"}}})
	exited := pod(corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{
		Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: "Copying\nerror: disk full\n"},
	}}}})
	oldFailure, oldSuccess := job("old", 48*time.Hour, batchv1.JobFailed), job("old", 48*time.Hour, batchv1.JobComplete)
	for name, test := range map[string]struct {
		objects []runtime.Object
		want    string
	}{
		"no CronJob":    {nil, ``},
		"no run yet":    {[]runtime.Object{schedule, claim}, `ok backup CronJob pinnace-backup has no finished Job yet`},
		"missing claim": {[]runtime.Object{schedule}, `warning backup .* there is no PersistentVolumeClaim "backups" → .*`},
		"suspended":     {[]runtime.Object{suspended, claim}, `warning backup CronJob pinnace-backup is suspended → .*`},
		"recovered":     {[]runtime.Object{schedule, claim, oldFailure, job("new", time.Hour, batchv1.JobComplete)}, `ok backup .* new, succeeded`},
		"failed":        {[]runtime.Object{schedule, claim, oldSuccess, job("new", time.Hour, batchv1.JobFailed), exited}, `warning backup .* new, failed: "error: disk full" → .*`},
		"pods deleted":  {[]runtime.Object{schedule, claim, oldFailure}, `warning backup .* old, failed: "limit reached" → .*`},
		"pending":       {[]runtime.Object{schedule, claim, oldSuccess, job("new", time.Hour, ""), pending}, `warning backup Job new is not running: "unbound" → .*`},
		"starting":      {[]runtime.Object{schedule, claim, oldSuccess, job("new", -time.Hour, ""), pending}, `ok backup .* old, succeeded`},
		"running":       {[]runtime.Object{schedule, claim, oldSuccess, job("new", time.Hour, ""), pod(corev1.PodStatus{Phase: corev1.PodRunning})}, `ok backup .*`},
	} {
		got := findingOf(newFakeCluster(nil, nil, test.objects...).report(t), "backup")
		if !regexp.MustCompile("^" + test.want + "$").MatchString(got) {
			t.Errorf("%s: got %q, want a match for %q", name, got, test.want)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
)

// The mutating rules run twice: for the author's request, and in the host for Pinnace's. Kubernetes asks them to be idempotent.
// One that is not, or that gives each user another value, would make the pods differ from those of a native DaemonSet.

const (
	podSpecPath  = "spec.template.spec"
	repeatAdvice = "Mutating rules for daemonsets.apps run for the author, and again when Pinnace writes the native DaemonSet. " +
		"Make the rule that sets this field idempotent, or let it skip Pinnace's service account. If it ignores the user, you can instead list it in " +
		"--daemonset-exempt-webhooks, or the chart's daemonSetExemptWebhooks; see docs/operations/daemonsets.md#what-the-rules-need"
)

// checkHostMutation refuses a write if the host's pass has repeated or overwritten what the author's pass wants in the pod spec.
// result is that of the host's dry run.
func (c clusterAdmission) checkHostMutation(ctx context.Context, a admission.Attributes, result *appsv1.DaemonSet) error {
	m := requestStateFrom(ctx).mutation.Load()
	if m == nil || hasSamePodSpec(m.output, result) {
		return nil
	}
	path := findRepeat(m.input, m.output, result)
	if path == "" {
		// A rule leaves no trace if the request has its value already. It shows by undoing the host's change.
		again := m.output.DeepCopy()
		result.Spec.Template.Spec.DeepCopyInto(&again.Spec.Template.Spec)
		if err := c.author.Mutate(ctx, a, again, m.old); err != nil && !isDenial(err) {
			return err
		}
		path = findUndone(podSpecPath, podFields(m.output), podFields(result), podFields(again))
	}
	if path == "" {
		return nil
	}
	return c.forbidden(result, fmt.Sprintf("the cluster's admission changes %.200q twice. %s", path, repeatAdvice))
}

// findRepeat returns the path of a field in the pod spec that two passes have both changed, or "".
func findRepeat(input, first, second *appsv1.DaemonSet) string {
	first = first.DeepCopy()
	before, between, after := input.Spec.Template.Spec, first.Spec.Template.Spec, second.Spec.Template.Spec
	acceptLateImages(before.Containers, between.Containers, after.Containers)
	acceptLateImages(before.InitContainers, between.InitContainers, after.InitContainers)
	return changedTwice(podSpecPath, podFields(input), podFields(first), podFields(second))
}

func podFields(ds *appsv1.DaemonSet) map[string]any {
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&ds.Spec.Template.Spec) // every pod spec has a JSON form
	return fields
}

// acceptLateImages gives the containers that the first pass has added their final images. A rule about images that precedes the
// injector meets them only in the second pass, and so repeats nothing.
func acceptLateImages(input, first, second []corev1.Container) {
	for i, container := range first {
		hasName := func(other corev1.Container) bool { return other.Name == container.Name }
		if j := slices.IndexFunc(second, hasName); j >= 0 && !slices.ContainsFunc(input, hasName) {
			first[i].Image = second[j].Image
			first[i].ImagePullPolicy = second[j].ImagePullPolicy
		}
	}
}

// changedTwice compares three versions of a JSON value. It returns the path of a part that both steps have changed, or "".
func changedTwice(path string, input, first, second any) string {
	if reflect.DeepEqual(input, first) || reflect.DeepEqual(first, second) {
		return ""
	}
	before, _ := partsOf(input)
	between, isComposite := partsOf(first)
	after, staysComposite := partsOf(second)
	if !isComposite || !staysComposite {
		return path
	}
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(between)), slices.Sorted(maps.Keys(before))) {
		if found := changedTwice(path+key, before[key], between[key], after[key]); found != "" {
			return found
		}
	}
	return ""
}

// findUndone is like changedTwice, for a part that the second step has changed back.
func findUndone(path string, input, first, second any) string {
	if reflect.DeepEqual(input, first) {
		return ""
	}
	before, _ := partsOf(input)
	between, _ := partsOf(first)
	after, _ := partsOf(second)
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(between)), slices.Sorted(maps.Keys(before))) {
		if found := findUndone(path+key, before[key], between[key], after[key]); found != "" {
			return found
		}
	}
	if reflect.DeepEqual(input, second) {
		return path
	}
	return ""
}

// partsOf returns the fields of an object or the items of a list, by the suffixes of their paths. An item is identified by its
// name, or else by its content. If several have the same identity, the part is their number.
func partsOf(value any) (parts map[string]any, isComposite bool) {
	parts = map[string]any{}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for name, field := range value {
			parts["."+name] = field
		}
	case []any:
		counts := map[string]int{}
		for _, item := range value {
			key := fmt.Sprintf("[%v]", item)
			if fields, _ := item.(map[string]any); fields["name"] != nil {
				key = fmt.Sprintf("[%v]", fields["name"])
			}
			counts[key]++
			parts[key] = item
			if counts[key] > 1 {
				parts[key] = counts[key]
			}
		}
	default:
		return nil, false
	}
	return parts, true
}

// explainRepeat adds advice if the host finds a duplicate in a pod spec that the author's pass has changed, such as a second sidecar.
func explainRepeat(err error, m *mutation) error {
	causes := invalidFields(err)
	i := slices.IndexFunc(causes, func(cause metav1.StatusCause) bool {
		return cause.Type == metav1.CauseTypeFieldValueDuplicate || strings.HasSuffix(cause.Field, ".mountPath")
	})
	if i < 0 || m == nil || hasSamePodSpec(m.input, m.output) {
		return err
	}
	failure, _ := errors.AsType[*apierrors.StatusError](err)
	failure.ErrStatus.Message += ". " + repeatAdvice
	causes[i].Message += ". " + repeatAdvice // kubectl prints only the causes of this error
	return err
}

// invalidFields returns the causes of the host's validation error, or nil for any other error. A policy's denial names no field.
func invalidFields(err error) []metav1.StatusCause {
	failure, found := errors.AsType[*apierrors.StatusError](err)
	if !found || !apierrors.IsInvalid(err) || failure.ErrStatus.Details == nil {
		return nil
	}
	if causes := failure.ErrStatus.Details.Causes; len(causes) > 0 && causes[0].Field != "" {
		return causes
	}
	return nil
}

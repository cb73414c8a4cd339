// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/kube/daemonsetcopy"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

const (
	recordAnnotation = privileged.RecordAnnotation
	maxPending       = 30 * time.Second
	// maxMissingSources is the most copies without a source that get a finding each.
	maxMissingSources = 3
)

// projectedDaemonSets reports the sources that are not projected, and the copies that have no source.
func projectedDaemonSets(ctx context.Context, insp *inspection) ([]Finding, error) {
	resource, served := insp.renamedDaemonSets(ctx)
	if !served {
		return nil, nil
	}
	// A source is created before its copy, so the copies are listed first.
	copies, copiesErr := insp.listCopies(ctx)
	var out []Finding
	sources := sets.New[string]()
	healthy := 0
	copied := sets.New[string]()
	for _, native := range copies {
		copied.Insert(native.Labels[daemonsetcopy.SourceUIDLabel])
	}
	err := eachObject(ctx, insp, resource, &appsv1.DaemonSetList{}, func(_ schema.GroupResource, source *appsv1.DaemonSet) error {
		sources.Insert(source.Namespace + "/" + source.Name)
		if waited := pendingFor(source, time.Now().Add(insp.clockOffset)); waited > maxPending {
			out = append(out, Finding{
				Status:  Problem,
				Message: fmt.Sprintf("DaemonSet %s/%s is not projected: its last change has waited for %s", source.Namespace, source.Name, waited.Round(time.Second)),
				Remedy:  "check Pinnace's log; a policy or a webhook may refuse its writes to " + resource.GroupResource().String() + "/status",
			})
			return nil
		}
		for _, c := range source.Status.Conditions {
			switch {
			case c.Type != privileged.ConditionProjected, c.Reason == "NamespaceNotEnabled" && !copied.Has(string(source.UID)):
			case c.Status == corev1.ConditionTrue:
				healthy++
			default:
				out = append(out, stuckSource(resource.GroupResource(), source, c))
			}
		}
		return nil
	})
	if err := cmp.Or(err, copiesErr); err != nil {
		return out, err
	}
	// The annotation tells the copies of another installation apart.
	copies = slices.DeleteFunc(copies, func(native appsv1.DaemonSet) bool {
		return sources.Has(native.Namespace+"/"+native.Name) ||
			native.Annotations[daemonsetcopy.SourceAnnotation] != resource.GroupResource().String()+"/"+native.Name
	})
	missing, err := insp.missingSources(ctx, copies)
	if err != nil {
		return out, err
	}
	out = append(out, missing...)
	if len(out) == 0 && healthy > 0 {
		out = []Finding{{Status: OK, Message: "every projected DaemonSet has an up-to-date copy"}}
	}
	return out, nil
}

func (insp *inspection) listCopies(ctx context.Context) ([]appsv1.DaemonSet, error) {
	list, err := insp.Kube.AppsV1().DaemonSets("").List(ctx, metav1.ListOptions{LabelSelector: daemonsetcopy.SourceUIDLabel})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(list.Items, func(native appsv1.DaemonSet) bool { return !daemonsetcopy.Is(&native) }), nil
}

// missingSources reports the copies whose sources were not found.
func (insp *inspection) missingSources(ctx context.Context, suspects []appsv1.DaemonSet) ([]Finding, error) {
	if len(suspects) == 0 {
		return nil, nil
	}
	suspected := sets.New[types.UID]()
	for _, native := range suspects {
		suspected.Insert(native.UID)
	}
	// A source and its copy may both have been deleted between the first two lists.
	copies, err := insp.listCopies(ctx)
	copies = slices.DeleteFunc(copies, func(native appsv1.DaemonSet) bool {
		return native.DeletionTimestamp != nil || !suspected.Has(native.UID)
	})
	var names []string
	var out []Finding
	for _, native := range copies {
		name := native.Namespace + "/" + native.Name
		names = append(names, name)
		out = append(out, Finding{
			Status: Warning, Message: fmt.Sprintf("the native DaemonSet %s runs without its source (SourceMissing)", name),
			Remedy: "apply the source again and adopt the DaemonSet, or detach and delete the DaemonSet, which stops its pods",
			// The admission policy for copies refuses to delete one that has the label.
			Command: fmt.Sprintf("kubectl label -n %s daemonsets.apps/%s %s- && kubectl delete -n %[1]s daemonsets.apps/%[2]s",
				native.Namespace, native.Name, daemonsetcopy.SourceUIDLabel),
		})
	}
	if len(out) <= maxMissingSources {
		return out, err
	}
	return []Finding{{
		Status:  Warning,
		Message: fmt.Sprintf("%d native DaemonSets run without their sources (SourceMissing): %s", len(names), summarizeNames(names)),
		Remedy:  "apply the sources again and adopt the DaemonSets, or detach and delete them. To list them, run",
		Command: "pinnace doctor --output=json",
		Objects: names,
	}}, nil
}

// renamedDaemonSets returns the resource of the sources, if it is reachable.
func (insp *inspection) renamedDaemonSets(ctx context.Context) (_ schema.GroupVersionResource, served bool) {
	// Ignore the error, because earlier checks have already reported it.
	groups, _ := insp.reachable(ctx)
	i := slices.IndexFunc(groups, func(g group) bool { return g.Name == appsv1.GroupName && !g.native() })
	if i < 0 {
		return schema.GroupVersionResource{}, false
	}
	return groups[i].servedAs.WithResource("daemonsets"), true
}

// conditionOf returns the zero value for a missing condition.
func conditionOf(source *appsv1.DaemonSet, kind appsv1.DaemonSetConditionType) appsv1.DaemonSetCondition {
	for _, c := range source.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return appsv1.DaemonSetCondition{}
}

// pendingFor returns how long the controller has not responded to a change, or 0. A server reports such a change in the condition
// Projected, unless it cannot write the source either. Outside the enabled namespaces, the reason is another controller's.
func pendingFor(source *appsv1.DaemonSet, now time.Time) time.Duration {
	enabled := metav1.HasAnnotation(source.ObjectMeta, recordAnnotation) && conditionOf(source, privileged.ConditionProjected).Reason != "NamespaceNotEnabled"
	if ready := conditionOf(source, "Ready"); enabled && ready.Reason == "Pending" && source.DeletionTimestamp == nil {
		return now.Sub(ready.LastTransitionTime.Time)
	}
	return 0
}

// isOrphaning reads the policy of a source's deletion from its record, which is a signature followed by JSON.
func isOrphaning(source *appsv1.DaemonSet) bool {
	var record struct{ Deletion metav1.DeletionPropagation }
	_, payload, _ := strings.Cut(source.Annotations[recordAnnotation], " ")
	return json.Unmarshal([]byte(payload), &record) == nil && record.Deletion == metav1.DeletePropagationOrphan
}

func stuckSource(resource schema.GroupResource, source *appsv1.DaemonSet, projected appsv1.DaemonSetCondition) Finding {
	finding := Finding{
		Status: Problem,
		// Users can write conditions, so the text is quoted.
		Message: fmt.Sprintf("DaemonSet %s/%s is not projected: %q", source.Namespace, source.Name, projected.Reason+": "+projected.Message),
		Remedy:  "review the source and adopt the DaemonSet, or delete the source with --cascade=orphan",
	}
	switch projected.Reason {
	case "CopyFailed":
		finding.Remedy = "change the source, or the policy, quota or permission that the message names; Pinnace then retries"
		if source.DeletionTimestamp != nil && !isOrphaning(source) {
			finding.Remedy = "the source is being deleted, and its pods stop once the cluster allows that. To keep them instead, run"
			finding.Command = fmt.Sprintf("kubectl delete --cascade=orphan -n %s %s/%s", source.Namespace, resource, source.Name)
		}
	case "CopyDelayed":
		finding.Remedy = "check Pinnace's log, and the cluster's admission webhooks for daemonsets.apps"
	case "NamespaceNotEnabled":
		finding.Status = Warning
		finding.Remedy = "its copy still runs; enable the namespace again, or delete the source with --cascade=orphan"
	case "OutlivedNamespace":
		finding.Status = Warning // as in the check for leftovers: the pods were meant to stop
	}
	return finding
}

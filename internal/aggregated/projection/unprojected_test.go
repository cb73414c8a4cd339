// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestSetNotEnabled(t *testing.T) {
	ours := []string{"Projected NamespaceNotEnabled", "Ready NamespaceNotEnabled"}
	stalled := []string{"Projected NamespaceNotEnabled", "Ready NamespaceNotEnabled", "Stalled NamespaceNotEnabled"}
	former := func(ds *appsv1.DaemonSet) { ds.Annotations = map[string]string{recordAnnotation: ""} }
	for name, test := range map[string]struct {
		change func(*appsv1.DaemonSet)
		want   []string
	}{
		"new":                   {func(*appsv1.DaemonSet) {}, ours},
		"nobody has taken over": {func(ds *appsv1.DaemonSet) { ds.CreationTimestamp.Time = time.Now().Add(-takeoverPeriod) }, stalled},
		"another controller's counter": {func(ds *appsv1.DaemonSet) {
			setNotEnabled(ds)
			ds.Status.UpdatedNumberScheduled = 1
		}, nil},
		"another controller's pending condition": {func(ds *appsv1.DaemonSet) { setPending(&ds.Status) }, []string{"Ready Pending"}},
		"a former source that was pending": {func(ds *appsv1.DaemonSet) {
			former(ds)
			setPending(&ds.Status)
		}, stalled},
		"a former source that ran": {func(ds *appsv1.DaemonSet) {
			former(ds)
			ds.Status.NumberReady = 2
			setOutcome(ds, outcome{reason: reasonSynced})
		}, stalled},
	} {
		source := &appsv1.DaemonSet{CreationTimestamp: metav1.Now()}
		test.change(source)
		for range 2 { // the result must be stable
			setNotEnabled(source)
			var got []string
			for _, c := range source.Status.Conditions {
				got = append(got, string(c.Type)+" "+c.Reason)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("%s: conditions (-want +got):\n%s", name, diff)
			}
		}
		if _, needed := unprojectedDelay(source); needed != (name == "new") {
			t.Errorf("%s: another write is needed: %t", name, needed)
		}
	}
}

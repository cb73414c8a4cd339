// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestWatch(t *testing.T) {
	const (
		red    = "a color=red,secret=s3cret"
		blue   = "a color=blue,secret=s3cret"
		hidden = "a color=green,secret=s3cret,state=hidden"
		remove = ""
	)
	for name, test := range map[string]struct {
		before, writes, want []string
		selector             string
		compacted            bool
	}{
		"visible": {
			writes: []string{red, blue, remove},
			want:   []string{"ADDED@1 a color=red", "MODIFIED@2 a color=blue", "DELETED@3 a color=blue"},
		},
		"hidden": {writes: []string{hidden, hidden, remove}},
		"hidden and shown again": {
			writes: []string{red, hidden, blue},
			want:   []string{"ADDED@1 a color=red", "DELETED@2 a color=red", "ADDED@3 a color=blue"},
		},
		"listed, then modified":     {before: []string{red}, writes: []string{blue}, want: []string{"MODIFIED@2 a color=blue"}},
		"listed, then hidden":       {before: []string{red}, writes: []string{hidden, remove}, want: []string{"DELETED@2 a color=red"}},
		"listed, then deleted":      {before: []string{red}, writes: []string{remove}, want: []string{"DELETED@2 a color=red"}},
		"not listed, then shown":    {before: []string{hidden}, writes: []string{red}, want: []string{"ADDED@2 a color=red"}},
		"not listed, then modified": {before: []string{hidden}, writes: []string{hidden, remove}},
		"leaves the selector":       {selector: "color=red", writes: []string{red, blue}, want: []string{"ADDED@1 a color=red", "DELETED@2 a color=red"}},
		"selects a hidden value":    {selector: "secret=s3cret", writes: []string{red, blue, remove}},
		"hidden without history":    {compacted: true, writes: []string{red, hidden}, want: []string{"ADDED@1 a color=red", "DELETED@2 a"}},
		"listed without history": {
			compacted: true, before: []string{red}, writes: []string{hidden, blue},
			want: []string{"ERROR Expired: the history of this watch is no longer available; start a new list"},
		},
		"the method panics": {
			writes: []string{"a secret=s3cret,state=panic", red},
			want:   []string{"ERROR InternalError: Internal error occurred: the resource's View failed; see the server's log"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, test.before...)
			for _, text := range test.writes {
				if text == remove {
					f.memory.record(watch.Deleted, f.memory.current(root+"/a"))
				} else {
					f.memory.put(object(t, text))
				}
			}
			if test.compacted {
				f.memory.beforeList = func(storage.ListOptions) error { return apierrors.NewResourceExpired("compacted") }
			}
			selector, err := labels.Parse(test.selector)
			require.NoError(t, err)
			w, err := f.Watch(f.guest(t), &metainternalversion.ListOptions{ResourceVersion: strconv.Itoa(len(test.before)), LabelSelector: selector})
			require.NoError(t, err)
			wantEqual(t, test.want, drain(w))
		})
	}
}

func TestWatchPassesBookmarksAndErrors(t *testing.T) {
	f := newFixture(t)
	f.memory.record(watch.Bookmark, &corev1.ConfigMap{})
	f.memory.events = append(f.memory.events, watch.Event{Type: watch.Error, Object: &apierrors.NewResourceExpired("too old").ErrStatus})
	w, err := f.Watch(f.guest(t), &metainternalversion.ListOptions{ResourceVersion: "0"})
	require.NoError(t, err)
	wantEqual(t, []string{"BOOKMARK@1", "ERROR Expired: too old"}, drain(w))
}

// drain returns all events of a watch that ends.
func drain(w watch.Interface) (events []string) {
	defer w.Stop()
	for event := range w.ResultChan() {
		switch obj := event.Object.(type) {
		case *metav1.Status:
			events = append(events, fmt.Sprintf("%s %s: %s", event.Type, obj.Reason, obj.Message))
		case *corev1.ConfigMap:
			events = append(events, strings.TrimSpace(fmt.Sprintf("%s@%s %s", event.Type, obj.ResourceVersion, summary(obj))))
		}
	}
	return events
}

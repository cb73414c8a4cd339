// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/emicklei/go-restful/v3"
	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
	genericapi "k8s.io/apiserver/pkg/endpoints"

	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/apply"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var sequences = flag.Int("sequences", 12, "number of random sequences in TestOwnershipMatchesUpstream")

// Several managers write one DaemonSet through each server. The responses, and what admission sees, must be those of the plain routes.
func TestOwnershipMatchesUpstream(t *testing.T) {
	s := newServerPair(t)
	servers := map[string]*httptest.Server{
		"all-steps": s.optimized,
		"type-converter": s.plainWith(func(group *genericapi.APIGroupVersion, install func() *restful.WebService) {
			group.TypeConverter = s.converter
			install()
		}),
		"applies": s.plainWith(func(group *genericapi.APIGroupVersion, install func() *restful.WebService) {
			group.Admit = apply.Admission(group.Admit)
			shortenApplies(install(), group)
		}),
	}
	codes := map[int]int{}
	for seed := range *sequences {
		writers := newWriters(t, rand.New(rand.NewPCG(113, uint64(seed))), fmt.Sprint("ds", seed))
		var history []string
		for range 30 {
			w := writers.next()
			history = append(history, fmt.Sprintf("%+v", w))
			want, stored := s.write(t, s.upstream, "plain", w)
			for namespace, server := range servers {
				got, _ := s.write(t, server, namespace, w)
				if diff := cmp.Diff(want, got); diff != "" {
					t.Fatalf("%s, seed %d (-upstream +got):\n%s\nafter:\n%s", namespace, seed, diff, strings.Join(history, "\n"))
				}
			}
			codes[want.Code]++
			if stored != nil && !strings.Contains(w.path, "dryRun") {
				writers.stored = stored
			}
		}
	}
	for code, least := range map[int]int{http.StatusOK: 12, http.StatusConflict: 1, http.StatusUnprocessableEntity: 1} {
		if codes[code] < least**sequences {
			t.Errorf("too few responses had the status %d: %v", code, codes)
		}
	}
}

// An unchanged apply must keep the time of its entry, or it would write the object.
func TestUnchangedApplyWritesNothing(t *testing.T) {
	s := newServerPair(t)
	s.apply(t, "a", "one")
	before := testRequest{
		method: http.MethodPatch, path: daemonSets + "/a", contentType: string(types.JSONPatchType),
		body: `[{"op": "replace", "path": "/metadata/managedFields/0/time", "value": "2026-01-01T00:00:00Z"},
			{"op": "add", "path": "/metadata/labels/team", "value": "a"}]`,
	}.send(t, s.optimized)
	after := testRequest{
		method: http.MethodPatch, path: daemonSets + "/a?fieldManager=first", contentType: string(types.ApplyYAMLPatchType), body: daemonSet("a", "one"),
	}.send(t, s.optimized)
	if diff := cmp.Diff(before, after); diff != "" || !strings.Contains(after, "2026-01-01T") {
		t.Errorf("the object has changed, or lacks the time of the patch (-before +after):\n%s", diff)
	}
}

// outcome is what a write results in, without the parts that depend on its time, its namespace or the order of a Go map.
type outcome struct {
	Code               int
	Object             *appsv1.DaemonSet
	Message, Warnings  []string
	Mutated, Validated admitted
}

var conflictTime = regexp.MustCompile(` at \d{4}-[-\d:TZ]+`)

// write also returns the JSON of the object, if the write succeeds.
func (s *serverPair) write(t *testing.T, server *httptest.Server, namespace string, w write) (outcome, []byte) {
	t.Helper()
	url := server.URL + "/apis/apps/v1/namespaces/" + namespace + "/daemonsets" + w.path
	request, err := http.NewRequestWithContext(t.Context(), w.method, url, strings.NewReader(w.body))
	require.NoError(t, err)
	request.Header.Set("Content-Type", w.contentType)
	response, err := server.Client().Do(request)
	require.NoError(t, err)
	defer func() { require.NoError(t, response.Body.Close()) }()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)

	out := outcome{Code: response.StatusCode}
	// Warnings about the template are omitted, because an attempt on an outdated object from the watch cache can add some.
	out.Warnings = slices.DeleteFunc(response.Header.Values("Warning"), func(text string) bool { return strings.HasPrefix(text, `299 - "spec.`) })
	if response.StatusCode >= http.StatusMultipleChoices {
		var status metav1.Status
		require.NoError(t, json.Unmarshal(body, &status))
		message := conflictTime.ReplaceAllString(strings.ReplaceAll(status.Message, "("+namespace+"/", "(/"), "")
		out.Message = slices.Sorted(slices.Values(strings.FieldsFunc(message, func(r rune) bool { return strings.ContainsRune(" \n,[]", r) })))
		return out, nil
	}
	out.Object = &appsv1.DaemonSet{}
	require.NoError(t, json.Unmarshal(body, out.Object))
	metadata := &out.Object.ObjectMeta
	metadata.Namespace, metadata.UID, metadata.ResourceVersion, metadata.CreationTimestamp = "", "", "", metav1.Time{}
	metadata.ManagedFields = withoutTimes(metadata.ManagedFields)
	out.Mutated, out.Validated = s.admitted.last()
	stored, err := json.Marshal(out.Object)
	require.NoError(t, err)
	return out, stored
}

func withoutTimes(entries []metav1.ManagedFieldsEntry) []metav1.ManagedFieldsEntry {
	entries = slices.Clone(entries)
	for i := range entries {
		entries[i].Time = nil
	}
	slices.SortFunc(entries, func(a, b metav1.ManagedFieldsEntry) int { return strings.Compare(a.String(), b.String()) })
	return entries
}

// admitted is what an admission plugin has seen.
type admitted struct {
	Options  string
	Old, New []metav1.ManagedFieldsEntry
}

// admissionLog is a plugin that keeps its latest calls.
type admissionLog struct {
	mu                 sync.Mutex
	mutated, validated admitted
}

func (*admissionLog) Handles(admission.Operation) bool { return true }

func (l *admissionLog) Admit(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	l.record(&l.mutated, a)
	return nil
}

func (l *admissionLog) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	l.record(&l.validated, a)
	return nil
}

func (l *admissionLog) record(into *admitted, a admission.Attributes) {
	l.mu.Lock()
	defer l.mu.Unlock()
	*into = admitted{Options: fmt.Sprint(a.GetOperationOptions())}
	if old, ok := a.GetOldObject().(metav1.Object); ok {
		into.Old = withoutTimes(old.GetManagedFields())
	}
	if object, ok := a.GetObject().(metav1.Object); ok {
		into.New = withoutTimes(object.GetManagedFields())
	}
}

func (l *admissionLog) last() (mutated, validated admitted) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mutated, l.validated
}

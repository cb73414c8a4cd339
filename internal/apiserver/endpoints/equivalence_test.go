// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// These tests check that Pinnace's optimized handlers respond exactly like the plain k8s.io/apiserver handlers (ADR 0018).

const (
	daemonSets = "/apis/apps/v1/namespaces/ns/daemonsets"
	asMetadata = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
)

// daemonSet returns a manifest that is large enough to trigger the patch cost check.
func daemonSet(name, image string) string {
	return fmt.Sprintf(`{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":%q,"labels":{"tier":"a"},"annotations":{"note":%q}},
		"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":%q}]}}}}`,
		name, "<é>"+strings.Repeat("x", 13_000), image)
}

// This test covers listcache: the first list fills the cache, the second hits it, and the third finds one stale entry.
func TestListsMatchUpstream(t *testing.T) {
	s := newServerPair(t)
	s.apply(t, "a", "one")
	s.apply(t, "b", "one")
	for _, image := range []string{"one", "one", "two"} {
		s.apply(t, "b", image)
		for _, accept := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
			for _, query := range []string{"", "limit=1", "labelSelector=none", "pretty=true"} {
				r := testRequest{method: http.MethodGet, path: daemonSets + "?" + query, accept: accept, code: http.StatusOK}
				if diff := cmp.Diff(r.send(t, s.upstream), r.send(t, s.optimized)); diff != "" {
					t.Errorf("%s as %s (-upstream +got):\n%s", r.path, accept, diff)
				}
			}
		}
	}
}

// This test covers patches that stay below the cost limit, and the type converter that skips validation.
func TestPatchesMatchUpstream(t *testing.T) {
	s := newServerPair(t)
	s.apply(t, "a", "one")
	timestamps := regexp.MustCompile(`"time":"[^"]*"`)
	const newContainer = `{"spec":{"template":{"spec":{"containers":[{"name":"d","image":"i"}]}}}}`
	for name, test := range map[string]struct {
		kind        types.PatchType
		body, query string
		code        int
	}{
		"merge":                {types.MergePatchType, newContainer, "", http.StatusOK},
		"merge, wrong type":    {types.MergePatchType, `{"spec":{"minReadySeconds":"x"}}`, "", http.StatusUnprocessableEntity},
		"merge, managedFields": {types.MergePatchType, `{"metadata":{"managedFields":[{}]}}`, "", http.StatusOK},
		"merge, unknown field": {types.MergePatchType, `{"x":1}`, "&fieldValidation=Strict", http.StatusUnprocessableEntity},
		"strategic":            {types.StrategicMergePatchType, newContainer, "", http.StatusOK},
		"strategic, malformed": {types.StrategicMergePatchType, `{`, "", http.StatusBadRequest},
		"JSON":                 {types.JSONPatchType, `[{"op":"remove","path":"/metadata/labels/tier"}]`, "", http.StatusOK},
		"JSON, managedFields":  {types.JSONPatchType, `[{"op":"test","path":"/metadata/managedFields/0/manager","value":"first"}]`, "", http.StatusOK},
		"JSON, malformed":      {types.JSONPatchType, `{}`, "", http.StatusBadRequest},
		"apply":                {types.ApplyYAMLPatchType, daemonSet("a", "two"), "&force=true", http.StatusOK},
		"apply, conflict":      {types.ApplyYAMLPatchType, daemonSet("a", "two"), "", http.StatusConflict},
	} {
		t.Run(name, func(t *testing.T) {
			r := testRequest{
				method: http.MethodPatch, path: daemonSets + "/a?dryRun=All&fieldManager=second" + test.query,
				contentType: string(test.kind), body: test.body, code: test.code,
			}
			want, got := timestamps.ReplaceAllString(r.send(t, s.upstream), ""), timestamps.ReplaceAllString(r.send(t, s.optimized), "")
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("response (-upstream +got):\n%s", diff)
			}
		})
	}
}

// This test covers the watch handler, sharedwatch, and listcache's event encoders.
func TestWatchesMatchUpstream(t *testing.T) {
	for _, accept := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf, asMetadata} {
		for _, initialEvents := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, initial events %t", accept, initialEvents), func(t *testing.T) {
				s := newServerPair(t)
				version := s.apply(t, "a", "one")
				r := testRequest{method: http.MethodGet, path: daemonSets + "?watch=true&labelSelector=tier", accept: accept, code: http.StatusOK}
				events := 5
				if !initialEvents {
					r.path, events = r.path+"&resourceVersion="+version, 4
				}
				upstream := r.open(t, s.upstream)
				optimized := []testResponse{r.open(t, s.optimized), r.open(t, s.optimized), r.open(t, s.optimized)}
				wantWatches := int32(4)
				if !initialEvents && accept != asMetadata {
					wantWatches = 3 // the last two requests share one storage watch
				}
				if got := s.storageWatches.Load(); got != wantWatches {
					t.Errorf("got %d storage watches, want %d", got, wantWatches)
				}

				s.apply(t, "b", "one")
				s.apply(t, "b", "two")
				testRequest{
					method: http.MethodPatch, path: daemonSets + "/a", contentType: string(types.MergePatchType),
					body: `{"metadata":{"labels":null}}`, code: http.StatusOK,
				}.send(t, s.upstream)
				testRequest{method: http.MethodDelete, path: daemonSets + "/b", code: http.StatusOK}.send(t, s.upstream)

				want := readFrames(t, upstream, accept, events)
				for i, response := range optimized {
					if diff := cmp.Diff(want, readFrames(t, response, accept, events)); diff != "" {
						t.Errorf("watch %d (-upstream +got):\n%s", i, diff)
					}
				}
			})
		}
	}
}

func TestWatchErrorsMatchUpstream(t *testing.T) {
	s := newServerPair(t)
	for query, code := range map[string]int{
		"labelSelector=a+in": http.StatusBadRequest, "fieldSelector=x%3Dy": http.StatusBadRequest, "sendInitialEvents=true": http.StatusUnprocessableEntity,
	} {
		r := testRequest{method: http.MethodGet, path: daemonSets + "?watch=true&" + query, code: code}
		if diff := cmp.Diff(r.send(t, s.upstream), r.send(t, s.optimized)); diff != "" {
			t.Errorf("%s (-upstream +got):\n%s", query, diff)
		}
	}
}

// readFrames returns the headers and the first count events of a watch.
func readFrames(t *testing.T, response testResponse, mediaType string, count int) []string {
	t.Helper()
	frames, body := []string{response.header}, bufio.NewReader(response.body)
	for range count {
		if mediaType != runtime.ContentTypeProtobuf {
			line, err := body.ReadString('\n')
			require.NoError(t, err)
			frames = append(frames, line)
			continue
		}
		var size uint32
		require.NoError(t, binary.Read(body, binary.BigEndian, &size))
		frame := make([]byte, size)
		_, err := io.ReadFull(body, frame)
		require.NoError(t, err)
		frames = append(frames, string(frame))
	}
	return frames
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const writerPause = 200 * time.Millisecond

// writer creates, changes and deletes objects, one request at a time. Each change adds an annotation of its own, so that every later
// response shows whether it was kept.
type writer struct {
	client     rest.Interface
	log        *requestLog
	collection string
	manifest   func(name string) []byte
	approves   bool
	// result is text that a controller eventually adds to an object.
	result string

	// kept has the acknowledged annotations of the objects that must exist in the end.
	kept    map[string][]string
	deleted []string
}

func (w *writer) run(t *testing.T, random *rand.Rand, stop <-chan struct{}) {
	w.kept = map[string][]string{}
	for n := 0; ; n++ {
		select {
		case <-stop:
			return
		default:
			w.lifeCycle(t, fmt.Sprint("written-", n), 1+random.IntN(4), random.IntN(10) == 0)
		}
	}
}

// lifeCycle abandons an object whose state is unknown after a failed request.
func (w *writer) lifeCycle(t *testing.T, name string, changes int, keep bool) {
	var acknowledged []string
	send := func(request *rest.Request) bool {
		time.Sleep(writerPause)
		result := w.log.send(w.collection, func() rest.Result { return request.Do(t.Context()) })
		raw, err := result.Raw()
		if apierrors.IsNotFound(err) {
			t.Errorf("%s/%s is lost: %v", w.collection, name, err)
		}
		if err == nil && !strings.Contains(string(raw), `"kind":"Status"`) {
			w.expectAnnotations(t, raw, acknowledged)
		}
		return err == nil
	}
	patch := func(subresource, body string) *rest.Request {
		return w.client.Patch(types.MergePatchType).AbsPath(w.collection, name, subresource).Body([]byte(body))
	}
	if !send(w.client.Post().AbsPath(w.collection).SetHeader("Content-Type", jsonType).Body(w.manifest(name))) {
		return
	}
	approved := !w.approves || send(patch("approval", approvalPatch))
	for i := range changes {
		key := fmt.Sprint("example.com/change-", i)
		if send(patch("", `{"metadata": {"annotations": {"`+key+`": "true"}}}`)) {
			acknowledged = append(acknowledged, key)
		}
	}
	if keep && approved {
		w.kept[name] = acknowledged
	} else if send(w.client.Delete().AbsPath(w.collection, name)) {
		w.deleted = append(w.deleted, name)
	}
}

func (w *writer) expectAnnotations(t *testing.T, raw []byte, want []string) {
	var object metav1.PartialObjectMetadata
	if err := json.Unmarshal(raw, &object); err != nil {
		t.Errorf("%v: %s", err, raw)
	}
	for _, key := range want {
		if object.Annotations[key] == "" {
			t.Errorf("%s/%s has lost the acknowledged annotation %s", w.collection, object.Name, key)
		}
	}
}

// verify checks the final state. It must be called after run.
func (w *writer) verify(t *testing.T, admin *rest.Config) {
	for _, name := range slices.Sorted(maps.Keys(w.kept)) {
		require.Until(t, fmt.Sprintf("%s in %s/%s", w.result, w.collection, name), func() bool {
			object := mustSend(t, admin, call{path: w.collection + "/" + name})
			w.expectAnnotations(t, object.raw, w.kept[name])
			return strings.Contains(string(object.raw), w.result)
		})
	}
	require.Until(t, "the end of the deleted objects in "+w.collection, func() bool {
		list := string(mustSend(t, admin, call{path: w.collection}).raw)
		return !slices.ContainsFunc(w.deleted, func(name string) bool { return strings.Contains(list, `"name":"`+name+`"`) })
	})
}

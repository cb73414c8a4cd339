// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// ownedDaemonSet has each type of list and map, defaulted keys, empty structs, and values with an encoding of their own.
const ownedDaemonSet = `{"apiVersion": "apps/v1", "kind": "DaemonSet",
	"metadata": {"labels": {"tier": "a", "team": "a"}, "annotations": {"note": "a"}, "finalizers": ["example.com/a", "example.com/b"]},
	"spec": {"selector": {"matchLabels": {"app": "x"}}, "minReadySeconds": 1, "updateStrategy": {"rollingUpdate": {"maxUnavailable": "10%"}},
		"template": {"metadata": {"labels": {"app": "x", "tier": "a"}}, "spec": {
			"nodeSelector": {"os": "a"}, "tolerations": [{"key": "a", "operator": "Exists"}], "securityContext": {},
			"imagePullSecrets": [{"name": "a"}, {"name": "b"}],
			"volumes": [{"name": "scratch", "emptyDir": {}}, {"name": "keys", "secret": {"secretName": "a", "optional": true}}],
			"initContainers": [{"name": "init", "image": "a", "resources": {}}],
			"containers": [
				{"name": "agent", "image": "a", "args": ["a", "b"], "ports": [{"containerPort": 1}, {"containerPort": 1, "protocol": "UDP"}],
					"env": [{"name": "A", "value": "a"}, {"name": "B", "value": "a"}, {"name": "C", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}}],
					"resources": {"requests": {"cpu": "1", "memory": "1Ki"}}, "readinessProbe": {"httpGet": {"port": 1}, "periodSeconds": 1},
					"securityContext": {"runAsUser": 1, "capabilities": {"drop": ["a"]}}},
				{"name": "helper", "image": "a", "env": [{"name": "A", "value": "a"}]}]}}},
	"status": {"numberReady": 1, "desiredNumberScheduled": 1, "conditions": [{"type": "a", "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}`

type write struct{ method, path, contentType, body string }

// writers makes random writes to one DaemonSet.
type writers struct {
	t      *testing.T
	random *rand.Rand
	name   string
	// applied holds each manager's last configuration, which it usually sends again.
	applied map[string][]byte
	// stored is the JSON of the object, or nil before it exists.
	stored []byte
}

func newWriters(t *testing.T, random *rand.Rand, name string) *writers {
	return &writers{t: t, random: random, name: name, applied: map[string][]byte{}}
}

func pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

func (w *writers) next() write {
	manager, subresource := pick(w.random, "kubectl", "kubectl", "operator", "other"), pick(w.random, "", "", "", "", "/status")
	query := "?fieldManager=" + manager + pick(w.random, "", "&fieldValidation=Strict", "&fieldValidation=Ignore")
	if w.random.IntN(8) == 0 {
		query += "&dryRun=All"
	}
	path := "/" + w.name + subresource + query
	switch kind := w.random.IntN(10); {
	case w.stored == nil && kind < 3:
		return write{http.MethodPost, query, runtime.ContentTypeJSON, w.changed([]byte(ownedDaemonSet), 3)}
	case w.stored == nil || kind < 6:
		return write{http.MethodPatch, path + pick(w.random, "", "&force=true"), string(types.ApplyYAMLPatchType), w.configuration(manager + subresource)}
	case kind < 8:
		return write{http.MethodPut, path, runtime.ContentTypeJSON, w.changed(w.stored, 3)}
	case kind < 9:
		return write{http.MethodPatch, path, string(pick(w.random, types.StrategicMergePatchType, types.MergePatchType)), w.changed([]byte(ownedDaemonSet), 6)}
	}
	return write{http.MethodPatch, path, string(types.StrategicMergePatchType), pick(w.random,
		`{"spec": {"template": {"spec": {"containers": [{"name": "agent", "image": "c"}]}}}}`,
		`{"spec": {"template": {"spec": {"containers": [{"name": "helper", "$patch": "delete"}]}}}}`,
		`{"metadata": {"labels": {"tier": null}, "managedFields": null}}`,
		`{"metadata": {"$patch": "replace", "name": "`+w.name+`"}}`,
		`{"metadata": {"managedFields": [{}]}}`,
		`{"metadata": {"managedFields": [{"$patch": "replace"}]}}`,
		`{"metadata": {"managedFields": [{"manager": "kubectl", "operation": "Apply", "apiVersion": "apps/v1", "fieldsType": "FieldsV1",
			"fieldsV1": {"f:spec": {"f:minReadySeconds": {}}, "f:status": {"f:numberReady": {}}}}]}}`,
	)}
}

func (w *writers) configuration(manager string) string {
	last := w.applied[manager]
	if last == nil || w.random.IntN(4) == 0 {
		last = []byte(w.changed([]byte(ownedDaemonSet), 6))
	}
	w.applied[manager] = last
	body := w.changed(last, 2)
	if w.random.IntN(15) == 0 {
		return strings.Replace(body, "{", `{"kind":"DaemonSet",`, 1) // a duplicate key
	}
	return body
}

// changed returns a DaemonSet's JSON with up to most random changes.
func (w *writers) changed(text []byte, most int) string {
	var object map[string]any
	require.NoError(w.t, json.Unmarshal(text, &object))
	metadata := object["metadata"].(map[string]any)
	entries := metadata["managedFields"]
	delete(metadata, "managedFields")
	for range w.random.IntN(most + 1) {
		places := slices.Concat(placesIn(metadata), placesIn(object["spec"]), placesIn(object["status"]))
		place := pick(w.random, places...)
		w.change(place.parent, place.key)
	}
	metadata["name"] = w.name
	if entries != nil && w.random.IntN(2) == 0 {
		metadata["managedFields"] = entries
	}
	changed, err := json.Marshal(object)
	require.NoError(w.t, err)
	return string(changed)
}

type place struct {
	parent map[string]any
	key    string
}

// placesIn omits the fields that must stay for most objects to be valid.
func placesIn(value any) (places []place) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if !slices.Contains([]string{"name", "selector", "app"}, key) {
				places = append(append(places, place{value, key}), placesIn(value[key])...)
			}
		}
	case []any:
		for _, item := range value {
			places = append(places, placesIn(item)...)
		}
	}
	return places
}

func (w *writers) change(parent map[string]any, key string) {
	switch choice := w.random.IntN(8); choice {
	case 0, 1:
		delete(parent, key)
		return
	case 2:
		parent[key] = nil
		return
	}
	switch value := parent[key].(type) {
	case map[string]any:
		clear(value)
	case []any:
		if len(value) > 0 {
			first, rest := value[:1], value[1:]
			parent[key] = pick(w.random, []any{}, rest, slices.Concat(rest, first), slices.Concat(value, first))
		}
	case float64:
		parent[key] = pick(w.random, 0, 1, 2)
	case bool:
		parent[key] = !value
	case string:
		alternatives := map[string]string{"a": "b", "b": "a", "1": "1000m", "1Ki": "1024", "10%": "20%", "True": "False"}
		if other, found := alternatives[value]; found {
			parent[key] = other
		} else if key == "lastTransitionTime" {
			parent[key] = fmt.Sprintf("2026-01-0%dT00:00:00Z", 1+w.random.IntN(2))
		}
	}
}

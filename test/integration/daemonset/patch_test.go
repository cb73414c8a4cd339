// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestDaemonSetPatchRejected(t *testing.T) {
	t.Parallel()
	const name = "d"
	badRequest := func(message string) ts.Failure {
		return ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: message}
	}
	// Upstream sets no reason on this internal error.
	internal := func(message string) ts.Failure {
		return ts.Failure{Code: http.StatusInternalServerError, Message: message}
	}
	unappliable := ts.Failure{
		Code: http.StatusUnprocessableEntity, Reason: "Invalid", Message: "the server rejected our request due to an error in our request", Details: "{}",
	}
	tests := map[string]struct {
		contentType, patch string
		want               ts.Failure
	}{
		"JSON: a test that fails":     {ts.JSONPatch, `[{"op":"test","path":"/spec/minReadySeconds","value":5}]`, unappliable},
		"JSON: nothing to remove":     {ts.JSONPatch, `[{"op":"remove","path":"/spec/nope"}]`, unappliable},
		"JSON: an invalid pointer":    {ts.JSONPatch, `[{"op":"replace","path":"invalid","value":1}]`, unappliable},
		"JSON: an unknown operation":  {ts.JSONPatch, `[{"op":"frob","path":"/spec"}]`, unappliable},
		"JSON: an index past the end": {ts.JSONPatch, `[{"op":"add","path":"/spec/template/spec/containers/5","value":{}}]`, unappliable},
		"JSON: a missing parent":      {ts.JSONPatch, `[{"op":"add","path":"/spec/template/metadata/annotations/a","value":"b"}]`, unappliable},
		"JSON: a time that isn't set": {ts.JSONPatch, `[{"op":"remove","path":"/spec/template/metadata/creationTimestamp"}]`, unappliable},
		"JSON: malformed":             {ts.JSONPatch, "feafeczea", badRequest("invalid JSON patch")},
		"JSON: an empty body":         {ts.JSONPatch, "", badRequest("invalid JSON patch")},
		"JSON: not a list":            {ts.JSONPatch, `{"op":"add"}`, badRequest("error decoding patch: json: cannot unmarshal object into Go value of type []handlers.jsonPatchOp")},
		"JSON: no name left": {
			ts.JSONPatch, `[{"op":"remove","path":"/metadata/name"}]`, badRequest("the name of the object (d based on URL) was undeterminable: name must be provided"),
		},
		"JSON: another uid": {
			ts.JSONPatch, `[{"op":"replace","path":"/metadata/uid","value":"x"}]`,
			ts.Invalid(t, "DaemonSet.apps", name, `metadata.uid: Invalid value: "x": field is immutable`),
		},
		"merge: malformed":         {ts.MergePatch, "garbage", badRequest("invalid JSON patch")},
		"merge: nothing":           {ts.MergePatch, "", badRequest("invalid JSON patch")},
		"merge: null":              {ts.MergePatch, "null", badRequest("Invalid JSON Patch")},
		"merge: a list":            {ts.MergePatch, "[]", badRequest("error decoding patch: json: cannot unmarshal array into Go value of type map[string]interface {}")},
		"merge: a string":          {ts.MergePatch, `"x"`, badRequest("error decoding patch: json: cannot unmarshal string into Go value of type map[string]interface {}")},
		"merge: another name":      {ts.MergePatch, `{"metadata":{"name":"other"}}`, badRequest("the name of the object (other) does not match the name on the URL (d)")},
		"merge: no name":           {ts.MergePatch, `{"metadata":{"name":null}}`, badRequest("the name of the object (d based on URL) was undeterminable: name must be provided")},
		"merge: another namespace": {ts.MergePatch, `{"metadata":{"namespace":"other"}}`, badRequest("the namespace of the provided object does not match the namespace sent on the request")},
		"merge: no spec left": {
			ts.MergePatch, `{"spec":null}`, ts.Invalid(t, "DaemonSet.apps", name, "spec.selector: Invalid value: null: field is immutable",
				"spec.template.metadata.labels: Invalid value: null: `selector` does not match template `labels`", "spec.template.spec.containers: Required value"),
		},
		"merge: an old version": {
			ts.MergePatch, `{"metadata":{"resourceVersion":"1"}}`, ts.Failure{
				Code: http.StatusConflict, Reason: "Conflict", Details: "{name: d, group: apps, kind: daemonsets}",
				Message: `Operation cannot be fulfilled on daemonsets.apps "d": the object has been modified; please apply your changes to the latest version and try again`,
			},
		},
		"merge: no version":               {ts.MergePatch, `{"metadata":{"resourceVersion":"abc"}}`, internal(`strconv.ParseUint: parsing "abc": invalid syntax`)},
		"strategic: malformed":            {ts.StrategicPatch, "garbage", badRequest("invalid JSON patch")},
		"strategic: nothing":              {ts.StrategicPatch, "", badRequest("invalid JSON patch")},
		"strategic: a list":               {ts.StrategicPatch, "[]", badRequest("json: cannot unmarshal array into Go value of type map[string]interface {}")},
		"strategic: an unknown directive": {ts.StrategicPatch, `{"spec":{"$patch":"frob"}}`, internal("unknown patch type: frob in map: map[$patch:frob]")},
		"strategic: no merge key": {
			ts.StrategicPatch, `{"spec":{"template":{"spec":{"containers":[{"image":"q"}]}}}}`, internal("map: map[image:q] does not contain declared merge key: name"),
		},
		"strategic: $setElementOrder with other elements": {
			ts.StrategicPatch, `{"spec":{"template":{"spec":{"$setElementOrder/containers":[{"name":"zz"}],"containers":[{"name":"c"}]}}}}`,
			internal("The order in patch list:\n[map[name:c]]\n doesn't match $setElementOrder list:\n[map[name:zz]]\n"),
		},
		"strategic: invalid $retainKeys": {
			ts.StrategicPatch, `{"spec":{"updateStrategy":{"$retainKeys":["type"],"type":"OnDelete","rollingUpdate":{}}}}`,
			badRequest("invalid patch format of retainKeys"),
		},
		"strategic: no containers left": {
			ts.StrategicPatch, `{"spec":{"template":{"spec":{"containers":null}}}}`,
			ts.Invalid(t, "DaemonSet.apps", name, "spec.template.spec.containers: Required value"),
		},
	}
	for sentence, test := range tests {
		t.Run(sentence, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			before := ts.CreateDaemonSet(t, ns, name)
			ts.WantFailure(t, ts.Send(t, ts.Patch(test.contentType, ts.DaemonSetPath(ns, name), test.patch)), test.want)
			ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, name))))
		})
	}
}

func TestDaemonSetPatchUndecodableResult(t *testing.T) {
	t.Parallel()
	const strict = "?fieldValidation=Strict"
	number := "json: cannot unmarshal string into Go struct field DaemonSetSpec.spec.minReadySeconds of type int32"
	tests := map[string]struct {
		contentType, query, patch string
		// The patched field describes the object that the error message quotes, as a list of mutations. For a strategic merge
		// patch, the message quotes the patch instead.
		patched []ts.Mutation
		quoted  string
		cause   string
	}{
		"JSON: a string for a number": {
			contentType: ts.JSONPatch, patch: `[{"op":"replace","path":"/spec/minReadySeconds","value":"x"}]`,
			patched: []ts.Mutation{ts.Spec("minReadySeconds: x")}, cause: number,
		},
		"merge: a string for a number": {
			contentType: ts.MergePatch, patch: `{"spec":{"minReadySeconds":"x"}}`, patched: []ts.Mutation{ts.Spec("minReadySeconds: x")}, cause: number,
		},
		"strategic: a string for a number": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"minReadySeconds":"x"}}`, quoted: "map[spec:map[minReadySeconds:x]]", cause: "unrecognized type: int32",
		},
		"merge: a list for the spec": {
			contentType: ts.MergePatch, patch: `{"spec":[]}`, patched: []ts.Mutation{ts.Merge("spec: []")},
			cause: "json: cannot unmarshal array into Go struct field DaemonSet.spec of type v1.DaemonSetSpec",
		},
		"strategic: a string for a list": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"template":{"spec":{"containers":"x"}}}}`,
			quoted: "map[spec:map[template:map[spec:map[containers:x]]]]", cause: "cannot restore slice from string",
		},
		"merge: a non-numeric template generation": {
			contentType: ts.MergePatch, patch: `{"metadata":{"annotations":{"deprecated.daemonset.template.generation":"zz"}}}`,
			patched: []ts.Mutation{ts.Metadata("annotations: {deprecated.daemonset.template.generation: zz}")}, cause: `strconv.ParseInt: parsing "zz": invalid syntax`,
		},
		"merge: an unknown field": {
			contentType: ts.MergePatch, query: strict, patch: `{"spec":{"replicas":1}}`,
			patched: []ts.Mutation{ts.Spec("replicas: 1")}, cause: `strict decoding error: unknown field "spec.replicas"`,
		},
		"strategic: an unknown field": {
			contentType: ts.StrategicPatch, query: strict, patch: `{"spec":{"replicas":1}}`,
			quoted: "map[spec:map[replicas:1]]", cause: `strict decoding error: unknown field "spec.replicas"`,
		},
		"JSON: an unknown field": {
			contentType: ts.JSONPatch, query: strict, patch: `[{"op":"add","path":"/spec/replicas","value":1}]`,
			patched: []ts.Mutation{ts.Spec("replicas: 1")}, cause: `strict decoding error: unknown field "spec.replicas"`,
		},
		"merge: a field twice": {
			contentType: ts.MergePatch, query: strict, patch: `{"spec":{"minReadySeconds":1,"minReadySeconds":2}}`,
			patched: []ts.Mutation{ts.Spec("minReadySeconds: 2")}, cause: `strict decoding error: duplicate field "spec.minReadySeconds"`,
		},
		"strategic: a field twice": {
			contentType: ts.StrategicPatch, query: strict, patch: `{"spec":{"minReadySeconds":1,"minReadySeconds":2}}`,
			quoted: "map[spec:map[minReadySeconds:2]]", cause: `strict decoding error: duplicate field "spec.minReadySeconds"`,
		},
		"JSON: an unknown member": {
			contentType: ts.JSONPatch, query: strict, patch: `[{"op":"add","path":"/spec/minReadySeconds","value":3,"frob":1}]`,
			patched: []ts.Mutation{ts.Spec("minReadySeconds: 3")}, cause: `strict decoding error: json patch unknown field "[0].frob"`,
		},
		"JSON: a member twice": {
			contentType: ts.JSONPatch, query: strict, patch: `[{"op":"add","op":"add","path":"/spec/minReadySeconds","value":3}]`,
			patched: []ts.Mutation{ts.Spec("minReadySeconds: 3")}, cause: `strict decoding error: json patch duplicate field "[0].op"`,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			before := ts.CreateDaemonSet(t, ns, "d")
			var value any = test.quoted
			if test.patched != nil {
				value = ts.Mutate(t, ts.ToObject(t, before.Object), test.patched...)
			}
			wantPatchRejected(t, ts.Send(t, ts.Patch(test.contentType, ts.DaemonSetPath(ns, "d")+test.query, test.patch)), value, test.cause)
			ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d"))))
		})
	}
	for name, contentType := range map[string]string{"merge": ts.MergePatch, "JSON": ts.JSONPatch} {
		t.Run(name+": another kind", func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			before := ts.CreateDaemonSet(t, ns, "d")
			body := `{"kind":"Deployment"}`
			if contentType == ts.JSONPatch {
				body = `[{"op":"replace","path":"/kind","value":"Deployment"}]`
			}
			// Do not check the cause's message, because it depends on whether the server knows the Deployment kind.
			got := ts.Send(t, ts.Patch(contentType, ts.DaemonSetPath(ns, "d"), body))
			ts.WantFields(t, got, http.StatusUnprocessableEntity, map[string]string{"reason": "Invalid", "details.causes.0.field": "patch", "details.causes.1": "null"})
			ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d"))))
		})
	}
}

// TestDaemonSetPatchFieldValidation covers patches that fieldValidation=Strict rejects and the other modes accept.
func TestDaemonSetPatchFieldValidation(t *testing.T) {
	t.Parallel()
	patches := map[string]struct {
		contentType, patch string
		want               []ts.Mutation
		warning            string
	}{
		"JSON, an unknown field":      {ts.JSONPatch, `[{"op":"add","path":"/spec/replicas","value":1}]`, nil, `unknown field "spec.replicas"`},
		"merge, an unknown field":     {ts.MergePatch, `{"spec":{"replicas":1}}`, nil, `unknown field "spec.replicas"`},
		"strategic, an unknown field": {ts.StrategicPatch, `{"spec":{"replicas":1}}`, nil, `unknown field "spec.replicas"`},
		"JSON, an unknown member": {
			ts.JSONPatch, `[{"op":"add","path":"/spec/minReadySeconds","value":3,"frob":1}]`,
			[]ts.Mutation{ts.Spec("minReadySeconds: 3"), ts.Metadata("generation: 2")}, `json patch unknown field "[0].frob"`,
		},
		"merge, a field twice": {
			ts.MergePatch, `{"spec":{"minReadySeconds":1,"minReadySeconds":2}}`,
			[]ts.Mutation{ts.Spec("minReadySeconds: 2"), ts.Metadata("generation: 2")}, `duplicate field "spec.minReadySeconds"`,
		},
		"apply, a field twice": {
			ts.ApplyPatch, "{apiVersion: apps/v1, kind: DaemonSet, spec: {minReadySeconds: 1, minReadySeconds: 2}}",
			[]ts.Mutation{ts.Spec("minReadySeconds: 2"), ts.Metadata("generation: 2")}, `line 1: key "minReadySeconds" already set in map`,
		},
	}
	for name, test := range patches {
		for mode, warned := range map[string]bool{"": true, "Warn": true, "Ignore": false} {
			t.Run(name+", "+ts.OrDefault(mode, "no mode"), func(t *testing.T) {
				t.Parallel()
				ns := ts.NewNamespace(t)
				ts.CreateDaemonSet(t, ns, "d")
				got := ts.Send(t, ts.Patch(test.contentType, ts.DaemonSetPath(ns, "d")+"?fieldManager=m&fieldValidation="+mode, test.patch))
				wantDaemonSet(t, got, http.StatusOK, ns, test.want...)
				if warned {
					wantWarnings(t, got, test.warning)
				} else {
					wantWarnings(t, got)
				}
			})
		}
		t.Run(name+", an unknown mode", func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			ts.CreateDaemonSet(t, ns, "d")
			got := ts.Send(t, ts.Patch(test.contentType, ts.DaemonSetPath(ns, "d")+"?fieldManager=m&fieldValidation=strict", test.patch))
			ts.WantFailure(t, got, ts.Invalid(t, "PatchOptions.meta.k8s.io", "",
				`fieldValidation: Unsupported value: "strict": supported values: "", "Ignore", "Strict", "Warn"`))
		})
	}
}

// TestDaemonSetApplyFieldValidation checks that server-side apply rejects an unknown field in every fieldValidation mode, because
// the field is not in the schema.
func TestDaemonSetApplyFieldValidation(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	ts.CreateDaemonSet(t, ns, "d")
	for _, mode := range []string{"", "Ignore", "Warn", "Strict"} {
		t.Run("an unknown field, "+ts.OrDefault(mode, "no mode"), func(t *testing.T) {
			t.Parallel()
			got := ts.Send(t, ts.Patch(ts.ApplyPatch, ts.DaemonSetPath(ns, "d")+"?fieldManager=m&fieldValidation="+mode, "{apiVersion: apps/v1, kind: DaemonSet, spec: {replicas: 1}}"))
			ts.WantFailure(t, got, ts.Failure{
				Code:    http.StatusInternalServerError,
				Message: "failed to create typed patch object (/; apps/v1, Kind=DaemonSet): .spec.replicas: field not declared in schema",
			})
		})
	}
	t.Run("a duplicate field, Strict", func(t *testing.T) {
		t.Parallel()
		got := ts.Send(t, ts.Patch(ts.ApplyPatch, ts.DaemonSetPath(ns, "d")+"?fieldManager=m&fieldValidation=Strict",
			"{apiVersion: apps/v1, kind: DaemonSet, spec: {minReadySeconds: 1, minReadySeconds: 2}}"))
		ts.WantFailure(t, got, ts.Failure{
			Code: http.StatusBadRequest, Reason: "BadRequest",
			Message: "error strict decoding patch: error converting YAML to JSON: yaml: unmarshal errors:\n  line 1: key \"minReadySeconds\" already set in map",
		})
	})
}

// TestDaemonSetPatchAccepted sends valid patches. Each response must equal minimalDaemonSet with the case's "want" mutations
// applied.
func TestDaemonSetPatchAccepted(t *testing.T) {
	t.Parallel()
	generations := func(object, template string) ts.Mutation {
		return ts.Metadata("{generation: " + object + ", annotations: {deprecated.daemonset.template.generation: '" + template + "'}}")
	}
	defaulted := func(name string) string {
		return "{name: " + name + ", image: '" + name + ":1', resources: {}, terminationMessagePath: /dev/termination-log, terminationMessagePolicy: File, imagePullPolicy: IfNotPresent}"
	}
	three := []ts.Mutation{ts.Spec("updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 3}}")}
	tests := map[string]struct {
		created            []ts.Mutation
		contentType, patch string
		want               []ts.Mutation
	}{
		"JSON: no operations":                 {contentType: ts.JSONPatch, patch: "[]"},
		"JSON: null":                          {contentType: ts.JSONPatch, patch: "null"},
		"JSON: a missing field tests as null": {contentType: ts.JSONPatch, patch: `[{"op":"test","path":"/spec/minReadySeconds","value":null}]`},
		"JSON: the template has no time, which is null": {
			contentType: ts.JSONPatch, patch: `[{"op":"test","path":"/spec/template/metadata/creationTimestamp","value":null}]`,
		},
		"JSON: the template's time set to null": {
			contentType: ts.JSONPatch, patch: `[{"op":"replace","path":"/spec/template/metadata/creationTimestamp","value":null}]`,
		},
		"JSON: an annotation, which is not a change of the spec": {
			contentType: ts.JSONPatch, patch: `[{"op":"add","path":"/metadata/annotations/kubectl.kubernetes.io~1restartedAt","value":"now"}]`,
			want: []ts.Mutation{ts.Metadata("annotations: {kubectl.kubernetes.io/restartedAt: now}")},
		},
		"JSON: a container at index -1, which is the end": {
			contentType: ts.JSONPatch, patch: `[{"op":"add","path":"/spec/template/spec/containers/-1","value":{"name":"b","image":"b:1"}}]`,
			want: []ts.Mutation{pod("containers: [" + defaulted("c") + ", " + defaulted("b") + "]"), container("image: 'img:1'"), generations("2", "2")},
		},
		"JSON: a container at the end": {
			contentType: ts.JSONPatch, patch: `[{"op":"add","path":"/spec/template/spec/containers/-","value":{"name":"b","image":"b:1"}}]`,
			want: []ts.Mutation{pod("containers: [" + defaulted("c") + ", " + defaulted("b") + "]"), container("image: 'img:1'"), generations("2", "2")},
		},
		"JSON: move and copy": {
			created: []ts.Mutation{ts.Metadata("labels: {a: b}")}, contentType: ts.JSONPatch,
			patch: `[{"op":"move","from":"/metadata/labels/a","path":"/metadata/labels/b"},{"op":"copy","from":"/metadata/labels/b","path":"/metadata/labels/c"}]`,
			want:  []ts.Mutation{ts.Metadata("labels: {b: b, c: b}")},
		},
		"merge: another version of the group": {contentType: ts.MergePatch, patch: `{"apiVersion":"apps/v1beta2"}`},
		"merge: no kind":                      {contentType: ts.MergePatch, patch: `{"kind":null}`},
		"merge: server-set fields":            {contentType: ts.MergePatch, patch: `{"metadata":{"generation":999,"creationTimestamp":"2001-01-01T00:00:00Z","selfLink":"x","uid":null}}`},
		"merge: any version":                  {contentType: ts.MergePatch, patch: `{"metadata":{"resourceVersion":"0"}}`},
		"merge: no version":                   {contentType: ts.MergePatch, patch: `{"metadata":{"resourceVersion":""}}`},
		"merge: a null that is defaulted": {
			created: []ts.Mutation{ts.Spec("revisionHistoryLimit: 3")}, contentType: ts.MergePatch, patch: `{"spec":{"revisionHistoryLimit":null}}`,
			want: []ts.Mutation{ts.Metadata("generation: 2")},
		},
		"merge: back from OnDelete": {
			created: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete}")}, contentType: ts.MergePatch,
			patch: `{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}`, want: []ts.Mutation{ts.Metadata("generation: 2")},
		},
		"strategic: null": {contentType: ts.StrategicPatch, patch: "null"},
		"strategic: a rolling update deleted by directive leaves zeros": {
			created: three, contentType: ts.StrategicPatch, patch: `{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":{"$patch":"delete"}}}}`,
			want: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {maxUnavailable: 0, maxSurge: 0}}"), ts.Metadata("generation: 2")},
		},
		"strategic: a rolling update set to null is gone": {
			created: three, contentType: ts.StrategicPatch, patch: `{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}`,
			want: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: null}"), ts.Metadata("generation: 2")},
		},
		"strategic: $retainKeys": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"updateStrategy":{"$retainKeys":["type"],"type":"OnDelete"}}}`,
			want: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: null}"), ts.Metadata("generation: 2")},
		},
		"strategic: surge": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"updateStrategy":{"rollingUpdate":{"maxSurge":"25%","maxUnavailable":0}}}}`,
			want: []ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}"), ts.Metadata("generation: 2")},
		},
		"strategic: a new container comes first": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"template":{"spec":{"containers":[{"name":"d","image":"d:1"}]}}}}`,
			want: []ts.Mutation{pod("containers: [" + defaulted("d") + ", {}]"), secondContainer, generations("2", "2")},
		},
		"strategic: a new container in its place": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"template":{"spec":{"$setElementOrder/containers":[{"name":"c"},{"name":"d"}],"containers":[{"name":"d","image":"d:1"}]}}}}`,
			want: []ts.Mutation{pod("containers: [" + defaulted("c") + ", " + defaulted("d") + "]"), container("image: 'img:1'"), generations("2", "2")},
		},
		"strategic: all containers replaced": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"template":{"spec":{"containers":[{"$patch":"replace"},{"name":"d","image":"d:1"}]}}}}`,
			want: []ts.Mutation{pod("containers: [" + defaulted("d") + "]"), generations("2", "2")},
		},
		"strategic: a container deleted": {
			contentType: ts.StrategicPatch, patch: `{"spec":{"template":{"spec":{"containers":[{"$patch":"delete","name":"c"},{"name":"d","image":"d:1"}]}}}}`,
			want: []ts.Mutation{pod("containers: [" + defaulted("d") + "]"), generations("2", "2")},
		},
		"strategic: variables in order": {
			created: []ts.Mutation{container("env: [{name: A, value: a}]")}, contentType: ts.StrategicPatch,
			patch: `{"spec":{"template":{"spec":{"containers":[{"name":"c","env":[{"name":"B","value":"b"}],"$setElementOrder/env":[{"name":"B"},{"name":"A"}]}]}}}}`,
			want:  []ts.Mutation{container("env: [{name: B, value: b}, {name: A, value: a}]"), generations("2", "2")},
		},
		"strategic: finalizers taken out and added": {
			created: []ts.Mutation{ts.Metadata("finalizers: [example.com/a, example.com/b]")}, contentType: ts.StrategicPatch,
			patch: `{"metadata":{"$deleteFromPrimitiveList/finalizers":["example.com/a"],"finalizers":["example.com/c"]}}`,
			want:  []ts.Mutation{ts.Metadata("finalizers: [example.com/c, example.com/b]")},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			before := ts.CreateDaemonSet(t, ns, "d", test.created...)
			got := ts.Send(t, ts.Patch(test.contentType, ts.DaemonSetPath(ns, "d"), test.patch))
			wantDaemonSet(t, got, http.StatusOK, ns, test.want...)
			if test.want == nil {
				ts.WantUnchanged(t, before, got)
			}
		})
	}
}

// secondContainer moves the minimal DaemonSet's container to second place.
func secondContainer(t *testing.T, object map[string]any) {
	t.Helper()
	containers := ts.NestedMap(t, object, "spec", "template", "spec")["containers"].([]any)
	containers[1] = ts.NestedMap(t, minimalIn(t, "NAMESPACE"), "spec", "template", "spec")["containers"].([]any)[0]
}

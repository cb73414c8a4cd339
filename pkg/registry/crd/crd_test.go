// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apiserver/pkg/admission"
	genericrequest "k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	registryrest "k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// step is a request and what it must return. test/crdparity compares much more with kube-apiserver.
type step struct {
	// request is a method and a path below the group. The methods MERGE, APPLY, TABLE and CBOR (a POST) stand for their media types.
	// The name of a user may precede the method.
	request string
	// body is YAML without apiVersion, kind and, unless it needs more than the name, metadata.
	body string
	code int
	// want maps dotted paths to values in YAML. "causes" has the reasons and fields of an error, and "warning" is that header.
	want string
}

type client struct {
	*http.Client
	url string
}

func (c client) do(t *testing.T, name string, s step) {
	t.Helper()
	words := strings.Fields(strings.ReplaceAll(s.request, "NAME", name))
	method, path := words[len(words)-2], words[len(words)-1]
	object := unstructured.Unstructured{Object: tree(t, "{"+s.body+"}")}
	version, rest, _ := strings.Cut(path, "/")
	if object.GetKind() == "" {
		object.SetAPIVersion(group + "/" + version)
		object.SetKind(strings.ToUpper(rest[:1]) + rest[1:4])
	}
	object.SetName(name)
	body, err := object.MarshalJSON()
	require.NoError(t, err)
	header := http.Header{"Content-Type": {"application/json"}}
	if len(words) == 3 {
		header["Impersonate-User"], header["Impersonate-Group"] = words[:1], []string{"system:masters"}
	}
	switch method {
	case "CBOR":
		method, header["Content-Type"], header["Accept"] = http.MethodPost, []string{runtime.ContentTypeCBOR}, []string{runtime.ContentTypeCBOR}
		body, err = cbor.Marshal(object.Object)
		require.NoError(t, err)
	case "MERGE":
		method, header["Content-Type"] = http.MethodPatch, []string{"application/merge-patch+json"}
	case "PATCH":
		header["Content-Type"] = []string{"application/strategic-merge-patch+json"}
	case "APPLY":
		method, header["Content-Type"], path = http.MethodPatch, []string{"application/apply-patch+yaml"}, path+"?fieldManager=test&force=true"
	case "TABLE":
		method, header["Accept"] = http.MethodGet, []string{"application/json;as=Table;g=meta.k8s.io;v=v1"}
	}
	request, err := http.NewRequestWithContext(t.Context(), method, c.url+path, strings.NewReader(string(body)))
	require.NoError(t, err)
	request.Header = header
	response, err := c.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	if response.StatusCode != s.code {
		t.Fatalf("%s {%.200s}: want status %d, got %d: %s", s.request, s.body, s.code, response.StatusCode, content)
	}
	if s.want == "" {
		return
	}
	var got map[string]any
	if header.Get("Accept") == runtime.ContentTypeCBOR {
		require.NoError(t, cbor.Unmarshal(content, &got))
	} else {
		got = tree(t, string(content))
	}
	causes, _, _ := unstructured.NestedSlice(got, "details", "causes")
	var summaries []string
	for _, cause := range causes {
		reason := strings.TrimPrefix(fmt.Sprint(valueAt(cause, "reason")), "FieldValue")
		summaries = append(summaries, fmt.Sprint(reason, " ", valueAt(cause, "field")))
	}
	slices.Sort(summaries)
	got["causes"], got["warning"] = strings.Join(summaries, "; "), response.Header.Get("Warning")
	for path, want := range tree(t, "{"+s.want+"}") {
		if diff := cmp.Diff(want, valueAt(got, path)); diff != "" {
			t.Errorf("%s {%s}: %s:\n%s\nin %s", s.request, s.body, path, diff, content)
		}
	}
}

// valueAt follows a dotted path, which continues in the first item of a list.
func valueAt(value any, path string) any {
	for key := range strings.SplitSeq(path, ".") {
		if items, _ := value.([]any); len(items) > 0 {
			value = items[0]
		}
		fields, _ := value.(map[string]any)
		value = fields[key]
	}
	return value
}

// longKeys returns the entries of a YAML map, which take as much space again in managedFields.
func longKeys(count int) string {
	var entries []string
	for i := range count {
		entries = append(entries, fmt.Sprintf("k%062d: ''", i))
	}
	return strings.Join(entries, ", ")
}

func TestServer(t *testing.T) {
	environment := &envtest.Environment{Args: []string{"--feature-gates=CBORServingAndStorage=true"}, Extension: options.Extension{
		Name: "home", Groups: []registry.Group{homeGroup()}, OmitBuiltinAPIs: true,
		AdmissionPlugins: []options.AdmissionPlugin{{Name: "Test", New: func(io.Reader) (admission.Interface, error) {
			return plugin{admission.NewHandler(admission.Create, admission.Update)}, nil
		}}},
	}}
	config, err := environment.Start(t.Context())
	require.NoError(t, err)
	defer func() { require.NoError(t, environment.Stop(context.WithoutCancel(t.Context()))) }()
	httpClient, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	c := client{httpClient, config.Host + "/apis/" + group + "/"}

	const scale = "apiVersion: autoscaling/v1, kind: Scale, "
	for name, steps := range map[string][]step{
		"document": {
			{"POST v1/lamps", "spec: {room: '', lit: false, timer: 1m, extra: x, unknown: 1}, status: {bulbs: 1}", 201,
				`spec: {room: '', lit: false, bulbs: 1, dimmed: true, timer: 1m, extra: x}, status: null, metadata.generation: 1, warning: '299 - "unknown field \"spec.unknown\""'`},
			{"MERGE v1/lamps/NAME/status", "spec: {timer: 2m}, status: {age: 1h}", 200, "spec.timer: 1m, status: {age: 1h}, metadata.generation: 1"},
			{"MERGE v1/lamps/NAME", "spec: {timer: 60s}, status: {age: 2h}", 200, "spec.timer: 60s, status: {age: 1h}, metadata.generation: 2"},
			{"MERGE v1/lamps/NAME/repair", "spec: {bulbs: 2}, status: {age: 2h}", 200, "spec.timer: 60s, status: {age: 2h}, metadata.generation: 3"},
			{"GET v1/lamps?fieldSelector=metadata.name=NAME,spec.lit=false", "", 200, "kind: LampList, items.kind: Lamp, items.spec.timer: 60s"},
			{"GET v1/lamps?fieldSelector=metadata.name=NAME,spec.lit=true&pretty=true", "", 200, "kind: LampList, items: []"},
			{"GET v1/lamps?fieldSelector=metadata.name=NAME&watch=true&timeoutSeconds=1", "", 200, "type: ADDED, object.spec.timer: 60s"},
			{"GET v1/lamps/NAME?pretty=true", "", 200, "spec.timer: 60s"},
			{"TABLE v1/lamps/NAME?includeObject=Object", "", 200, "rows.cells: [document, 60s], rows.object.spec.lit: false"},
			{"TABLE v1/lamps?fieldSelector=metadata.name=NAME", "", 200, "rows.cells: [document, 60s]"},
			{"PATCH v1/lamps/NAME", "", 415, "kind: Status, message: 'the body of the request was in an unknown format - accepted media types include: " +
				"application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml, application/apply-patch+cbor'"},
			{"PUT v1/lamps/NAME", "spec: {room: ''}", 422, "causes: Invalid metadata.resourceVersion"},
			{"MERGE v1/lamps/NAME", "spec: {room: hall}", 422, "causes: Invalid spec.room"},
		},
		"invalid": {
			{"POST v1/lamps", "spec: {}", 422, "causes: Invalid <nil>; Required spec.room"},
			{"POST v1/lamps", "spec: {room: a, bulbs: many}", 422, "causes: Invalid .spec.bulbs; Invalid <nil>; TypeInvalid spec.bulbs"},
			{"POST v1/lamps", "spec: {room: a, timer: soon}", 422, "causes: Invalid spec.timer"},
			{"POST v1/lamps?fieldValidation=Strict", "spec: {room: a, unknown: 1}", 400, ""},
			{"POST v1/lamps", "metadata: {labels: 1}", 400, ""},
			{"POST v1/lamps", "apiVersion: home.example.com/v1, kind: Desk", 422, "causes: Invalid kind"},
			{"POST v1/lamps", "apiVersion: home.example.com/v1beta1, kind: Lamp", 400, ""},
			{"APPLY v1/lamps/NAME", "metadata: {creationTimestamp: never}, spec: {room: a}", 422, "causes: Invalid metadata"},
			{"GET v1/lamps?fieldSelector=spec.place=a", "", 400, ""},
		},
		"apply": {
			{"APPLY v1/lamps/NAME", "spec: {room: attic, lit: false, timer: 1m}", 201,
				"spec: {room: attic, lit: false, bulbs: 1, dimmed: true, timer: 1m, label: dusty}, metadata.managedFields.fieldsV1: {'f:spec': {'f:room': {}, 'f:lit': {}, 'f:timer': {}}}"},
			{"APPLY v1beta1/lamps/NAME", "spec: {room: attic}", 200, "spec: {room: attic, lit: true, bulbs: 1, dimmed: true, label: dusty}"},
			{"MERGE v1/lamps/NAME/status", "status: {bulbs: 2, selector: a=b}", 200, ""},
			{"PUT v1/lamps/NAME/scale", scale + "spec: {replicas: 0}", 200, "spec: {}, status: {replicas: 2, selector: a=b}"},
			{"PUT v1/lamps/NAME/scale", scale + "spec: {replicas: -1}", 422, "causes: Invalid .spec.bulbs"},
			{"PUT v1/lamps/NAME/scale", scale + "spec: {replicas: -2147483648}", 400, ""},
			{"PUT v1/lamps/NAME/scale", scale + "spec: {replicas: 11}", 422, "causes: Invalid spec.bulbs"},
			{"GET v1/lamps/NAME", "", 200, "spec.bulbs: 0"},
			{"GET v1beta1/lamps/NAME/scale", "", 404, ""},
		},
		"go-code": {
			// The invalid status is dropped, and must not keep the plugin from seeing the spec.
			{"POST v1/lamps", "spec: {room: a, lit: false, timer: 1m, label: admit}, status: {age: soon}", 201,
				`spec.label: '{"bulbs":7,"dimmed":true,"label":"admit","lit":false,"room":"a","timer":"1m"}'`},
			{"MERGE v1/lamps/NAME", "spec: {label: keep timer, timer: 5s}", 200, "spec.timer: 1m, metadata.generation: 2"},
			{"MERGE v1/lamps/NAME", "spec: {timer: 5s}", 200, "spec.timer: 1m, metadata.generation: 2"},
			{"MERGE v1/lamps/NAME", "spec: {label: zero, lit: true, dimmed: false}", 200, "spec: {room: a, label: zero, lit: false, bulbs: 0, dimmed: true, timer: 1m}"},
			{"MERGE v1/lamps/NAME", "spec: {label: rebuild}", 200, "spec: {room: a, label: rebuild, lit: false, bulbs: 0, dimmed: true, timer: 1m}"},
			{"MERGE v1/lamps/NAME", "spec: {label: forbidden}", 422, "causes: Forbidden spec.label"},
			{"MERGE v1/lamps/NAME", "spec: {label: forbidden, bulbs: 11}", 422, "causes: Invalid spec.bulbs"},
			{"POST v1/lamps?dryRun=All", "spec: {room: a, label: forbidden}", 422, "causes: Forbidden spec.label"},
			{"DELETE v1/lamps/NAME", "kind: DeleteOptions, apiVersion: v1", 200, ""},
			{"POST v1/lamps", "spec: {room: a, label: zero}", 201, "spec: {room: a, label: zero, lit: false, bulbs: 0, dimmed: true}"},
		},
		"rebuilt": {
			// The plugin overwrites the whole object.
			{"POST v1/lamps", "metadata: {labels: {rebuild: a}}, spec: {room: a, bulbs: many}", 422, "causes: Invalid .spec.bulbs; Invalid <nil>; TypeInvalid spec.bulbs"},
			{"POST v1/lamps", "metadata: {labels: {rebuild: a}}, spec: {}", 422, "causes: Invalid <nil>; Required spec.room"},
			{"POST v1/lamps", "metadata: {labels: {rebuild: a}}, apiVersion: home.example.com/v1, kind: Desk", 422, "causes: Invalid kind"},
			{"POST v1/lamps", "metadata: {labels: {rebuild: a}}, spec: {room: a, lit: false}", 201, "spec.lit: false"},
			{"MERGE v1/lamps/NAME", "spec: {timer: soon}", 422, "causes: Invalid spec.timer"},
		},
		"cbor": {
			{"CBOR v1/lamps", "spec: {room: a, bulbs: 11}", 422, "causes: Invalid spec.bulbs"},
			{"CBOR v1/lamps", "spec: {room: a, lit: false, timer: 1m, unknown: 1}", 201, "kind: Lamp, spec: {room: a, lit: false, bulbs: 1, dimmed: true, timer: 1m}"},
			{"CBOR v1/desks", "spec: {owner: a}", 422, "causes: Invalid <nil>; Required spec.legs"},
		},
		"view": {
			{"POST v1/lamps", "spec: {room: a, lit: false, timer: 1m, label: secret, extra: x}", 201, ""},
			{"guest GET v1/lamps/NAME", "", 200, "spec: {room: a, lit: false, bulbs: 1, dimmed: true, timer: 1m}"},
			{"guest GET v1/lamps?fieldSelector=metadata.name=NAME&watch=true&timeoutSeconds=1", "", 200, "object.spec.label: null, object.spec.timer: 1m"},
			{"guest MERGE v1/lamps/NAME", "spec: {bulbs: many}", 422, ""},
			{"guest MERGE v1/lamps/NAME", "spec: {timer: soon}", 422, "causes: Invalid spec.timer"},
			{"guest MERGE v1/lamps/NAME", "apiVersion: home.example.com/v1, kind: Desk", 422, ""},
			{"guest MERGE v1alpha1/lamps/NAME", "spec: {bulbs: '2'}", 403, ""},
			{"guest TABLE v1/lamps/NAME?includeObject=Object", "", 200, "rows.cells: [view, 1m], rows.object.spec.label: null"},
			{"guest GET v1/lamps?fieldSelector=metadata.name=NAME,spec.lit=false", "", 200, "items.spec.label: null, items.spec.extra: null, items.spec.lit: false"},
			{"stranger GET v1/lamps/NAME", "", 200, "spec.room: a, spec.label: null, spec.extra: null"},
			{"stranger MERGE v1/lamps/NAME", "metadata: {labels: {a: b}}", 200, "spec.extra: null"},
			{"GET v1/lamps/NAME", "", 200, "spec: {room: a, lit: false, bulbs: 1, dimmed: true, timer: 1m, label: secret, extra: x}"},
			{"guest MERGE v1/lamps/NAME", "spec: {bulbs: 0, timer: 90s, extra: z}", 200, "spec: {room: a, lit: false, bulbs: 0, dimmed: true, timer: 90s}"},
			{"guest APPLY v1/lamps/NAME", "spec: {dimmed: false, timer: 2m}", 200, "spec.label: null"},
			{"GET v1/lamps/NAME", "", 200, "spec: {room: a, lit: false, bulbs: 0, dimmed: false, timer: 2m, label: secret, extra: x}"},
		},
		"list-keys": {
			{"POST v1/lamps", "spec: {room: a, plugs: [{id: n1, key: private}]}", 201, ""},
			{"guest MERGE v1/lamps/NAME", "spec: {plugs: [{id: n9}]}", 403, ""},
			{"guest MERGE v1/lamps/NAME", "spec: {plugs: [{id: n0}, {id: n1}]}", 200, "spec.plugs: [{id: n0}, {id: n1}]"},
			{"GET v1/lamps/NAME", "", 200, "spec.plugs: [{id: n0}, {id: n1, key: private}]"},
		},
		"large": {
			{"POST v1/desks", "spec: {legs: 1, owner: " + strings.Repeat("x", 1_600_000) + "}", 413,
				"message: 'Request entity too large: the object exceeds the size limit of etcd, which is 1.5 MiB by default'"},
			// k8s.io/apiserver must recognize that error, and try again without managedFields.
			{"POST v1/desks", "metadata: {labels: {" + longKeys(2000) + "}}, spec: {legs: 1, owner: " + strings.Repeat("x", 1_370_000) + "}", 201,
				"metadata.managedFields: null"},
			{"POST v1/lamps", "spec: {room: a}", 201, ""},
			{"guest MERGE v1/lamps/NAME", "spec: {timer: 1m, extra: " + strings.Repeat("x", 2_500_000) + "}", 413, ""},
			{"APPLY v1/lamps/NAME", "spec: {label: " + strings.Repeat("x", 2_000_000) + "}", 413, ""},
		},
		"versions": {
			{"POST v1alpha1/lamps", "spec: {place: much too long}", 422, "causes: TooLong spec.place"},
			{"POST v1alpha1/lamps", "spec: {place: hall, bulbs: many}", 422, "causes: Invalid <nil>"},
			{"POST v1alpha1/lamps", "spec: {place: hall, bulbs: '03'}", 201, "spec: {place: hall, bulbs: '3'}, warning: ''"},
			{"MERGE v1/lamps/NAME", "spec: {extra: x}", 200, "spec.room: hall, spec.bulbs: 3, spec.extra: x"},
			{"GET v1beta1/lamps/NAME", "", 200, `apiVersion: home.example.com/v1beta1, spec.bulbs: 3, spec.extra: null, warning: '299 - "use v1"'`},
			{"TABLE v1alpha1/lamps?fieldSelector=spec.place=hall", "", 200, "rows.cells: [versions, hall]"},
			{"APPLY v1alpha1/lamps/NAME", "spec: {bulbs: '4'}", 200, "spec: {place: hall, bulbs: '4'}"},
			{"GET v1alpha1/lamps/NAME/status", "", 404, ""},
		},
		"rules": {
			{"POST v1/desks", "spec: {owner: a}", 422, "causes: Invalid <nil>; Required spec.legs"},
			{"POST v1/desks", "spec: {owner: a, legs: 100}", 422, "causes: Forbidden spec.legs"},
			{"POST v1/desks", "spec: {owner: a, legs: 7, drawers: [{name: a}, {name: a}]}", 422, "causes: 'Duplicate spec.drawers[1]; Invalid spec.legs'"},
			{"APPLY v1/desks/NAME", "spec: {legs: 4, drawers: [{name: a}]}", 422, "causes: Invalid <nil>; Required spec.owner"},
			{"APPLY v1/desks/NAME", "spec: {owner: a, legs: 0}", 201, ""},
			{"PUT v1/desks/NAME", "spec: {owner: '', legs: 0, drawers: [{name: ''}]}", 200, "spec: {owner: '', legs: 0, wood: '', drawers: [{name: ''}]}"},
			// A required field that was already empty does not block other changes, and the CEL rules still apply.
			{"PATCH v1/desks/NAME", "spec: {wood: pine}", 422, "causes: Invalid spec"},
			{"PATCH v1/desks/NAME", "spec: {wood: oak}", 200, ""},
			{"MERGE v1/desks/NAME", "spec: {owner: secret}", 200, ""},
			{"guest MERGE v1/desks/NAME", "spec: {legs: 4}", 200, "spec.owner: '', spec.legs: 4"},
			{"guest MERGE v1/desks/NAME", "spec: {legs: 7}", 422, "causes: Invalid spec.legs"},
			{"GET v1/desks/NAME", "", 200, "spec.owner: secret"},
			{"MERGE v1/desks/NAME?dryRun=All", "", 200, "kind: Desk"},
			{"MERGE v1/desks/NAME", "spec: {wood: elm}", 422, "causes: Invalid <nil>; NotSupported spec.wood"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, s := range steps {
				c.do(t, name, s)
			}
		})
	}
	t.Run("openapi", func(t *testing.T) {
		for path, want := range map[string]string{"/openapi/v2": `"rule":"self == oldSelf"`, "/openapi/v3/apis/" + group + "/v1": `"lit":{"type":"boolean","default":true}`} {
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, config.Host+path, nil)
			require.NoError(t, err)
			response, err := c.Do(request)
			require.NoError(t, err)
			content, err := io.ReadAll(response.Body)
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			for _, text := range []string{want, "/com.example.home.v1.LampList", "/com.github.pinnace-io.pinnace.pkg.registry.crd.Desk"} {
				if !strings.Contains(string(content), text) {
					t.Errorf("%s lacks %s", path, text)
				}
			}
		}
	})
}

// A storage wrapper can pass on an object that it has built itself.
func TestObjectWithoutDocumentIsValidated(t *testing.T) {
	scheme := runtime.NewScheme()
	require.NoError(t, install(scheme, schema.GroupVersion{Group: group, Version: "v1"}))
	next := handWritten{ObjectTyper: scheme}
	lamps, desks := &genericregistry.Store{CreateStrategy: next, UpdateStrategy: next}, &genericregistry.Store{CreateStrategy: next, UpdateStrategy: next}
	require.NoError(t, New(Config{Manifest: manifest, Hub: "v1", Install: install}).Configure(lamps, &generic.StoreOptions{}))
	require.NoError(t, NewRules(RulesConfig{Group: group, Kind: "Desk", Hub: "v1", Install: install, Schemas: map[string]string{"v1": deskSchema}}).Configure(desks))
	ctx, metadata := genericrequest.WithNamespace(t.Context(), ""), metav1.ObjectMeta{Name: "a", UID: "a", ResourceVersion: "1", CreationTimestamp: metav1.Now()}
	lamp := func(spec LampSpec) *Lamp { return &Lamp{ObjectMeta: metadata, Spec: spec} }
	desk := &Desk{ObjectMeta: metadata}
	desk.Spec.Owner, desk.Spec.Legs = "a", 7
	for want, err := range map[string]error{
		"spec.bulbs: Invalid value: 11": registryrest.BeforeCreate(lamps.CreateStrategy, ctx, lamp(LampSpec{Bulbs: 11})),
		"is immutable":                  registryrest.BeforeUpdate(lamps.UpdateStrategy, ctx, lamp(LampSpec{Room: "a"}), lamp(LampSpec{Room: "b"})),
		"spec.legs: Invalid value: 7":   registryrest.BeforeCreate(desks.CreateStrategy, ctx, desk.DeepCopyObject()),
		"should be less than or equal":  registryrest.BeforeUpdate(desks.UpdateStrategy, ctx, desk, &Desk{ObjectMeta: metadata}),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}

func TestInvalidManifest(t *testing.T) {
	for want, config := range map[string]Config{
		"yaml":                     {Manifest: "{", Hub: "v1"},
		"no Go type is registered": {Manifest: manifest, Hub: "v2"},
		"has no version v1beta1":   {Manifest: strings.Replace(manifest, "v1beta1", "v3", 1), Hub: "v1"},
		"has no schema":            {Manifest: strings.Replace(manifest, "schema:", "other:", 1), Hub: "v1"},
		"unrecognized column":      {Manifest: strings.Replace(manifest, ".spec.timer", "'.spec[.timer'", 1), Hub: "v1"},
	} {
		config.Install = install
		if err := New(config).Configure(&genericregistry.Store{}, &generic.StoreOptions{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
	rules := NewRules(RulesConfig{Group: group, Kind: "Desk", Hub: "v1", Install: install, Schemas: map[string]string{"v1": "["}})
	if err := rules.Configure(&genericregistry.Store{}); err == nil || !strings.Contains(err.Error(), "rules of version v1") {
		t.Errorf("got %v", err)
	}
}

func TestStoredObjects(t *testing.T) {
	scheme := runtime.NewScheme()
	codec := storageCodec{
		json.NewSerializerWithOptions(json.DefaultMetaFactory, scheme, scheme, json.SerializerOptions{}), New(Config{Manifest: manifest, Hub: "v1", Install: install}), "v1",
	}
	decode := func(version, spec string) (runtime.Object, error) {
		return runtime.Decode(codec, fmt.Appendf(nil, `{"apiVersion":"%s/%s","kind":"Lamp","spec":%s}`, group, version, spec))
	}
	if _, err := decode("v1", `{"timer":"soon"}`); err == nil || !strings.Contains(err.Error(), "does not fit") {
		t.Errorf("a value that Go code cannot see gave the error %v", err)
	}
	if _, err := decode("v0", "{}"); !runtime.IsNotRegisteredError(err) {
		t.Errorf("an unknown version gave the error %v", err)
	}

	// Objects with equal bodies share their origin, and nothing else.
	const complete = `{"apiVersion":"home.example.com/v1","kind":"Lamp","metadata":{"name":%q},"spec":{"bulbs":0,"dimmed":true,"lit":false}}` + "\n"
	first, err := runtime.Decode(codec, fmt.Appendf(nil, complete, "first"))
	require.NoError(t, err)
	*first.(*Lamp).Spec.Dimmed = false
	second, err := runtime.Decode(codec, fmt.Appendf(nil, complete, "second"))
	require.NoError(t, err)
	if lamp := second.(*Lamp); originOf(first) != originOf(second) || lamp.Name != "second" || lamp.Generation != 1 || !*lamp.Spec.Dimmed {
		t.Errorf("the second object is %+v, with the origin %p instead of %p", lamp, originOf(second), originOf(first))
	}

	// A view edits the tree of an object.
	stored, err := decode("v1beta1", `{"room":"a","lit":false,"timer":"1m"}`)
	require.NoError(t, err)
	stored.(*Lamp).Spec.Room = "b"
	content, err := document.ToTree(stored)
	require.NoError(t, err)
	content["spec"].(map[string]any)["bulbs"] = int64(0)
	edited := &Lamp{}
	require.NoError(t, document.FromTree(content, stored, edited))
	encoded, err := runtime.Encode(codec, edited)
	require.NoError(t, err)
	const want = `{"apiVersion":"home.example.com/v1","kind":"Lamp","metadata":{"generation":1},"spec":{"bulbs":0,"dimmed":true,"lit":false,"room":"b","timer":"1m"}}`
	if diff := cmp.Diff(want+"\n", string(encoded)); diff != "" {
		t.Error(diff)
	}
}

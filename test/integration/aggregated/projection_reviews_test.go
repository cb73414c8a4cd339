// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// review is an AdmissionReview's request, as one type of webhook got it.
type review struct {
	Mutating          bool
	Request           admissionv1.AdmissionRequest
	Object, OldObject *appsv1.DaemonSet
}

// excuse clears the only fields that may differ between twins. docs/reference/projection.md has the same list.
func (r *review) excuse() {
	r.Request.UID = "" // random for each call
	for _, ds := range []*appsv1.DaemonSet{r.Object, r.OldObject} {
		if ds == nil {
			continue
		}
		// Each server assigns these to its own object.
		ds.UID = ""
		ds.ResourceVersion = ""
		ds.CreationTimestamp = metav1.Time{}
		for i := range ds.ManagedFields {
			ds.ManagedFields[i].Time = nil
		}
		slices.SortFunc(ds.ManagedFields, func(a, b metav1.ManagedFieldsEntry) int { // their order follows the time
			return cmp.Or(cmp.Compare(a.Manager, b.Manager), cmp.Compare(a.Operation, b.Operation))
		})
		// A source's status follows its copy's with a delay, and has another writer.
		ds.Status = appsv1.DaemonSetStatus{}
		ds.ManagedFields = slices.DeleteFunc(ds.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool { return entry.Subresource == "status" })
	}
}

// reviewLog has the reviews of users' requests for one pair of twins.
type reviewLog struct {
	t       *testing.T
	names   *strings.Replacer
	mu      sync.Mutex
	reviews []review
}

func (l *reviewLog) add(mutating bool, request *admissionv1.AdmissionRequest) {
	if strings.HasPrefix(request.UserInfo.Username, "system:") {
		return
	}
	r := review{Mutating: mutating}
	encoded, err := json.Marshal(request)
	if err := cmp.Or(err, json.Unmarshal([]byte(l.names.Replace(string(encoded))), &r.Request)); err != nil {
		l.t.Error(err)
	}
	_ = json.Unmarshal(r.Request.Object.Raw, &r.Object) // it can be absent
	_ = json.Unmarshal(r.Request.OldObject.Raw, &r.OldObject)
	r.Request.Object.Raw, r.Request.OldObject.Raw = nil, nil
	r.excuse()
	l.mu.Lock()
	defer l.mu.Unlock()
	// Either server runs admission again if a write of the status comes first.
	if !slices.ContainsFunc(l.reviews, func(earlier review) bool { return reflect.DeepEqual(earlier, r) }) {
		l.reviews = append(l.reviews, r)
	}
}

func (l *reviewLog) take() (reviews []review) {
	l.mu.Lock()
	defer l.mu.Unlock()
	reviews, l.reviews = l.reviews, nil
	return reviews
}

func (c *projectionCluster) testReviews(t *testing.T) {
	tests := map[string]func(*testing.T, daemonSetRef){}
	for sequence := range uint64(3) {
		tests[fmt.Sprint("reviews-", sequence)] = func(t *testing.T, source daemonSetRef) {
			compareReviews(t, source.in("demo"), rand.New(rand.NewPCG(*twinSeed, sequence)))
		}
	}
	c.runAll(t, tests)
}

// compareReviews sends the same random requests for a source and its twin. Both types of webhook must get the same reviews, and
// both objects must store the same.
func compareReviews(t *testing.T, source daemonSetRef, random *rand.Rand) {
	twins := source.twins()
	log := &reviewLog{t: t, names: strings.NewReplacer(twins[1].name, source.name)}
	source.addMutator("recorder.example.com", func(request *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
		log.add(true, request)
		if ds == nil || request.UserInfo.Username != "dev" {
			return injectSidecar(request, ds)
		}
		return `{op: add, path: /metadata/annotations/author, value: dev}, {op: add, path: /spec/template/spec/priorityClassName, value: low}, ` +
			injectSidecar(request, ds)
	})
	source.serveWebhook(nativeWebhook{name: "recorder.example.com", respond: func(_ context.Context, request *admissionv1.AdmissionRequest) admissionv1.AdmissionResponse {
		log.add(false, request)
		return admissionv1.AdmissionResponse{Allowed: true}
	}})
	seen := map[admissionv1.Operation]bool{}
	for step := range 25 * *twinRounds {
		user := []*rest.Config{source.cluster.admin, source.cluster.developer}[random.IntN(2)]
		request := randomRequest(random)
		if strings.Contains(request(source).body, "agent:latest") {
			user = source.cluster.admin // if two policies refuse a request, kube-apiserver reports either
		}
		var codes [2]int
		var reviews [2][]review
		for i, d := range twins {
			codes[i] = send(t, user, request(d)).code
			reviews[i] = log.take()
		}
		where := fmt.Sprintf("-twin-seed=%d, step %d, %+v", *twinSeed, step, request(source))
		if diff := gocmp.Diff(reviews[1], reviews[0]); diff != "" || codes[0] != codes[1] {
			t.Fatalf("%s: the source got %d, and its twin %d. Reviews (-twin +source):\n%s", where, codes[0], codes[1], diff)
		}
		for _, r := range reviews[0] {
			seen[r.Request.Operation] = true
		}
		if !source.settleTwins() {
			continue
		}
		want, got := twins[1].get(), source.get()
		if diff := gocmp.Diff(want.Spec.Template.Spec, got.Spec.Template.Spec); diff != "" || got.Generation != want.Generation {
			t.Fatalf("%s: generations %d and %d, and pod spec (-twin +source):\n%s", where, want.Generation, got.Generation, diff)
		}
	}
	if len(seen) != 3 {
		t.Errorf("the webhooks got only the operations %v", seen)
	}
}

// settleTwins waits until both twins are gone, or their controllers have seen the last change. It reports whether they exist.
func (d daemonSetRef) settleTwins() (exist bool) {
	for _, twin := range d.twins() {
		last := d.cluster.await(d.t, twin.path(), "the controller", func(a reply) bool {
			if a.code == http.StatusNotFound {
				return true
			}
			ds := d.decode(a)
			return ds.DeletionTimestamp == nil && ds.Status.ObservedGeneration == ds.Generation && !strings.Contains(string(a.raw), `"reason":"Pending"`)
		})
		exist = last.code == http.StatusOK
	}
	return exist
}

// randomRequest returns a creation, an apply, an update, a patch or a deletion, with random content and options.
func randomRequest(random *rand.Rand) func(daemonSetRef) call {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	metadata := fmt.Sprintf("labels: {%s}, annotations: {%s}",
		pick("", "team: a", "team: b, app.kubernetes.io/instance: x", "kustomize.toolkit.fluxcd.io/name: x", "tier: system"),
		pick("", "note: a", "note: b, argocd.argoproj.io/tracking-id: x", "kubernetes.io/change-cause: x"))
	// No node has the label, so no pod changes the status.
	content := strings.NewReplacer("agent:1", pick("agent:1", "agent:2", "agent:3", "agent:latest", ""),
		"containers:", pick("", "", "", "hostNetwork: true, ")+"nodeSelector: {none: here}, containers:")
	dry := pick("", "", "", "&dryRun=All")
	query := "?fieldManager=" + pick("first", "second") + pick("", "&fieldValidation=Strict", "&fieldValidation=Ignore") + dry
	force, seconds := pick("", "&force=true"), random.IntN(3)
	deletion := "?" + pick("", "propagationPolicy=Background", "propagationPolicy=Foreground", "gracePeriodSeconds=5", "propagationPolicy=Orphan&dryRun=All")
	if !strings.Contains(deletion, "dryRun") {
		deletion += dry
	}
	kind := pick("create", "create", "apply", "apply", "apply", "replace", "edit", "merge", "strategic", "json", "unchanged", "delete", "deletecollection")
	return func(d daemonSetRef) call {
		manifest := content.Replace(d.manifest(metadata))
		if kind == "edit" {
			return d.editCall(query, seconds)
		}
		return map[string]call{
			"create":    creation(d.collection()+query, manifest),
			"apply":     {method: http.MethodPatch, path: d.path() + query + force, contentType: applyPatch, body: manifest},
			"replace":   {method: http.MethodPut, path: d.path() + query, body: manifest},
			"merge":     d.patchCall(query, "{metadata: {"+metadata+"}}"),
			"unchanged": d.patchCall(query, "{}"),
			"strategic": {method: http.MethodPatch, path: d.path() + query, contentType: strategicPatch,
				body: content.Replace(`{spec: {template: {spec: {containers: [{name: agent, image: "agent:1"}]}}}}`)},
			"json": {method: http.MethodPatch, path: d.path() + query, contentType: "application/json-patch+json",
				body: fmt.Sprintf("[{op: add, path: /spec/minReadySeconds, value: %d}]", seconds)},
			"delete":           d.deleteCall(deletion),
			"deletecollection": {method: http.MethodDelete, path: d.collection() + deletion + "&fieldSelector=metadata.name=" + d.name},
		}[kind]
	}
}

// editCall returns an update of the stored object, as a controller sends it, but without the precondition.
func (d daemonSetRef) editCall(query string, minReadySeconds int) call {
	request := call{method: http.MethodPut, path: d.path() + query, body: d.manifest("")}
	if a := send(d.t, d.cluster.admin, call{path: d.path()}); a.code == http.StatusOK {
		ds := d.decode(a)
		ds.ResourceVersion = ""
		ds.Spec.MinReadySeconds = int32(minReadySeconds)
		body, err := json.Marshal(ds)
		require.NoError(d.t, err)
		request.body = string(body)
	}
	return request
}

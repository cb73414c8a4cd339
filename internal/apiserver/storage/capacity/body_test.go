// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/semaphore"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/apiserver/itemcount"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func daemonSetWith(container corev1.Container) *appsv1.DaemonSet {
	ds := &appsv1.DaemonSet{}
	ds.APIVersion, ds.Kind = "apps/v1", "DaemonSet"
	ds.Spec.Template.Spec.Containers = []corev1.Container{container}
	return ds
}

// bodiesOf encodes an object for each media type. The patches need not apply.
func bodiesOf(t testing.TB, object runtime.Object) map[string][]byte {
	t.Helper()
	asJSON, err := json.Marshal(object)
	require.NoError(t, err)
	asCBOR, err := cbor.Marshal(object)
	require.NoError(t, err)
	asProtobuf, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), object)
	require.NoError(t, err)
	return map[string][]byte{
		"": asJSON, "application/json": asJSON, " Application/YAML; charset=utf-8": append([]byte("# not JSON\n"), asJSON...),
		"application/cbor": asCBOR, "application/vnd.kubernetes.protobuf": asProtobuf,
		"application/merge-patch+json": asJSON, "application/strategic-merge-patch+json": asJSON, "application/json-patch+json": asJSON,
		"application/apply-patch+yaml": asJSON, "application/apply-patch+cbor": asCBOR,
	}
}

func TestItemLimitWithoutMemoryLimit(t *testing.T) {
	t.Parallel()
	counter := itemcount.NewCounter(scheme.Scheme)
	ada := &user.DefaultInfo{Name: "ada"}
	// send returns the status code. The handler must get the whole body.
	send := func(g *Guard, sender user.Info, mediaType string, body []byte, length int) int {
		ctx := request.WithRequestInfo(request.WithUser(t.Context(), sender), &request.RequestInfo{IsResourceRequest: true, Verb: "create"})
		r, w := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", bytes.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Content-Type", mediaType)
		r.ContentLength = int64(length)
		g.Filter(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if got, err := io.ReadAll(r.Body); err != nil || !bytes.Equal(got, body) {
				t.Errorf("%q: the handler got %d of %d bytes and the error %v", mediaType, len(got), len(body), err)
			}
		}), scheme.Codecs).ServeHTTP(w, r)
		return w.Code
	}
	g := &Guard{Items: counter}
	for items, want := range map[int]int{maxItems - 100: http.StatusOK, maxItems + 1: http.StatusRequestEntityTooLarge} {
		for mediaType, body := range bodiesOf(t, daemonSetWith(corev1.Container{Args: make([]string, items)})) {
			if got := send(g, ada, mediaType, body, len(body)); got != want {
				t.Errorf("%d items as %q: got %d, want %d", items, mediaType, got, want)
			}
		}
	}

	tooMany := []byte("[" + strings.Repeat("0,", maxItems) + "0]")
	aliases := func(anchor string, count int) []byte {
		return []byte("a: &a " + anchor + "\nb: [" + strings.Repeat("*a,", count) + "]")
	}
	for name, tt := range map[string]struct {
		guard     *Guard
		sender    user.Info
		mediaType string
		body      []byte
		want      int
	}{
		"too many":                 {g, ada, runtime.ContentTypeJSON, tooMany, http.StatusRequestEntityTooLarge},
		"from the server itself":   {g, requestctx.ServerUser(), runtime.ContentTypeJSON, tooMany, http.StatusOK},
		"a higher limit on bytes":  {&Guard{Items: counter, MaxBodyBytes: 2 * maxBodyBytes}, ada, runtime.ContentTypeJSON, tooMany, http.StatusOK},
		"too long for the handler": {g, ada, runtime.ContentTypeJSON, bytes.Repeat(tooMany, 7), http.StatusOK},
		"commas in YAML text":      {g, ada, runtime.ContentTypeYAML, append([]byte("a: |\n  "), tooMany...), http.StatusOK},
		"a few aliases":            {g, ada, runtime.ContentTypeYAML, aliases("[1, 2]", 100), http.StatusOK},
		"aliases of a list":        {g, ada, runtime.ContentTypeYAML, aliases("["+strings.Repeat("0,", 5000)+"]", 60), http.StatusRequestEntityTooLarge},
		"aliases of a text":        {g, ada, runtime.ContentTypeYAML, aliases(strings.Repeat("x", 10_000), 400), http.StatusRequestEntityTooLarge},
		"malformed, with aliases":  {g, ada, runtime.ContentTypeYAML, aliases("[", 1), http.StatusOK}, // the handler refuses it
		"a script, and a tab":      {g, ada, runtime.ContentTypeYAML, []byte("a: ls * && b\nc:\n\td: e"), http.StatusOK},
		"a script in applied JSON": {g, ada, "application/apply-patch+yaml", []byte(`{"a": "ls *a &a"}`), http.StatusOK},
	} {
		for _, length := range []int{len(tt.body), -1} {
			if got := send(tt.guard, tt.sender, tt.mediaType, tt.body, length); got != tt.want {
				t.Errorf("%s, with the length %d: got %d, want %d", name, length, got, tt.want)
			}
		}
	}
}

func TestReservationsWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		heap := new(busyHeap) // it has no ceiling for these requests
		g := &Guard{memory: &meter{source: heap}, items: semaphore.NewWeighted(requestsShare), oversized: semaphore.NewWeighted(userRequestsShare)}
		ofNewUser := func() *reservation {
			return &reservation{guard: g, budgets: []*semaphore.Weighted{semaphore.NewWeighted(userRequestsShare), g.items}}
		}
		first, large := ofNewUser(), percentOfLimit(30)
		if err := first.setBody(t.Context(), percentOfLimit(maxBodyPercent+1)); !apierrors.IsRequestEntityTooLargeError(err) {
			t.Errorf("a body that can never fit: got %v, want 413", err)
		}
		require.NoError(t, first.setBody(t.Context(), percentOfLimit(8)))
		require.NoError(t, first.addStored(t.Context(), large, false)) // it must not wait for itself
		if err := ofNewUser().setBody(t.Context(), large); !apierrors.IsTooManyRequests(err) {
			t.Errorf("a second large request: got %v, want 429", err)
		}
		require.NoError(t, ofNewUser().setBody(t.Context(), percentOfLimit(10)))
		first.end()
		require.NoError(t, first.addStored(t.Context(), 2*large, false)) // a handler that has timed out keeps nothing
		require.NoError(t, ofNewUser().setBody(t.Context(), large))
	})
}

// BenchmarkAdmitBody measures the check of a DaemonSet of about 5 KB, beside the decoding that follows it.
func BenchmarkAdmitBody(b *testing.B) {
	container := corev1.Container{Name: "agent", Image: "registry.example.com/agent:1"}
	for i := range 50 {
		container.Env = append(container.Env, corev1.EnvVar{Name: fmt.Sprint("VARIABLE_", i), Value: "some value"})
		container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: fmt.Sprint("volume-", i), MountPath: "/var/lib/agent"})
	}
	g, bodies := &Guard{Items: itemcount.NewCounter(scheme.Scheme)}, bodiesOf(b, daemonSetWith(container))
	asYAML, err := yaml.JSONToYAML(bodies[runtime.ContentTypeJSON])
	require.NoError(b, err)
	bodies[runtime.ContentTypeYAML] = asYAML
	for _, mediaType := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf, runtime.ContentTypeYAML, "application/apply-patch+yaml"} {
		body := bodies[mediaType]
		r := httptest.NewRequestWithContext(b.Context(), http.MethodPost, "/", bytes.NewReader(body))
		r.Header.Set("Content-Type", mediaType)
		admit := func(memory *reservation) error {
			r.Body = io.NopCloser(bytes.NewReader(body))
			return g.admitBody(r, memory)
		}
		budgets := []*semaphore.Weighted{semaphore.NewWeighted(userRequestsShare), semaphore.NewWeighted(requestsShare)}
		for name, run := range map[string]func() error{
			"no memory limit": func() error { return admit(nil) },
			"memory limit": func() error {
				memory := &reservation{guard: g, budgets: budgets}
				defer memory.end()
				return admit(memory)
			},
			"decoding": func() error {
				return runtime.DecodeInto(scheme.Codecs.UniversalDeserializer(), body, &appsv1.DaemonSet{})
			},
		} {
			b.Run(mediaType+"/"+name, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					require.NoError(b, run())
				}
			})
		}
	}
}

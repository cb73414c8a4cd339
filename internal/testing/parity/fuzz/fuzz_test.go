// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fuzz

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeServer starts a server that responds using the given function. Each response has a new UID and new timestamps.
func fakeServer(t *testing.T, reply func(body string, header http.Header) (int, string)) *rest.Config {
	t.Helper()
	var mu sync.Mutex
	n := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.URL.Path != "/apis/apps/v1/namespaces/ns/daemonsets" || r.URL.Query().Get("dryRun") != "All" {
			http.Error(w, "an unexpected request: "+r.URL.String(), http.StatusTeapot)
			return
		}
		code, text := reply(string(body), w.Header())
		mu.Lock()
		n++
		made := fmt.Sprintf(`{"uid":"%d","creationTimestamp":"%d","time":"%d","text":%q}`, n, n, n, text)
		mu.Unlock()
		w.WriteHeader(code)
		_, _ = io.WriteString(w, made)
	}))
	t.Cleanup(server.Close)
	return &rest.Config{Host: server.URL, QPS: -1}
}

func TestDifferenceIsFoundAndMinimized(t *testing.T) {
	plain := func(string, http.Header) (int, string) { return http.StatusCreated, "made" }
	for name, ours := range map[string]func(body string, header http.Header) (int, string){
		"another status": func(body string, _ http.Header) (int, string) {
			if strings.Contains(body, `"image"`) {
				return http.StatusUnprocessableEntity, "made"
			}
			return http.StatusCreated, "made"
		},
		"another warning": func(body string, header http.Header) (int, string) {
			if strings.Contains(body, `"image"`) {
				header.Add("Warning", `299 - "an image"`)
			}
			return http.StatusCreated, "made"
		},
		"another body": func(body string, _ http.Header) (int, string) {
			if strings.Contains(body, `"image"`) {
				return http.StatusCreated, "made, with an image"
			}
			return http.StatusCreated, "made"
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := Config{Ours: fakeServer(t, ours), Theirs: fakeServer(t, plain), Namespace: "ns", Seed: 1, Workers: 1, Duration: time.Hour, Cases: 20, Log: t.Logf}
			findings, err := Run(t.Context(), c)
			require.NoError(t, err)
			if len(findings) != 1 {
				t.Fatalf("%d findings, want 1", len(findings))
			}
			if want := "spec:\n  template:\n    spec:\n"; !strings.HasPrefix(string(findings[0].Object), want) {
				t.Errorf("the object was not minimized:\n%s", findings[0].Object)
			}
			if lines := strings.Count(string(findings[0].Object), "\n"); lines > 5 {
				t.Errorf("the object has %d lines, want at most 5:\n%s", lines, findings[0].Object)
			}
			if findings[0].Ours == findings[0].Theirs {
				t.Errorf("both responses are %s, want them to differ", findings[0].Ours)
			}
		})
	}
}

func TestServersThatAgreeGiveNoFindings(t *testing.T) {
	same := func(string, http.Header) (int, string) { return http.StatusCreated, "made" }
	var logged []string
	c := Config{Ours: fakeServer(t, same), Theirs: fakeServer(t, same), Namespace: "ns", Seed: 7, Duration: time.Hour, Cases: 20,
		Log: func(format string, args ...any) { logged = append(logged, fmt.Sprintf(format, args...)) }}
	findings, err := Run(t.Context(), c)
	if err != nil || len(findings) != 0 {
		t.Fatalf("got findings %v and error %v, want neither", findings, err)
	}
	if len(logged) < 2 || logged[0] != "seed 7" || !strings.Contains(logged[len(logged)-1], "0% rejected, 0 with different responses") {
		t.Errorf("logged %q, want the seed first and the statistics last", logged)
	}
}

func TestResponseOrderIsIgnored(t *testing.T) {
	// With one worker, the two servers never use the same order for the same request.
	alternating := func(texts ...string) *rest.Config {
		var n atomic.Int32
		return fakeServer(t, func(string, http.Header) (int, string) { return http.StatusUnprocessableEntity, texts[n.Add(1)%2] })
	}
	c := Config{Ours: alternating("a, b", "b, a"), Theirs: alternating("b, a", "a, b"), Namespace: "ns", Seed: 7, Workers: 1, Duration: time.Hour, Cases: 20, Log: t.Logf}
	findings, err := Run(t.Context(), c)
	if err != nil || len(findings) != 0 {
		t.Fatalf("got findings %v and error %v, want neither", findings, err)
	}
}

func TestUnreachableServerIsAnError(t *testing.T) {
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	same := func(string, http.Header) (int, string) { return http.StatusCreated, "made" }
	c := Config{Ours: &rest.Config{Host: gone.URL}, Theirs: fakeServer(t, same), Namespace: "ns", Seed: 1, Duration: time.Minute}
	if _, err := Run(t.Context(), c); err == nil {
		t.Error("Run succeeded, want an error")
	}
}

func TestShrink(t *testing.T) {
	for name, c := range map[string]struct {
		object, want string
		interesting  func(text string) bool
	}{
		"keeps a relevant field and its parents": {
			object:      `{"a": {"b": [1, {"c": "text", "d": 3}], "e": 1}, "f": true}`,
			want:        `{"a": {"b": [{"c": ""}]}}`,
			interesting: func(text string) bool { return strings.Contains(text, `"c":"`) },
		},
		"shortens a string": {
			object:      `{"a": "xxxxxxxxxxxxxxxx"}`,
			want:        `{"a": "xxxx"}`,
			interesting: func(text string) bool { return strings.Contains(text, "xxx") },
		},
		"a number gets smaller": {
			object:      `{"a": -4000}`,
			want:        `{"a": -15}`,
			interesting: func(text string) bool { return len(text) >= len(`{"a":-15}`) && strings.Contains(text, "-") },
		},
		"removes a middle item": {
			object:      `{"a": ["x", "y", "z"]}`,
			want:        `{"a": ["x", "z"]}`,
			interesting: func(text string) bool { return strings.Contains(text, `"x"`) && strings.Contains(text, `"z"`) },
		},
		"removes everything irrelevant": {
			object: `{"a": {"b": 1}}`, want: `{}`, interesting: func(string) bool { return true },
		},
	} {
		t.Run(name, func(t *testing.T) {
			object, before := parse(t, c.object), parse(t, c.object)
			got := shrink(object, 1000, func(candidate map[string]any) bool { return c.interesting(text(t, candidate)) })
			if diff := cmp.Diff(parse(t, c.want), got); diff != "" {
				t.Errorf("shrink (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(before, object); diff != "" {
				t.Errorf("the object was changed:\n%s", diff)
			}
		})
	}
}

func TestShrinkGivesUpAfterItsTries(t *testing.T) {
	tries := 0
	shrink(parse(t, `{"a": "aaaaaaaa", "b": [1, 2, 3, 4]}`), 5, func(map[string]any) bool { tries++; return false })
	if tries != 5 {
		t.Errorf("%d tries, want 5", tries)
	}
}

func TestGenerateIsTheSameForASeed(t *testing.T) {
	seen := map[string]bool{}
	for n := range uint64(200) {
		one := text(t, Generate(3, n))
		if two := text(t, Generate(3, n)); one != two {
			t.Fatalf("case %d is %s, then %s", n, one, two)
		}
		seen[one] = true
	}
	if len(seen) < 150 {
		t.Errorf("%d of 200 objects are distinct, want at least 150", len(seen))
	}
}

func TestGenerateUsesEveryField(t *testing.T) {
	missing := map[string]bool{}
	for _, typ := range []reflect.Type{reflect.TypeFor[corev1.PodSpec](), reflect.TypeFor[corev1.Container](), reflect.TypeFor[corev1.VolumeSource]()} {
		for _, f := range fieldsOf(typ) {
			missing[f.name] = true
		}
	}
	for n := uint64(0); n < 20000 && len(missing) > 0; n++ {
		spec := nestedObject(Generate(1, n), "spec", "template", "spec")
		places := append(append(objects(spec["containers"]), objects(spec["volumes"])...), spec)
		for _, place := range places {
			for key := range place {
				delete(missing, key)
			}
		}
	}
	if len(missing) > 0 {
		t.Errorf("fields that were never generated: %v", missing)
	}
}

// This test checks only that generated objects decode. Checking that they pass validation would require a server.
func TestMostGeneratedObjectsDecode(t *testing.T) {
	require.Long(t)
	fits := 0
	const all = 2000
	for n := range uint64(all) {
		if json.Unmarshal([]byte(text(t, Generate(2, n))), &appsv1.DaemonSet{}) == nil {
			fits++
		}
	}
	if share := percent(fits, all); share < 70 || share > 99 {
		t.Errorf("%d%% of the objects decode, want 70%% to 99%%", share)
	}
}

func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	out, ok := (&generator{}).clone(text).(map[string]any)
	if !ok {
		t.Fatalf("%s is not an object", text)
	}
	return out
}

func text(t *testing.T, value any) string {
	t.Helper()
	data, err := json.Marshal(value)
	require.NoError(t, err)
	return string(data)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"bytes"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"net/http/httptest"
	"reflect"
	goruntime "runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func upstreamCodecs(t testing.TB) serializer.CodecFactory {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{appsv1.AddToScheme, certificatesv1.AddToScheme} {
		require.NoError(t, add(scheme))
	}
	return serializer.NewCodecFactory(scheme, serializer.WithStreamingCollectionEncodingToJSON(), serializer.WithStreamingCollectionEncodingToProtobuf())
}

func newCodecs(t testing.TB, size int) Codecs {
	t.Helper()
	return New(upstreamCodecs(t), []runtime.Object{&appsv1.DaemonSet{}, &certificatesv1.CertificateSigningRequest{}}, size)
}

func encode(t testing.TB, codecs runtime.NegotiatedSerializer, choose func(runtime.SerializerInfo) runtime.Serializer, list runtime.Object) []byte {
	t.Helper()
	var all bytes.Buffer
	gv := schema.GroupVersion{Group: appsv1.GroupName, Version: "v1"}
	if _, ok := list.(*certificatesv1.CertificateSigningRequestList); ok {
		gv.Group = certificatesv1.GroupName
	}
	for _, info := range codecs.SupportedMediaTypes() {
		if encoder := choose(info); encoder != nil {
			if err := codecs.EncoderForVersion(encoder, gv).Encode(list, &all); err != nil {
				t.Fatalf("%s: %v", info.MediaType, err)
			}
		}
	}
	return all.Bytes()
}

// cachedSerializer selects the serializers of the cached media types. YAML is not cached, and its output is not deterministic.
func cachedSerializer(info runtime.SerializerInfo) runtime.Serializer {
	if info.MediaType == runtime.ContentTypeYAML {
		return nil
	}
	return info.Serializer
}

func pretty(info runtime.SerializerInfo) runtime.Serializer { return info.PrettySerializer }

// random fills list with random items that look as if they were read from etcd.
func random(t testing.TB, seed int64, list runtime.Object) runtime.Object {
	t.Helper()
	filler := fuzzer.FuzzerFor(metafuzzer.Funcs, rand.NewSource(seed), upstreamCodecs(t)).NumElements(2, 5)
	filler.Fill(list)
	list.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	items := reflect.ValueOf(list).Elem().FieldByName("Items")
	for i := range items.Len() {
		item := items.Index(i).Addr().Interface().(interface {
			runtime.Object
			metav1.Object
		})
		item.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		item.SetUID(types.UID(fmt.Sprintf("%d-%d", seed, i)))
		item.SetResourceVersion("1")
	}
	return list
}

func TestListsMatchUpstream(t *testing.T) {
	ours, theirs := newCodecs(t, DefaultSize), upstreamCodecs(t)
	for seed := range int64(200) {
		for _, list := range []runtime.Object{&appsv1.DaemonSetList{}, &certificatesv1.CertificateSigningRequestList{}} {
			list := random(t, seed, list)
			for _, format := range []func(runtime.SerializerInfo) runtime.Serializer{cachedSerializer, pretty} {
				want := encode(t, theirs, format, list.DeepCopyObject())
				for _, when := range []string{"first", "again"} {
					if got := encode(t, ours, format, list.DeepCopyObject()); !bytes.Equal(got, want) {
						t.Fatalf("seed %d, %T, %s: %s", seed, list, when, cmp.Diff(string(want), string(got)))
					}
				}
			}
		}
	}
}

// daemonSetList returns a list with one DaemonSet per image.
func daemonSetList(images ...string) *appsv1.DaemonSetList {
	list := &appsv1.DaemonSetList{ResourceVersion: "9", Items: []appsv1.DaemonSet{}}
	for i, image := range images {
		set := appsv1.DaemonSet{Name: fmt.Sprint(i), UID: types.UID(fmt.Sprint("uid-", i)), ResourceVersion: "1",
			Labels: map[string]string{"image": image}}
		list.Items = append(list.Items, set)
	}
	return list
}

func TestCacheKey(t *testing.T) {
	for name, test := range map[string]struct {
		// change modifies an object that was already encoded. The test also alters the object's content, so that a cache hit
		// shows up as outdated output.
		change func(*appsv1.DaemonSet)
		cached bool
	}{
		"same UID and resource version": {change: func(*appsv1.DaemonSet) {}, cached: true},
		"different resource version":    {change: func(set *appsv1.DaemonSet) { set.ResourceVersion = "2" }},
		"different UID":                 {change: func(set *appsv1.DaemonSet) { set.UID = "uid-2" }},
		"decoded again with the same resource version": {
			change: func(set *appsv1.DaemonSet) { set.UID = types.UID(strings.Clone(string(set.UID))) }},
		"copy with different annotations":   {change: func(set *appsv1.DaemonSet) { set.Annotations = map[string]string{"a": "b"} }},
		"copy with different managedFields": {change: func(set *appsv1.DaemonSet) { set.ManagedFields = make([]metav1.ManagedFieldsEntry, 1) }},
		"no resource version":               {change: func(set *appsv1.DaemonSet) { set.ResourceVersion = "" }},
		"kind is set":                       {change: func(set *appsv1.DaemonSet) { set.Kind = "DaemonSet" }},
	} {
		t.Run(name, func(t *testing.T) {
			ours, theirs := newCodecs(t, DefaultSize), upstreamCodecs(t)
			first := daemonSetList("a", "b")
			before := encode(t, theirs, cachedSerializer, first)
			encode(t, ours, cachedSerializer, first)
			second := first.DeepCopy()
			test.change(&second.Items[1])
			second.Items[1].Labels = map[string]string{"image": "changed"}
			want := encode(t, theirs, cachedSerializer, second)
			if test.cached {
				want = before
			}
			if diff := cmp.Diff(string(want), string(encode(t, ours, cachedSerializer, second))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestListsWithoutItems(t *testing.T) {
	for name, list := range map[string]runtime.Object{"empty": daemonSetList(), "null": &appsv1.DaemonSetList{}, "of another kind": &appsv1.DeploymentList{}} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(string(encode(t, upstreamCodecs(t), cachedSerializer, list)), string(encode(t, newCodecs(t, DefaultSize), cachedSerializer, list))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func newEntry(size int) entry {
	return entry{key{uid: new(byte)}, make([]byte, size-overhead)}
}

func TestTheCacheHasALimit(t *testing.T) {
	const limit = 100_000
	c := newCache(nil, limit)
	held := func() (size int) {
		for _, generation := range []map[identity]entry{c.young, c.old} {
			for _, object := range generation {
				size += object.size()
			}
		}
		return size
	}
	often, first := newEntry(1000), newEntry(1000)
	c.activate()
	c.put(often)
	c.put(first)
	for range 1000 {
		c.put(newEntry(1000))
	}
	if held() != limit/2 || c.get(first.key) == nil {
		t.Fatalf("a full cache holds %d bytes, want %d; first entry cached: %v", held(), limit/2, c.get(first.key) != nil)
	}
	for i := range 500 {
		if i%25 == 0 { // 25 entries fill half a generation
			c.youngSince = c.youngSince.Add(-minGenerationAge)
		}
		c.put(newEntry(1000))
		if c.get(often.key) == nil {
			t.Fatalf("a frequently used entry was evicted after %d insertions", i)
		}
		if held() > limit {
			t.Fatalf("after %d insertions, the cache holds %d bytes, which exceeds its limit", i, held())
		}
	}
	if c.get(first.key) != nil {
		t.Error("an unused entry was not evicted")
	}
	c.lastUsed = time.Now().Add(-idleTimeout)
	c.evictUnused()
	if held() != 0 {
		t.Errorf("an idle cache holds %d bytes, want 0", held())
	}
	c.store(first.key, first.encoded)
	if held() != 0 {
		t.Errorf("a store after idle eviction cached %d bytes, want 0", held())
	}
}

// A polling client keeps the cache active, but no longer lists an object that was deleted.
func TestUnreadEntriesExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCache(nil, DefaultSize)
		listed := newEntry(1000)
		var deleted []entry
		for minute := range 40 {
			c.mu.Lock()
			c.activate()
			if minute == 0 {
				c.put(listed)
			}
			if c.get(listed.key) == nil {
				t.Errorf("after %d minutes, an entry that is in use was dropped", minute)
			}
			if minute >= 10 && c.get(deleted[minute-10].key) != nil {
				t.Errorf("after %d minutes, the cache has an entry that nothing has read for ten", minute)
			}
			deleted = append(deleted, newEntry(1000))
			c.put(deleted[minute])
			c.mu.Unlock()
			time.Sleep(time.Minute + time.Second)
		}
	})
}

// A list that is larger than the cache must not evict existing entries. The items that fit in the free space are cached.
func TestScanResistance(t *testing.T) {
	small, large := daemonSetList("a", "b"), daemonSetList(make([]string, 100)...)
	for name, read := range map[string]func(*testing.T, Codecs){
		"in one list": func(t *testing.T, ours Codecs) { encode(t, ours, cachedSerializer, large) },
		"in pages": func(t *testing.T, ours Codecs) {
			for i := range 20 {
				page := *large
				page.Items = large.Items[5*i : 5*i+5]
				encode(t, ours, cachedSerializer, &page)
			}
		},
		"in a watch": func(t *testing.T, ours Codecs) {
			for i := range large.Items {
				for _, mediaType := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
					event(t, ours.Watches(func(f func()) { f() }), mediaType, &large.Items[i])
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			ours := newCodecs(t, 50_000)
			encode(t, ours, cachedSerializer, small)
			for range 3 {
				read(t, ours)
			}
			for _, c := range ours.caches {
				count := func(list *appsv1.DaemonSetList) (n int) {
					for _, item := range c.items(list) {
						if c.load(item.key) != nil {
							n++
						}
					}
					return n
				}
				if n := count(small); n != 2 {
					t.Errorf("%d objects of the small list are still cached, want 2", n)
				}
				if n := count(large); n < 10 || n > 90 {
					t.Errorf("%d of 100 objects are cached, want those that fit", n)
				}
			}
		})
	}
}

// A client that stalls in the middle of a list does not keep cached bytes from being freed, and other clients get cache hits.
func TestStalledReader(t *testing.T) {
	list := daemonSetList(make([]string, 1000)...)
	for i := range list.Items {
		list.Items[i].Labels["image"] = strings.Repeat("x", 500)
	}
	for _, when := range []string{"first", "again"} {
		ours := newCodecs(t, DefaultSize)
		if when == "again" {
			encode(t, ours, cachedSerializer, list)
		}
		for _, info := range ours.SupportedMediaTypes() {
			if info.MediaType == runtime.ContentTypeYAML {
				continue
			}
			t.Run(when+", "+info.MediaType, func(t *testing.T) {
				var cache *cache
				switch ours := ours.encoders[info.Serializer].(type) {
				case jsonEncoder:
					cache = ours.cache
				case protobufEncoder:
					cache = ours.cache
				}
				reader := &blockingWriter{after: 300_000, begun: make(chan struct{}), end: make(chan struct{})}
				done := make(chan error)
				listCopy := *list // the encoder temporarily sets the list's kind
				go func() {
					done <- ours.EncoderForVersion(info.Serializer, appsv1.SchemeGroupVersion).Encode(&listCopy, reader)
				}()
				<-reader.begun
				known, ok := cache.key(&list.Items[0])
				encoded := cache.load(known)
				if !ok || encoded == nil {
					t.Fatal("the first object is not cached while the reader is stalled")
				}
				held := weak.Make(&encoded[0])
				encoded = nil
				cache.mu.Lock()
				cache.lastUsed = time.Now().Add(-idleTimeout)
				cache.mu.Unlock()
				cache.evictUnused()
				goruntime.GC()
				if held.Value() != nil {
					t.Error("the stalled reader pins the first object's bytes")
				}
				close(reader.end)
				if err := <-done; err != nil {
					t.Error(err)
				}
			})
		}
	}
}

type blockingWriter struct {
	after      int
	begun, end chan struct{}
	once       sync.Once
}

func (w *blockingWriter) Write(data []byte) (int, error) {
	w.after -= len(data)
	if w.after < 0 {
		w.once.Do(func() { close(w.begun) })
		<-w.end
	}
	return len(data), nil
}

// Before the response is written, the audit log encodes a copy of the object that may lack managedFields. The copy and the
// original must have separate cache entries.
func TestRedactedCopies(t *testing.T) {
	ours, list := newCodecs(t, DefaultSize), daemonSetList("a", "b")
	for i := range list.Items {
		list.Items[i].ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "x"}}
	}
	audited := list.DeepCopy()
	for i := range audited.Items {
		audited.Items[i].ManagedFields = nil
	}
	for range 2 {
		for name, list := range map[string]*appsv1.DaemonSetList{"audited": audited, "response": list} {
			if want, got := encode(t, upstreamCodecs(t), cachedSerializer, list), encode(t, ours, cachedSerializer, list); !bytes.Equal(want, got) {
				t.Errorf("%s: %s", name, cmp.Diff(string(want), string(got)))
			}
		}
	}
	for _, c := range ours.caches {
		if len(c.young) != 4 {
			t.Errorf("%d objects are cached, want 4: two originals and two redacted copies", len(c.young))
		}
	}
}

func TestConcurrentLists(t *testing.T) {
	ours := newCodecs(t, 20_000) // too small for all lists
	var lists []*appsv1.DaemonSetList
	var responses [][]byte
	for i := range 20 {
		lists = append(lists, daemonSetList(strings.Repeat("x", 500), fmt.Sprint(i)))
		responses = append(responses, encode(t, upstreamCodecs(t), cachedSerializer, lists[i]))
	}
	var group sync.WaitGroup
	for i := range 16 {
		group.Go(func() {
			for j := range 50 {
				// k8s.io/apiserver sets a list's kind while encoding it, so each request needs its own shallow copy.
				list, want := *lists[i*j%len(lists)], responses[i*j%len(lists)]
				if got := encode(t, ours, cachedSerializer, &list); !bytes.Equal(got, want) {
					t.Error(cmp.Diff(string(want), string(got)))
				}
			}
		})
	}
	group.Wait()
}

// k8s.io/apiserver decides whether to compress a list from the length of its first write.
func TestCompression(t *testing.T) {
	for name, test := range map[string]struct {
		list *appsv1.DaemonSetList
		want string
	}{
		"a long list is compressed": {daemonSetList(strings.Repeat("x", 100_000), strings.Repeat("x", 100_000)), "gzip"},
		"a short one isn't":         {daemonSetList("a"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			for _, accept := range []string{"application/json", "application/vnd.kubernetes.protobuf"} {
				responses := map[string]string{}
				for who, codecs := range map[string]runtime.NegotiatedSerializer{"ours": newCodecs(t, DefaultSize), "theirs": upstreamCodecs(t)} {
					encode(t, codecs, cachedSerializer, test.list) // fill the cache for the next request
					r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
					r.Header.Set("Accept", accept)
					r.Header.Set("Accept-Encoding", "gzip")
					w := httptest.NewRecorder()
					responsewriters.WriteObjectNegotiated(codecs, negotiation.DefaultEndpointRestrictions, appsv1.SchemeGroupVersion, w, r, http.StatusOK, test.list, false)
					response := w.Result()
					if got := response.Header.Get("Content-Encoding"); got != test.want {
						t.Errorf("%s, %s: Content-Encoding = %q, want %q", accept, who, got, test.want)
					}
					body, err := io.ReadAll(response.Body)
					require.NoError(t, err)
					responses[who] = fmt.Sprint(len(body) > 100_000)
				}
				if responses["ours"] != responses["theirs"] {
					t.Errorf("%s: the responses differ: %v", accept, responses)
				}
			}
		})
	}
}

func BenchmarkList(b *testing.B) {
	list := daemonSetList(make([]string, 1000)...)
	for i := range list.Items {
		spec := &list.Items[i].Spec.Template.Spec
		for range 2 {
			spec.Containers = append(spec.Containers, corev1.Container{Name: "agent", Image: "registry.example/agent:1", Args: []string{"--verbose"}})
		}
	}
	for name, codecs := range map[string]runtime.NegotiatedSerializer{"upstream": upstreamCodecs(b), "cached": newCodecs(b, DefaultSize)} {
		for _, info := range codecs.SupportedMediaTypes() {
			if info.MediaType == runtime.ContentTypeYAML {
				continue
			}
			b.Run(name+"/"+info.MediaTypeSubType, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					require.NoError(b, codecs.EncoderForVersion(info.Serializer, appsv1.SchemeGroupVersion).Encode(list, io.Discard))
				}
			})
		}
	}
}

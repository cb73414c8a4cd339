// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// event encodes an object and then wraps it in a watch event, as upstream's watch handler does.
func event(t *testing.T, codecs runtime.NegotiatedSerializer, mediaType string, object runtime.Object) []byte {
	t.Helper()
	info, ok := runtime.SerializerInfoForMediaType(codecs.SupportedMediaTypes(), mediaType)
	if !ok {
		t.Fatalf("no serializer for media type %s", mediaType)
	}
	gv := schema.GroupVersion{Group: appsv1.GroupName, Version: "v1"}
	if _, ok := object.(*certificatesv1.CertificateSigningRequest); ok {
		gv.Group = certificatesv1.GroupName
	}
	inner, outer := runtime.NewSpliceBuffer(), runtime.NewSpliceBuffer()
	require.NoError(t, codecs.EncoderForVersion(info.Serializer, gv).Encode(object, inner))
	whole := &metav1.WatchEvent{Type: "MODIFIED", Object: runtime.RawExtension{Raw: inner.Bytes()}}
	require.NoError(t, codecs.EncoderForVersion(info.StreamSerializer.Serializer, gv).Encode(whole, outer))
	return outer.Bytes()
}

func TestEventsMatchUpstream(t *testing.T) {
	require.Long(t)
	theirs := upstreamCodecs(t)
	objects := []runtime.Object{
		// The objects of an ERROR event and of a BOOKMARK event.
		&metav1.Status{Status: metav1.StatusFailure, Message: "<gone>", Code: 410},
		&appsv1.DaemonSet{ResourceVersion: "7"},
	}
	for seed := range int64(100) {
		for i := range random(t, seed, &appsv1.DaemonSetList{}).(*appsv1.DaemonSetList).Items {
			objects = append(objects, &random(t, seed, &appsv1.DaemonSetList{}).(*appsv1.DaemonSetList).Items[i])
		}
		for i := range random(t, seed, &certificatesv1.CertificateSigningRequestList{}).(*certificatesv1.CertificateSigningRequestList).Items {
			objects = append(objects, &random(t, seed, &certificatesv1.CertificateSigningRequestList{}).(*certificatesv1.CertificateSigningRequestList).Items[i])
		}
	}
	for _, mediaType := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
		ours, encoded := newCodecs(t, DefaultSize), 0
		watches := ours.Watches(func(f func()) { encoded++; f() })
		for _, when := range []string{"before there's a list", "first", "again"} {
			if when == "first" {
				encode(t, ours, cachedSerializer, daemonSetList("a"))
			}
			encoded = 0
			for i, object := range objects {
				if want, got := event(t, theirs, mediaType, object), event(t, watches, mediaType, object); !bytes.Equal(want, got) {
					t.Fatalf("%s, %s, object %d: %s", mediaType, when, i, cmp.Diff(string(want), string(got)))
				}
			}
			if entry := when == "again"; entry != (encoded <= 2) {
				t.Errorf("%s, %s: upstream encoded %d objects", mediaType, when, encoded)
			}
		}
	}
}

func TestEventsAndListsShareCache(t *testing.T) {
	list := daemonSetList("a", "b")
	for _, mediaType := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
		ours := newCodecs(t, DefaultSize)
		want := event(t, upstreamCodecs(t), mediaType, &list.Items[1])
		encode(t, ours, cachedSerializer, list)
		got := event(t, ours.Watches(func(func()) { t.Errorf("%s: the object of an event was encoded again", mediaType) }), mediaType, &list.Items[1])
		if !bytes.Equal(want, got) {
			t.Errorf("%s: %s", mediaType, cmp.Diff(string(want), string(got)))
		}
	}
}

// The initial events of a watch must be cached, because informers get their initial list that way and repeat it after a restart.
func TestInitialEventsFillCache(t *testing.T) {
	object := &daemonSetList("a").Items[0]
	for _, mediaType := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
		encoded := 0
		watches := newCodecs(t, DefaultSize).Watches(func(f func()) { encoded++; f() })
		event(t, watches, mediaType, object)
		event(t, watches, mediaType, object)
		if encoded != 2 {
			t.Errorf("%s: before Begin activated the cache, upstream encoded %d objects, want 2", mediaType, encoded)
		}
		watches.Begin(object)
		event(t, watches, mediaType, object)
		event(t, watches, mediaType, object)
		if encoded != 3 {
			t.Errorf("%s: upstream encoded %d objects, want 3", mediaType, encoded)
		}
	}
}

// An object counts toward the cache size only once, even if several watches encode and store it concurrently.
func TestAnObjectCountsOnce(t *testing.T) {
	c := newCache(nil, DefaultSize)
	c.activate()
	first, other := newEntry(1000), newEntry(2000)
	for range 3 {
		c.store(first.key, first.encoded)
		c.store(other.key, other.encoded)
	}
	if want := 3000; c.size != want {
		t.Errorf("cache size = %d bytes, want %d", c.size, want)
	}
	// When an object stops matching a selector, its previous state is sent with the new resource version.
	first.key.resourceVersion = "2"
	c.store(first.key, first.encoded[:300])
	if want := 2500; c.size != want {
		t.Errorf("after storing an object with a new resource version, cache size = %d bytes, want %d", c.size, want)
	}
}

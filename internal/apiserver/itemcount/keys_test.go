// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package itemcount

import (
	"encoding/base64"
	"encoding/binary"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestItemsInKeys(t *testing.T) {
	t.Parallel()
	const entries = 400 // the YAML encoder takes keys of up to 1,024 bytes
	list := "[" + strings.Repeat("0,", entries-1) + "0]"
	escaped := strings.ReplaceAll(list, ",", `\u002c`)
	managed := func(fields string) runtime.Object {
		return &corev1.Secret{
			APIVersion: "v1", Kind: "Secret",
			ManagedFields: []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(fields)}},
		}
	}
	fromYAML := func(document string) Count {
		count, err := counter.YAML([]byte(document))
		require.NoError(t, err)
		return count
	}
	for key, want := range map[string]int64{"v:" + list: entries, `k:{"a":` + list + "}": entries, "f:" + list: 0} {
		asJSON, asYAML, asCBOR, asProtobuf := encodings(t, managed("{"+strconv.Quote(key)+":{}}"))
		counts := map[string]Count{"JSON": counter.JSON(asJSON), "YAML": fromYAML(string(asYAML)), "CBOR": counter.CBOR(asCBOR)}
		if want > 0 {
			counts["protobuf"] = counter.Protobuf(asProtobuf)
		}
		for format, got := range counts {
			if got.Items < want || got.Items > want+25 {
				t.Errorf("%.10s as %s: got %d items, want about %d", key, format, got.Items, want)
			}
		}
	}

	malformed, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), managed(`{".":","v:`+list+`":{}}`))
	require.NoError(t, err)
	chunks := append(binary.BigEndian.AppendUint16([]byte("\xa1\x7f\x61v\x61:\x79"), uint16(len(list))), list+"\xff\xa0"...)
	for name, got := range map[string]Count{
		"escapes":               counter.JSON([]byte(`{"\u0076:` + escaped + `" : {}}`)),
		"an escaped colon":      counter.JSON([]byte(`{"v\u003a` + list + `":{}}`)),
		"the path of a patch":   counter.JSONPatch([]byte(`[{"op":"add","path":"/a/v:` + list + `","value":{}}]`)),
		"an escaped path":       counter.JSONPatch([]byte(`[{"op":"move","from":"/a","p\u0061th":"/a/v:` + escaped + `"}]`)),
		"YAML escapes":          fromYAML(`? "v:` + strings.ReplaceAll(list, ",", `\x2c`) + "\"\n: {}"),
		"a binary key":          fromYAML("? !!binary " + base64.StdEncoding.EncodeToString([]byte("v:"+list)) + "\n: {}"),
		"an alias as a key":     fromYAML(`a: &a "v:` + list + "\"\nb: {*a : {}}"),
		"chunks":                counter.CBOR(chunks),
		"a malformed field set": counter.Protobuf(malformed),
	} {
		if got.Items < entries {
			t.Errorf("%s: got %d items, want at least %d", name, got.Items, entries)
		}
	}
	if got := counter.JSONPatch([]byte(`[{"op":"add","path":"/a","value":"v:` + list + `"}]`)); got.Items != 5 {
		t.Errorf("text that looks like a key: got %d items, want 5", got.Items)
	}
}

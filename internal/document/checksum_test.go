// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package document

import (
	"encoding/json"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type embeddedFields struct{ Promoted metav1.Duration }

type summed struct {
	embeddedFields
	A, B     string
	On       bool
	Count    *int32
	Size     uint16
	Share    float64
	Bytes    []byte
	Lists    [][]int
	Pair     [2]int
	Limits   map[string]resource.Quantity
	Names    map[string]string
	Port     intstr.IntOrString
	Time     *metav1.Time
	Raw      json.RawMessage
	Any      any
	Children []summed
	Ignored  func() `json:"-"`
}

func TestChecksumDependsOnEveryValue(t *testing.T) {
	checksummer, seen := NewChecksummer(reflect.TypeFor[summed]()), map[uint64]string{}
	for _, text := range []string{
		`{}`, `{"Promoted": "1m"}`, `{"Promoted": "2m"}`, `{"A": "x"}`, `{"B": "x"}`, `{"A": "x", "B": "x"}`, `{"On": true}`,
		`{"Count": 0}`, `{"Count": 1}`, `{"Size": 1}`, `{"Share": 0.5}`, `{"Bytes": ""}`, `{"Bytes": "AA=="}`, `{"Bytes": "AQ=="}`,
		`{"Lists": []}`, `{"Lists": [null]}`, `{"Lists": [[]]}`, `{"Lists": [[0]]}`, `{"Lists": [[0, 0]]}`, `{"Lists": [[0], [0]]}`,
		`{"Pair": [0, 1]}`, `{"Pair": [1, 0]}`, `{"Limits": {}}`, `{"Limits": {"a": "1"}}`, `{"Limits": {"a": "1Ki"}}`, `{"Limits": {"a": "1024"}}`,
		`{"Names": {"a": "b"}}`, `{"Names": {"b": "a"}}`, `{"Names": {"a": "1", "b": "2", "c": "3"}}`, `{"Names": {"a": "2", "b": "1", "c": "3"}}`,
		`{"Port": 1}`, `{"Port": "1"}`, `{"Time": "2026-01-01T00:00:00Z"}`, `{"Time": "2026-01-01T00:00:01Z"}`, `{"Raw": [1]}`, `{"Raw": [2]}`,
		`{"Any": false}`, `{"Any": {"a": 1}}`, `{"Children": [{}]}`, `{"Children": [{"Children": [{"On": true}]}]}`,
	} {
		var sums [8]uint64 // enough for maps to be read in several orders
		for i := range sums {
			value := &summed{Ignored: func() {}}
			require.NoError(t, json.Unmarshal([]byte(text), value))
			var err error
			sums[i], err = checksummer.Sum(value)
			require.NoError(t, err)
			if sums[i] != sums[0] {
				t.Errorf("%s has several sums", text)
			}
		}
		if other, ok := seen[sums[0]]; ok {
			t.Errorf("%s and %s have the same sum", text, other)
		}
		seen[sums[0]] = text
	}
	if _, err := checksummer.Sum(&summed{Raw: json.RawMessage("{")}); err == nil {
		t.Error("got no error for a value that cannot be encoded")
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"encoding/base64"
	"net/http"
	"strings"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// The exponents are small enough that a server without the limit answers too.
func TestLongQuantities(t *testing.T) {
	t.Parallel()
	const (
		pod       = `{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"i",`
		container = "/spec/template/spec/containers/0"
		// The protobuf encoder keeps this quantity as it is, so that it can be exchanged for another of its length.
		placeholder = "1234567891"
	)
	s, daemonSet := startLimited(t), kind{ts.DaemonSetsPath("default"), ts.DaemonSet(t, denseName)}
	request := func(t *testing.T, field, contentType, text string) ts.Request {
		t.Helper()
		r := shape{kind: daemonSet, field: "spec", value: pod + field + "}}}", entry: placeholder}.request(t, contentType, 1)
		r.Body = bytes.Replace(r.Body.([]byte), []byte(placeholder), []byte(text), 1)
		return r
	}
	limits, variable := `"resources":{"requests":{"cpu":"1"},"limits":{"cpu":"@"}}}]`, `"env":[{"name":"a","value":"@"}],"resources":{"limits":{}}}]`
	s.send(t, request(t, variable, ts.ContentJSON, "5e69224"), http.StatusCreated)
	refused := func(name string, r ts.Request) {
		t.Run(name, func(t *testing.T) {
			r.Path = ts.WithQuery(r.Path, "dryRun=All")
			if _, got := s.send(t, r, http.StatusBadRequest); !strings.Contains(got, "a quantity can have at most 1024 digits") {
				t.Errorf("got %s, want the limit", got)
			}
		})
	}
	accepted := func(r ts.Request) {
		t.Helper()
		r.Path = ts.WithQuery(r.Path, "dryRun=All")
		s.send(t, r, http.StatusOK, http.StatusConflict) // the object exists, and has another manager
	}
	for _, contentType := range bodyTypes() {
		refused("a limit as "+contentType, request(t, limits, contentType, "1e00020000"))
		refused("a size as "+contentType, request(t, `"args":[]}],"volumes":[{"name":"v","emptyDir":{"sizeLimit":"@"}}]`, contentType, " 1.E-20000"))
		refused("a divisor as "+contentType, request(t,
			`"env":[{"name":"a","valueFrom":{"resourceFieldRef":{"resource":"limits.cpu","divisor":"@"}}}]}]`, contentType, "0e+0020000"))
		accepted(request(t, limits, contentType, "1e00001023"))
		accepted(request(t, variable, contentType, "1e00020000"))
	}

	refused("just beyond the limit", request(t, limits, ts.ContentJSON, "1e1024"))
	refused("an exponent that wraps around", request(t, limits, ts.ContentJSON, "1e4294967297"))
	refused("many digits", request(t, limits, ts.ContentJSON, strings.Repeat("1", 1025)+"m"))
	refused("a repeated key", request(t, limits, ts.ContentJSON, `1e-20000","cpu":"1`))
	refused("a number", request(t, limits, ts.ContentJSON, `1","memory":1e20000,"cpu":"1`))
	refused("JSON escapes", request(t, limits, ts.StrategicPatch, `1\u006520000`))
	refused("YAML escapes", request(t, limits, ts.ApplyPatch, `1\x6520000`))
	refused("a YAML tag", request(t, limits, ts.ContentYAML, `1","memory": !!binary `+base64.StdEncoding.EncodeToString([]byte("1e20000"))+`,"storage":"1`))
	chunks := request(t, limits, contentCBOR, placeholder)
	chunks.Body = bytes.Replace(chunks.Body.([]byte), []byte("\x4a"+placeholder), []byte("\x7f\x621e\x6520000\xff"), 1)
	refused("CBOR chunks", chunks)
	for _, contentType := range []string{ts.ContentJSON, ts.ContentProtobuf} {
		elsewhere := request(t, limits, contentType, "1e-0020000")
		elsewhere.Path = ts.CSRsPath
		refused("another kind's URL as "+contentType, elsewhere)
	}

	patch := func(operations string) ts.Request {
		return ts.Patch(ts.JSONPatch, daemonSet.objectPath(), "["+strings.ReplaceAll(operations, "@", container)+"]")
	}
	refused("a copy of stored text", patch(`{"op":"add","path":"@/resources/limits","value":{}},{"op":"copy","from":"@/env/0/value","path":"@/resources/limits/cpu"}`))
	refused("a move of added text", patch(`{"op":"add","path":"/x","value":{"cpu":"1e20000"}},{"op":"move","from":"/x","path":"@/resources/limits"}`))
	accepted(patch(`{"op":"copy","from":"@","path":"/spec/template/spec/containers/-"},{"op":"replace","path":"@/name","value":"d"}`))
}

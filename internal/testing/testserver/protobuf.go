// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// ContentProtobuf is the media type of the Kubernetes protobuf encoding.
const ContentProtobuf = "application/vnd.kubernetes.protobuf"

// ProtobufMagic is the prefix of every protobuf-encoded object.
var ProtobufMagic = []byte("k8s\x00") //nolint:gochecknoglobals // Go has no constant slices.

// FromProtobuf decodes a protobuf response, which must have the given apiVersion and kind.
func FromProtobuf(t *testing.T, resp Response, apiVersion, kind string, target interface{ Unmarshal([]byte) error }) {
	t.Helper()
	raw, found := bytes.CutPrefix(resp.Raw, ProtobufMagic)
	if contentType := resp.Header.Get("Content-Type"); !found || contentType != ContentProtobuf {
		t.Fatalf("got %d of type %s, want protobuf: %q", resp.Code, contentType, resp.Raw)
	}
	var unknown runtime.Unknown
	require.NoError(t, unknown.Unmarshal(raw))
	if diff := cmp.Diff(runtime.TypeMeta{APIVersion: apiVersion, Kind: kind}, unknown.TypeMeta); diff != "" {
		t.Fatalf("the kind differs (-want +got):\n%s", diff)
	}
	require.NoError(t, target.Unmarshal(unknown.Raw))
}

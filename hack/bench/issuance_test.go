// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/binary"
	"io"
	"path"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/api/v3/mvccpb"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/kubernetes/scheme"
)

func TestIssuanceTables(t *testing.T) {
	t.Parallel()
	out := &result{samples: map[point]map[string][]float64{
		{headlineIssuance, cpuPerRequest}:  {"a": {2100, 1900, 2000}, "b": {10000}, "one": {5000, 5500, 4500}, "two": {1000}},
		{headlineIssuance, requestRate}:    {"a": {900}, "b": {100}, "one": {300}, "two": {2000}},
		{headlineIssuance, issuanceMedian}: {"a": {10}, "b": {50}, "one": {40}, "two": {5}},
		{headlineIssuance, issuanceTail}:   {"a": {20}, "b": {90}, "one": {80}, "two": {15}},
		{headlineIssuance, anonymousMiB}:   {"a": {200}, "b": {400}, "one": {100}, "two": {80}},
	}}
	peers, ours := []contender{{name: "a"}, {name: "b"}}, []contender{{name: "one"}, {name: "two"}}
	const want = `| Load       | Server | CPU per certificate (ms) | Ratio to a | Ratio to b | Certificates/s | p50 (ms) | p99 (ms) | Memory (MiB) |
|------------|-------:|-------------------------:|-----------:|-----------:|---------------:|---------:|---------:|-------------:|
| 16 clients |      a |      2.00 (1.90 to 2.10) |            |            |            900 |     10.0 |     20.0 |          200 |
|            |      b |                     10.0 |            |            |            100 |     50.0 |     90.0 |          400 |
|            |    one |      5.00 (4.50 to 5.50) |       2.50 |       0.50 |            300 |     40.0 |     80.0 |          100 |
|            |    two |                     1.00 |       0.50 |       0.10 |           2000 |     5.00 |     15.0 |         80.0 |
`
	if diff := cmp.Diff(want, out.issuanceTable(peers, ours, issuanceWorkloads(nil))); diff != "" {
		t.Errorf("tables (-want +got):\n%s", diff)
	}
}

func TestStoredTable(t *testing.T) {
	t.Parallel()
	round := func(cpu, rate, memory float64) map[figure][]float64 {
		return map[figure][]float64{cpuPerRequest: {cpu}, requestRate: {rate}, anonymousMiB: {memory}}
	}
	got := storedTable([]*storedServer{
		{label: "few", records: 10, live: 5000, database: 30_000, samples: round(1000, 900, 100)},
		{label: "many", records: 110, live: 25_000, database: 230_000, samples: round(1100, 800, 500)},
	})
	const want = `| Records at the start | Rounds | CPU per CertificateIssuance (ms) | Ratio | Certificates/s | Memory (MiB) | Live heap per record (bytes) | Database per record (bytes) |
|----------------------|-------:|---------------------------------:|------:|---------------:|-------------:|-----------------------------:|----------------------------:|
| few                  |      1 |                             1.00 |  1.00 |            900 |          100 |                              |                             |
| many                 |      1 |                             1.10 |  1.10 |            800 |          500 |                          200 |                        2000 |
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("table (-want +got):\n%s", diff)
	}
}

func encodeCSR(t *testing.T, csr certificatesv1.CertificateSigningRequest) []byte {
	t.Helper()
	csr.APIVersion, csr.Kind = certificatesv1.SchemeGroupVersion.String(), "CertificateSigningRequest"
	encoded, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), &csr)
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

func TestFollowRequiresApprovalFirst(t *testing.T) {
	t.Parallel()
	type status = certificatesv1.CertificateSigningRequestStatus
	approved := status{Conditions: []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved}}}
	failed := status{Conditions: []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateFailed}}}
	issued := status{Conditions: approved.Conditions, Certificate: []byte("chain")}
	for name, test := range map[string]struct {
		events []status
		want   string // the certificate, or the start of the error
	}{
		"in order":     {[]status{approved, issued}, "chain"},
		"in one event": {[]status{issued}, "the certificate arrived before the approval"},
		"refused":      {[]status{approved, failed}, "the CSR was refused"},
	} {
		var stream []byte
		for _, status := range test.events {
			event := metav1.WatchEvent{Type: "MODIFIED", Object: runtime.RawExtension{Raw: encodeCSR(t, certificatesv1.CertificateSigningRequest{Status: status})}}
			frame, err := event.Marshal()
			if err != nil {
				t.Fatal(err)
			}
			stream = append(binary.BigEndian.AppendUint32(stream, uint32(len(frame))), frame...)
		}
		var csr certificatesv1.CertificateSigningRequest
		err := csrIssuer{codec: protobuf.NewSerializer(scheme.Scheme, scheme.Scheme)}.follow(io.NopCloser(bytes.NewReader(stream)), &csr)
		got := string(csr.Status.Certificate)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestCopyObject(t *testing.T) {
	t.Parallel()
	original := certificatesv1.CertificateSigningRequest{Name: "node-0000001", UID: uuid.NewUUID()}
	stored := &mvccpb.KeyValue{Key: []byte(csrKeys + original.Name), Value: encodeCSR(t, original)}
	key, value := copyObject(stored)
	var copied certificatesv1.CertificateSigningRequest
	if err := runtime.DecodeInto(scheme.Codecs.UniversalDeserializer(), value, &copied); err != nil {
		t.Fatal(err)
	}
	if copied.Name == original.Name || copied.UID == original.UID || string(key) != path.Join(csrKeys, copied.Name) {
		t.Errorf("the copy has key %q, name %q and UID %q; the original has UID %q", key, copied.Name, copied.UID, original.UID)
	}
	if !bytes.Equal(stored.Value, encodeCSR(t, original)) {
		t.Error("the original was modified")
	}
}

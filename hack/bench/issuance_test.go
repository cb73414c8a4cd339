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
		{headlineIssuance, cpuPerRequest}:  {"peer": {2100, 1900, 2000}, "ours": {5000, 5500, 4500}},
		{headlineIssuance, requestRate}:    {"peer": {900}, "ours": {300}},
		{headlineIssuance, issuanceMedian}: {"peer": {10}, "ours": {40}},
		{headlineIssuance, issuanceTail}:   {"peer": {20}, "ours": {80}},
		{headlineIssuance, anonymousMiB}:   {"peer": {200}, "ours": {100}},
	}}
	contenders := []contender{{name: "peer"}, {name: "ours"}}
	const want = `| Load       | Server | CPU per certificate (ms) | Pinnace's CPU ratio | Certificates/s | p50 (ms) | p99 (ms) | Memory (MiB) |
|------------|-------:|-------------------------:|--------------------:|---------------:|---------:|---------:|-------------:|
| 16 clients |   peer |      2.00 (1.90 to 2.10) |                2.50 |            900 |     10.0 |     20.0 |          200 |
|            |   ours |      5.00 (4.50 to 5.50) |                     |            300 |     40.0 |     80.0 |          100 |
| Issuing certificates to 16 clients | Ratio to peer |
|------------------------------------|--------------:|
| CPU time per certificate           |          2.50 |
| Median time to a certificate       |          4.00 |
| Anonymous memory                   |          0.50 |
`
	if diff := cmp.Diff(want, out.issuanceTable(contenders, issuanceWorkloads(nil))+out.issuanceRatios(contenders)); diff != "" {
		t.Errorf("tables (-want +got):\n%s", diff)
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
	original := certificatesv1.CertificateSigningRequest{ObjectMeta: metav1.ObjectMeta{Name: "node-0000001", UID: uuid.NewUUID()}}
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

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"bytes"
	"encoding/binary"
	"io"
	"net/http"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func csrProtobuf(t *testing.T, csr *certificatesv1.CertificateSigningRequest) []byte {
	t.Helper()
	raw, err := csr.Marshal()
	require.NoError(t, err)
	unknown := runtime.Unknown{APIVersion: "certificates.k8s.io/v1", Kind: "CertificateSigningRequest", Raw: raw}
	data, err := unknown.Marshal()
	require.NoError(t, err)
	return append(bytes.Clone(ts.ProtobufMagic), data...)
}

func readCSR(t *testing.T, path string) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	csr := &certificatesv1.CertificateSigningRequest{}
	a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.ContentProtobuf}, http.StatusOK)
	ts.FromProtobuf(t, a, "certificates.k8s.io/v1", "CertificateSigningRequest", csr)
	return csr
}

func TestCSRProtobuf(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("csr")
	want := gen.CSR(name, gen.WithExpirationSeconds(3600), gen.Approved())
	want.Spec.Username, want.Labels = "mallory", map[string]string{"a": "b"}
	var got certificatesv1.CertificateSigningRequest
	created := ts.MustSend(t, ts.Request{
		Method: http.MethodPost, Path: ts.CSRsPath, ContentType: ts.ContentProtobuf, Accept: ts.ContentProtobuf, Body: csrProtobuf(t, want), Header: asAlice(),
	}, http.StatusCreated)
	ts.FromProtobuf(t, created, "certificates.k8s.io/v1", "CertificateSigningRequest", &got)
	want.Status = certificatesv1.CertificateSigningRequestStatus{}
	want.Spec.Username, want.Spec.UID = "alice", "77"
	want.Spec.Groups = []string{"devs", "system:masters", "system:authenticated"}
	want.Spec.Extra = map[string]certificatesv1.ExtraValue{"scopes": {"view", "edit"}}
	if diff := cmp.Diff(want.Spec, got.Spec); diff != "" {
		t.Errorf("spec (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(want.Status, got.Status); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}
	if got.Name != name || got.UID == "" || got.Labels["a"] != "b" {
		t.Errorf("metadata %v", got.ObjectMeta)
	}
	for _, subresource := range endpoints {
		if diff := cmp.Diff(&got, readCSR(t, ts.CSRPath(name, subresource...))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", subresource, diff)
		}
	}

	t.Run("a PUT of the GET response is a no-op", func(t *testing.T) {
		before := ts.GetCSR(t, name)
		for _, subresource := range endpoints {
			path := ts.CSRPath(name, subresource...)
			read := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.ContentProtobuf}, http.StatusOK)
			put := ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, ContentType: ts.ContentProtobuf, Accept: ts.ContentProtobuf, Body: read.Raw}, http.StatusOK)
			if !bytes.Equal(read.Raw, put.Raw) {
				t.Errorf("%s: the PUT response differs from the GET response", path)
			}
		}
		ts.WantCSRUnchanged(t, name, before)
	})
	t.Run("approve and issue", func(t *testing.T) {
		csr := readCSR(t, ts.CSRPath(name))
		csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "r"}}
		ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.CSRPath(name, "approval"), ContentType: ts.ContentProtobuf, Body: csrProtobuf(t, csr)}, http.StatusOK)
		csr = readCSR(t, ts.CSRPath(name))
		if len(csr.Status.Conditions) != 1 || csr.Status.Conditions[0].LastUpdateTime.IsZero() || csr.Status.Conditions[0].Reason != "r" {
			t.Fatalf("conditions %v", csr.Status.Conditions)
		}
		csr.Status.Certificate = gen.RobotCertificate()
		ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.CSRPath(name, "status"), ContentType: ts.ContentProtobuf, Body: csrProtobuf(t, csr)}, http.StatusOK)
		if got := readCSR(t, ts.CSRPath(name)).Status.Certificate; !bytes.Equal(got, gen.RobotCertificate()) {
			t.Errorf("certificate %q", got)
		}
	})
	t.Run("lists", func(t *testing.T) {
		var list certificatesv1.CertificateSigningRequestList
		path := ts.CSRsPath + "?fieldSelector=metadata.name%3D" + name
		ts.FromProtobuf(t, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.ContentProtobuf}, http.StatusOK), "certificates.k8s.io/v1", "CertificateSigningRequestList", &list)
		if len(list.Items) != 1 || list.ResourceVersion == "" {
			t.Fatalf("list %v", list)
		}
		if diff := cmp.Diff(readCSR(t, ts.CSRPath(name)), &list.Items[0]); diff != "" {
			t.Errorf("item (-want +got):\n%s", diff)
		}
	})
	t.Run("deletion", func(t *testing.T) {
		var status metav1.Status
		a := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name), Accept: ts.ContentProtobuf}, http.StatusOK)
		ts.FromProtobuf(t, a, "v1", "Status", &status)
		if status.Status != metav1.StatusSuccess || status.Details.Name != name {
			t.Errorf("got status %v, want Success for %s", status, name)
		}
		ts.WantCSRNotFound(t, name)
	})
}

func TestCSRProtobufRejected(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("csr")
	var status metav1.Status
	a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.CSRPath(name), Accept: ts.ContentProtobuf})
	ts.FromProtobuf(t, a, "v1", "Status", &status)
	if want := `certificatesigningrequests.certificates.k8s.io "` + name + `" not found`; a.Code != http.StatusNotFound || status.Message != want {
		t.Errorf("got %d %q, want 404 %q", a.Code, status.Message, want)
	}
	a = ts.Send(t, ts.Request{
		Method: http.MethodPost, Path: ts.CSRsPath, ContentType: ts.ContentProtobuf, Accept: ts.ContentProtobuf, Body: csrProtobuf(t, gen.CSR(name, gen.WithUsages())),
	})
	status = metav1.Status{}
	ts.FromProtobuf(t, a, "v1", "Status", &status)
	want := `CertificateSigningRequest.certificates.k8s.io "` + name + `" is invalid: spec.usages: Required value`
	if a.Code != http.StatusUnprocessableEntity || status.Message != want {
		t.Errorf("got %d %q, want 422 %q", a.Code, status.Message, want)
	}
	const unrecognized = "the object provided is unrecognized (must be of type CertificateSigningRequest): "
	ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, ContentType: ts.ContentProtobuf, Body: `{"kind":"CertificateSigningRequest"}`}), "",
		badRequest(unrecognized+`provided data does not appear to be a protobuf message, expected prefix [107 56 115 0] ({"kind":"CertificateSigningReq ...)`))
	ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, ContentType: ts.ContentProtobuf, Body: []byte{}}), "",
		badRequest(unrecognized+"empty data (<empty>)"))
	ts.WantCSRNotFound(t, name)
}

// In a protobuf watch, each event is sent as a four-byte length followed by a WatchEvent.
func TestCSRProtobufWatch(t *testing.T) {
	t.Parallel()
	name, _ := ts.CreateCSR(t)
	response := ts.Open(t, ts.Request{
		Method: http.MethodGet, Path: ts.CSRsPath + "?watch=true&fieldSelector=" + url.QueryEscape("metadata.name="+name),
		Accept: ts.ContentProtobuf + ";stream=watch",
	})
	defer func() { _ = response.Body.Close() }()
	if got := response.Header.Get("Content-Type"); response.StatusCode != http.StatusOK || got != ts.ContentProtobuf+";stream=watch" {
		t.Fatalf("got %d of type %q", response.StatusCode, got)
	}
	var length [4]byte
	if _, err := io.ReadFull(response.Body, length[:]); err != nil {
		t.Fatal(err)
	}
	frame := make([]byte, binary.BigEndian.Uint32(length[:]))
	if _, err := io.ReadFull(response.Body, frame); err != nil {
		t.Fatal(err)
	}
	var event metav1.WatchEvent
	require.NoError(t, event.Unmarshal(frame))
	var csr certificatesv1.CertificateSigningRequest
	object := ts.Response{Code: http.StatusOK, Raw: event.Object.Raw, Header: http.Header{"Content-Type": {ts.ContentProtobuf}}}
	ts.FromProtobuf(t, object, "certificates.k8s.io/v1", "CertificateSigningRequest", &csr)
	if diff := cmp.Diff(readCSR(t, ts.CSRPath(name)), &csr); event.Type != "ADDED" || diff != "" {
		t.Errorf("event %s (-want +got):\n%s", event.Type, diff)
	}
}

func TestCSRYAML(t *testing.T) {
	t.Parallel()
	name, object := ts.CreateCSR(t)
	for _, path := range []string{ts.CSRPath(name), ts.CSRPath(name, "status"), ts.CSRPath(name, "approval")} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.ContentYAML}, http.StatusOK)
		if diff := cmp.Diff(object.Object, ts.FromYAML(t, string(a.Raw))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", path, diff)
		}
		if got := a.Header.Get("Content-Type"); got != ts.ContentYAML {
			t.Errorf("Content-Type %q", got)
		}
		a = ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, ContentType: ts.ContentYAML, Body: a.Raw}, http.StatusOK)
		if diff := cmp.Diff(object.Object, a.Object); diff != "" {
			t.Errorf("%s after the same YAML (-want +got):\n%s", path, diff)
		}
	}
	ts.WantCSRUnchanged(t, name, object)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
)

type received struct {
	user, method, path, query string
	body                      []byte
}

// echoServer records requests, and responds to each with its body.
type echoServer struct {
	mutex    sync.Mutex
	requests []received
}

// newEchoSide returns a side with the renamed groups. The first segment of a path identifies the user.
func newEchoSide(t *testing.T) (*side, *echoServer) {
	t.Helper()
	e := &echoServer{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, path, _ := strings.Cut(r.URL.Path[1:], "/")
		body, _ := io.ReadAll(r.Body)
		e.mutex.Lock()
		defer e.mutex.Unlock()
		if path != "version" {
			e.requests = append(e.requests, received{user, r.Method, "/" + path, r.URL.RawQuery, body})
		}
		_, _ = w.Write(body)
	}))
	t.Cleanup(server.Close)
	s, err := newSide(renamedGroups(), func(name string, _ ...string) (*rest.Config, error) {
		return &rest.Config{Host: server.URL + "/" + name}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.close)
	return s, e
}

func operationNamed(t *testing.T, name string) *operation {
	t.Helper()
	all := operations()
	i := slices.IndexFunc(all, func(op *operation) bool { return op.name() == name })
	if i < 0 {
		t.Fatalf("no operation is named %q", name)
	}
	return all[i]
}

func sendBlocks(ctx context.Context, t *testing.T, s *side, name string, size, blocks int) {
	t.Helper()
	r, err := s.begin(ctx, operationNamed(t, name), size, blocks)
	if err != nil {
		t.Fatal(err)
	}
	for range blocks {
		if _, err := r.send(ctx, size, 1); err != nil {
			t.Fatal(err)
		}
	}
}

func TestNoUserRepeatsARequestByName(t *testing.T) {
	t.Parallel()
	s, server := newEchoSide(t)
	for _, op := range operations() {
		sendBlocks(t.Context(), t, s, op.name(), 2, 3)
	}
	seen := map[string]bool{}
	for _, r := range server.requests {
		// Preparing an object is not measured, and may use the verb of its row.
		key := fmt.Sprint(r.user, r.method, r.path, r.query)
		if r.method == http.MethodPost || (r.user == "bench-0" && strings.Contains(r.path, "daemonsets") && r.method != http.MethodGet) {
			continue
		}
		if seen[key] {
			t.Errorf("%s sent %s %s twice, so the access review would be cached", r.user, r.method, r.path)
		}
		seen[key] = true
	}
}

func TestRowsGetTheirObjects(t *testing.T) {
	t.Parallel()
	const path = "/apis/certificates.pinnace.dev/v1/certificatesigningrequests"
	want := []string{"POST " + path, "PUT " + path + "/node-0000000/approval", "PUT " + path + "/node-0000000/status", "DELETE " + path + "/node-0000000"}
	for name, rows := range map[string][]string{
		"alone":              {"CSR: delete"},
		"after earlier rows": {"CSR: create", "CSR: approve", "CSR: store its certificate", "CSR: delete"},
	} {
		s, server := newEchoSide(t)
		for _, row := range rows {
			sendBlocks(t.Context(), t, s, row, 1, 1)
		}
		var got []string
		for _, r := range server.requests {
			got = append(got, r.method+" "+r.path)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: requests (-want +got):\n%s", name, diff)
		}
	}
}

func TestOnlyTheUnchangedApplyRepeatsItsBody(t *testing.T) {
	t.Parallel()
	for _, op := range operations() {
		if !op.repeats || strings.HasPrefix(op.verb, "get") {
			continue
		}
		s, server := newEchoSide(t)
		sendBlocks(t.Context(), t, s, op.name(), 1, 2)
		last := server.requests[len(server.requests)-2:]
		if same := slices.Equal(last[0].body, last[1].body); same != (op.verb == "apply, unchanged") {
			t.Errorf("%s: two requests have the same body: %t", op.name(), same)
		}
	}
}

func TestStatusIsTheWholeObjectAsRead(t *testing.T) {
	t.Parallel()
	s, _ := newEchoSide(t)
	var want, got appsv1.DaemonSet
	if err := json.Unmarshal(s.manifest(realistic, "cni", "1.0"), &want); err != nil {
		t.Fatal(err)
	}
	want.ResourceVersion, want.ManagedFields = "7", []metav1.ManagedFieldsEntry{{Manager: "kubectl"}}
	response, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	r, err := updateDaemonSetStatus(&object{side: s, subject: realistic, name: "cni", response: response})
	if err != nil {
		t.Fatal(err)
	}
	if err := runtime.DecodeInto(s.decoder, r.body, &got); err != nil {
		t.Fatal(err)
	}
	want.Status = got.Status
	if !strings.HasPrefix(string(r.body), "k8s\x00") || got.Status.NumberReady == 0 {
		t.Errorf("the body is not protobuf with a new status: %q", r.body)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("object (-want +got):\n%s", diff)
	}
	if got.APIVersion != "apps.pinnace.dev/v1" || got.Name != "cni" || got.Spec.Template.Spec.Containers[0].Image != "registry.example/mesh/agent:1.0" {
		t.Errorf("got %s %s with image %s", got.APIVersion, got.Name, got.Spec.Template.Spec.Containers[0].Image)
	}
}

func TestEachCSRGetsItsOwnCertificate(t *testing.T) {
	t.Parallel()
	s, _ := newEchoSide(t)
	const row = "CSR: store its certificate"
	sendBlocks(t.Context(), t, s, row, 2, 1)
	serials := map[string]bool{}
	for _, o := range s.stock[row] {
		var stored certificatesv1.CertificateSigningRequest
		if err := runtime.DecodeInto(s.decoder, o.response, &stored); err != nil {
			t.Fatal(err)
		}
		if err := o.node.check(stored.Status.Certificate); err != nil || !hasCondition(&stored, certificatesv1.CertificateApproved) {
			t.Fatalf("got error %v and conditions %v", err, stored.Status.Conditions)
		}
		block, _ := pem.Decode(stored.Status.Certificate)
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		if err := certificate.CheckSignatureFrom(s.ca.certificate); err != nil {
			t.Error(err)
		}
		serials[certificate.SerialNumber.String()] = true
	}
	if len(serials) != 2 {
		t.Errorf("got serial numbers %v, want two", serials)
	}
}

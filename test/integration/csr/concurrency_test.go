// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func concurrently(t *testing.T, calls ...ts.Request) []ts.Response {
	t.Helper()
	responses := make([]ts.Response, len(calls))
	var group sync.WaitGroup
	start := make(chan struct{})
	for i, c := range calls {
		group.Go(func() {
			<-start
			responses[i] = ts.Send(t, c)
		})
	}
	close(start)
	group.Wait()
	return responses
}

func codes(responses []ts.Response) []int {
	out := []int{}
	for _, a := range responses {
		out = append(out, a.Code)
	}
	slices.Sort(out)
	return out
}

func TestCSRTwoApprovers(t *testing.T) {
	t.Parallel()
	decide := func(name, kind, version string) ts.Request {
		body := ts.WithConditions(ts.Condition(kind))
		if version != "" {
			body["metadata"] = map[string]any{"resourceVersion": version}
		}
		return ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, "approval"), ContentType: ts.MergePatch, Body: body}
	}
	t.Run("sequential, both with the original resourceVersion", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		version := before.Text("metadata.resourceVersion")
		ts.MustSend(t, decide(name, "Denied", version), http.StatusOK)
		ts.WantStatus(t, ts.Send(t, decide(name, "Approved", version)), name, csrModified)
		if diff := cmp.Diff([]string{"Denied=True"}, ts.Conditions(ts.GetCSR(t, name))); diff != "" {
			t.Errorf("conditions (-want +got):\n%s", diff)
		}
	})
	t.Run("sequential, without a resourceVersion", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		ts.MustSend(t, decide(name, "Denied", ""), http.StatusOK)
		ts.WantCSRInvalid(t, ts.Send(t, decide(name, "Approved", "")), name, `status.conditions: Forbidden: updates may not remove a condition of type "Denied"`)
	})
	for about, loser := range map[string]int{"with a version": http.StatusConflict, "without a version": http.StatusUnprocessableEntity} {
		t.Run("concurrent, "+about, func(t *testing.T) {
			t.Parallel()
			for range 10 {
				name, before := ts.CreateCSR(t)
				version := ""
				if loser == http.StatusConflict {
					version = before.Text("metadata.resourceVersion")
				}
				responses := concurrently(t, decide(name, "Denied", version), decide(name, "Approved", version))
				if diff := cmp.Diff([]int{http.StatusOK, loser}, codes(responses)); diff != "" {
					t.Errorf("codes (-want +got):\n%s", diff)
				}
				winner := responses[0]
				if winner.Code != http.StatusOK {
					winner = responses[1]
				}
				ts.WantCSRUnchanged(t, name, winner)
				if len(ts.Conditions(winner)) != 1 {
					t.Errorf("conditions %v, want one", ts.Conditions(winner))
				}
			}
		})
	}
	t.Run("two concurrent updates", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		put := func(kind string) ts.Request {
			return ts.Request{Method: http.MethodPut, Path: ts.CSRPath(name, "approval"), Body: merged(before.Object, ts.WithConditions(ts.Condition(kind)))}
		}
		if diff := cmp.Diff([]int{http.StatusOK, http.StatusConflict}, codes(concurrently(t, put("Approved"), put("Denied")))); diff != "" {
			t.Errorf("codes (-want +got):\n%s", diff)
		}
	})
}

func TestCSRConcurrentWrites(t *testing.T) {
	t.Parallel()
	t.Run("only one of many concurrent creates succeeds", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		calls := []ts.Request{}
		for range 8 {
			calls = append(calls, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, name)})
		}
		want := append([]int{http.StatusCreated}, slices.Repeat([]int{http.StatusConflict}, 7)...)
		if diff := cmp.Diff(want, codes(concurrently(t, calls...))); diff != "" {
			t.Errorf("codes (-want +got):\n%s", diff)
		}
	})
	t.Run("all patches without a resourceVersion succeed", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		calls, want := []ts.Request{}, map[string]any{}
		for i := range 5 {
			label := fmt.Sprintf("label-%d", i)
			calls = append(calls, ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name), ContentType: ts.MergePatch, Body: withLabel(label, "yes")})
			want[label] = "yes"
		}
		if diff := cmp.Diff(slices.Repeat([]int{http.StatusOK}, len(calls)), codes(concurrently(t, calls...))); diff != "" {
			t.Errorf("codes (-want +got):\n%s", diff)
		}
		checkField(t, ts.GetCSR(t, name), "metadata.labels", want)
	})
	t.Run("approver and signer don't lose each other's write", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		responses := concurrently(t,
			ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, "approval"), ContentType: ts.MergePatch, Body: ts.WithConditions(ts.Condition("Approved"))},
			ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, "status"), ContentType: ts.MergePatch, Body: ts.WithCertificate(gen.RobotCertificate())},
		)
		if diff := cmp.Diff([]int{http.StatusOK, http.StatusOK}, codes(responses)); diff != "" {
			t.Errorf("codes (-want +got):\n%s", diff)
		}
		after := ts.GetCSR(t, name)
		if len(ts.Conditions(after)) != 1 || after.Text("status.certificate") == "" {
			t.Errorf("got status %v, want one condition and a certificate", after.Field("status"))
		}
	})
	t.Run("only one of two concurrent signers succeeds", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		sign := func(pem []byte) ts.Request {
			return ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, "status"), ContentType: ts.MergePatch, Body: ts.WithCertificate(pem)}
		}
		responses := concurrently(t, sign(gen.RobotCertificate()), sign(gen.RobotAuthority()))
		if diff := cmp.Diff([]int{http.StatusOK, http.StatusUnprocessableEntity}, codes(responses)); diff != "" {
			t.Errorf("codes (-want +got):\n%s", diff)
		}
	})
}

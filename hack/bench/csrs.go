// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// changeRequests measures what is done with CertificateSigningRequests, as compare does with DaemonSets.
func changeRequests(ctx context.Context, args []string) error {
	set, f := newFlags("bench csrs", manyRounds())
	_ = set.Parse(args) // it exits when something is wrong
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	f.contenders = []contender{kubeAPIServer(assets), pinnace("Pinnace", program)}
	csrs, sets := requests(), daemonSets(present)
	f.parts = [][]workload{{
		{"GET DaemonSet", "A consistent read of one DaemonSet.", load{count: 3000, prepare: having(sets, 1000), request: func(i int) request {
			return request{method: http.MethodGet, path: sets.object(i % 1000)}
		}}.run},
		{"PUT CSR", "Replaces the object, changing a label.", change{of: csrs, method: http.MethodPut, contentType: jsonType, body: labelled}.run},
		{"PATCH CSR, merge", "Changes a label.", change{of: csrs, contentType: "application/merge-patch+json", body: label}.run},
		{"PATCH CSR, strategic", "Changes a label.", change{of: csrs, contentType: "application/strategic-merge-patch+json", body: label}.run},
		{"PATCH CSR, JSON", "Changes a label.", change{of: csrs, contentType: "application/json-patch+json", body: func(_, turn string) []byte {
			return fmt.Appendf(nil, `[{"op": "replace", "path": "/metadata/labels/team", "value": "team-%s"}]`, turn)
		}}.run},
		{"apply CSR", "Server-side apply of the whole object, with another label.", change{of: csrs, contentType: applyType, suffix: applyQuery, body: labelled}.run},
		{"PUT CSR status", "Adds a status condition.", change{of: csrs, method: http.MethodPut, contentType: jsonType, suffix: "/status", body: condition("Seen")}.run},
		{"PUT CSR approval", "Approves the CSR.", change{of: csrs, method: http.MethodPut, contentType: jsonType, suffix: "/approval", body: condition("Approved")}.run},
		{"delete CSR", "Without a certificate.", load{count: 1000, prepare: having(newRequests(), 0), request: func(i int) request {
			return request{method: http.MethodDelete, path: newRequests().object(i)}
		}}.run},
	}}
	return f.publish(ctx, "make bench-csrs")
}

func label(_, turn string) []byte {
	return fmt.Appendf(nil, `{"metadata": {"labels": {"team": "team-%s"}}}`, turn)
}

func labelled(name, turn string) []byte {
	return bytes.Replace(requestBody(name, 1, turn), []byte(`"team": "bench"`), []byte(`"team": "team-`+turn+`"`), 1)
}

// condition says something of a request.
func condition(kind string) func(name, turn string) []byte {
	return func(name, turn string) []byte {
		object := bytes.TrimSuffix(requestBody(name, 1, turn), []byte("}"))
		return fmt.Appendf(object, `, "status": {"conditions": [{"type": %q, "status": "True", "reason": "Bench", "message": "turn %s"}]}}`, kind, turn)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"testing"
)

// firstEvent opens a watch, and returns the type of its first event. It reads no more of a large one.
func (p *process) firstEvent(t *testing.T, query, accept string) (eventType string, stop func() error) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.config.Host+reportsPath+"?watch=true"+query, nil)
	noError(t, err)
	request.Header.Set("Accept", accept)
	response, err := p.client.Do(request) //nolint:bodyclose // the caller closes it
	noError(t, err)
	decoder := json.NewDecoder(response.Body)
	var token json.Token
	for range 3 { // {"type": "ADDED"
		token, err = decoder.Token()
		noError(t, err)
	}
	eventType, _ = token.(string)
	return eventType, response.Body.Close
}

func TestSlowWatchersStayWithinTheMemoryBudget(t *testing.T) {
	t.Parallel()
	const (
		objects  = "application/json"
		metadata = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
	)
	db := startPostgres(t)
	server := startProcess(t, os.Args[0], db, "--controllers=")
	db.seed(t, "default", "large", 1, maxContent)
	var stops []func() error
	open := func(n int, query, accept string) (served int) {
		for range n {
			eventType, stop := server.firstEvent(t, query, accept)
			stops = append(stops, stop)
			if eventType != "ERROR" {
				served++
			}
		}
		return served
	}
	closeAll := func() {
		for _, stop := range stops {
			noError(t, stop())
		}
		pollUntil(t, "the watches have ended", func() bool {
			metrics := server.send(t, http.MethodGet, "/metrics", "")
			return strings.Contains(metrics, `resource="reports",scope="namespace",subresource="",verb="WATCH",version="v1"} 0`)
		})
	}

	checkEqual(t, "served watches of metadata", 8, open(8, "", metadata))
	closeAll()
	// Those with a resourceVersion get the object as a change, and the others as an initial event.
	server.expect(t, http.MethodPatch, reportsPath+"/large1", `{"metadata":{"labels":{"a":"b"}}}`, "200 ")
	for _, query := range []string{"", "&resourceVersion=2"} {
		if served := open(8, query, objects); served < 2 || served > 5 {
			t.Errorf("?watch%s: %d watches hold an object of 10 MB, with 100 MiB for one user", query, served)
		}
		closeAll()
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

const (
	rowCreateFlunder = "Create"
	rowApplyFlunder  = "Apply"
	rowGet           = "Get"
	rowDelete        = "Delete"
	rowListNewer     = "List of 1,200, " + newerWardle
	rowListOlder     = "List of 1,200, " + olderWardle

	listedFlunders   = 1200
	flundersPerRound = 1000
)

// flunderRows returns the rows in the order of a round. The lists follow the deletions, so they have only the listed Flunders.
func flunderRows() []string {
	return []string{rowCreateFlunder, rowApplyFlunder, rowGet, rowDelete, rowListNewer, rowListOlder}
}

func (s *wardleServer) path(version string) string {
	return "/apis/" + s.group + "/" + version + "/namespaces/default/flunders"
}

func (s *wardleServer) flunders(prefix string) collection {
	return collection{s.path(newerWardle), prefix, func(name string, _ int, turn string) []byte {
		return fmt.Appendf(nil, `{"apiVersion": "%[1]s/%[2]s", "kind": "Flunder", "metadata": {"name": %[3]q, "labels": {"app": %[3]q, "team": "bench"}},
			"spec": {"referenceType": "Flunder", "flunderReference": "%[3]s-%[4]s"}}`, s.group, newerWardle, name, turn)
	}}
}

func (s *wardleServer) lists(version string) []request {
	return slices.Repeat([]request{{method: http.MethodGet, path: s.path(version)}}, latencyRequests+4*listRequests)
}

// newRequests returns the requests of each row. They take count new Flunders from creation to deletion.
func (s *wardleServer) newRequests(count int) map[string][]request {
	s.turns++
	flunders := s.flunders(fmt.Sprint("round", s.turns))
	requests := map[string][]request{rowListNewer: s.lists(newerWardle), rowListOlder: s.lists(olderWardle)}
	add := func(row string, r request) { requests[row] = append(requests[row], r) }
	for i := range latencyRequests + count {
		path := flunders.object(i)
		add(rowCreateFlunder, flunders.create(i))
		add(rowApplyFlunder, request{method: http.MethodPatch, path: path + applyQuery, contentType: applyType, body: flunders.body(flunders.name(i), i, "1")})
		add(rowGet, request{method: http.MethodGet, path: path})
		add(rowDelete, request{method: http.MethodDelete, path: path})
	}
	return requests
}

func (s *wardleServer) send(ctx context.Context, requests map[string][]request) error {
	for _, row := range flunderRows() {
		if err := s.meter.send(ctx, row, requests[row]); err != nil {
			return err
		}
	}
	return nil
}

func (s *wardleServer) runRound(ctx context.Context) error {
	if err := s.send(ctx, s.newRequests(flundersPerRound)); err != nil {
		return err
	}
	memory, err := anonymousMemory(s.replicas)
	s.memory = append(s.memory, memory)
	return err
}

// warmUp creates the listed Flunders, and sends each kind of request.
func (s *wardleServer) warmUp(ctx context.Context) error {
	listed := s.flunders("listed")
	creates := make([]request, listedFlunders)
	for i := range creates {
		creates[i] = listed.create(i)
	}
	if err := s.user.closedLoop(ctx, concurrentClients, creates); err != nil {
		return err
	}
	defer clear(s.samples)
	return errors.Join(s.send(ctx, s.newRequests(concurrentClients)), s.checkRules(ctx))
}

// checkRules fails if a server skips the validation or the conversion that the other does.
func (s *wardleServer) checkRules(ctx context.Context) error {
	invalid := s.flunders("invalid").create(0)
	invalid.body = bytes.Replace(invalid.body, []byte("flunderReference"), []byte("fischerReference"), 1)
	if err := s.user.do(ctx, invalid); err == nil || !strings.Contains(err.Error(), "422 Unprocessable Entity") {
		return errors.Join(err, errors.New("a reference of the wrong type did not get status 422"))
	}
	body, err := s.user.read(ctx, s.lists(olderWardle)[0])
	if err != nil {
		return err
	}
	var list struct {
		Items []struct{ Spec struct{ Reference string } }
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return err
	}
	if len(list.Items) != listedFlunders || list.Items[0].Spec.Reference != "listed-00000-0" {
		return fmt.Errorf("the list in %s does not have %d converted Flunders: %.500s", olderWardle, listedFlunders, body)
	}
	return nil
}

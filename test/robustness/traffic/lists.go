// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package traffic

import (
	"context"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

func (c *client) lister() step {
	listed := map[metav1.ResourceVersionMatch]func(){
		"":                                      c.require("consistent lists", 2),
		metav1.ResourceVersionMatchExact:        c.require("exact lists", 1),
		metav1.ResourceVersionMatchNotOlderThan: c.require("stale lists", 1),
	}
	nextMatch := cycle("", metav1.ResourceVersionMatchExact, metav1.ResourceVersionMatchNotOlderThan)
	// These are offsets from the latest revision. Include 0, because on a slow machine older revisions may be compacted.
	nextAge := cycle[int64](0, 3, 20)
	return func(ctx context.Context) error {
		match := nextMatch()
		query := history.List{Resource: history.DaemonSets, Consistent: match == "", Exact: match == metav1.ResourceVersionMatchExact}
		limit := c.random.IntN(daemonSetNames)
		// The other resources grow throughout the run, so they are listed rarely and in larger pages.
		if c.random.IntN(8) == 0 {
			query.Resource, limit = c.resources[c.random.IntN(len(c.resources))], 50*limit
		}
		if query.Exact || (!query.Consistent && c.random.IntN(2) == 0) {
			query.MinRevision = max(1, c.Revision()-nextAge())
		}
		list, err := c.list(ctx, query, limit)
		if err != nil {
			return err
		}
		c.record(func(h *history.History) { h.Lists = append(h.Lists, list) })
		listed[match]()
		return nil
	}
}

// list sends the list request that the history.List describes, and fills in the results. A limit of 0 disables pagination.
func (c *client) list(ctx context.Context, list history.List, limit int) (history.List, error) {
	list.Client, list.Call = c.id, c.now()
	for token := ""; ; {
		request := c.rest.Get().AbsPath(c.path(list.Resource)).Param("limit", fmt.Sprint(limit))
		switch {
		case token != "":
			request.Param("continue", token)
		case list.Exact:
			request.Param("resourceVersion", fmt.Sprint(list.MinRevision)).Param("resourceVersionMatch", "Exact")
		case !list.Consistent:
			request.Param("resourceVersion", fmt.Sprint(list.MinRevision)).Param("resourceVersionMatch", "NotOlderThan")
		}
		body, err := send(ctx, request)
		if err != nil {
			return list, err
		}
		var page struct {
			Metadata metav1.ListMeta
			Items    []json.RawMessage
		}
		c.must(json.Unmarshal(body, &page))
		if token == "" {
			list.Revision, list.Return = c.parseRevision(page.Metadata.ResourceVersion), c.now()
		}
		for _, item := range page.Items {
			list.Items = append(list.Items, c.decode(list.Resource, item))
		}
		if token = page.Metadata.Continue; token == "" {
			return list, nil
		}
	}
}

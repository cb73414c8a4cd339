// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"net/http"
	"regexp"
	"slices"
)

// shortTimeout matches the parameter with which scenarios end a watch.
var shortTimeout = regexp.MustCompile(`\btimeoutSeconds=1\b`)

// sendAwaitingEvents sends a request. A busy server can reach a watch's short timeout before it has sent the events, so a watch
// with fewer events than in the recording is repeated with a longer one. A watch only reads, so it can be repeated.
func (p *player) sendAwaitingEvents(exchange string, r *preparedRequest) Response {
	response := p.target.send(p.ctx, r)
	if r.method != http.MethodGet || response.Code != http.StatusOK || !shortTimeout.MatchString(r.path) {
		return response
	}
	if !slices.ContainsFunc(p.recorded, func(e Exchange) bool {
		return e.Name == exchange && len(e.Response.Documents) > len(response.Documents)
	}) {
		return response
	}
	longer := *r
	longer.path = shortTimeout.ReplaceAllString(r.path, "timeoutSeconds=15")
	return p.target.send(p.ctx, &longer)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"net/http"
	"net/url"
	"strings"
)

// sendInOrder sends a request. Before a patch, it waits until the watch cache has the scenario's last update of that path. A server
// first applies a patch to the cached object, and returns the warnings of that attempt even if the object was stale.
func (p *player) sendInOrder(r *preparedRequest) Response {
	path, _, _ := strings.Cut(r.path, "?")
	if version := p.updated[path]; version != "" && r.method == http.MethodPatch {
		p.target.sendJSON(p.ctx, http.MethodGet, path+"?resourceVersion="+url.QueryEscape(version), nil)
	}
	response := p.target.send(p.ctx, r)
	if (r.method == http.MethodPatch || r.method == http.MethodPut) && response.Code == http.StatusOK && len(response.Documents) > 0 {
		p.updated[path] = response.Documents[0].At("metadata", "resourceVersion").orEmpty()
	}
	return response
}

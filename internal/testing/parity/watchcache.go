// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"net/http"
	"net/url"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	genericapirequest "k8s.io/apiserver/pkg/endpoints/request"
)

// awaitCache waits until the server's watch cache has the scenario's earlier writes, if the response to r can depend on that cache.
// It ignores failures, because many requests are invalid on purpose.
func (p *player) awaitCache(r *preparedRequest) {
	// Corrupt data stops the cache, so it would never reach the current version.
	mayBeCorrupt := p.scenario.Alone && p.scenario.NeedsEtcd()
	collection, name, query := r.resource()
	switch {
	case collection == "":
	case r.method == http.MethodGet && query.Get("resourceVersion") != "" && !mayBeCorrupt:
		// Such a read returns whatever the cache has. A deletion or a write to etcd reports no version, so a list provides one.
		none := collection + "?fieldSelector=metadata.name%3Dnone"
		current := p.target.sendJSON(p.ctx, http.MethodGet, none, nil)
		if version := current.resourceVersion(); version != "" {
			p.target.sendJSON(p.ctx, http.MethodGet, none+"&resourceVersionMatch=NotOlderThan&resourceVersion="+url.QueryEscape(version), nil)
		}
	case (r.method == http.MethodPut || r.method == http.MethodPatch) && name != "" && p.written[collection] != "":
		// A server first updates the cached object, and returns the warnings of that attempt even if the object was stale.
		p.target.sendJSON(p.ctx, http.MethodGet, collection+"/none?resourceVersion="+url.QueryEscape(p.written[collection]), nil)
		delete(p.written, collection)
	}
}

// recordWrite keeps the resource version of a write for awaitCache.
func (p *player) recordWrite(r *preparedRequest, response Response) {
	if !slices.Contains([]string{http.MethodPost, http.MethodPut, http.MethodPatch}, r.method) {
		return
	}
	if version := response.resourceVersion(); version != "" {
		collection, _, _ := r.resource()
		p.written[collection] = version
	}
}

// resource returns the path of the request's collection, which is empty if the request is not for a resource.
func (r *preparedRequest) resource() (collection, name string, query url.Values) {
	address, err := url.Parse(r.path)
	if err != nil {
		return "", "", nil
	}
	parser := genericapirequest.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}
	// The parser would log the invalid parameters of some scenarios, so it gets only the path.
	info, err := parser.NewRequestInfo(&http.Request{Method: r.method, URL: &url.URL{Path: address.Path}})
	if err != nil || info.Resource == "" {
		return "", "", nil
	}
	collection = path.Join("/", info.APIPrefix, info.APIGroup, info.APIVersion)
	if info.Namespace != "" && info.Resource != "namespaces" {
		collection = path.Join(collection, "namespaces", info.Namespace)
	}
	return path.Join(collection, info.Resource), info.Name, address.Query()
}

// resourceVersion returns the version of the object or list in a successful response, or "".
func (r *Response) resourceVersion() string {
	if r.Code >= http.StatusMultipleChoices || len(r.Documents) == 0 {
		return ""
	}
	return r.Documents[0].At("metadata", "resourceVersion").orEmpty()
}

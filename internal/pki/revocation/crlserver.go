// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"errors"
	"net"
	"net/http"
	"time"

	"golang.org/x/net/netutil"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// The listener is unauthenticated, so these limits keep its clients from exhausting the API server's resources.
const (
	maxCRLConnections = 256
	crlReadTimeout    = 5 * time.Second
	crlWriteTimeout   = 30 * time.Second
	maxCRLHeaderBytes = 8 << 10
)

// Listener serves the CRL of each CA key as /<key ID>.crl. It uses plain HTTP, which clients expect of a CRL
// distribution point. This is safe because a CRL is public and signed.
func (c *CRLs) Listener(listener net.Listener) serving.Listener {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{file}", c.serveFile)
	server := &http.Server{Handler: mux, ReadTimeout: crlReadTimeout, WriteTimeout: crlWriteTimeout, MaxHeaderBytes: maxCRLHeaderBytes}
	return serving.Listener{Name: "crl", Listener: netutil.LimitListener(listener, maxCRLConnections), Server: server, Check: c.Mirror.Check}
}

func (c *CRLs) serveFile(w http.ResponseWriter, r *http.Request) {
	for _, authority := range c.Catalog.All() {
		for _, key := range authority.Ring.Keys {
			if r.PathValue("file") != key.ID()+".crl" {
				continue
			}
			if authority.CheckCRL() != nil { // omit the cause, because the client is anonymous
				http.Error(w, "the CRL is suspended", http.StatusServiceUnavailable)
				return
			}
			switch crl, err := c.get(r.Context(), key); {
			case errors.Is(err, keyring.ErrNoCRLSign):
				http.Error(w, err.Error(), http.StatusNotFound)
			case errors.Is(err, errNotCurrent): // omit the cause, which would reveal etcd's address to an anonymous client
				http.Error(w, errNotCurrent.Error()+" until its revocations are current", http.StatusServiceUnavailable)
			case err != nil:
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
			default:
				w.Header().Set("Cache-Control", "no-cache")
				serveCRL(w, r, "application/pkix-crl", crl.version, crl.der)
			}
			return
		}
	}
	http.NotFound(w, r)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcdrole

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
)

// http2Method is the method of the HTTP/2 connection preface, which an HTTP/1 server passes to its handler. Only gRPC
// clients send it.
const http2Method = "PRI"

// forward connects the sender of that preface to the owner of the database, until either side closes.
func (o *owner) forward(ctx context.Context, w http.ResponseWriter) {
	client, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // the client is gone
	}
	defer client.Close()
	database, err := o.dial(ctx)
	if err != nil {
		fmt.Fprintln(os.Stderr, "error: connecting a client to etcd:", err)
		return
	}
	defer database.Close()
	go func() {
		defer database.Close()
		_, _ = io.WriteString(database, http2Method+" * HTTP/2.0\r\n\r\n") // the part that the HTTP server has consumed
		_, _ = io.Copy(database, buffered.Reader)
	}()
	_, _ = io.Copy(client, database)
}

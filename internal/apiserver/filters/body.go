// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"bytes"
	"io"
	"net/http"
)

// PeekBody returns the body of r, and replaces r.Body with a reader of the same content. It returns nil if the body cannot be
// read or is longer than a positive maxBytes, which the handler then reports.
func PeekBody(r *http.Request, maxBytes int64) []byte {
	limited := io.Reader(r.Body)
	if maxBytes > 0 {
		limited = io.LimitReader(r.Body, maxBytes+1)
	}
	body, err := io.ReadAll(limited)
	rest := io.Reader(r.Body)
	if err != nil {
		rest = failingReader{err}
	}
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(body), rest), r.Body}
	if err != nil || (maxBytes > 0 && int64(len(body)) > maxBytes) {
		return nil
	}
	return body
}

type failingReader struct{ err error }

func (r failingReader) Read([]byte) (int, error) { return 0, r.err }

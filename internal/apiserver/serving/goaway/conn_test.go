// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package goaway

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/http2"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestIdleConnectionIsClosed(t *testing.T) {
	t.Parallel()
	serving := servingConfig(t)
	synctest.Test(t, func(t *testing.T) {
		s := &Server{server: &http.Server{IdleTimeout: time.Minute}, open: map[*goawayConn]struct{}{}}
		server, client := tlsPipe(serving)
		var serving sync.WaitGroup
		defer serving.Wait()
		defer func() { _ = client.Close() }()
		serving.Go(func() {
			if err := server.HandshakeContext(t.Context()); err != nil {
				t.Error(err)
				return
			}
			s.serveHTTP2(server, http.NotFoundHandler())
		})
		began := time.Now()
		serving.Go(func() {
			if err := WritePreface(client, http2.NewFramer(client, nil)); err != nil {
				t.Error(err)
			}
		})
		if _, err := io.Copy(io.Discard, client); err != nil {
			t.Error(err)
		}
		if lasted := time.Since(began); lasted < s.server.IdleTimeout {
			t.Errorf("the connection was closed after only %s", lasted)
		}
	})
}

func TestGoAwayWaitsForTheEndOfHeaders(t *testing.T) {
	t.Parallel()
	server, client := tlsPipe(servingConfig(t))
	var writing sync.WaitGroup
	defer writing.Wait()
	defer func() { _ = client.Close() }()
	writing.Go(func() {
		defer func() { _ = server.Close() }()
		c := &goawayConn{Conn: server}
		framer := http2.NewFramer(c, nil)
		err := errors.Join(framer.WriteSettings(), framer.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: []byte("a")}))
		c.goAway()
		if err := errors.Join(err, framer.WriteContinuation(1, true, []byte("b")), framer.WriteData(1, true, nil)); err != nil {
			t.Error(err)
		}
	})
	var got []string
	framer := http2.NewFramer(nil, client)
	for {
		frame, err := framer.ReadFrame()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		got = append(got, frame.Header().Type.String())
	}
	if diff := cmp.Diff([]string{"SETTINGS", "HEADERS", "CONTINUATION", "GOAWAY", "DATA"}, got); diff != "" {
		t.Errorf("frames (-want +got):\n%s", diff)
	}
}

func servingConfig(t *testing.T) *tls.Config {
	t.Helper()
	now := time.Now()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "ca", NotBefore: now, NotAfter: now.Add(time.Hour)})
	require.NoError(t, err)
	serving, err := ca.IssueServing(servercerts.CertificateConfig{Name: "server", NotBefore: now, NotAfter: now.Add(time.Hour)})
	require.NoError(t, err)
	certificate, err := tls.X509KeyPair(serving.CertPEM, serving.KeyPEM)
	require.NoError(t, err)
	return &tls.Config{Certificates: []tls.Certificate{certificate}, MinVersion: tls.VersionTLS12}
}

func tlsPipe(serving *tls.Config) (server, client *tls.Conn) {
	ours, theirs := net.Pipe()
	// Skipping certificate verification is safe, because the test sends no credentials.
	return tls.Server(ours, serving), tls.Client(theirs, &tls.Config{InsecureSkipVerify: true})
}

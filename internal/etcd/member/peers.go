// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package member

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
)

// emptyHeader marks the response of a member that has no data. Its value is the member's name: the members share a certificate,
// and a stale DNS record can lead to the wrong pod.
const emptyHeader = "Pinnace-Empty-Member"

// peers exchanges states with the other members. It uses the peer port, which etcd serves even without a quorum.
type peers struct {
	config               Config
	clientTLS, serverTLS *tls.Config
	// stop is set while this member announces that it has no data.
	stop func()
}

func newPeers(c Config) (*peers, error) {
	clientTLS, err := c.TLS.ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("loading the certificates: %w", err)
	}
	serverTLS, err := c.TLS.ServerConfig()
	if err != nil {
		return nil, fmt.Errorf("loading the certificates: %w", err)
	}
	return &peers{config: c, clientTLS: clientTLS, serverTLS: serverTLS}, nil
}

// announceEmpty serves the peer port until stopAnnouncing is called.
func (p *peers) announceEmpty() error {
	if p.stop != nil {
		return nil
	}
	listener, err := net.Listen("tcp", p.config.ListenPeerURL.Host)
	if err != nil {
		return err
	}
	server := &http.Server{
		// etcd's Raft messages arrive here too. It treats 503 as temporary, whereas 403 or 410 would make it exit.
		Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(emptyHeader, p.config.Name)
			w.WriteHeader(http.StatusServiceUnavailable)
		}),
		ReadHeaderTimeout: requestTimeout,
		ErrorLog:          log.New(io.Discard, "", 0),
	}
	go func() { _ = server.Serve(tls.NewListener(listener, p.serverTLS)) }()
	p.stop = func() { _, _ = server.Close(), listener.Close() }
	return nil
}

func (p *peers) stopAnnouncing() {
	if p.stop != nil {
		p.stop()
		p.stop = nil
	}
}

// survey is the state of the other members, in the order of their names.
type survey struct {
	empty       []string
	running     []runningPeer
	unreachable []string // "name: cause"
}

func (s survey) failures() string { return strings.Join(s.unreachable, "; ") }

// runningPeer is a running etcd. Its list of members can be out of date.
type runningPeer struct {
	name    string
	members []membership.Member
}

func (r runningPeer) member(id types.ID) (membership.Member, bool) {
	for _, m := range r.members {
		if m.ID == id {
			return m, true
		}
	}
	return membership.Member{}, false
}

func (p *peers) probe(ctx context.Context) survey {
	var out survey
	for _, name := range slices.Sorted(maps.Keys(p.config.Members)) {
		if name == p.config.Name {
			continue
		}
		members, err := p.membersOf(ctx, name)
		if netErr, ok := errors.AsType[*net.OpError](err); ok {
			err = netErr.Err // without the port numbers, which would make each failure look new
		}
		switch {
		case errors.Is(err, errEmpty):
			out.empty = append(out.empty, name)
		case err != nil:
			out.unreachable = append(out.unreachable, fmt.Sprintf("%s: %v", name, err))
		default:
			out.running = append(out.running, runningPeer{name, members})
		}
	}
	return out
}

var errEmpty = errors.New("the member has no data")

func (p *peers) membersOf(ctx context.Context, name string) ([]membership.Member, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.config.Members[name][0].JoinPath("members").String(), nil)
	if err != nil {
		return nil, err
	}
	client := http.Client{Timeout: requestTimeout, Transport: &http.Transport{TLSClientConfig: p.clientTLS, DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	switch empty := response.Header.Get(emptyHeader); {
	case empty == name:
		return nil, errEmpty
	case empty != "":
		return nil, fmt.Errorf("its address leads to %q", empty)
	case response.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("status %d", response.StatusCode)
	}
	var members []membership.Member
	err = json.NewDecoder(response.Body).Decode(&members)
	return members, err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"net"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type fakeMember struct {
	pb.UnimplementedKVServer
	pb.UnimplementedMaintenanceServer
	version string
}

func (fakeMember) Range(context.Context, *pb.RangeRequest) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{}, nil
}

func (m fakeMember) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Version: m.version}, nil
}

func TestExternalWarnsAboutOldMembers(t *testing.T) {
	t.Parallel()
	tooOld := map[string]bool{"3.4.37": true, "3.5.12": true, "3.5.13": false, "3.6.0-rc.1": false, "3.10.0": false, "custom": false}
	var config ExternalConfig
	for version := range tooOld {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		member := grpc.NewServer()
		pb.RegisterKVServer(member, fakeMember{version: version})
		pb.RegisterMaintenanceServer(member, fakeMember{version: version})
		go func() { _ = member.Serve(listener) }()
		t.Cleanup(member.Stop)
		config.Endpoints = append(config.Endpoints, listener.Addr().String())
	}
	ctx, log := captureLogs(t, 0)
	x, err := Connect(ctx, config)
	require.NoError(t, err)
	defer closeBackend(t, x)
	x.waiting.Wait()
	for version, want := range tooOld {
		if got := strings.Contains(log.Errors(), ` version="`+version+`" minimumVersion="3.5.13"`); got != want {
			t.Errorf("warned about %s: %t, want %t:\n%s", version, got, want, log)
		}
	}
}

func TestOldEtcdCannotShowProgress(t *testing.T) {
	t.Parallel()
	if err := (&External{version: "3.5.12"}).CheckProgress(t.Context()); err == nil || !strings.Contains(err.Error(), "3.5.13 or later") {
		t.Errorf("got %v, want an error that names the minimum version", err)
	}
}

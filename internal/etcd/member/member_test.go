// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package member

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// pod runs Prepare and then etcd, as a pod of the StatefulSet does.
type pod struct {
	Config
	t         *testing.T
	clientURL url.URL
	stop      func()

	mu     sync.Mutex
	output strings.Builder
	etcd   *embed.Etcd
	// interruptAt is the start of a log message at which Prepare is canceled.
	interruptAt string
	cancel      context.CancelFunc
}

func newPods(t *testing.T) []*pod {
	t.Parallel()
	address := func() url.URL {
		port, err := kube.HoldPort()
		require.NoError(t, err)
		t.Cleanup(func() { _ = port.Close() })
		return url.URL{Scheme: "https", Host: fmt.Sprint("127.0.0.1:", port.Number)}
	}
	members, certificate := types.URLsMap{}, newCertificate(t)
	var pods []*pod
	for i := range 3 {
		p := &pod{t: t, clientURL: address(), stop: func() {}}
		p.Config = Config{
			Name: fmt.Sprint("etcd-", i), DataDir: filepath.Join(t.TempDir(), "data"), Members: members, ListenPeerURL: address(),
			TLS: certificate, Log: log.New(p, "", 0),
		}
		members[p.Name] = types.URLs{p.ListenPeerURL}
		pods = append(pods, p)
	}
	t.Cleanup(func() {
		for _, p := range pods {
			p.stop()
		}
	})
	return pods
}

func newCertificate(t *testing.T) transport.TLSInfo {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	write := func(kind string, der []byte) string {
		path := filepath.Join(t.TempDir(), "file.pem")
		require.NoError(t, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
		return path
	}
	file := write("CERTIFICATE", certificate)
	return transport.TLSInfo{CertFile: file, TrustedCAFile: file, KeyFile: write("PRIVATE KEY", key), ClientCertAuth: true}
}

func (p *pod) Write(line []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.t.Logf("%s %s: %s", time.Now().Format(time.TimeOnly), p.Name, line)
	if p.interruptAt != "" && strings.HasPrefix(string(line), p.interruptAt) {
		p.cancel()
	}
	return p.output.Write(line)
}

// etcdConfig has the settings of the StatefulSet, with shorter timeouts.
func (p *pod) etcdConfig() *embed.Config {
	c := embed.NewConfig()
	c.Name, c.Dir, c.LogLevel, c.UnsafeNoFsync = p.Name, p.DataDir, "panic", true
	c.TickMs, c.ElectionMs = 100, 500
	c.ListenPeerUrls, c.AdvertisePeerUrls, c.PeerTLSInfo = []url.URL{p.ListenPeerURL}, []url.URL{p.ListenPeerURL}, p.TLS
	c.ListenClientUrls, c.AdvertiseClientUrls, c.ClientTLSInfo = []url.URL{p.clientURL}, []url.URL{p.clientURL}, p.TLS
	c.ClusterState, c.InitialCluster, c.EnableGRPCGateway = embed.ClusterStateFlagExisting, c.InitialClusterFromName(p.Name), false
	return c
}

func (p *pod) start() { p.run(Prepare, p.etcdConfig()) }

// startStatic starts etcd with its static bootstrap and without Prepare, as earlier releases did.
func (p *pod) startStatic() {
	c := p.etcdConfig()
	c.ClusterState, c.InitialCluster = embed.ClusterStateFlagNew, p.Members.String()
	p.run(func(context.Context, Config) error { return nil }, c)
}

func (p *pod) run(prepare func(context.Context, Config) error, config *embed.Config) {
	ctx, cancel := context.WithCancel(p.t.Context())
	p.output.Reset()
	var running sync.WaitGroup
	running.Go(func() {
		if err := prepare(ctx, p.Config); err != nil {
			if ctx.Err() == nil {
				p.t.Errorf("preparing %s: %v", p.Name, err)
			}
			return
		}
		etcd, err := embed.StartEtcd(config)
		if err != nil {
			p.t.Errorf("starting %s: %v", p.Name, err)
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.etcd = etcd
	})
	p.stop = func() {
		cancel()
		running.Wait()
		if p.etcd != nil {
			p.etcd.Server.HardStop()
			p.etcd.Close()
			p.etcd = nil
		}
	}
}

// interrupt runs Prepare until it logs a message.
func (p *pod) interrupt(message string) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), require.Timeout)
	defer cancel()
	p.interruptAt, p.cancel = message, cancel
	if err := Prepare(ctx, p.Config); err == nil || !errors.Is(ctx.Err(), context.Canceled) {
		p.t.Fatalf("Prepare returned %v without being interrupted at %q", err, message)
	}
	p.interruptAt = ""
}

func (p *pod) loseVolume() {
	p.stop()
	require.NoError(p.t, os.RemoveAll(p.DataDir))
}

// awaitLog waits for a message, and checks that etcd has not started.
func (p *pod) awaitLog(message string) {
	p.t.Helper()
	require.Until(p.t, fmt.Sprintf("%s to log %q", p.Name, message), func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.etcd != nil {
			p.t.Fatalf("%s started instead of logging %q", p.Name, message)
		}
		return strings.Contains(p.output.String(), message)
	})
}

// do repeats a request to this member until it succeeds.
func (p *pod) do(request func(context.Context, *clientv3.Client) error) {
	p.t.Helper()
	require.Eventually(p.t, func() error {
		p.mu.Lock()
		etcd := p.etcd
		p.mu.Unlock()
		if etcd == nil {
			return fmt.Errorf("%s is not running", p.Name)
		}
		ctx, cancel := context.WithTimeout(p.t.Context(), time.Second)
		defer cancel()
		client := v3client.New(etcd.Server)
		defer client.Close()
		return request(ctx, client)
	})
}

func (p *pod) put(key string) (revision int64) {
	p.t.Helper()
	p.do(func(ctx context.Context, c *clientv3.Client) error {
		response, err := c.Put(ctx, key, "")
		if err == nil {
			revision = response.Header.Revision
		}
		return err
	})
	return revision
}

func (p *pod) id() types.ID { return p.etcd.Server.MemberID() }

// awaitHealthy waits until the pods are the voters of one cluster, and each has exactly the given keys.
func awaitHealthy(pods []*pod, keys string) {
	pods[0].t.Helper()
	for _, p := range pods {
		p.do(func(ctx context.Context, c *clientv3.Client) error {
			response, err := c.Get(ctx, "", clientv3.WithPrefix())
			if err != nil {
				return err
			}
			var got []string
			for _, kv := range response.Kvs {
				got = append(got, string(kv.Key))
			}
			if strings.Join(got, " ") != keys {
				p.t.Fatalf("%s has the keys %q, want %q", p.Name, got, keys)
			}
			list, err := c.MemberList(ctx)
			if err != nil {
				return err
			}
			for _, m := range list.Members {
				if m.IsLearner || len(m.ClientURLs) == 0 || len(list.Members) != len(pods) {
					return fmt.Errorf("%s has the members %v", p.Name, list.Members)
				}
			}
			return nil
		})
	}
}

func newStaticCluster(t *testing.T) []*pod {
	require.Long(t)
	pods := newPods(t)
	for _, p := range pods {
		p.startStatic()
	}
	pods[0].put("a")
	awaitHealthy(pods, "a")
	return pods
}

func TestNewCluster(t *testing.T) {
	require.Long(t)
	pods := newPods(t)
	pods[0].start()
	pods[2].start()
	pods[0].awaitLog("may have data: etcd-1: connect: connection refused\n")
	pods[2].awaitLog("may have data: etcd-1: connect: connection refused\n")
	pods[1].interrupt("Added learner")
	pods[2].awaitLog(pods[1].ListenPeerURL.String() + " joins first")
	pods[1].start()
	before := pods[0].put("a")
	awaitHealthy(pods, "a")

	for _, p := range pods {
		p.loseVolume()
	}
	for _, p := range pods {
		p.start()
	}
	if after := pods[0].put("b"); after <= before {
		t.Errorf("the revision went from %d to %d", before, after)
	}
}

func TestLeaderLosesVolume(t *testing.T) {
	pods := newStaticCluster(t)
	for pods[0].id() != pods[0].etcd.Server.Leader() {
		pods = append(pods[1:], pods[0])
	}
	lost, other := pods[0], pods[1]
	former := lost.id()
	lost.loseVolume()
	other.put("b")
	if etcd, err := embed.StartEtcd(lost.etcdConfig()); err == nil {
		etcd.Close()
		t.Fatal("etcd started without data")
	}

	other.stop()
	lost.start()
	lost.awaitLog("no quorum until another member returns: " + other.Name)
	other.start()
	awaitHealthy(pods, "a b")
	if lost.id() == former {
		t.Error("the member kept its ID")
	}
	other.stop()
	lost.put("c") // needs the new member's vote
}

func TestInterruptedJoin(t *testing.T) {
	pods := newStaticCluster(t)
	p := pods[2]
	p.loseVolume()
	for _, message := range []string{"Removed former member", "Added learner"} {
		p.interrupt(message)
		pods[0].put("a")
	}
	require.NoError(t, Prepare(t.Context(), p.Config))

	// Go back to just after the promotion, and make the quorum depend on the new member.
	staging := datadir.StagingDir(p.DataDir)
	require.NoError(t, os.Mkdir(staging, 0o700))
	require.NoError(t, os.Rename(etcddatadir.ToMemberDir(p.DataDir), etcddatadir.ToMemberDir(staging)))
	pods[0].put("a")
	pods[1].stop()
	p.start()
	p.put("b")
	pods[1].start()
	awaitHealthy(pods, "a b")
}

// A static bootstrap on an empty volume leaves a log, if it cannot ask the other members whether it has run before.
func TestLogOfStaticBootstrap(t *testing.T) {
	pods := newStaticCluster(t)
	p := pods[1]
	former := p.id()
	pods[0].stop()
	pods[2].stop()
	p.loseVolume()
	p.startStatic()
	p.do(func(context.Context, *clientv3.Client) error {
		if p.etcd.Server.AppliedIndex() < 3 {
			return errors.New("the initial members are not applied")
		}
		return nil
	})
	p.stop()
	for _, p := range pods {
		p.start()
	}
	awaitHealthy(pods, "a")
	if p.id() == former {
		t.Error("the member kept its ID")
	}
}

func TestTwoLostVolumes(t *testing.T) {
	pods := newStaticCluster(t)
	survivor, id := pods[2], pods[2].id().String()

	// A request has no effect while another member has data.
	survivor.stop()
	survivor.RecoverFrom = id
	survivor.start()
	awaitHealthy(pods, "a")
	survivor.stop()
	survivor.RecoverFrom = ""

	missed := pods[0].put("missed")
	for _, p := range pods[:2] {
		p.loseVolume()
	}
	for _, p := range pods[:2] {
		p.start()
	}
	pods[0].awaitLog("may have data: etcd-2: connect: connection refused\n")
	survivor.start()
	pods[0].awaitLog("only etcd-2 (member ID " + id + ") has data")
	pods[1].awaitLog("only etcd-2 (member ID " + id + ") has data")

	pods[1].stop()
	survivor.stop()
	survivor.RecoverFrom = id
	survivor.start()
	survivor.awaitLog("may have newer data: etcd-1")
	pods[1].start()
	awaitHealthy(pods, "a")
	survivor.do(func(ctx context.Context, c *clientv3.Client) error {
		if _, err := c.Get(ctx, "a", clientv3.WithRev(missed)); !errors.Is(err, rpctypes.ErrCompacted) {
			return fmt.Errorf("reading the revision of the lost write: got %w, want it to be compacted", err)
		}
		return nil
	})
	if survivor.id().String() == id {
		t.Error("the member kept its ID, so the request would apply again")
	}
}

func TestStaleAddressDoesNotCountAsEmpty(t *testing.T) {
	pods := newPods(t)
	pods[0].Members["etcd-2"] = pods[0].Members["etcd-1"]
	pods[0].start()
	pods[1].start()
	pods[0].awaitLog(`may have data: etcd-2: its address leads to "etcd-1"`)
}

func TestDamagedLogIsKept(t *testing.T) {
	p := newPods(t)[0]
	file := filepath.Join(etcddatadir.ToWALDir(p.DataDir), "0000000000000000-0000000000000000.wal")
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
	require.NoError(t, os.WriteFile(file, []byte("not a write-ahead log"), 0o600))
	require.NoError(t, Prepare(t.Context(), p.Config))
	p.awaitLog("Leaving the data to etcd")
	if !datadir.Exists(file) {
		t.Error("the log was removed")
	}
}

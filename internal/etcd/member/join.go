// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package member

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const pollInterval = 200 * time.Millisecond

// join replaces this member in the running cluster. The new member's data stays in the staging directory until it is a voter,
// because nothing would promote it after etcd has started.
func (c Config) join(ctx context.Context, p *peers, others survey) error {
	// An earlier attempt may have been interrupted after the promotion. The cluster may then need this member for its quorum.
	staged, _ := storedID(datadir.StagingDir(c.DataDir)) // unreadable data is replaced
	var endpoints []string
	for _, peer := range others.running {
		if m, ok := peer.member(staged); ok && !m.IsLearner {
			return c.finishJoin(staged)
		}
		for _, m := range peer.members {
			if m.Name == peer.name && !m.IsLearner {
				endpoints = append(endpoints, m.ClientURLs...)
			}
		}
	}
	if err := others.checkQuorum(); err != nil {
		return err
	}
	if len(endpoints) == 0 {
		return errors.New("no member serves clients yet")
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, TLS: p.clientTLS, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer client.Close()

	added, err := c.replaceWithLearner(ctx, client, staged, others.empty)
	if err != nil {
		return err
	}
	id := types.ID(added.Member.ID)
	c.Log.Printf("Added learner %s; copying the data", id)
	if err := awaitListed(ctx, p, id); err != nil {
		return err
	}
	p.stopAnnouncing()
	if err := c.runLearner(ctx, client, added); err != nil {
		return fmt.Errorf("joining as learner %s: %w", id, err)
	}
	return c.finishJoin(id)
}

func (c Config) finishJoin(id types.ID) error {
	if err := installStaged(c.DataDir); err != nil {
		return err
	}
	c.Log.Printf("Joined the cluster as voting member %s", id)
	return nil
}

// checkQuorum explains why the running members cannot have a quorum. Safety does not depend on it, because etcd changes its
// members only with a quorum.
func (s survey) checkQuorum() error {
	var voters, running int
	var survivor types.ID
	for _, m := range s.running[0].members {
		if m.IsLearner {
			continue
		}
		voters++
		if slices.ContainsFunc(s.running, func(peer runningPeer) bool { return peer.name == m.Name }) {
			running++
			survivor = m.ID
		}
	}
	switch {
	case running > voters/2:
		return nil
	case len(s.unreachable) > 0:
		return fmt.Errorf("the cluster has no quorum until another member returns: %s", s.failures())
	case len(s.running) == 1 && running == 1:
		return fmt.Errorf("only %s (member ID %s) has data, and it may lack the latest writes; to continue from it, see "+
			"docs/operations/etcd.md#two-lost-volumes", s.running[0].name, survivor)
	default:
		return errors.New("the running members have no quorum yet")
	}
}

// replaceWithLearner removes the member that has this peer URL, if there is one, and adds a learner.
func (c Config) replaceWithLearner(ctx context.Context, client *clientv3.Client, staged types.ID, empty []string) (*clientv3.MemberAddResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	list, err := client.MemberList(ctx) // linearizable, so it proves that the others have a quorum
	if err != nil {
		return nil, fmt.Errorf("cannot confirm a quorum at %s: %w", strings.Join(client.Endpoints(), ", "), err)
	}
	peerURLs := c.Members[c.Name].StringSlice()
	isSelf := func(m *etcdserverpb.Member) bool { return slices.Contains(m.PeerURLs, peerURLs[0]) }
	// Members join one at a time, by name. etcd rejects a second learner, but then tries to connect to it after each restart.
	for _, m := range list.Members {
		if m.IsLearner && !isSelf(m) {
			return nil, fmt.Errorf("%s joins first", strings.Join(m.PeerURLs, ", "))
		}
	}
	if i := slices.IndexFunc(list.Members, isSelf); i >= 0 {
		m := list.Members[i]
		if types.ID(m.ID) == staged && !m.IsLearner {
			return nil, errors.New("the promotion is not yet visible on the other members")
		}
		if _, err := client.MemberRemove(ctx, m.ID); err != nil {
			return nil, fmt.Errorf("removing former member %s: %w", types.ID(m.ID), err)
		}
		c.Log.Printf("Removed former member %s", types.ID(m.ID))
	} else if len(empty) > 0 && empty[0] < c.Name {
		return nil, fmt.Errorf("%s joins first", empty[0])
	}
	added, err := client.MemberAddAsLearner(ctx, peerURLs)
	switch {
	case errors.Is(err, rpctypes.ErrUnhealthy):
		return nil, errors.New("etcd adds a member only after the others have been connected for a few seconds")
	case err != nil:
		return nil, fmt.Errorf("adding a learner: %w", err)
	}
	return added, nil
}

// awaitListed waits until the running members know the learner. A starting etcd takes its ID from any one of their lists, and an
// outdated list would give it the former ID.
func awaitListed(ctx context.Context, p *peers, id types.ID) error {
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		running := p.probe(ctx).running
		outdated := slices.ContainsFunc(running, func(peer runningPeer) bool {
			_, listed := peer.member(id)
			return !listed
		})
		return len(running) > 0 && !outdated, nil
	})
	if err != nil {
		return fmt.Errorf("not every running member lists learner %s", id)
	}
	return nil
}

// runLearner runs etcd in the staging directory until it has caught up and is promoted. It serves no clients.
func (c Config) runLearner(ctx context.Context, client *clientv3.Client, added *clientv3.MemberAddResponse) error {
	config := embed.NewConfig()
	config.Name, config.Dir = c.Name, datadir.StagingDir(c.DataDir)
	config.ListenPeerUrls, config.AdvertisePeerUrls, config.PeerTLSInfo = []url.URL{c.ListenPeerURL}, c.Members[c.Name], c.TLS
	config.ListenClientUrls, config.AdvertiseClientUrls = nil, nil
	config.ClusterState, config.InitialCluster = embed.ClusterStateFlagExisting, c.initialCluster(added.Members, added.Member.ID)
	config.QuotaBackendBytes = -1 // a quota below that of the others would raise an alarm for the whole cluster
	config.LogLevel = "panic"
	if err := os.RemoveAll(config.Dir); err != nil {
		return err
	}
	etcd, err := embed.StartEtcd(config)
	if err != nil {
		return err
	}
	defer etcd.Close()
	for logged := time.Now(); ; {
		if !sleep.For(ctx, pollInterval) {
			return ctx.Err()
		}
		if promoted, err := tryPromote(ctx, client, etcd); promoted || err != nil {
			return err
		}
		if time.Since(logged) > logInterval {
			logged = time.Now()
			c.Log.Print("Waiting: the data is still being copied; if this lasts, check that the other members can connect to this one")
		}
	}
}

// tryPromote promotes the learner if it has caught up. It returns an error if it makes no sense to keep waiting.
func tryPromote(ctx context.Context, client *clientv3.Client, etcd *embed.Etcd) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	select {
	case <-etcd.Server.StopNotify():
		return false, errors.New("etcd has stopped")
	case <-etcd.Server.ReadyNotify():
		// etcd is ready once it has applied an entry that it proposed itself, and so all earlier ones.
		_, err := client.MemberPromote(ctx, uint64(etcd.Server.MemberID()))
		if errors.Is(err, rpctypes.ErrMemberLearnerNotReady) {
			return false, nil
		}
		return err == nil, err
	default:
		_, err := client.MemberList(ctx)
		return false, err
	}
}

// initialCluster formats members as etcd's --initial-cluster. Only this member's name matters, and others may not have one yet.
func (c Config) initialCluster(members []*etcdserverpb.Member, self uint64) string {
	var out []string
	for _, m := range members {
		name := types.ID(m.ID).String()
		if m.ID == self {
			name = c.Name
		}
		for _, peerURL := range m.PeerURLs {
			out = append(out, name+"="+peerURL)
		}
	}
	return strings.Join(out, ",")
}

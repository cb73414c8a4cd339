// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
)

const (
	// A nonce is valid in the period in which it was issued, and in the ones before and after. The earlier one allows for
	// the clocks of other replicas.
	noncePeriod = 15 * time.Minute
	// A nonce consists of its period, random bytes and a MAC.
	periodBytes  = 4
	contentBytes = 20
	nonceBytes   = 36
)

// nonces issues nonces without storing them. It stores only those that a known client has used.
type nonces struct {
	// etcd is nil if there is only one replica. The key is then random, because a restart forgets the used nonces.
	etcd   func() clientv3.KV
	prefix string
	key    func() []byte

	mu   sync.Mutex
	used map[uint32]sets.Set[string]
}

func newNonces(etcd func() clientv3.KV, prefix string, sharingKey func() []byte) *nonces {
	random := []byte(rand.Text())
	return &nonces{etcd: etcd, prefix: prefix, used: map[uint32]sets.Set[string]{}, key: func() []byte {
		if key, err := acmecred.Derive(sharingKey(), "nonce"); err == nil && etcd != nil {
			return key
		}
		return random
	}}
}

func currentPeriod() uint32 { return uint32(time.Now().Unix() / int64(noncePeriod.Seconds())) }

func (n *nonces) seal(content []byte) string {
	mac := hmac.New(sha256.New, n.key())
	mac.Write(content)
	return base64.RawURLEncoding.EncodeToString(mac.Sum(content[:contentBytes:contentBytes])[:nonceBytes])
}

func (n *nonces) issue() string {
	content := make([]byte, contentBytes)
	binary.BigEndian.PutUint32(content, currentPeriod())
	_, _ = rand.Read(content[periodBytes:]) // never fails
	return n.seal(content)
}

// check fails unless a replica has issued the nonce recently.
func (n *nonces) check(nonce string) error {
	_, err := n.periodOf(nonce)
	return err
}

func (n *nonces) periodOf(nonce string) (uint32, error) {
	raw, err := base64.RawURLEncoding.DecodeString(nonce)
	// Comparing the text leaves only one spelling of each nonce.
	if err != nil || len(raw) != nonceBytes || !hmac.Equal([]byte(nonce), []byte(n.seal(raw[:contentBytes]))) {
		return 0, badRequest(badNonce, "the nonce is not from this server")
	}
	period, now := binary.BigEndian.Uint32(raw), currentPeriod()
	if period+1 < now || period > now+1 {
		return 0, badRequest(badNonce, "the nonce has expired")
	}
	return period, nil
}

// use fails if any replica has seen the nonce before.
func (n *nonces) use(ctx context.Context, nonce string) error {
	period, err := n.periodOf(nonce)
	if err != nil {
		return err
	}
	var isNew bool
	if n.etcd == nil {
		isNew = n.remember(period, nonce)
	} else {
		key := n.keyOf(period) + nonce
		isUnused := clientv3.Compare(clientv3.CreateRevision(key), "=", 0)
		response, err := n.etcd().Txn(ctx).If(isUnused).Then(clientv3.OpPut(key, "")).Commit()
		if err != nil {
			return fmt.Errorf("recording a nonce: %w", err)
		}
		isNew = response.Succeeded
	}
	if !isNew {
		return badRequest(badNonce, "the nonce was already used")
	}
	return nil
}

func (n *nonces) remember(period uint32, nonce string) (isNew bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.used[period] == nil {
		n.used[period] = sets.New[string]()
	}
	isNew = !n.used[period].Has(nonce)
	n.used[period].Insert(nonce)
	return isNew
}

func (n *nonces) keyOf(period uint32) string { return fmt.Sprintf("%s%010d/", n.prefix, period) }

// forgetExpired keeps one more period than is valid, for a replica whose clock is behind.
func (n *nonces) forgetExpired(ctx context.Context) error {
	oldest := currentPeriod() - 2
	if n.etcd != nil {
		_, err := n.etcd().Delete(ctx, n.prefix, clientv3.WithRange(n.keyOf(oldest)))
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for period := range n.used {
		if period < oldest {
			delete(n.used, period)
		}
	}
	return nil
}

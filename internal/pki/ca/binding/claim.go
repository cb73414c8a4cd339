// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package binding

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// ClaimName is the name of the claim in the pki directory, and in the data of its Secret.
const ClaimName = "database.json"

// Claim is stored beside the CA keys. The zero value means that there is none.
type Claim struct {
	// Database is the ID of the database to which the keys belong.
	Database string `json:"database,omitempty"`
	// LastRestore is that of the database, and tells it from a copy that was left behind by a restore or a move.
	LastRestore int64 `json:"lastRestore,omitempty"`
	// Authorities has the sorted names of the CAs, so that a missing key is noticed although the database does not know it.
	Authorities []string `json:"authorities,omitempty"`
	// Accept lasts until a server has applied it.
	Accept Losses `json:"accept,omitzero"`
}

// Equal reports whether two claims are the same.
func (c Claim) Equal(other Claim) bool {
	return c.Database == other.Database && c.LastRestore == other.LastRestore && c.Accept == other.Accept &&
		slices.Equal(c.Authorities, other.Authorities)
}

// Losses are what an administrator can accept.
type Losses struct {
	Database bool `json:"database,omitempty"`
	Keys     bool `json:"keys,omitempty"`
}

// ClaimStore holds a Claim.
type ClaimStore interface {
	Load(ctx context.Context) (Claim, error)
	// Swap stores next. It may return keyring.ErrConflict if the stored claim is neither previous nor next.
	Swap(ctx context.Context, previous, next Claim) error
}

// ParseClaim decodes a stored claim. A damaged one names a database that does not exist, so that it has the same ways out as a loss.
func ParseClaim(content []byte) (claim Claim) {
	if json.Unmarshal(content, &claim) != nil || claim.Equal(Claim{}) {
		return Claim{Database: "unreadable"}
	}
	return claim
}

// Accept makes the next server that checks its keys accept the losses, once.
func Accept(ctx context.Context, store ClaimStore, losses Losses) error {
	for {
		previous, err := store.Load(ctx)
		if err != nil {
			return err
		}
		next := previous
		next.Accept = Losses{Database: previous.Accept.Database || losses.Database, Keys: previous.Accept.Keys || losses.Keys}
		if err := store.Swap(ctx, previous, next); !errors.Is(err, keyring.ErrConflict) {
			return err
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"context"
	"crypto/x509"
	"slices"
)

// TellExpiry logs each CA that cannot sign or is about to expire.
//
// Deprecated: Use LogExpiry.
func (s *Signers) TellExpiry(ctx context.Context) { s.LogExpiry(ctx) }

func (o Options) clientCAs() []*x509.Certificate {
	var all []*x509.Certificate
	for _, get := range []func() []*x509.Certificate{o.ClientCAs, o.Believed} {
		if get != nil {
			all = slices.Concat(all, get())
		}
	}
	return all
}

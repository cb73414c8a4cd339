// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// handshakeTimeout is short, because a firewall may drop the user's packets to an address that is meant for machines.
const handshakeTimeout = 5 * time.Second

var errEndsTLS = errors.New("ends TLS and asks for no client certificate, so a login cannot work through it: " +
	"set --server-address to a URL that passes TLS through to the server")

// CheckPassThrough fails if client certificates do not reach the server at this address.
func (a Address) CheckPassThrough(ctx context.Context) error {
	handshake, err := a.server().Handshake(ctx)
	if err == nil && !handshake.AsksForCertificate {
		return fmt.Errorf("%s %w", a.URL, errEndsTLS)
	}
	return err
}

// CheckMachineAddress fails if machines cannot use the server at another URL than the client's own. login is true if
// they will authenticate with a client certificate. It sends no credentials to that URL.
//
// It returns the address from which to read the fingerprints for those machines. That is the client's own, after a
// warning, if the URL does not work yet, or not from here.
func (c *Client) CheckMachineAddress(ctx context.Context, server *url.URL, login bool) (Address, error) {
	own, err := AddressOf(c.Config)
	if err != nil {
		return own, err
	}
	served, err := c.ServingChain(ctx)
	if err != nil {
		return own, err
	}
	target := Address{URL: server.String(), Proxy: own.Proxy}
	limited, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	handshake, err := target.server().Handshake(limited)
	if err != nil {
		c.report("Warning: cannot check %s; it works only if it passes TLS through to the server: %v", server, err)
		handshake.Chain = served
	} else if login && !handshake.AsksForCertificate {
		return own, fmt.Errorf("%s %w", server, errEndsTLS)
	}
	leaf := handshake.Chain[0]
	isServers := leaf.Equal(served[0]) || RootOf(handshake.Chain, own.roots()) != nil
	if isServers && leaf.VerifyHostname(server.Hostname()) != nil {
		c.report("Warning: the serving certificate is not valid for %s, so the command fails until it is: "+
			"see the server's --serving-names", server.Hostname())
		return own, nil
	} else if err != nil {
		return own, nil
	}
	return c.verifyMachineAddress(ctx, own, target)
}

// verifyMachineAddress returns target with the roots that verify it, if it leads to the same CAs as own.
func (c *Client) verifyMachineAddress(ctx context.Context, own, target Address) (Address, error) {
	bundles, err := c.groups[0].Bundles(ctx)
	if err != nil {
		return own, err
	}
	// A load balancer may have its certificate from this server's default signer, or from a public CA.
	target = target.withRoots(slices.Concat(own.roots(), bundles.Roots(signers.ServingSignerName)))
	if _, _, err = target.Fingerprints(ctx); errors.As(err, new(x509.UnknownAuthorityError)) {
		target.Roots = ""
		_, _, err = target.Fingerprints(ctx)
	}
	if errors.As(err, new(x509.UnknownAuthorityError)) {
		return own, fmt.Errorf("%w\nif a load balancer ends TLS there, set --certificate-authority to a file that has "+
			"both its root and the server's", err)
	} else if err != nil {
		return own, err
	}
	for _, signer := range bundles.Signers() {
		root := bundles.Roots(signer)[0]
		if known, _ := own.server().RootsOfCA(ctx, root); len(known) == 0 {
			continue // another program signs for this signer
		}
		found, err := target.server().RootsOfCA(ctx, root)
		if err == nil && len(found) == 0 {
			err = fmt.Errorf("%s does not lead to this server, whose roots are not at %[1]s%s: a load balancer must "+
				"forward all paths, and remove its prefix from them", target.URL, enrollauth.RootsPath)
		}
		return target, err
	}
	return target, nil
}

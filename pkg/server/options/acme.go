// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// ACME configures the listener for ACME clients.
type ACME struct {
	// URL is where clients reach the listener. Empty disables it.
	URL string
	// Address is the host:port to listen on. The default is the server's bind address and the URL's port.
	Address string
	// ServingSigner issues the listener's certificate.
	ServingSigner string
}

func newACME() ACME { return ACME{ServingSigner: signers.ServingSignerName} }

func (a *ACME) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&a.URL, "acme-url", a.URL,
		"Serve ACME (RFC 8555), and tell clients this URL, such as https://ca.example.com:8443. Its directory is URL/directory.")
	flags.StringVar(&a.Address, "acme-address", a.Address,
		"Address on which to serve ACME, such as :8443. Defaults to --bind-address and the port in --acme-url.")
	flags.StringVar(&a.ServingSigner, "acme-serving-signer", a.ServingSigner,
		"The signer that issues the certificate for the host in --acme-url.")
}

var acmePath = regexp.MustCompile(`^(/[\w~-][\w.~-]*)*$`)

// Parse returns the URL, which is nil if ACME is off, and the address to listen on.
func (a ACME) Parse(bindAddress net.IP) (_ *url.URL, address string, _ error) {
	if a.URL == "" && a.Address != "" {
		return nil, "", errors.New("--acme-address requires --acme-url")
	} else if a.URL == "" {
		return nil, "", nil
	}
	u, err := url.Parse(strings.TrimSuffix(a.URL, "/"))
	if err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil || strings.ContainsAny(a.URL, "?#%") ||
		!acmePath.MatchString(u.Path) {
		return nil, "", fmt.Errorf("--acme-url must have the form https://host[:port][/path]: %q", a.URL)
	} else if strings.HasSuffix(u.Path, "/directory") {
		return nil, "", fmt.Errorf("--acme-url must not end in /directory, which the server adds: %q", a.URL)
	}
	u.Host = strings.TrimSuffix(strings.ToLower(u.Host), ":443") // as clients write it
	address = cmp.Or(a.Address, net.JoinHostPort(bindAddress.String(), cmp.Or(u.Port(), "443")))
	_, port, err := net.SplitHostPort(address)
	if number, portErr := strconv.ParseUint(port, 10, 16); err != nil || portErr != nil || number == 0 {
		return nil, "", fmt.Errorf("--acme-address must be [host]:port with a port from 1 to 65535, such as :8443: %q", address)
	}
	return u, address, nil
}

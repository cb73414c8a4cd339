// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"encoding/base64"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// acmeSettings is what an ACME client needs. It is the JSON output of "acme create". No value has a quote or a space.
type acmeSettings struct {
	DirectoryURL string `json:"directoryURL"`
	KeyID        string `json:"keyID"`
	// Secret is the MAC key in base64url.
	Secret string   `json:"secret"`
	Names  []string `json:"names"`
	// Roots verify the directory URL. They are in PEM form.
	Roots string `json:"roots"`
}

func acmeClients() map[string]func(acmeSettings) string {
	return map[string]func(acmeSettings) string{
		"caddy": acmeSettings.caddy, "cert-manager": acmeSettings.certManager, "certbot": acmeSettings.certbot,
		"lego": acmeSettings.lego, "traefik": acmeSettings.traefik,
	}
}

func (s acmeSettings) plain() string {
	return fmt.Sprintf("Directory URL: %s\nEAB key ID:    %s\nEAB HMAC key:  %s\nRoots to trust:\n%s", s.DirectoryURL, s.KeyID, s.Secret, s.Roots)
}

// example returns one name that the credential allows. It prefers DNS names, because older clients cannot order addresses.
func (s acmeSettings) example() string {
	name := s.Names[max(0, slices.IndexFunc(s.Names, func(name string) bool {
		address, _, _ := strings.Cut(name, "/")
		return net.ParseIP(address) == nil
	}))]
	if network, err := netip.ParsePrefix(name); err == nil {
		return network.Addr().String()
	} else if strings.HasPrefix(name, ".") || strings.HasPrefix(name, "*.") {
		return "www" + strings.TrimPrefix(name, "*")
	}
	return name
}

// writeRoots returns shell commands that write the roots to a file in the current directory.
func (s acmeSettings) writeRoots() string {
	return "cat > acme-roots.pem <<'EOF'\n" + s.Roots + "EOF\n"
}

// certbot needs an authenticator, but never starts it.
func (s acmeSettings) certbot() string {
	return s.writeRoots() + fmt.Sprintf(`# "certbot renew" needs this variable too. Set it for the timer with "systemctl edit certbot.service".
export REQUESTS_CA_BUNDLE="$PWD/acme-roots.pem"
certbot certonly --non-interactive --agree-tos --register-unsafely-without-email --standalone \
  --server='%s' --eab-kid=%s --eab-hmac-key=%s --domain=%s
`, s.DirectoryURL, s.KeyID, s.Secret, s.example())
}

func (s acmeSettings) lego() string {
	return s.writeRoots() + fmt.Sprintf(`# To renew, repeat these commands with "renew" in place of "run".
export LEGO_CA_CERTIFICATES="$PWD/acme-roots.pem"
lego --accept-tos --email=admin@example.com --http \
  --server='%s' --eab --kid=%s --hmac=%s --domains=%s run
`, s.DirectoryURL, s.KeyID, s.Secret, s.example())
}

// caddy names the issuer in the site, because Caddy would otherwise use its own CA for a private name.
func (s acmeSettings) caddy() string {
	return s.writeRoots() + fmt.Sprintf(`(umask 077; cat >> Caddyfile) <<EOF
%s {
	tls {
		issuer acme {
			dir %s
			eab %s %s
			trusted_roots "$PWD/acme-roots.pem"
		}
	}
	respond "Hello from Caddy"
}
EOF
`, s.example(), s.DirectoryURL, s.KeyID, s.Secret)
}

func (s acmeSettings) traefik() string {
	return s.writeRoots() + fmt.Sprintf(`# In a router, set tls.certResolver to private.
(umask 077; cat >> traefik.yaml) <<EOF
certificatesResolvers:
  private:
    acme:
      email: admin@example.com # without one, Traefik forgets its account when it restarts
      caServer: %s
      caCertificates: ["$PWD/acme-roots.pem"]
      eab: {kid: "%s", hmacEncoded: "%s"}
      storage: "$PWD/acme.json"
      tlsChallenge: {}
EOF
`, s.DirectoryURL, s.KeyID, s.Secret)
}

func (s acmeSettings) certManager() string {
	return fmt.Sprintf(`apiVersion: v1
kind: Secret
metadata: {name: acme-%[2]s}
stringData: {secret: "%[3]s"}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: private}
spec:
  acme:
    server: %[1]s
    caBundle: %[4]s
    privateKeySecretRef: {name: acme-%[2]s-account}
    externalAccountBinding:
      keyID: "%[2]s"
      keySecretRef: {name: acme-%[2]s, key: secret}
`, s.DirectoryURL, s.KeyID, s.Secret, base64.StdEncoding.EncodeToString([]byte(s.Roots)))
}

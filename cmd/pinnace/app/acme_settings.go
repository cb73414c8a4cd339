// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
)

// maxOrderedNames is the server's limit for one order.
const maxOrderedNames = 100

// acmeSettings is what an ACME client needs. It is the JSON output of "acme create". No value has a quote or a space.
type acmeSettings struct {
	DirectoryURL string `json:"directoryURL"`
	KeyID        string `json:"keyID"`
	// Secret is the MAC key in base64url. It is known only when the credential is created.
	Secret string   `json:"secret,omitempty"`
	Names  []string `json:"names"`
	// Roots verify the directory URL. They are in PEM form.
	Roots string `json:"roots"`

	// previousNames is set if the settings change those of a client that already has its account.
	previousNames []string
	// certificateName is the name under which the client stores its certificate.
	certificateName string
	issuer          string
	// lifetime is zero if the server does not report it.
	lifetime time.Duration
}

func acmeClients() map[string]func(acmeSettings) string {
	return map[string]func(acmeSettings) string{
		"caddy": acmeSettings.caddy, "cert-manager": acmeSettings.certManager, "certbot": acmeSettings.certbot,
		"lego": acmeSettings.lego, "traefik": acmeSettings.traefik,
	}
}

// print prints the settings for a client, or the plain values, and says what the user must add.
func (s acmeSettings) print(c *clientCommand, client string) error {
	format := acmeSettings.plain
	if client != "" {
		format = acmeClients()[client]
	}
	switch client {
	case "caddy", "certbot", "lego":
		if slices.ContainsFunc(s.previousNames, isPattern) && slices.ContainsFunc(s.Names, isPattern) {
			c.printLine("# The names that %s orders cannot be derived from patterns. Change them in its settings; the rest stays.", client)
			return nil
		}
		if s.isUpdate() {
			s.Names = s.namesAfterUpdate()
		}
		if first := s.domains()[0]; client == "lego" && first != s.certificateName {
			c.report("Warning: lego names its files after the first name, so your server must read %s.crt", first)
		}
		for _, name := range examplesOf(s.Names) {
			if client != "caddy" && !slices.Contains(s.domains(), name) {
				c.report("Add %s if your version of %s can order IP addresses.", name, client)
			} else if !slices.Contains(s.Names, name) {
				c.report("Replace the example name %s with yours.", name)
			}
		}
		if len(s.Names) > maxOrderedNames {
			c.report("Warning: a certificate has at most %d names, so order the others separately", maxOrderedNames)
		}
	case "cert-manager":
		if !s.isUpdate() && !c.Flags().Changed("issuer") {
			c.report("If the namespace already has an Issuer named %s, rename this one, or it takes that one's place.", s.issuer)
		}
	}
	_, err := fmt.Fprint(c.OutOrStdout(), format(s))
	return err
}

func (s acmeSettings) isUpdate() bool { return s.previousNames != nil }

func isPattern(name string) bool { return name != acmecred.Example(name) }

// namesAfterUpdate keeps the client's names that are still allowed, so that no example takes their place.
func (s acmeSettings) namesAfterUpdate() []string {
	names := slices.DeleteFunc(slices.Concat(s.previousNames, s.Names), func(name string) bool {
		return isPattern(name) || !acmecred.Allows(s.Names, name)
	})
	if len(names) == 0 {
		return s.Names
	}
	return names
}

func (s acmeSettings) plain() string {
	return fmt.Sprintf("Directory URL: %s\nEAB key ID:    %s\nEAB HMAC key:  %s\nRoots to trust:\n%s", s.DirectoryURL, s.KeyID, s.Secret, s.Roots)
}

// examplesOf returns a name for each pattern, with DNS names first.
func examplesOf(patterns []string) []string {
	var domains, addresses []string
	for _, pattern := range patterns {
		switch name := acmecred.Example(pattern); {
		case slices.Contains(domains, name), slices.Contains(addresses, name):
		case acmecred.IsIP(name):
			addresses = append(addresses, name)
		default:
			domains = append(domains, name)
		}
	}
	names := slices.Concat(domains, addresses)
	return names[:min(len(names), maxOrderedNames)]
}

// domains omits IP addresses if there are other names, because older clients cannot order them.
func (s acmeSettings) domains() []string {
	names := examplesOf(s.Names)
	if acmecred.IsIP(names[0]) {
		return names
	}
	return slices.DeleteFunc(names, acmecred.IsIP)
}

// writeRoots returns shell commands that write the roots to a file in the current directory.
func (s acmeSettings) writeRoots() string {
	return "cat > acme-roots.pem <<'EOF'\n" + s.Roots + "EOF\n"
}

// certbot needs an authenticator, but never starts it. Without --force-renewal, it would leave an existing certificate
// with its earlier account.
func (s acmeSettings) certbot() string {
	var binding string
	if !s.isUpdate() {
		binding = fmt.Sprintf(" --eab-kid=%s --eab-hmac-key=%s", s.KeyID, s.Secret)
	}
	return s.writeRoots() + fmt.Sprintf(`# "certbot renew" needs this variable too. Set it for the timer with "systemctl edit certbot.service".
export REQUESTS_CA_BUNDLE="$PWD/acme-roots.pem"
certbot certonly --non-interactive --agree-tos --register-unsafely-without-email --standalone --force-renewal \
  --server='%s'%s \
  --cert-name=%s --domain=%s
`, s.DirectoryURL, binding, s.certificateName, strings.Join(s.domains(), " --domain="))
}

// lego keeps one account for each host and email address. It requires a secret even if it has the account.
func (s acmeSettings) lego() string {
	email := "admin+" + s.KeyID + "@example.com"
	if !strings.Contains(s.DirectoryURL, "/"+s.KeyID+"/") { // the credential is from an earlier release
		email = "admin@example.com"
	}
	// A renewal repeats these commands, and must not bring back the roots from before a rotation.
	unlessRegistered := fmt.Sprintf("ls acme-roots.pem .lego/accounts/*/%s > /dev/null 2>&1 || ", email)
	return unlessRegistered + s.writeRoots() + fmt.Sprintf(`# To renew, repeat these commands. Before lego 5, put "renew" in place of the last "run".
export LEGO_CA_CERTIFICATES="$PWD/acme-roots.pem"
if lego run --help | grep -q eab.kid; then
  lego run --accept-tos --email=%[1]s --http \
    --server='%[2]s' --eab --eab.kid=%[3]s --eab.hmac=%[4]s --domains=%[5]s
else
  lego --accept-tos --email=%[1]s --http \
    --server='%[2]s' --eab --kid=%[3]s --hmac=%[4]s --domains=%[5]s run
fi
`, email, s.DirectoryURL, s.KeyID, cmp.Or(s.Secret, "unused"), strings.Join(s.domains(), " --domains="))
}

// caddy names the issuer in the site, because Caddy would otherwise use its own CA for a private name.
func (s acmeSettings) caddy() string {
	names := examplesOf(s.Names)
	for i, name := range names {
		if strings.Contains(name, ":") {
			names[i] = "https://[" + name + "]"
		}
	}
	site := strings.Join(names, ", ")
	if s.isUpdate() {
		// The first pass finds the one site that has the credential, and the second replaces its names, but not its port.
		return s.writeRoots() + fmt.Sprintf(`if edited=$(awk 'NR == FNR { if (/^[^ \t#].*[{] *$/) { start = FNR; named = !/^[(]/ }
    if ($1 == "eab" && $2 == "%[1]s" && named) { site = start; sites++ }; next }
  sites != 1 { exit 1 }
  FNR == site { port = match($0, /:[0-9]+[ ,]/) ? substr($0, RSTART, RLENGTH - 1) : ""
    if (port != "" && gsub(port "[ ,]", "&") != NF - 1) exit 1
    $0 = "%[2]s"; gsub(/,/, port ","); $0 = $0 port " {" } 1' Caddyfile Caddyfile); then
  printf '%%s\n' "$edited" > Caddyfile && echo 'Changed the Caddyfile. Reload Caddy.'
else
  echo 'The Caddyfile does not have exactly one site with "eab %[1]s" and one port. Change the addresses by hand: %[2]s' >&2; false
fi
`, s.KeyID, site)
	}
	return s.writeRoots() + fmt.Sprintf(`if grep -s '^[^[:space:]#].*{' Caddyfile | tr ', ' '\n\n' | grep -qxF -e '%[5]s'; then
  echo 'The Caddyfile already has a site with one of these names. Put these lines in its "issuer acme" block:' >&2
  printf '  %%s\n' 'dir %[2]s' 'eab %[3]s %[4]s' "trusted_roots $PWD/acme-roots.pem" >&2; false
else (umask 077; cat >> Caddyfile) <<EOF
%[1]s {
	tls {
		issuer acme {
			dir %[2]s
			eab %[3]s %[4]s
			trusted_roots "$PWD/acme-roots.pem"
		}
	}
	respond "Hello from Caddy"
}
EOF
fi
`, site, s.DirectoryURL, s.KeyID, s.Secret, strings.Join(names, "' -e '"))
}

// traefik renews according to certificatesDuration, in hours, and not according to the certificate.
func (s acmeSettings) traefik() string {
	if s.isUpdate() {
		return "# Traefik needs no new settings. Use the names in the Host rule of a router.\n"
	}
	return s.writeRoots() + fmt.Sprintf(`resolver=private; grep -qs '^  private:' traefik.yaml && resolver=private-%[2]s
grep -qs '^certificatesResolvers:' traefik.yaml || (umask 077; printf '\ncertificatesResolvers:\n' >> traefik.yaml)
edited=$(sed '/^certificatesResolvers:/r /dev/stdin' traefik.yaml <<EOF
  $resolver:
    acme:
      email: admin@example.com # without one, Traefik forgets its account when it restarts
      caServer: %[1]s
      caCertificates: ["$PWD/acme-roots.pem"]
      certificatesDuration: %[4]d
      eab: {kid: "%[2]s", hmacEncoded: "%[3]s"}
      storage: "$PWD/acme.json"
      tlsChallenge: {}
EOF
) && printf '%%s\n' "$edited" > traefik.yaml && echo "In a router, set tls.certResolver to $resolver."
`, s.DirectoryURL, s.KeyID, s.Secret, max(1, int(cmp.Or(s.lifetime, 90*day).Hours())))
}

func (s acmeSettings) certManager() string {
	if s.isUpdate() {
		return "# The Issuer needs no change. Use the names in the dnsNames of a Certificate.\n"
	}
	return fmt.Sprintf(`apiVersion: v1
kind: Secret
metadata: {name: acme-%[2]s}
stringData: {secret: "%[3]s"}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: %[5]s}
spec:
  acme:
    server: %[1]s
    caBundle: %[4]s
    privateKeySecretRef: {name: acme-%[2]s-account}
    externalAccountBinding:
      keyID: "%[2]s"
      keySecretRef: {name: acme-%[2]s, key: secret}
`, s.DirectoryURL, s.KeyID, s.Secret, base64.StdEncoding.EncodeToString([]byte(s.Roots)), s.issuer)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// LoginExpiry returns when the client's certificate or JWT expires. It returns zero if that is unknown, or if the credentials are
// refreshed automatically, as with an exec plugin or a token file.
func (c *Client) LoginExpiry() time.Time {
	config := c.Config
	if config.BearerTokenFile != "" || config.ExecProvider != nil || config.AuthProvider != nil {
		return time.Time{}
	}
	if config.BearerToken != "" {
		return tokenExpiry(config.BearerToken)
	}
	if certificate := c.LoginCertificate(); certificate != nil {
		return certificate.NotAfter
	}
	return time.Time{}
}

// LoginCertificate returns the client certificate, or nil.
func (c *Client) LoginCertificate() *x509.Certificate {
	content := c.Config.CertData
	if len(content) == 0 && c.Config.CertFile != "" {
		content, _ = userfile.ReadCredential(c.Config.CertFile)
	}
	chain, _, err := userfile.Certificates(content)
	if err != nil {
		return nil
	}
	return chain[0]
}

func tokenExpiry(token string) time.Time {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return time.Time{}
	}
	var claims struct {
		Expiry float64 `json:"exp"`
	}
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil || json.Unmarshal(payload, &claims) != nil || claims.Expiry == 0 {
		return time.Time{}
	}
	return time.Unix(int64(claims.Expiry), 0)
}

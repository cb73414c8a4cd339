// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/spf13/pflag"
)

// Certificates configures the retention of certificate records and the serving of certificate revocation lists (CRLs).
type Certificates struct {
	// RecordRetention is how long the IssuedCertificate and CertificateRevocation are kept after a certificate expires.
	RecordRetention time.Duration
	// CRLAddress is the host:port on which CRLs are served over plain HTTP. Empty disables the listener.
	CRLAddress string
	// CRLLifetime is how long a client may use a CRL. Zero means the default.
	CRLLifetime time.Duration
	// ACME configures the listener for ACME clients.
	ACME ACME
	// KeyProgramDir holds the only programs that the signers configuration can name for external keys.
	KeyProgramDir string
	// SignersConfigSet is true if Options.SignersConfigFile was chosen explicitly. Otherwise a standalone server without that file
	// does not start on a database that was last used with one.
	SignersConfigSet bool

	flags *pflag.FlagSet
}

const (
	defaultRecordRetention = 30 * 24 * time.Hour
	minCRLLifetime         = time.Hour
	maxCRLLifetime         = 365 * 24 * time.Hour
)

func newCertificates() Certificates {
	return Certificates{RecordRetention: defaultRecordRetention, CRLLifetime: 24 * time.Hour, ACME: newACME()}
}

// RecordRetentionIsSet reports whether RecordRetention was chosen. Only then does it also apply to the records of
// certificates that have renewed themselves.
func (c Certificates) RecordRetentionIsSet() bool {
	return c.RecordRetention != defaultRecordRetention || c.isSet("certificate-record-retention")
}

func (c Certificates) isSet(flag string) bool { return c.flags != nil && c.flags.Changed(flag) }

func (c *Certificates) addFlags(flags *pflag.FlagSet) {
	c.flags = flags
	c.ACME.addFlags(flags)
	flags.DurationVar(&c.RecordRetention, "certificate-record-retention", c.RecordRetention,
		"Amount of time to retain the record and the revocation of a certificate after it expires. 0 deletes them on expiry. "+
			"Unless you set this flag, a certificate that has renewed itself keeps its record only for one more lifetime.")
	flags.DurationVar(&c.CRLLifetime, "crl-lifetime", c.CRLLifetime,
		"How long a CRL is valid, from 1h to 8760h. Clients that check CRLs tolerate an outage of two thirds of that.")
	flags.StringVar(&c.KeyProgramDir, "key-program-dir", c.KeyProgramDir,
		"Directory with the programs that sign with CA keys in a device. The externalKey of an authority can name no other program.")
	flags.StringVar(&c.CRLAddress, "crl-address", c.CRLAddress,
		"Address on which to serve CRLs over plain HTTP and without authentication, such as :8080. A signer's crlBaseURL should lead there.")
}

func (c *Certificates) validate() []error {
	var errs []error
	if _, _, err := c.ACME.Parse(net.IPv4zero); err != nil {
		errs = append(errs, err)
	}
	if c.KeyProgramDir != "" {
		if _, err := os.ReadDir(c.KeyProgramDir); err != nil {
			errs = append(errs, fmt.Errorf("--key-program-dir: %w", err))
		}
	}
	if c.RecordRetention < 0 {
		errs = append(errs, fmt.Errorf("--certificate-record-retention must not be negative: %s", c.RecordRetention))
	}
	if (c.CRLLifetime != 0 || c.isSet("crl-lifetime")) &&
		(c.CRLLifetime < minCRLLifetime || c.CRLLifetime > maxCRLLifetime) {
		errs = append(errs, fmt.Errorf("--crl-lifetime must be between 1h and 8760h: %s", c.CRLLifetime))
	}
	if c.CRLAddress != "" {
		_, port, err := net.SplitHostPort(c.CRLAddress)
		if number, portErr := strconv.ParseUint(port, 10, 16); err != nil || portErr != nil || number == 0 {
			errs = append(errs, fmt.Errorf("--crl-address must be [host]:port with a port from 1 to 65535, such as :8080: %q", c.CRLAddress))
		}
	}
	return errs
}

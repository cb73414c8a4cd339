// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

const perKeyHelp = `

Some programs read only the first PEM block, such as keytool for roots and
Node.js 20 for CRLs. Give them the files that --output-dir writes.`

func newCABundle(o Options) *cobra.Command {
	output := &keyOutput{extension: ".crt"}
	return output.addFlag(newClientCommand(o, &cobra.Command{
		Use:   "bundle [SIGNER|CA]",
		Short: "Print the roots of a signer or a CA",
		Long: `Print the roots that clients must trust, as PEM. During a rotation there are
several. A name with a slash is a signer; the default is pinnace.dev/serving.` + perKeyHelp,
		Example: "  {program} ca bundle example.com/device > ca.crt\n\n  {program} ca bundle example.com/device --output-dir=roots",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return oneArg(cmd, args)
		},
	}, 0, func(ctx context.Context, c *clientCommand, args []string) error {
		name := append(args, enrollment.DefaultSigner)[0]
		client, err := c.connect(ctx)
		if err != nil {
			return err
		}
		roots, err := client.Roots(ctx, name)
		if err != nil {
			return err
		}
		var keys []keyPEM
		for _, root := range roots {
			keys = append(keys, keyPEM{certs.KeyID(root), string(userfile.EncodeCertificates(root))})
		}
		return output.write(c, name, keys)
	}))
}

func newCACRL(o Options) *cobra.Command {
	output := &keyOutput{extension: ".crl"}
	return output.addFlag(newClientCommand(o, &cobra.Command{
		Use:   "crl NAME",
		Short: "Print the revocation lists of a CA",
		Long: `Print a CA's certificate revocation lists (CRLs) as PEM, one for each key that
can have issued certificates. If the CA is an intermediate, nginx and Node.js
also need the CRL of each CA above it.` + perKeyHelp,
		Example: `  {program} ca crl pinnace-serving > ca.crl
  openssl verify -crl_check -CRLfile ca.crl -CAfile web-ca.crt web.crt

  {program} ca crl pinnace-serving --output-dir=crls`,
		Args: oneArg,
	}, 0, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.authorities(ctx)
		if err != nil {
			return err
		}
		crls, err := authorities.KeyCRLs(ctx, args[0])
		if err != nil {
			return err
		}
		var keys []keyPEM
		for _, crl := range crls {
			keys = append(keys, keyPEM{crl.KeyID, string(pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: crl.DER}))})
			if crl.Root != "" {
				c.report("Warning: CA %s is an intermediate. nginx and Node.js reject all its certificates unless they also have the CRL of each CA above it, up to %s",
					args[0], crl.Root)
			}
		}
		return output.write(c, args[0], keys)
	}))
}

type keyPEM struct {
	ID  string `json:"id"`
	PEM string `json:"pem"`
}

// keyOutput prints root certificates or CRLs, or writes them to a directory with one file per CA key.
type keyOutput struct{ dir, extension string }

func (o *keyOutput) addFlag(command *cobra.Command) *cobra.Command {
	command.Flags().StringVar(&o.dir, "output-dir", "",
		"Write NAME-KEY"+o.extension+" in this directory for each key, and remove the files of NAME's former keys.")
	_ = command.MarkFlagDirname("output-dir")
	return command
}

func (o *keyOutput) write(c *clientCommand, name string, keys []keyPEM) error {
	var all strings.Builder
	for _, key := range keys {
		all.WriteString(key.PEM)
	}
	if c.Flags().Changed("output-dir") {
		if err := o.writeFiles(c, name, keys); err != nil {
			return fmt.Errorf("--output-dir: %w", err)
		}
	} else if !c.json {
		_, err := fmt.Fprint(c.OutOrStdout(), all.String())
		return err
	}
	if !c.json {
		return nil
	}
	return printJSON(c.OutOrStdout(), map[string]any{"name": name, "pem": all.String(), "keys": keys})
}

func (o *keyOutput) writeFiles(c *clientCommand, name string, keys []keyPEM) error {
	if strings.HasPrefix(o.dir, "~") {
		return fmt.Errorf("the shell did not expand ~ in %q; use $HOME", o.dir)
	}
	if err := os.MkdirAll(o.dir, 0o755); err != nil {
		return err
	}
	prefix := strings.NewReplacer("/", "_", "*", "_").Replace(name) + "-"
	var written []string
	for _, key := range keys {
		file := prefix + key.ID + o.extension
		// Two root certificates can have the same key ID, so add a number to keep the file names unique.
		for n := 2; slices.Contains(written, file); n++ {
			file = fmt.Sprintf("%s%s.%d%s", prefix, key.ID, n, o.extension)
		}
		if err := atomicfile.Write(filepath.Join(o.dir, file), []byte(key.PEM), 0o644); err != nil {
			return err
		}
		written = append(written, file)
		if !c.json {
			c.printLine("%s", filepath.Join(o.dir, file))
		}
	}
	entries, err := os.ReadDir(o.dir)
	if err != nil {
		return err
	}
	ours := regexp.MustCompile(`^` + regexp.QuoteMeta(prefix) + `[0-9a-f]{16}(\.\d+)?` + regexp.QuoteMeta(o.extension) + `$`)
	for _, entry := range entries {
		if ours.MatchString(entry.Name()) && !slices.Contains(written, entry.Name()) {
			if err := os.Remove(filepath.Join(o.dir, entry.Name())); err != nil {
				return err
			}
			c.report("Removed %s", filepath.Join(o.dir, entry.Name()))
		}
	}
	return nil
}

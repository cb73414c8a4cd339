// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

func newKubeconfigCreate(o Options) *cobra.Command {
	var user enrollment.User
	command := newClientCommand(o, &cobra.Command{
		Use:   "create USER",
		Short: "Get a client certificate and print a kubeconfig with it",
		Long: `Get a client certificate for a user, and print a kubeconfig that holds only that
user's credentials, and the address and current roots of the server. It contains
a private key, so a file that it is redirected to gets mode 0600. The command
fails if the certificate does not log in. The user has no permissions until you
bind a role.

If the wait is interrupted, run the same command again to resume it. Until then
the key is kept in your cache directory.

In a cluster, the CSR goes to certificates.k8s.io, whose certificates log in.`,
		Example: "  {program} kubeconfig create ada --group=dev --approve > ada.kubeconfig",
		Args:    oneArg,
	}, approvalTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		user.Name = args[0]
		if err := c.completeOptions(&user.Options); err != nil {
			return usageError{err}
		}
		for i, group := range user.Groups {
			user.Groups[i] = strings.TrimSpace(group)
		}
		if slices.Contains(user.Groups, "") || user.Signer == "" {
			return usageError{errors.New("--group and --signer must not be empty")}
		}
		if err := errors.Join(checkLoginNames(user.Name, user.Groups), checkLoginSigner(user.Signer)); err != nil {
			return usageError{err}
		}
		client, err := c.connect(ctx)
		if err != nil {
			return err
		}
		if err := restrictOutput(c.OutOrStdout()); err != nil {
			return err
		}
		return user.Run(ctx, client, func(config *clientcmdapi.Config, certificate *x509.Certificate) error {
			c.report("Issued certificate %s, valid until %s", certs.Serial(certificate.SerialNumber), printable.Time(certificate.NotAfter))
			return printKubeconfig(c, config)
		})
	})
	flags := command.Flags()
	flags.StringSliceVar(&user.Groups, "group", nil, "The user's groups. Separate them with commas, or repeat the flag.")
	flags.StringVar(&user.Signer, "signer", certificatesv1.KubeAPIServerClientSignerName, "The signer to ask. The server must accept logins from its CA.")
	durationFlag(flags, &user.Duration, "duration", 0, "Lifetime to ask for, such as 30d or 12h. Defaults to the signer's maximum.")
	addApprovalFlags(flags, &user.Options)
	addKeyTypeFlag(flags, &user.KeyType)
	return command
}

// checkLoginNames refuses names that a kubeconfig cannot hold, or that would not stay text in a terminal.
func checkLoginNames(user string, groups []string) error {
	isControl := func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Noncharacter_Code_Point) }
	for _, name := range append([]string{user}, groups...) {
		if !utf8.ValidString(name) || strings.ContainsFunc(name, isControl) {
			return fmt.Errorf("the name %q must be UTF-8 text without control characters", name)
		}
	}
	return nil
}

func checkLoginSigner(signer string) error {
	if signer == enrollment.DefaultSigner || signer == signers.ClientSignerName || signer == signers.PeerSignerName {
		return fmt.Errorf("certificates from --signer=%s cannot log in", signer)
	}
	return nil
}

// restrictOutput sets the mode of the output to 0600 if it is a regular file that other users can access. The output contains
// a private key or a token, and shell redirection usually creates a world-readable file.
func restrictOutput(out io.Writer) error {
	file, ok := out.(*os.File)
	if !ok {
		return nil
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Mode().Perm()&0o077 == 0 {
		return err
	}
	if err := file.Chmod(0o600); err != nil {
		return fmt.Errorf("other users could read the credentials in the output file; create it with umask 077: %w", err)
	}
	return nil
}

func printKubeconfig(c *clientCommand, config *clientcmdapi.Config) error {
	content, err := clientcmd.Write(*config)
	if err != nil {
		return err
	}
	if !c.json {
		_, err = c.OutOrStdout().Write(content)
		return err
	}
	if content, err = yaml.YAMLToJSON(content); err != nil {
		return err
	}
	return printJSON(c.OutOrStdout(), json.RawMessage(content))
}

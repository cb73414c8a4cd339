// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
)

const (
	tokenEnv      = "PINNACE_TOKEN"
	enrollTimeout = 2 * time.Minute
	// maxTokenLine limits how much of standard input is read.
	maxTokenLine = 4096
)

func newCertificateEnroll() *cobra.Command {
	var request enrollment.Request
	var f enrollFlags
	command := newCommandWithoutKubeconfig(&cobra.Command{
		Use:   "enroll NAME",
		Short: "Get a certificate with an enrollment token",
		Long: `Get the certificate of a token from "token create", which prints this command, and
write the same files as "certificate request". No kubeconfig is needed.

The token is sent only to a server that has the fingerprint, and is used up only
when the certificate is issued. The command waits for an unavailable server until
--timeout, and is safe to repeat. Afterwards "certificate renew" needs no
kubeconfig either, unless the token has --self-renewal=false.`,
		Example: `  {program} certificate enroll web --token-file=token.txt --server=https://pki.example.test:7443 --fingerprint=sha256:3b9f...`,
		Args:    oneArg,
	}, enrollTimeout, func(ctx context.Context, c *clientCommand, args []string) (err error) {
		request.Files, err = filesOf(args[0])
		if err := errors.Join(err, validateKeyFlags(request.Key), c.completeOptions(&request.Options)); err != nil {
			return usageError{err}
		}
		credentials, err := f.credentials(ctx, c)
		if err != nil {
			return err
		}
		result, err := enrollment.Retry(ctx, c.report, func() (enrollment.Result, error) {
			return request.Enroll(ctx, credentials)
		})
		return errors.Join(err, printIssued(c, result))
	})
	f.add(command.Flags())
	command.Flags().BoolVar(&request.Force, "force", false,
		"Replace a valid NAME.crt even if the token's certificate lacks some of its names or usages, or has another signer.")
	addKeyFlags(command.Flags(), &request.Key)
	request.Extras.AddFlags(command.Flags())
	return command
}

func newKubeconfigEnroll() *cobra.Command {
	var user enrollment.User
	var f enrollFlags
	command := newCommandWithoutKubeconfig(&cobra.Command{
		Use:   "enroll FILE",
		Short: "Get a kubeconfig with an enrollment token",
		Long: `Get the client certificate of a token from "token create --login", which prints
this command, and write a kubeconfig with it. FILE gets mode 0600, and is never
overwritten. The token is handled as in "certificate enroll".`,
		Example: `  {program} kubeconfig enroll ada.kubeconfig --token-file=token.txt --server=https://pki.example.test:7443 --fingerprint=sha256:3b9f...`,
		Args:    oneArg,
	}, enrollTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		if err := c.completeOptions(&user.Options); err != nil {
			return usageError{err}
		}
		credentials, err := f.credentials(ctx, c)
		if err != nil {
			return err
		}
		result, err := enrollment.Retry(ctx, c.report, func() (enrollment.Result, error) {
			return user.Enroll(ctx, credentials, args[0])
		})
		if err != nil {
			return err
		}
		if c.json {
			return printJSON(c.OutOrStdout(), result)
		}
		printCertificate(c, result)
		c.printLine("  %-12s %s", "kubeconfig", result.CertificateFile)
		printSelfRenewal(c, result, "kubeconfig renew")
		return nil
	})
	f.add(command.Flags())
	addKeyTypeFlag(command.Flags(), &user.KeyType)
	return command
}

// enrollFlags are the flags with which a machine uses a token. No flag takes the token itself, because every user of a machine can
// read the arguments of its processes.
type enrollFlags struct {
	server, serverName, tokenFile string
	fingerprints                  []string
}

func (f *enrollFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.server, "server", "", "The server's URL. Required.")
	flags.StringSliceVar(&f.fingerprints, "fingerprint", nil, "The fingerprint of the server's root certificate, as sha256:HEX. Required. If there are several, one must match.")
	flags.StringVar(&f.serverName, "tls-server-name", "", "The name to verify in the serving certificate. Defaults to the host in --server.")
	flags.StringVar(&f.tokenFile, "token-file", "", "Read the token from this file, or with - from standard input. By default it is read from $"+tokenEnv+".")
	markPaths(flags, "token-file")
}

func (f *enrollFlags) credentials(ctx context.Context, c *clientCommand) (credentials enrollment.Credentials, _ error) {
	server, err := caclient.ParseServer(f.server)
	if err != nil {
		err = fmt.Errorf("--server %w", err)
	}
	if len(f.fingerprints) == 0 {
		err = errors.Join(err, errors.New(`--fingerprint is required: "token create" prints it`))
	}
	if _, parseErr := enrollauth.ParseToken(f.tokenFile); parseErr == nil {
		err = errors.Join(err, errors.New("--token-file must be a file that holds the token, not the token"))
	}
	if f.tokenFile == "" && os.Getenv(tokenEnv) == "" {
		err = errors.Join(err, errors.New("the token is required: set --token-file or $"+tokenEnv))
	}
	if err != nil {
		return credentials, usageError{err}
	}
	credentials.Server, credentials.Fingerprints = caclient.Address{URL: server.String(), Name: f.serverName}, f.fingerprints
	source, content := "$"+tokenEnv, []byte(os.Getenv(tokenEnv))
	if f.tokenFile == "-" {
		source = "standard input"
		content, err = readLine(ctx, c.InOrStdin())
	} else if f.tokenFile != "" {
		source = f.tokenFile
		content, err = userfile.ReadCredential(f.tokenFile)
	}
	var text string
	if err == nil {
		text, err = userfile.Text(content)
	}
	if err == nil {
		credentials.Token, err = enrollauth.ParseToken(strings.TrimSpace(text))
	}
	if err != nil {
		return credentials, fmt.Errorf("reading the token from %s: %w", source, err)
	}
	return credentials, nil
}

// readLine reads one line, so that a token can also be pasted into a terminal. It returns early if ctx is done.
func readLine(ctx context.Context, in io.Reader) ([]byte, error) {
	lines, errs := make(chan []byte, 1), make(chan error, 1)
	go func() {
		line, err := bufio.NewReader(io.LimitReader(in, maxTokenLine)).ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			errs <- err
			return
		}
		lines <- line
	}()
	select {
	case line := <-lines:
		return line, nil
	case err := <-errs:
		return nil, err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

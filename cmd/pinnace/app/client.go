// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// connectionAnnotation marks the flags that configure the server connection. Help and the CLI reference list them separately.
const connectionAnnotation = "pinnace.dev/connection"

type clientCommand struct {
	*cobra.Command
	connection caclient.Connection
	json       bool
	timeout    time.Duration
	// group is the API group from an argument of the form RESOURCE.GROUP/NAME. It is empty if no argument names a group.
	group string
}

type runFunc func(ctx context.Context, c *clientCommand, args []string) error

// newClientCommand adds the connection flags and --output to cmd. If timeout is positive, it is the default for --timeout.
func newClientCommand(o Options, cmd *cobra.Command, timeout time.Duration, run runFunc) *cobra.Command {
	c := &clientCommand{Command: cmd}
	connection := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.connection.AddFlags(connection)
	markPaths(connection, "kubeconfig", "certificate-authority", "client-certificate", "client-key")
	connection.VisitAll(func(flag *pflag.Flag) {
		_ = connection.SetAnnotation(flag.Name, connectionAnnotation, []string{"true"})
	})
	cmd.Flags().AddFlagSet(connection)
	cmd.SetUsageFunc(printClientUsage)
	return c.setRun(timeout, func(ctx context.Context, c *clientCommand, args []string) error {
		if dir := defaultLocalDataDir(o); dir != "" {
			c.connection.Fallback = filepath.Join(dir, "admin.kubeconfig")
		}
		return run(ctx, c, args)
	})
}

// newCommandWithoutKubeconfig is like newClientCommand, for a command that does not use the user's kubeconfig.
func newCommandWithoutKubeconfig(cmd *cobra.Command, timeout time.Duration, run runFunc) *cobra.Command {
	cmd.SetUsageFunc(printClientUsage)
	return (&clientCommand{Command: cmd}).setRun(timeout, run)
}

func (c *clientCommand) setRun(timeout time.Duration, run runFunc) *cobra.Command {
	cmd := c.Command
	output := cmd.Flags().StringP("output", "o", "", "Output format: json. Defaults to text.")
	if timeout > 0 {
		durationFlag(cmd.Flags(), &c.timeout, "timeout", timeout, "How long to wait for the result. 0 waits without limit.")
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c.json = *output == "json"
		if !c.json && *output != "" {
			return usageError{fmt.Errorf("--output %q is not supported: use json, or omit it for text", *output)}
		}
		var err error
		if args, c.group, err = trimResourcePrefixes(cmd, args); err != nil {
			return usageError{err}
		}
		// Set explicit causes, so that errors read "interrupted while waiting for approval" instead of "context canceled".
		ctx, cancel := context.WithCancelCause(context.WithoutCancel(cmd.Context()))
		defer cancel(nil)
		defer context.AfterFunc(cmd.Context(), func() { cancel(errors.New("interrupted")) })()
		if watch, _ := cmd.Flags().GetBool("watch"); c.timeout > 0 && !watch {
			defer time.AfterFunc(c.timeout, func() { cancel(fmt.Errorf("timed out after %s", formatDuration(c.timeout))) }).Stop()
		}
		ctx, unavailability := caclient.WatchUnavailability(ctx, c.report)
		if err = run(ctx, c, args); err != nil && ctx.Err() != nil {
			return canceledError{err: err, cause: context.Cause(ctx), serverReason: unavailability.Reason()}
		}
		return err
	}
	return cmd
}

// canceledError is the error of a command that has timed out or was interrupted.
type canceledError struct {
	err, cause   error
	serverReason string
}

func (e canceledError) Unwrap() error { return e.err }

// Error names the cause, for which client-go has only the context's generic error.
func (e canceledError) Error() string {
	text := strings.ReplaceAll(e.err.Error(), context.Canceled.Error(), e.cause.Error())
	if !strings.Contains(text, e.serverReason) {
		text += "\nthe server last responded: " + e.serverReason
	}
	return text
}

func printClientUsage(cmd *cobra.Command) error {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	var connection []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if flag.Annotations[connectionAnnotation] == nil || flag.Name == "kubeconfig" || flag.Name == "api-group" {
			own.AddFlag(flag)
		} else {
			connection = append(connection, "--"+flag.Name)
		}
	})
	cmd.Printf("Usage:\n  %s\n\nExamples:\n%s\n\nFlags:\n%s", cmd.UseLine(), cmd.Example, own.FlagUsagesWrapped(120))
	if len(connection) > 0 {
		cmd.Print("\nConnection flags, as in kubectl:\n")
	}
	for len(connection) > 0 {
		line := connection[:min(len(connection), 5)]
		cmd.Printf("  %s\n", strings.Join(line, " "))
		connection = connection[len(line):]
	}
	return nil
}

func (c *clientCommand) connect(ctx context.Context) (*caclient.Client, error) {
	client, err := c.connection.Connect(ctx, c.report)
	if err != nil || c.group == "" {
		return client, err
	}
	return client, client.Restrict(c.group)
}

// report prints a line of progress to standard error.
func (c *clientCommand) report(format string, args ...any) {
	_, _ = fmt.Fprintln(c.ErrOrStderr(), printable.Text(fmt.Sprintf(format, args...)))
}

// printLine prints a line of the result to standard output.
func (c *clientCommand) printLine(format string, args ...any) {
	_, _ = fmt.Fprintln(c.OutOrStdout(), printable.Text(fmt.Sprintf(format, args...)))
}

func printJSON[T any](out io.Writer, value T) error {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(value); err != nil {
		return err
	}
	_, err := io.WriteString(out, printable.JSON(text.String()))
	return err
}

func newCommandGroup(name, short string, commands ...*cobra.Command) *cobra.Command {
	group := &cobra.Command{
		Use:                        name,
		Short:                      short,
		SuggestionsMinimumDistance: 2,
		Args:                       noArgs,
		RunE:                       func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	group.AddCommand(commands...)
	return group
}

// oneArg checks that a command has exactly one argument. Its errors use the argument name that is given in cmd.Use.
func oneArg(cmd *cobra.Command, args []string) error {
	if len(args) > 1 {
		return usageError{fmt.Errorf("expected one %s, but got %q", strings.Fields(cmd.Use)[1], args)}
	}
	return someArgs(cmd, args)
}

func someArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 || args[0] == "" {
		return usageError{fmt.Errorf("%s is required", strings.TrimSuffix(strings.Fields(cmd.Use)[1], "..."))}
	}
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"

	"google.golang.org/grpc/grpclog"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	logsapi "k8s.io/component-base/logs/api/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/internal/progress"
)

// applyLogs sends the process's logs to stderr. At verbosity 0, text logs omit Info entries other than progress, because
// k8s.io/apiserver logs a dozen of them at every startup. Warnings must therefore be logged with logger.Error; logr has no warning level.
func applyLogs(config *logsapi.LoggingConfiguration, stderr io.Writer) error {
	stream := stderr
	if config.Format == logsapi.DefaultLogFormat {
		stream = escapingWriter{out: stream}
	}
	if config.Verbosity == 0 && config.Format == logsapi.DefaultLogFormat {
		stream = quietWriter{out: stream}
		// gRPC warns about every failed connection to etcd, which the server already reports.
		grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, stderr))
	}
	utilruntime.ErrorHandlers = []utilruntime.ErrorHandler{ignoreCancellation(utilruntime.ErrorHandlers)}
	return logsapi.ValidateAndApplyWithOptions(config, &logsapi.LoggingOptions{ErrorStream: stream, InfoStream: stream}, utilfeature.DefaultFeatureGate)
}

// ignoreCancellation wraps the error handlers so that they skip "context canceled" errors if the caller's context is canceled.
// An informer reports such an error if shutdown begins just before it sends a request.
func ignoreCancellation(handlers []utilruntime.ErrorHandler) utilruntime.ErrorHandler {
	return func(ctx context.Context, err error, msg string, keysAndValues ...any) {
		if ctx.Err() != nil && errors.Is(err, context.Canceled) {
			return
		}
		ctx = klog.NewContext(ctx, klog.FromContext(ctx).WithCallDepth(1)) // keeps the caller's source location
		for _, handle := range handlers {
			handle(ctx, err, msg, keysAndValues...)
		}
	}
}

// unservedVersionWarning is logged at every startup with --enable-custom-resources. The version exists only for storage.
const unservedVersionWarning = "] Skipping API apiextensions.k8s.io/v1beta1 because it has no resources.\n"

// quietWriter drops entries of severity Info, except progress. klog writes an entry in one piece, and its first byte is the severity.
type quietWriter struct {
	out io.Writer
}

func (w quietWriter) Write(entry []byte) (int, error) {
	if (len(entry) > 0 && entry[0] == 'I' && !progress.IsEntry(entry)) || bytes.HasSuffix(entry, []byte(unservedVersionWarning)) {
		return len(entry), nil
	}
	return w.out.Write(entry)
}

// escapingWriter keeps the text of users and webhooks from controlling a terminal, or from passing for an entry of its own.
// klog quotes neither formatted messages nor values of several lines.
type escapingWriter struct {
	out io.Writer
}

func (w escapingWriter) Write(entry []byte) (int, error) {
	var escaped bytes.Buffer
	for line := range strings.Lines(string(entry)) {
		text := strings.TrimLeft(line, " \t")
		indentation := line[:len(line)-len(text)]
		if escaped.Len() > 0 && indentation == "" {
			indentation = "\t"
		}
		escaped.WriteString(indentation + printable.Text(strings.TrimSuffix(text, "\n")) + "\n")
	}
	if _, err := w.out.Write(escaped.Bytes()); err != nil {
		return 0, err
	}
	return len(entry), nil
}

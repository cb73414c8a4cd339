// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"slices"
	"strings"

	etcderrors "go.etcd.io/etcd/server/v3/etcdserver/errors"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"k8s.io/klog/v2"
)

// The klog verbosity of etcd's info and debug logs. Warnings and errors are always logged.
const (
	verbosityInfo  = 4
	verbosityDebug = 6
)

// boltLogger is the name of bbolt's logger. Its errors are logged at a lower severity, because etcd logs the same errors again.
const boltLogger = "bbolt"

// writeDepth is the number of stack frames between etcd's logging call and Write, so that klog reports etcd's file and
// line.
const writeDepth = 3

// newZapLogger returns a zap logger that writes to logger and passes panic and fatal entries to hook.
func newZapLogger(logger klog.Logger, hook zapcore.CheckWriteHook) *zap.Logger {
	core := &klogCore{logger: logger.WithCallDepth(writeDepth)}
	return zap.New(core, zap.WithFatalHook(hook), zap.WithPanicHook(hook))
}

type klogCore struct {
	logger klog.Logger
	fields []zapcore.Field // added by the With method
}

var _ zapcore.Core = (*klogCore)(nil)

func (c *klogCore) Enabled(level zapcore.Level) bool {
	return level > zapcore.InfoLevel || c.logger.V(verbosity(level)).Enabled()
}

func (c *klogCore) With(fields []zapcore.Field) zapcore.Core {
	return &klogCore{logger: c.logger, fields: append(slices.Clip(c.fields), fields...)}
}

func (c *klogCore) Check(entry zapcore.Entry, checked *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if c.Enabled(entry.Level) {
		return checked.AddCore(entry, c)
	}
	return checked
}

// Write logs an entry to klog. It skips panic and fatal entries, because the hook handles those.
func (c *klogCore) Write(entry zapcore.Entry, fields []zapcore.Field) error {
	pairs, err := keysAndValues(append(slices.Clip(c.fields), fields...))
	switch {
	case entry.Level > zapcore.ErrorLevel:
	case entry.Level == zapcore.ErrorLevel && !isFirstStartError(entry.Message, err) && entry.LoggerName != boltLogger,
		entry.Level == zapcore.WarnLevel && !isExpectedWarning(entry.Message, err):
		// Log warnings as errors: logr has no warning level, and Info is hidden at the default verbosity.
		c.logger.Error(err, entry.Message, pairs...)
	default:
		if err != nil {
			pairs = append(pairs, "err", err)
		}
		c.logger.V(verbosity(entry.Level)).Info(entry.Message, pairs...)
	}
	return nil
}

// Sync does nothing, because klog flushes its own buffers.
func (c *klogCore) Sync() error { return nil }

func verbosity(level zapcore.Level) int {
	if level <= zapcore.DebugLevel {
		return verbosityDebug
	}
	return verbosityInfo
}

// isExpectedWarning reports whether a warning is normal for a single-member etcd that has no network listeners.
func isExpectedWarning(message string, err error) bool {
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, etcderrors.ErrCanceled):
		return true // requests are canceled during shutdown
	case errors.Is(err, etcderrors.ErrTooManyRequests):
		return true // etcd retries publishing its member attributes while it replays the WAL
	case strings.HasSuffix(message, "since there are still pending configuration changes to apply"):
		return true // logged by Raft, also during WAL replay
	case strings.HasPrefix(message, "ignored out-of-date read index response"):
		return true // etcd repeats a pending read after its election or a delay, and warns about the delay separately
	}
	switch message {
	case "Running http and grpc server on single port. This is not recommended for production.", // etcd opens no TCP port
		"simple token is not cryptographically signed", // authentication is off
		"quota exceeds the maximum value",              // the default quota plus its reserved space slightly exceeds the recommended 8 GiB
		// Logged at the first startup, before etcd has stored its schema version. See isFirstStartError.
		"Failed to detect schema version",
		"Failed to detect storage schema version. Please wait till wal snapshot before upgrading cluster.",
		"ignored file in WAL directory", // the file is a backup of a partially written WAL segment
		// Logged when a client closes its watch stream.
		"failed to receive watch request from gRPC stream",
		"failed to send watch response to gRPC stream",
		"failed to send watch control response to gRPC stream",
		// Logged during a graceful shutdown.
		"server has stopped; skipping GoAttach",
		"stopped publish because server is stopping":
		return true
	}
	return false
}

// isFirstStartError reports whether this is the harmless error that etcd logs when it first starts. etcd tries to read the schema
// version before its first commit, fails, and retries a few seconds later.
func isFirstStartError(message string, err error) bool {
	return message == "failed to update storage version" && err != nil && strings.Contains(err.Error(), "missing term information")
}

func keysAndValues(fields []zapcore.Field) ([]any, error) {
	var err error
	pairs := make([]any, 0, 2*len(fields))
	for _, field := range fields {
		if field.Key == "raftReq" {
			continue // it contains the stored values, such as Secrets
		}
		if fieldErr, ok := field.Interface.(error); ok && field.Type == zapcore.ErrorType && field.Key == "error" {
			err = fieldErr
			continue
		}
		encoder := zapcore.NewMapObjectEncoder()
		field.AddTo(encoder)
		if value, ok := encoder.Fields[field.Key]; ok {
			pairs = append(pairs, field.Key, value)
		}
	}
	return pairs, err
}

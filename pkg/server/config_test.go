// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func TestNewConfigCleansUpOnError(t *testing.T) {
	require.Long(t)
	inUse := usedPort(t)
	tests := map[string]struct {
		change func(*options.Options)
		// want is a regular expression for the error.
		want string
	}{
		"the port is in use": {
			change: func(o *options.Options) { o.SecureServing.BindPort = inUse },
			want:   fmt.Sprintf(`^127\.0\.0\.1:%d is in use by another process: choose another --secure-port, or 0 for a free one$`, inUse),
		},
		"an address of another machine": {
			change: func(o *options.Options) { o.SecureServing.BindAddress = net.IPv4(192, 0, 2, 1) },
			want:   `^opening the listener \(check --bind-address and --secure-port\): listen tcp 192\.0\.2\.1:\d+: bind: can(not|'t) assign requested address$`,
		},
		"an invalid audit log path": {
			change: func(o *options.Options) { o.Audit.LogOptions.Path = "/dev/null/audit.log" },
			want:   `^configuring audit logging \(check --audit-log-path and --audit-webhook-config-file\): .*/dev/null: not a directory`,
		},
		"a tracing configuration of another kind": {
			change: func(o *options.Options) { o.Tracing.ConfigFile = writeTempFile(t, "apiVersion: v1\nkind: Pod\n") },
			want:   `^--tracing-config-file: failed to read tracing config: .*no kind "Pod" is registered`,
		},
		"a tracing rate out of range": {
			change: func(o *options.Options) {
				o.Tracing.ConfigFile = writeTempFile(t, "apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\nsamplingRatePerMillion: -1\n")
			},
			want: `^--tracing-config-file: failed to validate tracing configuration: .*samplingRatePerMillion: Invalid value: -1`,
		},
		"an invalid encryption configuration": {
			change: func(o *options.Options) {
				o.Etcd.EncryptionProviderConfigFilepath = writeTempFile(t, "apiVersion: v1\nkind: Pod\n")
			},
			want: `^--encryption-provider-config: .*no kind "Pod"; this file must have the kind EncryptionConfiguration`,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			dir, port := filepath.Join(t.TempDir(), "data"), freePort(t)
			c, err := NewConfig(t.Context(), newOptions(t, dir, func(o *options.Options) {
				o.SecureServing.BindPort = port
				test.change(o)
			}))
			if err == nil || !regexp.MustCompile(test.want).MatchString(err.Error()) {
				t.Errorf("error is %v, want a match of %s", err, test.want)
			}
			if c != nil {
				t.Error("got both a config and an error")
			}
			checkReleased(t, dir, port)
		})
	}
}

func TestNewConfigOnAFile(t *testing.T) {
	checkLeaks(t)
	path := writeTempFile(t, "")
	_, err := NewConfig(t.Context(), newOptions(t, path, nil))
	if err == nil || !strings.Contains(err.Error(), path) || !strings.Contains(err.Error(), "not a directory") {
		t.Errorf("error is %v, want one saying that %s is not a directory", err, path)
	}
}

// Corrupt certificates are reported, not replaced.
func TestNewConfigWithDamagedCertificates(t *testing.T) {
	checkLeaks(t)
	dir := t.TempDir()
	pki := filepath.Join(dir, datadir.PKIDir)
	require.NoError(t, os.MkdirAll(pki, 0o700))
	for _, name := range []string{"ca.crt", "ca.key"} {
		require.NoError(t, os.WriteFile(filepath.Join(pki, name), []byte("damaged"), 0o600))
	}
	_, err := NewConfig(t.Context(), newOptions(t, dir, nil))
	if err == nil || !strings.Contains(err.Error(), pki) {
		t.Errorf("error is %v, want one that names a file in %s", err, pki)
	}
	require.NoError(t, os.RemoveAll(pki))
	checkReleased(t, dir, freePort(t))
}

// NewConfig releases the data directory and the port even if its context is canceled.
func TestNewConfigCanceled(t *testing.T) {
	checkLeaks(t)
	dir, port := t.TempDir(), freePort(t)
	cause := errors.New("cause up")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(cause)
	_, err := NewConfig(ctx, newOptions(t, dir, func(o *options.Options) { o.SecureServing.BindPort = port }))
	if !errors.Is(err, cause) && !errors.Is(err, context.Canceled) {
		t.Errorf("error is %v, want the context's error", err)
	}
	checkReleased(t, dir, port)
}

func TestNewConfigAwaitsAnExternalEtcd(t *testing.T) {
	checkLeaks(t)
	port := freePort(t)
	began := time.Now()
	_, err := NewConfig(t.Context(), newOptions(t, t.TempDir(), func(o *options.Options) {
		o.Etcd.StorageConfig.Transport.ServerList = []string{fmt.Sprintf("http://127.0.0.1:%d", port)}
		o.ServerRun.StorageInitializationTimeout = time.Second
	}))
	want := fmt.Sprintf("etcd at http://127.0.0.1:%d is not ready: no response within 1s (--storage-initialization-timeout): ", port)
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("error is %v, want one that begins with %s", err, want)
	}
	if took := time.Since(began); took < time.Second {
		t.Errorf("NewConfig failed after %s, before the timeout", took)
	}
}

// The data directory is locked with an external etcd too, because it holds the certificates.
func TestNewConfigLocksTheDataDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := newConfig(t, newOptions(t, dir, nil))
	defer func() { _ = c.Close(t.Context()) }()
	_, err := NewConfig(t.Context(), newOptions(t, dir, func(o *options.Options) {
		o.Etcd.StorageConfig.Transport.ServerList = []string{"http://127.0.0.1:1"}
		o.ServerRun.StorageInitializationTimeout = time.Second
	}))
	var held *etcd.InUseError
	if !errors.As(err, &held) || held.Dir != dir || held.PID != os.Getpid() {
		t.Errorf("error is %v, want an InUseError for %s with this PID", err, dir)
	}
}

func TestConfigClose(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := t.TempDir()
	c := newConfig(t, newOptions(t, dir, nil))
	port := portOf(t, c.Generic.SecureServing.Listener)
	_, err := NewConfig(t.Context(), newOptions(t, dir, nil))
	if err == nil || !strings.Contains(err.Error(), dir) {
		t.Errorf("error is %v, want one that names %s", err, dir)
	}
	for range 2 {
		if err := c.Close(t.Context()); err != nil {
			t.Errorf("Close: %v", err)
		}
	}
	checkReleased(t, dir, port)
}

func TestConfigIncludesOutOfTreeGroups(t *testing.T) {
	t.Parallel()
	others := fleet()
	c, err := NewConfig(t.Context(), optionsWithGroups(t, others))
	require.NoError(t, err)
	defer func() { _ = c.Close(t.Context()) }()
	if len(c.Groups) != len(builtingroups.Standalone())+1 || len(c.Groups) != len(c.Served) {
		t.Fatalf("got %d Groups and %d Served entries", len(c.Groups), len(c.Served))
	}
	if !c.Scheme.Recognizes(others.GroupVersion().WithKind("Ship")) {
		t.Error("the scheme does not recognize the out-of-tree kind Ship")
	}
	if definitions := c.Generic.OpenAPIV3Config.Definitions; definitions[Ship{}.OpenAPIModelName()].Schema.Type == nil {
		t.Error("out-of-tree kinds have no OpenAPI definition")
	}
	for i, group := range c.Groups {
		served := c.Served[i]
		if served.Name != group.Name || served.As != group.GroupVersion() {
			t.Errorf("group %q is served as %s", group.Name, served.As)
		}
		if !c.Generic.MergedResourceConfig.ResourceEnabled(served.As.WithResource(group.Resources[0].Plural)) {
			t.Errorf("%s is not enabled", served.As)
		}
	}
}

// Only the private CA checks revocations, so a server without its group would let a revoked certificate log in.
func TestRevocationsNeedThePKIGroup(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	open := func(extension options.Extension) error {
		c, err := NewConfig(t.Context(), newOptions(t, dir, func(o *options.Options) { require.NoError(t, o.Extend(extension)) }))
		if err != nil {
			return err
		}
		return c.Close(t.Context())
	}
	without := map[string]options.Extension{
		"only its own group": {OmitBuiltinAPIs: true, Groups: []registry.Group{fleet()}},
		"CSRs":               {OmitBuiltinAPIs: true, Groups: registry.Groups()},
	}
	require.NoError(t, open(options.Extension{}))
	for _, extension := range without {
		require.NoError(t, open(extension)) // nothing is revoked yet
	}

	c := newConfig(t, newOptions(t, dir, nil))
	stored, err := c.Generic.RESTOptionsGetter.GetRESTOptions(
		schema.GroupResource{Group: pkiv1alpha1.GroupName, Resource: "certificaterevocations"}, &pkiv1alpha1.CertificateRevocation{})
	require.NoError(t, err)
	_, err = c.core.Backend.KV().Put(t.Context(), path.Join(stored.StorageConfig.Prefix, stored.ResourcePrefix, "1"), "{}")
	require.NoError(t, errors.Join(err, c.Close(t.Context())))

	for name, extension := range without {
		if err, want := open(extension), "the database has revoked certificates"; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got the error %v, want %q", name, err, want)
		}
	}
	require.NoError(t, open(options.Extension{Groups: []registry.Group{fleet()}}))
	require.NoError(t, open(options.Extension{OmitBuiltinAPIs: true, Groups: builtingroups.Aggregated()}))
}

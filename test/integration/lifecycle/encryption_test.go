// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v3"
	"k8s.io/client-go/rest"
	"k8s.io/kms/pkg/service"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func encryption(providers ...string) string {
	text := "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n" +
		"- resources: [certificatesigningrequests.certificates.k8s.io]\n  providers:\n"
	for _, provider := range providers {
		text += "  - " + provider + "\n"
	}
	return text
}

// Each encryption key is 32 bytes long.
const (
	firstSecret  = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="
	secondSecret = "ZmVkY2JhOTg3NjU0MzIxMGZlZGNiYTk4NzY1NDMyMTA="
)

func keys(provider, name, secret string) string {
	return fmt.Sprintf("%s: {keys: [{name: %s, secret: %s}]}", provider, name, secret)
}

// Stored data is unreadable without the key. A key can be rotated at runtime, and removed once all objects are rewritten.
func TestEncryptionAtRest(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server over an etcd that it can read")
	socket := "unix://" + startKMS(t)
	kms := func(name string) string {
		return "kms: {apiVersion: v2, name: " + name + ", endpoint: '" + socket + "'}"
	}
	for name, c := range map[string]struct{ first, second, firstPrefix, secondPrefix string }{
		"aescbc":        {keys("aescbc", "a", firstSecret), keys("aescbc", "b", secondSecret), "k8s:enc:aescbc:v1:a:", "k8s:enc:aescbc:v1:b:"},
		"aesgcm":        {keys("aesgcm", "a", firstSecret), keys("aesgcm", "b", secondSecret), "k8s:enc:aesgcm:v1:a:", "k8s:enc:aesgcm:v1:b:"},
		"secretbox":     {keys("secretbox", "a", firstSecret), keys("secretbox", "b", secondSecret), "k8s:enc:secretbox:v1:a:", "k8s:enc:secretbox:v1:b:"},
		"a key service": {kms("one"), kms("two"), "k8s:enc:kms:v2:one:", "k8s:enc:kms:v2:two:"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "encryption.yaml")
			configure := func(providers ...string) {
				t.Helper()
				require.NoError(t, os.WriteFile(file+".new", []byte(encryption(providers...)), 0o600))
				require.NoError(t, os.Rename(file+".new", file))
			}
			configure(c.first, "identity: {}")
			etcd := ts.StartEtcd(t)
			config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{
				"--controllers=", "--etcd-servers=" + etcd.Endpoints()[0], "--encryption-provider-config=" + file, "--encryption-provider-config-automatic-reload",
			}})
			csr := map[string]any{
				"metadata": map[string]any{"name": "x"},
				"spec":     map[string]any{"request": gen.RobotRequest(), "signerName": "example.com/robot", "usages": []any{"client auth"}},
			}
			created := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: ts.CSRsPath, Body: csr})
			if wrong := stored(t, etcd, c.firstPrefix); wrong != "" {
				t.Error(wrong)
			}

			configure(c.second, c.first)
			require.Poll(t, func() string {
				rewrite(t, config)
				return stored(t, etcd, c.secondPrefix)
			})
			// The new key alone decrypts everything.
			configure(c.second)
			config = ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--controllers=", "--etcd-servers=" + etcd.Endpoints()[0], "--encryption-provider-config=" + file}})
			read := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: ts.CSRPath("x")})
			if got, want := read.Text("spec.request"), created.Text("spec.request"); got != want {
				t.Errorf("read %s, want %s", got, want)
			}
		})
	}
}

// rewrite updates a label, which re-encrypts the object with the current key.
func rewrite(t *testing.T, config *rest.Config) {
	t.Helper()
	body := fmt.Sprintf(`{"metadata":{"labels":{"written":"%d"}}}`, time.Now().UnixNano())
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPatch, Path: ts.CSRPath("x"), ContentType: ts.MergePatch, Body: body})
}

// stored returns an error message unless the CSR's value in etcd starts with prefix and has no plaintext PEM.
func stored(t *testing.T, etcd *clientv3.Client, prefix string) string {
	t.Helper()
	found, err := etcd.Get(t.Context(), "/registry/certificatesigningrequests/x")
	if err != nil || len(found.Kvs) != 1 {
		t.Fatalf("nothing is stored: %v", err)
	}
	value := found.Kvs[0].Value
	if !bytes.HasPrefix(value, []byte(prefix)) || bytes.Contains(value, []byte("BEGIN CERTIFICATE")) {
		return fmt.Sprintf("the stored value is %.60q, want the prefix %s", value, prefix)
	}
	return ""
}

func startKMS(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "kms-") //nolint:usetesting // a socket's path has to be short
	require.NoError(t, err)
	key := make([]byte, 32)
	if _, err := rand.Read(key); err != nil {
		t.Fatal(err)
	}
	block, err := aes.NewCipher(key)
	require.NoError(t, err)
	seal, err := cipher.NewGCMWithRandomNonce(block)
	require.NoError(t, err)
	socket := filepath.Join(dir, "s")
	plugin := service.NewGRPCService(socket, time.Minute, fakeKMS{seal})
	ended := make(chan error, 1)
	go func() { ended <- plugin.ListenAndServe() }()
	t.Cleanup(func() {
		plugin.Shutdown()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		_ = os.RemoveAll(dir)
	})
	return socket
}

type fakeKMS struct{ cipher.AEAD }

// Encrypt implements service.Service.
func (k fakeKMS) Encrypt(_ context.Context, _ string, data []byte) (*service.EncryptResponse, error) {
	return &service.EncryptResponse{Ciphertext: k.Seal(nil, nil, data, nil), KeyID: "1"}, nil
}

// Decrypt implements service.Service.
func (k fakeKMS) Decrypt(_ context.Context, _ string, request *service.DecryptRequest) ([]byte, error) {
	return k.Open(nil, nil, request.Ciphertext, nil)
}

// Status implements service.Service.
func (fakeKMS) Status(context.Context) (*service.StatusResponse, error) {
	return &service.StatusResponse{Version: "v2", Healthz: "ok", KeyID: "1"}, nil
}

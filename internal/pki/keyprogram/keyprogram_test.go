// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyprogram

import (
	"context"
	"crypto"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// selfSign returns a CA whose key has been stored and parsed, as after a restart.
func selfSign(t *testing.T, p *Programs, program, name string) certs.CA {
	t.Helper()
	key, err := p.Open(t.Context(), program, name)
	if err != nil {
		t.Fatal(Describe(err))
	}
	ca, err := certs.NewRoot(certs.DefaultRoot("test", time.Now(), 0), key)
	if err != nil {
		t.Fatal(Describe(err))
	}
	require.NoError(t, ca.Certificate().CheckSignatureFrom(ca.Certificate()))
	reference, err := ca.PrivateKeyPEM()
	require.NoError(t, err)
	ca.Signer, _, err = userfile.PrivateKey(reference)
	require.NoError(t, err)
	return p.Bind(t.Context(), ca, nil)
}

func sign(ca certs.CA) error {
	_, err := ca.Signer.Sign(nil, make([]byte, 32), crypto.SHA256)
	return err
}

func wantUnavailable(t *testing.T, err error, text string) {
	t.Helper()
	if !errors.Is(err, certs.ErrKeyUnavailable) || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want ErrKeyUnavailable with %q", err, text)
	}
}

func TestKeyTypes(t *testing.T) {
	hsm := offlineroot.NewDevice(t)
	for name, args := range map[string]string{
		"p384": "EC -pkeyopt ec_paramgen_curve:P-384", "p521": "EC -pkeyopt ec_paramgen_curve:P-521", "rsa": "RSA", "ed25519": "ED25519",
	} {
		hsm.Generate(name, strings.Fields("-algorithm "+args)...)
		d := selfSign(t, New(hsm.Dir), offlineroot.Program, name).External().Device.(*device)
		d.probe(t.Context())
		require.NoError(t, d.Err())
	}
}

// The example program prints ECDSA signatures in the form of PKCS #11.
func TestSoftHSM(t *testing.T) {
	for _, program := range []string{"softhsm2-util", "pkcs11-tool"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	dir := t.TempDir()
	t.Setenv("SOFTHSM2_CONF", filepath.Join(dir, "softhsm2.conf"))
	t.Setenv("PKCS11_MODULE", "/usr/lib/softhsm/libsofthsm2.so")
	t.Setenv("PKCS11_PIN", "1234")
	require.NoError(t, os.WriteFile(os.Getenv("SOFTHSM2_CONF"), []byte("directories.tokendir = "+dir+"\n"), 0o600))
	if output, err := exec.CommandContext(t.Context(), "sh", "-ec", `
		softhsm2-util --init-token --free --label test --so-pin 5678 --pin 1234
		pkcs11-tool --module $PKCS11_MODULE --login --pin 1234 --keypairgen --key-type EC:prime256v1 --id 01
		pkcs11-tool --module $PKCS11_MODULE --login --pin 1234 --keypairgen --key-type rsa:2048 --id 02
		pkcs11-tool --module $PKCS11_MODULE --login --pin 1234 --keypairgen --key-type EC:secp384r1 --id 03`).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	for _, name := range []string{"test/01", "test/02", "test/03"} {
		require.NoError(t, sign(selfSign(t, New("../../../artifacts/examples"), "pkcs11", name)))
	}

	ca := selfSign(t, New("../../../artifacts/examples"), "pkcs11", "test/01")
	var clients errgroup.Group
	clients.SetLimit(maxRunning)
	for range 100 {
		clients.Go(func() error { return sign(ca) })
	}
	require.NoError(t, clients.Wait())
}

func TestOnlyProgramsInTheDirectoryRun(t *testing.T) {
	hsm := offlineroot.NewDevice(t, "a")
	inner := filepath.Join(hsm.Dir, "inner")
	require.NoError(t, os.Mkdir(inner, 0o700))
	t.Chdir(inner)
	for _, test := range []struct{ dir, program, want string }{
		{"", offlineroot.Program, "no --key-program-dir"},
		{inner, "../" + offlineroot.Program, "not a file name"},
		{inner, filepath.Join(hsm.Dir, offlineroot.Program), "not a file name"},
		{".", "true", "no such file"},
	} {
		if _, err := New(test.dir).Open(t.Context(), test.program, "a"); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func TestOutput(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Symlink("/bin/sh", "sh"))
	for script, want := range map[string]string{
		// The child keeps the output open until its next write fails.
		"printf signature; while echo >&2; do sleep 0.1; done &": "signature",
		"yes | head -c 100000": strings.Repeat("y\n", maxOutputBytes/2),
	} {
		if got, err := New(".").run(t.Context(), "sh", nil, "-c", script); err != nil || string(got) != want {
			t.Errorf("%s: got %d bytes and error %v, want %d bytes", script, len(got), err, len(want))
		}
	}
}

func TestFailuresAndRecovery(t *testing.T) {
	hsm := offlineroot.NewDevice(t, "a")
	p := New(hsm.Dir)
	p.retryPeriod = 0
	ca := selfSign(t, p, offlineroot.Program, "a")

	plugIn := hsm.Unplug()
	err := sign(ca)
	wantUnavailable(t, err, "exit status 3")
	if strings.Contains(err.Error(), "PIN") || !strings.Contains(Describe(err), "PIN") {
		t.Errorf("want the program's standard error in %q, but not in %q", Describe(err), err)
	}
	plugIn()
	wantUnavailable(t, sign(ca), "exit status 3") // only a probe ends the failure

	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		p.Monitor(ctx, func() map[string][]certs.CA { return map[string][]certs.CA{"test": {ca}} }, func() {})
	})
	require.Eventually(t, func() error { return sign(ca) })
	stop()
	wg.Wait()

	hsm.Generate("a", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
	wantUnavailable(t, sign(ca), "no valid ECDSA-SHA256 signature")
}

func TestStalledDevice(t *testing.T) {
	hsm := offlineroot.NewDevice(t, "a")
	p := New(hsm.Dir)
	ca := selfSign(t, p, offlineroot.Program, "a")
	resume := hsm.Stall()
	p.timeout = time.Minute
	results := make(chan error)
	for range maxRunning + maxWaiting + 1 {
		go func() { results <- sign(ca) }()
	}
	wantUnavailable(t, <-results, "too many requests")
	resume()
	for range maxRunning + maxWaiting {
		require.NoError(t, <-results)
	}

	defer hsm.Stall()()
	p.timeout = 50 * time.Millisecond
	wantUnavailable(t, sign(ca), "no result within 50ms")
}

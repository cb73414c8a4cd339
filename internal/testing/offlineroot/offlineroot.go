// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package offlineroot gives tests a root CA that OpenSSL operates, and a key program whose device can be unplugged.
package offlineroot

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// CA holds the extensions of an ordinary intermediate, in OpenSSL's syntax.
const CA = "basicConstraints=critical,CA:TRUE,pathlen:0\nkeyUsage=critical,keyCertSign,cRLSign\n"

// OpenSSL returns the standard output of an openssl command. It skips the test if there is no such program.
func OpenSSL(t testing.TB, input []byte, args ...string) []byte {
	t.Helper()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip(err)
	}
	var stderr bytes.Buffer
	command := exec.CommandContext(t.Context(), "openssl", args...)
	command.Stdin, command.Stderr = bytes.NewReader(input), &stderr
	output, err := command.Output()
	if err != nil {
		t.Fatalf("openssl %q: %v\n%s", args, err, &stderr)
	}
	return output
}

// Root is a self-signed CA.
type Root struct {
	// File is the path of its certificate.
	File string
	t    testing.TB
	key  string
}

// New returns a root that is valid for ten years.
func New(t testing.TB, commonName string) Root {
	t.Helper()
	return NewValidFor(t, commonName, 3650)
}

// NewValidFor returns a root with the given lifetime.
func NewValidFor(t testing.TB, commonName string, days int) Root {
	t.Helper()
	dir := t.TempDir()
	r := Root{File: filepath.Join(dir, "root.crt"), t: t, key: filepath.Join(dir, "root.key")}
	OpenSSL(t, nil, "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", strconv.Itoa(days),
		"-subj", "/CN="+commonName, "-addext", "keyUsage=critical,keyCertSign,cRLSign", "-keyout", r.key, "-out", r.File)
	return r
}

// PEM returns the root's certificate.
func (r Root) PEM() []byte { return OpenSSL(r.t, nil, "x509", "-in", r.File) }

// Sign returns the PEM certificate for a CSR, whose extensions the given ones override. It has already expired if days is negative.
func (r Root) Sign(csr []byte, days int, extensions string) []byte {
	r.t.Helper()
	file := filepath.Join(r.t.TempDir(), "extensions")
	require.NoError(r.t, os.WriteFile(file, []byte(extensions), 0o600))
	return OpenSSL(r.t, csr, "x509", "-req", "-CA", r.File, "-CAkey", r.key, "-days", strconv.Itoa(days),
		"-copy_extensions", "copy", "-extfile", file)
}

// Intermediate returns a new CA as one PEM file: its key, its certificate and the root.
func (r Root) Intermediate(commonName string, days int) []byte {
	r.t.Helper()
	request := OpenSSL(r.t, nil, "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
		"-subj", "/CN="+commonName, "-keyout", "-")
	key := OpenSSL(r.t, request, "pkey")
	return bytes.Join([][]byte{key, r.Sign(request, days, CA), r.PEM()}, nil)
}

// Program is the name of a Device's key program.
const Program = "device"

const script = `#!/bin/sh
cd "${0%/*}"
while [ -e stalled ]; do sleep 0.1; done
if [ -e unplugged ]; then echo "no token, with PIN 1234" >&2; exit 3; fi
case $1:$3 in
public-key:) exec openssl pkey -pubout -in "$2.key" ;;
sign:Ed25519) file=$(mktemp) && cat >"$file" && openssl pkeyutl -sign -rawin -inkey "$2.key" -in "$file"; rm "$file" ;;
sign:*) exec openssl pkeyutl -sign -inkey "$2.key" -pkeyopt "digest:${3#*-}" ;;
esac
`

// Device keeps keys in files, which only its Program reads.
type Device struct {
	// Dir is the value for --key-program-dir.
	Dir string
	t   testing.TB
}

// NewDevice returns a device with a P-256 key of each name.
func NewDevice(t testing.TB, keys ...string) Device {
	t.Helper()
	d := Device{Dir: t.TempDir(), t: t}
	// A process that this one starts meanwhile would inherit a descriptor for writing, which makes the file busy.
	command := exec.CommandContext(t.Context(), "sh", "-c", `cat >"$0" && chmod +x "$0"`, filepath.Join(d.Dir, Program))
	command.Stdin = bytes.NewReader([]byte(script))
	require.NoError(t, command.Run())
	for _, name := range keys {
		d.Generate(name, "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
	}
	return d
}

// Generate creates or replaces a key, with the given arguments of "openssl genpkey".
func (d Device) Generate(name string, args ...string) {
	OpenSSL(d.t, nil, append([]string{"genpkey", "-out", filepath.Join(d.Dir, name+".key")}, args...)...)
}

// Unplug makes the program fail, until the result is called.
func (d Device) Unplug() (plugIn func()) { return d.set("unplugged") }

// Stall makes the program wait, until the result is called.
func (d Device) Stall() (resume func()) { return d.set("stalled") }

func (d Device) set(state string) (unset func()) {
	path := filepath.Join(d.Dir, state)
	require.NoError(d.t, os.WriteFile(path, nil, 0o600))
	return func() { require.NoError(d.t, os.RemoveAll(path)) }
}

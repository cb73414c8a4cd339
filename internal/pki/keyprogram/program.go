// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package keyprogram signs with CA keys that stay in a device, by running a program for each signature.
// docs/operations/intermediates.md specifies the program's arguments and output.
package keyprogram

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// Failure is an error of a key program.
type Failure struct {
	message string
	// Stderr may hold secrets, so it is not part of the message, which reaches clients.
	Stderr string
	// refused is true if the program has exited with exitRefused.
	refused bool
}

func (f *Failure) Error() string { return f.message }

// Describe returns the message of an error, with the program's standard error if there is any.
func Describe(err error) string {
	if failure, ok := errors.AsType[*Failure](err); ok && failure.Stderr != "" {
		return fmt.Sprintf("%v: %q", err, failure.Stderr)
	}
	return err.Error()
}

// run returns the standard output of a program in p.dir.
func (p *Programs) run(ctx context.Context, program string, input []byte, args ...string) ([]byte, error) {
	switch {
	case p.dir == "":
		return nil, errors.New("the server has no --key-program-dir")
	case !filepath.IsLocal(program) || strings.Contains(program, "/"): // stored references are not validated elsewhere
		return nil, fmt.Errorf("key program %q is not a file name", program)
	}
	// filepath.Join would reduce "./program" to a name that is searched in $PATH.
	command := exec.CommandContext(ctx, p.dir+"/"+program, args...)
	var stdout, stderr boundedBuffer
	command.Stdin, command.Stdout, command.Stderr = bytes.NewReader(input), &stdout, &stderr
	// End the children of a script too.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	command.WaitDelay = time.Second
	err := command.Run()
	// ErrWaitDelay means that the program has succeeded, but a child, such as an agent, still has its output open.
	if err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return stdout, nil
	}
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err
	} else if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = fmt.Errorf("no result within %s", p.timeout)
	}
	return nil, &Failure{fmt.Sprintf("key program %s: %v", program, err), string(bytes.TrimSpace(stderr)), command.ProcessState.ExitCode() == exitRefused}
}

const maxOutputBytes = 16 << 10

// boundedBuffer discards what exceeds maxOutputBytes.
type boundedBuffer []byte

func (b *boundedBuffer) Write(p []byte) (int, error) {
	*b = append(*b, p[:min(len(p), maxOutputBytes-len(*b))]...)
	return len(p), nil
}

// Open asks a program for a public key, and returns a key that can sign. It is an administrator's request, so it also
// ends a refusal.
func (p *Programs) Open(ctx context.Context, program, name string) (*certs.ExternalKey, error) {
	p.loginOf(program, name).refusal.Store(nil)
	public, err := p.publicKey(ctx, program, name)
	if err != nil {
		return nil, err
	}
	opened := certs.NewExternalKey(program, name, public)
	opened.Device = p.newDevice(ctx, opened, nil)
	return opened, nil
}

func (p *Programs) publicKey(ctx context.Context, program, name string) (crypto.PublicKey, error) {
	output, err := p.runUnlessRefused(ctx, program, nil, "public-key", name)
	if err != nil {
		return nil, err
	}
	if block, _ := pem.Decode(output); block != nil {
		output = block.Bytes
	}
	public, err := x509.ParsePKIXPublicKey(output)
	if err != nil || certs.KeyTypeOf(public) == (certs.KeyType{}) {
		return nil, fmt.Errorf("key program %s did not print an RSA, ECDSA or Ed25519 public key in PEM or DER form", program)
	}
	return public, nil
}

// sign runs a program, and returns its signature only if that is valid.
func (p *Programs) sign(ctx context.Context, key *certs.ExternalKey, digest []byte, hash crypto.Hash) ([]byte, error) {
	algorithm := certs.KeyTypeOf(key.Public()).Algorithm.String()
	if hash != 0 {
		algorithm += "-" + strings.ReplaceAll(hash.String(), "-", "")
	}
	signature, err := p.runUnlessRefused(ctx, key.Program, digest, "sign", key.Name, algorithm)
	if err != nil {
		return nil, err
	}
	var valid bool
	switch public := key.Public().(type) {
	case *rsa.PublicKey:
		valid = rsa.VerifyPKCS1v15(public, hash, digest, signature) == nil
	case ed25519.PublicKey:
		valid = ed25519.Verify(public, digest, signature)
	case *ecdsa.PublicKey:
		if valid = ecdsa.VerifyASN1(public, digest, signature); !valid {
			signature = fromFixedWidth(signature)
			valid = ecdsa.VerifyASN1(public, digest, signature)
		}
	}
	if !valid {
		return nil, fmt.Errorf("key program %s printed no valid %s signature of this key", key.Program, algorithm)
	}
	return signature, nil
}

// fromFixedWidth converts an ECDSA signature from the form that PKCS #11 returns.
func fromFixedWidth(signature []byte) []byte {
	half := len(signature) / 2
	encoded, _ := asn1.Marshal([]*big.Int{new(big.Int).SetBytes(signature[:half]), new(big.Int).SetBytes(signature[half:])})
	return encoded
}

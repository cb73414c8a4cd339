// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
)

const keyProgramDir = "artifacts/examples"

// measureDevice compares the rate of CertificateIssuances with a CA key in memory and in SoftHSM.
func measureDevice(ctx context.Context, args []string) error {
	set, f := newFlags("bench device", run{rounds: 3, minRounds: 3, limit: 5 * time.Minute})
	_ = set.Parse(args) // exits on error
	nodes := new(nodeRequests)
	f.parts = [][]workload{{
		{"1 client", "100 certificates, one at a time.", enrollment{nodes, 1, 100}.measure},
		{"16 clients", "300 certificates. Each client requests its next one when it has the last.", enrollment{nodes, 16, 300}.measure},
	}}
	f.contenders = []contender{issuingPinnace("In memory", program, directly), {"In SoftHSM", startWithSoftHSM}}
	f.formatSummary = func(out *result) (string, error) {
		rows := [][]string{{"Load", "CA key", "Certificates/s", "p50 (ms)"}, nil}
		for _, w := range f.workloads() {
			for _, c := range f.contenders {
				figureOf := func(f figure) string { return digits(median(out.samples[point{w.name, f}][c.name])) }
				rows = append(rows, []string{w.name, c.name, figureOf(requestRate), figureOf(issuanceMedian)})
			}
		}
		return markdown(rows), nil
	}
	return f.publish(ctx, "bench device")
}

func startWithSoftHSM(ctx context.Context, dir string) (*server, error) {
	// The server and its key program inherit these.
	for name, value := range map[string]string{
		"SOFTHSM2_CONF": filepath.Join(dir, "softhsm2.conf"), "PKCS11_MODULE": "/usr/lib/softhsm/libsofthsm2.so", "PKCS11_PIN": "1234",
	} {
		if err := os.Setenv(name, value); err != nil {
			return nil, err
		}
	}
	if output, err := exec.CommandContext(ctx, "sh", "-ec", `
		mkdir "$0/tokens"; echo "directories.tokendir = $0/tokens" > "$SOFTHSM2_CONF"
		softhsm2-util --init-token --free --label bench --so-pin 5678 --pin 1234
		pkcs11-tool --module $PKCS11_MODULE --login --pin 1234 --keypairgen --key-type EC:prime256v1 --id 01`, dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("creating a key with softhsm2-util and pkcs11-tool: %w: %s", err, output)
	}
	key, err := keyprogram.New(keyProgramDir).Open(ctx, "pkcs11", "bench/01")
	if err != nil {
		return nil, err
	}
	ca, err := certs.NewRoot(certs.DefaultRoot("bench", time.Now(), 0), key)
	if err != nil {
		return nil, err
	}
	certificate, signers := filepath.Join(dir, "ca.crt"), filepath.Join(dir, "signers.yaml")
	config := strings.Replace(nodeSigners, "authority: pinnace", "authority: device", 1) +
		fmt.Sprintf("authorities: [{name: device, certificateFile: %q, externalKey: {program: pkcs11, name: bench/01}}]\n", certificate)
	for path, content := range map[string][]byte{certificate: userfile.EncodeCertificates(ca.Chain...), signers: []byte(config)} {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return nil, err
		}
	}
	s, err := startPinnace(ctx, program, dir, "--controllers=*", "--signers-config="+signers, "--key-program-dir="+keyProgramDir)
	if err != nil {
		return nil, err
	}
	return withIssuer(ctx, s, directly)
}

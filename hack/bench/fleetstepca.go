// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"syscall"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// stepFleet sends the request of "step ca renew": a POST on a new connection, with the certificate as the TLS client
// certificate. That command sends nothing between renewals.
func stepFleet(stepProgram string) fleetMeasure {
	return func(ctx context.Context, dir string, size int) (costs fleetCosts, err error) {
		costs = fleetCosts{name: "step-ca " + stepCAVersion, machines: size}
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return costs, err
		}
		s, err := stepCA(stepProgram).start(ctx, dir)
		if err != nil {
			return costs, err
		}
		defer func() { err = errors.Join(err, s.close(ctx)) }()
		issuer := s.issuer.(stepIssuer)
		shared, err := issuer.connect(ctx)
		if err != nil {
			return costs, err
		}
		defer shared.close()
		machines := make([]*rest.Config, size)
		if err := forEach(size, func(i int) (err error) {
			machines[i], err = issuer.enroll(ctx, shared, fmt.Sprintf("%d.fleet.test", i))
			return err
		}); err != nil {
			return costs, err
		}
		enrolled := allocatedIn(dir)
		cpu, err := cpuDuring(s, func() error {
			return forEach(renewalSample, func(i int) error {
				c, err := newClient(machines[i])
				if err != nil {
					return err
				}
				defer c.close()
				return c.do(ctx, request{method: http.MethodPost, path: "/1.0/renew"})
			})
		})
		if err != nil {
			return costs, err
		}
		costs.renewal, costs.bytesPerRecord = cpu/renewalSample, (allocatedIn(dir)-enrolled)/renewalSample
		costs.memory, err = anonymousMemory(s.processes)
		return costs, err
	}
}

// enroll returns the client configuration of a new machine.
func (i stepIssuer) enroll(ctx context.Context, c *client, name string) (*rest.Config, error) {
	key, err := certs.GenerateKey()
	if err != nil {
		return nil, err
	}
	csr, err := cert.MakeCSR(key, &pkix.Name{CommonName: name}, []string{name}, nil)
	if err != nil {
		return nil, err
	}
	sign, err := i.encode(nodeRequest{name: name, commonName: name, request: csr})
	if err != nil {
		return nil, err
	}
	body, err := c.read(ctx, sign)
	var response struct{ Crt, CA string }
	if err == nil {
		err = json.Unmarshal(body, &response)
	}
	if err != nil {
		return nil, err
	}
	config := rest.CopyConfig(i.config)
	config.CertData = []byte(response.Crt + response.CA)
	config.KeyData, err = certs.EncodeKey(key, certs.PKCS8)
	return config, err
}

// allocatedIn returns the bytes that the files in a directory take on disk. Badger's are sparse.
func allocatedIn(dir string) (bytes float64) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // the callback returns no error
		var info syscall.Stat_t
		if syscall.Stat(path, &info) == nil {
			bytes += float64(info.Blocks) * 512
		}
		return nil
	})
	return bytes
}

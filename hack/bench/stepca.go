// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const (
	stepCAVersion = "v0.30.2"
	// stepCATags are build tags. They exclude the key managers that need C libraries or that the benchmark does not use.
	stepCATags = "noyubikey,nopkcs11,notpmkms,noazurekms"
)

// buildStepCA returns the path of step-ca, and builds it if necessary. It uses "go install", so that step-ca's dependencies stay
// out of this repository's go.mod.
func buildStepCA(ctx context.Context) (string, error) {
	dir, err := filepath.Abs(filepath.Join("bin", "tools", "step-ca-"+stepCAVersion))
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "step-ca")
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	fmt.Printf("Building step-ca %s, which takes a few minutes (first run only)\n", stepCAVersion)
	command := exec.CommandContext(ctx, "go", "install", "-tags="+stepCATags, "github.com/smallstep/certificates/cmd/step-ca@"+stepCAVersion)
	command.Env, command.Stderr = append(os.Environ(), "GOBIN="+dir), os.Stderr
	if err := command.Run(); err != nil {
		return "", fmt.Errorf("building step-ca: %w", err)
	}
	return path, nil
}

// stepCAConfig is the configuration that "step ca init" writes, with request logging removed. Its Badger database calls fsync for
// each write.
const stepCAConfig = `{"root": %[1]q, "crt": %[2]q, "key": %[3]q, "address": %[4]q, "dnsNames": ["127.0.0.1"],
	"db": {"type": "badgerv2", "dataSource": %[5]q},
	"authority": {"provisioners": [{"type": "ACME", "name": "acme"}, {"type": "JWK", "name": "bench",
		"key": {"use": "sig", "kty": "EC", "kid": "bench", "crv": "P-256", "alg": "ES256", "x": %[6]q, "y": %[7]q}}]}}`

func stepCA(program string, flags ...string) contender {
	return contender{"step-ca", func(ctx context.Context, dir string) (*server, error) {
		port, err := kube.HoldPort()
		if err != nil {
			return nil, err
		}
		config, issuer, err := configureStepCA(dir, fmt.Sprintf("127.0.0.1:%d", port.Number))
		if err != nil {
			return nil, errors.Join(err, port.Close())
		}
		log := filepath.Join(dir, "step-ca.log")
		s, ended, err := startServer(ctx, port, log, []string{"STEPPATH=" + dir}, program, append(slices.Clone(flags), config)...)
		if err != nil {
			return nil, err
		}
		s.issuer = issuer
		if err := issuer.awaitHealthy(ctx, ended); err != nil {
			text, _ := os.ReadFile(log)
			return nil, errors.Join(fmt.Errorf("starting %s: %w: %s", program, err, text), s.close(ctx))
		}
		return s, nil
	}}
}

// configureStepCA writes a root CA, an intermediate CA and a configuration file into dir, and returns the path of the file.
func configureStepCA(dir, address string) (string, stepIssuer, error) {
	var keys [3]*ecdsa.PrivateKey
	for i := range keys {
		var err error
		if keys[i], err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			return "", stepIssuer{}, err
		}
	}
	rootKey, key, provisioner := keys[0], keys[1], keys[2]
	template := func(name string) *x509.Certificate {
		return &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
			KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign, IsCA: true, BasicConstraintsValid: true}
	}
	root, rootErr := x509.CreateCertificate(rand.Reader, template("root"), template("root"), rootKey.Public(), rootKey)
	intermediate, intermediateErr := x509.CreateCertificate(rand.Reader, template("intermediate"), template("root"), key.Public(), rootKey)
	keyPEM, keyErr := keyutil.MarshalPrivateKeyToPEM(key)
	public, publicErr := provisioner.PublicKey.Bytes() // the byte 0x04, followed by the X and Y coordinates
	if err := errors.Join(rootErr, intermediateErr, keyErr, publicErr); err != nil {
		return "", stepIssuer{}, err
	}
	var errs []error
	write := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		errs = append(errs, os.WriteFile(path, content, 0o600))
		return path
	}
	rootPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root})
	config := write("ca.json", fmt.Appendf(nil, stepCAConfig,
		write("root.crt", rootPEM), write("intermediate.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: intermediate})),
		write("intermediate.key", keyPEM), address, filepath.Join(dir, "db"),
		base64.RawURLEncoding.EncodeToString(public[1:33]), base64.RawURLEncoding.EncodeToString(public[33:])))
	return config, stepIssuer{&rest.Config{Host: "https://" + address, CAData: rootPEM}, provisioner}, errors.Join(errs...)
}

type stepIssuer struct {
	config      *rest.Config
	provisioner *ecdsa.PrivateKey
}

const stepSignPath = "/1.0/sign"

func (i stepIssuer) awaitHealthy(ctx context.Context, ended <-chan struct{}) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		select {
		case <-ended:
			return false, errExited
		default:
		}
		var c *client
		if c, last = i.connect(ctx); last == nil {
			c.close()
		}
		return last == nil, nil
	})
	return errors.Join(err, last)
}

func (i stepIssuer) connect(ctx context.Context) (*client, error) {
	c, err := newClient(i.config)
	if err != nil {
		return nil, err
	}
	return c, c.do(ctx, request{method: http.MethodGet, path: "/health"})
}

func (i stepIssuer) encode(a nodeRequest) (request, error) {
	key := jose.SigningKey{Algorithm: jose.ES256, Key: i.provisioner}
	signer, err := jose.NewSigner(key, new(jose.SignerOptions).WithType("JWT").WithHeader("kid", "bench"))
	if err != nil {
		return request{}, err
	}
	now := time.Now()
	signed, err := jwt.Signed(signer).Claims(jwt.Claims{
		ID: a.name, Issuer: "bench", Subject: a.commonName, Audience: jwt.Audience{i.config.Host + stepSignPath},
		NotBefore: jwt.NewNumericDate(now), Expiry: jwt.NewNumericDate(now.Add(5 * time.Minute)),
	}).Serialize()
	if err != nil {
		return request{}, err
	}
	body, err := json.Marshal(map[string]string{"csr": string(a.request), "ott": signed})
	return request{method: http.MethodPost, path: stepSignPath, contentType: jsonType, body: body}, err
}

func (stepIssuer) obtain(ctx context.Context, c *client, r request) ([]byte, error) {
	body, err := c.read(ctx, r)
	if err != nil {
		return nil, err
	}
	var response struct{ Crt string }
	err = json.Unmarshal(body, &response)
	return []byte(response.Crt), err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"golang.org/x/crypto/acme"
	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const (
	acmeCommand = "bench acme"
	// acmeName is the name of all certificates. step-ca connects to it for each challenge.
	acmeName      = "localhost"
	acmeClients   = 16
	ordersPerTurn = 50
)

// acmeServer is a running server and its accounts.
type acmeServer struct {
	*server
	name    string
	clients []*acme.Client
	// milliseconds and rates hold the CPU time per certificate and the certificates per second of each round.
	milliseconds, rates []float64
}

// measureACME compares the cost of a certificate from ACME in Pinnace and in step-ca, with the same client.
func measureACME(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench acme", flag.ExitOnError)
	rounds := set.Int("rounds", 5, "number of times each server is measured")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	responder, err := startResponder(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, responder.Close()) }()
	servers := []*acmeServer{{name: "step-ca " + stepCAVersion}, {name: "Pinnace"}}
	defer func() {
		for _, s := range servers {
			if s.server != nil {
				err = errors.Join(err, s.close(ctx))
			}
		}
	}()
	if err := errors.Join(servers[0].startStepCA(ctx, dir, responder.port), servers[1].startPinnace(ctx, dir)); err != nil {
		return err
	}
	for round := range max(*rounds, 1) + 1 {
		for _, i := range order(round, len(servers)) {
			if err := servers[i].measure(ctx, responder); err != nil {
				return fmt.Errorf("%s: %w", servers[i].name, err)
			}
		}
	}
	rows := [][]string{{"Server", "CPU per certificate (ms)", "Ratio to step-ca", "Certificates/s"}, nil}
	for _, s := range servers {
		cpu := s.milliseconds[1:] // the first round warms up
		rows = append(rows, []string{
			s.name, medianAndRange(cpu, 1), digits(median(cpu) / median(servers[0].milliseconds[1:])), digits(median(s.rates[1:])),
		})
	}
	return environment.publish(acmeCommand, markdown(rows), *document)
}

// responder serves the responses to http-01 challenges.
type responder struct {
	http.Server
	port    int
	byToken sync.Map
}

func startResponder(ctx context.Context) (*responder, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	r := &responder{port: listener.Addr().(*net.TCPAddr).Port}
	r.Handler = http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		response, _ := r.byToken.LoadAndDelete(path.Base(request.URL.Path))
		_, _ = fmt.Fprint(w, response) // a failure fails the challenge
	})
	go func() { _ = r.Serve(listener) }() // it ends with Close
	return r, nil
}

func (s *acmeServer) startStepCA(ctx context.Context, dir string, challengePort int) error {
	stepProgram, err := buildStepCA(ctx)
	if err != nil {
		return err
	}
	if s.server, err = stepCA(stepProgram, "--insecure", "--acme-http-port="+strconv.Itoa(challengePort)).start(ctx, dir); err != nil {
		return err
	}
	config := s.issuer.(stepIssuer).config
	return s.register(ctx, config.Host+"/acme/acme/directory", config.CAData, nil)
}

func (s *acmeServer) startPinnace(ctx context.Context, dir string) error {
	port, err := kube.HoldPort()
	if err != nil {
		return err
	}
	defer func() { _ = port.Close() }() // the server has it by then
	dir = filepath.Join(dir, "pinnace")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	s.server, err = startPinnace(ctx, program, dir, "--controllers=*", fmt.Sprint("--acme-url=https://127.0.0.1:", port.Number))
	if err != nil {
		return err
	}
	create := exec.CommandContext(ctx, program, "acme", "create", acmeName, "--reusable", "--output=json",
		"--kubeconfig="+filepath.Join(dir, "admin.kubeconfig"))
	create.Stderr = os.Stderr
	output, err := create.Output()
	var settings struct{ DirectoryURL, KeyID, Secret, Roots string }
	if err := errors.Join(err, json.Unmarshal(output, &settings)); err != nil {
		return err
	}
	secret, err := base64.RawURLEncoding.DecodeString(settings.Secret)
	if err != nil {
		return err
	}
	return s.register(ctx, settings.DirectoryURL, []byte(settings.Roots), &acme.ExternalAccountBinding{KID: settings.KeyID, Key: secret})
}

func (s *acmeServer) register(ctx context.Context, directory string, roots []byte, binding *acme.ExternalAccountBinding) error {
	for range acmeClients {
		connection, err := newClient(&rest.Config{CAData: roots})
		if err != nil {
			return err
		}
		key, err := certs.GenerateKey()
		if err != nil {
			return err
		}
		client := &acme.Client{Key: key, HTTPClient: connection.http, DirectoryURL: directory}
		if _, err := client.Register(ctx, &acme.Account{ExternalAccountBinding: binding}, acme.AcceptTOS); err != nil {
			return err
		}
		s.clients = append(s.clients, client)
	}
	return nil
}

func (s *acmeServer) measure(ctx context.Context, r *responder) error {
	const count = acmeClients * ordersPerTurn
	began := time.Now()
	cpu, err := cpuDuring(s.server, func() error {
		var group errgroup.Group
		for _, client := range s.clients {
			group.Go(func() (err error) {
				for i := 0; i < ordersPerTurn && err == nil; i++ {
					err = r.obtain(ctx, client)
				}
				return err
			})
		}
		return group.Wait()
	})
	s.milliseconds, s.rates = append(s.milliseconds, cpu.Seconds()*1000/count), append(s.rates, count/time.Since(began).Seconds())
	return err
}

// obtain gets one certificate, and responds to a challenge if the server has one.
func (r *responder) obtain(ctx context.Context, client *acme.Client) error {
	order, err := client.AuthorizeOrder(ctx, acme.DomainIDs(acmeName))
	if err != nil {
		return err
	}
	authorization, err := client.GetAuthorization(ctx, order.AuthzURLs[0])
	if err != nil {
		return err
	}
	for _, challenge := range authorization.Challenges {
		if challenge.Type != "http-01" {
			continue
		}
		response, err := client.HTTP01ChallengeResponse(challenge.Token)
		r.byToken.Store(challenge.Token, response)
		if err == nil {
			_, err = client.Accept(ctx, challenge) // step-ca validates it before it responds
		}
		if err != nil {
			return err
		}
	}
	key, err := certs.GenerateKey()
	if err != nil {
		return err
	}
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{acmeName}}, key)
	if err == nil {
		_, _, err = client.CreateOrderCert(ctx, order.FinalizeURL, csr, true)
	}
	return err
}

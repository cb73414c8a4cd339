// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command mtls serves or requests a greeting over mutual TLS, with the identity of its pod.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"
)

const (
	usage   = "usage: PEER_ID=spiffe://... mtls serve|call HOST:PORT"
	timeout = 30 * time.Second
)

func main() {
	id := identity{dir: "/run/identity", peerID: os.Getenv("PEER_ID")}
	if len(os.Args) != 3 || id.peerID == "" {
		log.Fatal(usage)
	}
	switch command, address := os.Args[1], os.Args[2]; command {
	case "serve":
		log.Fatal(newServer(id, address).ListenAndServeTLS("", ""))
	case "call":
		greeting, err := call(id, address)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s says %q\n", address, greeting)
	default:
		log.Fatal(usage)
	}
}

func newServer(id identity, address string) *http.Server {
	return &http.Server{
		Addr:              address,
		TLSConfig:         id.serverConfig(),
		ReadHeaderTimeout: timeout,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, "hello, %s", r.TLS.PeerCertificates[0].URIs[0])
		}),
	}
}

func call(id identity, address string) (string, error) {
	client := &http.Client{Timeout: timeout, Transport: &http.Transport{TLSClientConfig: id.clientConfig(), DisableKeepAlives: true}}
	response, err := client.Get("https://" + address)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s returned status %d", address, response.StatusCode)
	}
	greeting, err := io.ReadAll(response.Body)
	return string(greeting), err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command certificate-issuer signs approved CertificateSigningRequests for a custom signer name.
package main

import (
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"os"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func main() {
	if err := run(ctrl.SetupSignalHandler()); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	issuer := &Issuer{}
	flag.StringVar(&issuer.SignerName, "signer-name", "example.com/workload", "Signer name of the CSRs to sign.")
	flag.StringVar(&issuer.Group, "group", certificatesv1.GroupName, "API group of the CSRs, such as certificates.pinnace.dev.")
	flag.DurationVar(&issuer.Lifetime, "life", 24*time.Hour, "Certificate lifetime, unless the CSR requests a shorter one.")
	certificate := flag.String("ca-cert", "ca.crt", "CA certificate file.")
	key := flag.String("ca-key", "ca.key", "CA private key file.")
	metrics := flag.String("metrics-address", "0", "Metrics listen address, such as :8080. 0 disables metrics.")
	flag.Parse() // controller-runtime registers --kubeconfig
	ctrl.SetLogger(klog.Background())

	var err error
	if issuer.CA, err = tls.LoadX509KeyPair(*certificate, *key); err != nil {
		return err
	}
	config, err := ctrl.GetConfig()
	if err != nil {
		return err
	}
	m, err := issuer.NewManager(config, ctrl.Options{Metrics: metricsserver.Options{BindAddress: *metrics}})
	if err != nil {
		return err
	}
	return m.Start(ctx)
}

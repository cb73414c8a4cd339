// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// frontProxyName is the only client certificate common name that extension API servers accept as the front proxy.
const frontProxyName = "front-proxy-client"

// frontProxy holds the credentials with which kube-apiserver authenticates to extension API servers.
type frontProxy struct {
	ca, client                  servercerts.KeyPair
	caFile, certFile, clientKey string
}

// makeFrontProxy creates the front proxy's credentials. They have a separate CA, because a front proxy certificate can assert any
// identity.
func makeFrontProxy(dir string) (out frontProxy, err error) {
	// With the client CA's name, kube-apiserver would check each client's signature against both CAs, which distorts benchmarks.
	now := time.Now()
	out.ca, err = servercerts.NewCA(servercerts.CertificateConfig{Name: "front-proxy-ca", NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(10, 0, 0)})
	if err != nil {
		return out, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return out, err
	}
	out.caFile = filepath.Join(dir, "ca.crt")
	if err := os.WriteFile(out.caFile, out.ca.CertPEM, 0o600); err != nil {
		return out, err
	}
	if out.client, err = out.ca.IssueClient(frontProxyName, nil, clientCertLifetime); err != nil {
		return out, err
	}
	out.certFile, out.clientKey = filepath.Join(dir, frontProxyName+".crt"), filepath.Join(dir, frontProxyName+".key")
	if err := os.WriteFile(out.certFile, out.client.CertPEM, 0o600); err != nil {
		return out, err
	}
	return out, os.WriteFile(out.clientKey, out.client.KeyPEM, 0o600)
}

// prepareServer creates the credentials and port, which are reused across kube-apiserver restarts.
func (c *Cluster) prepareServer() (err error) {
	if c.proxy, err = makeFrontProxy(filepath.Join(c.Dir, "front-proxy")); err != nil {
		return err
	}
	return c.prepareAddress()
}

func (c *Cluster) prepareAddress() (err error) {
	if c.port, err = c.freePort(); err != nil {
		return err
	}
	c.host = "https://127.0.0.1:" + c.port
	c.kubeconfig = filepath.Join(c.Dir, "admin.kubeconfig")
	return c.bundle.WriteKubeconfig(c.kubeconfig, c.host)
}

// StartPeer starts another kube-apiserver of the same cluster, with the same flags. Stop it before the cluster.
func (c *Cluster) StartPeer(ctx context.Context) (_ *Cluster, err error) {
	peer := &Cluster{Assets: c.Assets, APIServer: c.APIServer, Args: c.Args, bundle: c.bundle, proxy: c.proxy, endpoint: c.endpoint}
	if peer.Dir, err = os.MkdirTemp(c.Dir, "peer-"); err != nil {
		return nil, err
	}
	if err = peer.prepareAddress(); err == nil {
		err = peer.StartServer(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, peer.Stop(context.WithoutCancel(ctx)))
	}
	return peer, nil
}

// Host returns the URL of kube-apiserver.
func (c *Cluster) Host() string { return c.host }

// SignalServer sends a signal to the process of kube-apiserver.
func (c *Cluster) SignalServer(signal os.Signal) error { return c.server.cmd.Process.Signal(signal) }

// StartServer restarts kube-apiserver after StopServer, at the same address, and waits until it is ready.
func (c *Cluster) StartServer(ctx context.Context) error {
	if c.server != nil {
		return errors.New("kube-apiserver has been started already")
	}
	if c.port == "" {
		return errors.New("the cluster has no kube-apiserver: call Start, without EtcdOnly")
	}
	p, err := c.run("kube-apiserver", withArgs(c.Args,
		"--etcd-servers="+c.endpoint, "--bind-address=127.0.0.1", "--secure-port="+c.port,
		"--cert-dir="+filepath.Join(c.Dir, "kube-apiserver"),
		"--tls-cert-file="+c.bundle.ServingCertFile, "--tls-private-key-file="+c.bundle.ServingKeyFile,
		"--client-ca-file="+c.bundle.CAFile, "--authorization-mode=RBAC",
		"--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file="+c.bundle.CAKeyFile,
		"--service-account-signing-key-file="+c.bundle.CAKeyFile, "--service-cluster-ip-range=10.0.0.0/24",
		"--disable-admission-plugins=ServiceAccount",
		// Without this flag, open watches delay shutdown.
		"--shutdown-watch-termination-grace-period=1s",
		"--proxy-client-cert-file="+c.proxy.certFile, "--proxy-client-key-file="+c.proxy.clientKey,
		"--requestheader-client-ca-file="+c.proxy.caFile, "--requestheader-allowed-names="+frontProxyName,
		"--requestheader-username-headers=X-Remote-User", "--requestheader-uid-headers=X-Remote-Uid",
		"--requestheader-group-headers=X-Remote-Group", "--requestheader-extra-headers-prefix=X-Remote-Extra-",
	)...)
	if err != nil {
		return err
	}
	c.server = p
	return c.awaitHealthy(ctx, p, c.host+"/readyz")
}

// StopServer stops kube-apiserver but not etcd. The address refuses connections until StartServer.
func (c *Cluster) StopServer(ctx context.Context) error {
	if c.server == nil {
		return errors.New("kube-apiserver isn't running")
	}
	p := c.server
	c.server = nil
	return c.stopProcess(ctx, p)
}

// StartControllerManager starts kube-controller-manager as an administrator and waits until it is healthy. It signs
// certificates with the cluster's CA and runs until Stop. args override default flags of the same name.
func (c *Cluster) StartControllerManager(ctx context.Context, args ...string) error {
	port, err := c.freePort()
	if err != nil {
		return err
	}
	p, err := c.run("kube-controller-manager", withArgs(args,
		"--kubeconfig="+c.kubeconfig, "--bind-address=127.0.0.1", "--secure-port="+port,
		"--tls-cert-file="+c.bundle.ServingCertFile, "--tls-private-key-file="+c.bundle.ServingKeyFile,
		"--leader-elect=false", "--use-service-account-credentials=false",
		"--cluster-signing-cert-file="+c.bundle.CAFile, "--cluster-signing-key-file="+c.bundle.CAKeyFile,
		"--root-ca-file="+c.bundle.CAFile, "--service-account-private-key-file="+c.bundle.CAKeyFile,
	)...)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("run \"make kube-binaries\": %w", err)
	}
	if err != nil {
		return err
	}
	c.manager = p
	return c.awaitHealthy(ctx, p, "https://127.0.0.1:"+port+"/healthz")
}

// StopControllerManager stops the kube-controller-manager that was started last.
func (c *Cluster) StopControllerManager(ctx context.Context) error {
	if c.manager == nil {
		return errors.New("kube-controller-manager has not been started")
	}
	return c.stopProcess(ctx, c.manager)
}

func (c *Cluster) awaitHealthy(ctx context.Context, p *process, url string) error {
	config, err := c.User("admin", "system:masters")
	if err != nil {
		return err
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return err
	}
	return p.await(ctx, func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return err
		}
		response, err := client.Do(request)
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s returned %s", request.URL.Path, response.Status)
		}
		return nil
	})
}

// withArgs appends args to defaults, and drops each default that args also sets. Repeating a list flag would merge the
// values rather than override them.
func withArgs(args []string, defaults ...string) []string {
	name := func(arg string) string {
		name, _, _ := strings.Cut(arg, "=")
		return name
	}
	return append(slices.DeleteFunc(defaults, func(flag string) bool {
		return slices.ContainsFunc(args, func(arg string) bool { return name(arg) == name(flag) })
	}), args...)
}

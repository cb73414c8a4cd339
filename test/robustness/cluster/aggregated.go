// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package cluster

import (
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const (
	serviceNamespace = "pinnace-system"
	serviceName      = "pinnace"

	signersConfig = `
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: robustness}]
signers: [{signerName: example.com/robustness, authority: robustness}]
`
)

// Aggregated starts two servers on three etcd members, behind a kube-apiserver that has its own etcd.
func Aggregated(t *testing.T, config Config) *Cluster {
	c := newCluster(t, config)
	c.GroupSuffix, c.SignerName = "pinnace.dev", "example.com/robustness"
	host := &kube.Cluster{}
	c.check(host.Start(t.Context()))
	// Ignore the error: Stop returns one if it had to kill kube-apiserver, which is not under test.
	t.Cleanup(func() { _ = host.Stop(t.Context()) })
	admin, err := host.User("admin", "system:masters")
	c.check(err)
	c.startEtcd()

	ports := []int{c.reservePort(), c.reservePort()}
	addresses := []string{fmt.Sprint("127.0.0.1:", ports[0]), fmt.Sprint("127.0.0.1:", ports[1])}
	servicePort := c.startLoadBalancer(addresses)
	c.check(host.Route(t.Context(), serviceNamespace, serviceName, servicePort))
	chain, key, err := cert.GenerateSelfSignedCertKey(serviceName+"."+serviceNamespace+".svc", []net.IP{net.IPv4(127, 0, 0, 1)}, nil)
	c.check(err)
	for i, port := range ports {
		dir := t.TempDir()
		server := c.startServer("aggregated", c.NewDataDir(), port, c.Etcd.flagFor(i),
			"--kubeconfig="+host.Kubeconfig(), "--api-group-suffix="+c.GroupSuffix, "--shutdown-delay-duration=1s",
			"--tls-cert-file="+c.writeFile(filepath.Join(dir, "tls.crt"), chain),
			"--tls-private-key-file="+c.writeFile(filepath.Join(dir, "tls.key"), key),
			"--signers-config="+c.writeFile(filepath.Join(dir, "signers.yaml"), []byte(signersConfig)))
		// The aggregator reuses one connection and so reaches only one replica. Clients therefore also call each replica directly.
		server.Admin = rest.CopyConfig(admin)
		server.Admin.Host, server.Admin.CAData = "https://"+addresses[i], chain
		c.add(server)
	}
	for _, server := range c.Servers {
		c.Await(server.name+" to be ready", func(ctx context.Context) error { return server.Get(ctx, "/readyz") })
	}
	for _, group := range []string{"apps", "certificates"} {
		c.applyAPIService(admin, group+"."+c.GroupSuffix, servicePort, chain)
	}
	c.Endpoints = append(c.Endpoints, admin)
	return c
}

func (c *Cluster) applyAPIService(host *rest.Config, group string, port int, caBundle []byte) {
	client, err := discovery.NewDiscoveryClientForConfig(host)
	c.check(err)
	service := fmt.Appendf(nil, `{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.%[1]s}, spec: {
		group: %[1]s, version: v1, groupPriorityMinimum: 1000, versionPriority: 15, service: {namespace: %s, name: %s, port: %d}, caBundle: %s}}`,
		group, serviceNamespace, serviceName, port, base64.StdEncoding.EncodeToString(caBundle))
	c.Await("the APIService of "+group, func(ctx context.Context) error {
		return client.RESTClient().Patch(types.ApplyPatchType).AbsPath("/apis/apiregistration.k8s.io/v1/apiservices/v1."+group).
			Param("fieldManager", "robustness").Body(service).Do(ctx).Error()
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/x509"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/dynamic"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/component-base/tracing"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/aggregated/hostapi"
	"github.com/pinnace-io/pinnace/internal/aggregated/servingcert"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving/goaway"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

const apiServiceLookupTimeout = 30 * time.Second

// aggregatedMode configures the server as an extension API server. The host cluster provides authentication, authorization,
// Namespaces and admission configuration.
type aggregatedMode struct {
	*Config
	// cluster is the client config for the host cluster's kube-apiserver.
	cluster *rest.Config
	// clusterClock follows the responses to all clients of that config.
	clusterClock *servingcert.ClusterClock
}

func newAggregatedMode(c *Config) (mode, error) {
	cluster, err := loadKubeconfig(c.Settings.Aggregated.Kubeconfig)
	if err != nil {
		return nil, err
	}
	clusterClock := servingcert.NewClusterClock(clock.RealClock{})
	cluster.Wrap(clusterClock.Wrap)
	cluster.Wrap(hostapi.WithRetries)
	return aggregatedMode{Config: c, cluster: cluster, clusterClock: clusterClock}, nil
}

// selectGroups chooses the groups to serve, and always skips standalone-only groups. With --api-group-suffix, it serves all other
// groups under their new names. Without the flag, it serves only the groups that kube-apiserver does not serve itself.
func (m aggregatedMode) selectGroups(ctx context.Context) error {
	client, err := dynamic.NewForConfig(m.cluster)
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, apiServiceLookupTimeout)
	defer cancel()
	var taken []string
	for _, group := range m.Settings.Available {
		native, suffix := group.GroupVersion(), m.Settings.Aggregated.GroupSuffix
		renamed := schema.GroupVersion{Group: kubegroups.WithSuffix(native.Group, suffix), Version: native.Version}
		switch {
		case group.StandaloneOnly:
		case group.ServedWith != nil:
			if _, err := m.ServedAs(*group.ServedWith); err == nil {
				m.serve(group, renamed)
			}
		case group.ReplacesCRDs:
			m.serve(group, native)
		default:
			if err := checkCRDConflict(ctx, client, group.Group); err != nil {
				return err
			}
			if suffix != "" {
				m.serve(group, renamed)
			} else if local, err := servedByCluster(ctx, client, native); err != nil {
				return fmt.Errorf("querying %s for the APIService of %s: %w", m.cluster.Host, native, err)
			} else if local {
				taken = append(taken, native.String())
			} else {
				m.serve(group, native)
			}
		}
	}
	if len(m.Groups) == 0 {
		return fmt.Errorf("the cluster serves %s itself: set --api-group-suffix to serve them under different group names", strings.Join(taken, " and "))
	}
	return nil
}

// prepareCertificates loads or generates the serving certificate that the replicas share in a Secret.
func (m aggregatedMode) prepareCertificates(ctx context.Context, _ []Feature) (genericoptions.GeneratableKeyCert, error) {
	servingCert := m.Settings.SecureServing.ServerCert
	if servingCert.CertKey.CertFile != "" {
		return servingCert, nil
	}
	controller, err := m.newServingCertController(ctx)
	if err != nil {
		return servingCert, err
	}
	m.tasks = append(m.tasks, controller.Run)
	servingCert.GeneratedCert = controller
	return servingCert, nil
}

func (m aggregatedMode) newServingCertController(ctx context.Context) (*servingcert.Controller, error) {
	client, err := corev1client.NewForConfig(m.cluster)
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	dynamicClient, err := dynamic.NewForConfig(m.cluster)
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	namespace, service := m.Settings.Aggregated.Namespace, m.Settings.Aggregated.Service
	name := service + "." + namespace
	var apiServices []string
	for _, group := range m.Served {
		for _, gv := range group.GroupVersions() {
			apiServices = append(apiServices, apiServiceName(gv))
		}
	}
	return servingcert.New(ctx, servingcert.Config{
		Secrets:      client,
		Dynamic:      dynamicClient,
		Namespace:    namespace,
		Name:         m.Settings.Aggregated.ServingSecret,
		Service:      service,
		APIServices:  apiServices,
		ServingNames: append([]string{name, name + ".svc", name + ".svc.cluster.local"}, m.Settings.ServingNames...),
		Clock:        m.clusterClock,
	})
}

// connect delegates authentication and authorization to the host.
func (m aggregatedMode) connect(ctx context.Context) error {
	m.HostConfig = rest.CopyConfig(m.cluster)
	m.HostConfig.ContentType = runtime.ContentTypeProtobuf
	m.HostConfig.Wrap(tracing.WrapperFor(m.Generic.TracerProvider))

	auth := m.Settings.Aggregated.Delegation
	auth.ClientConfig = m.cluster
	if err := auth.ApplyTo(ctx, m.Generic); err != nil {
		return err
	}
	m.TrustedCAs = func(ctx context.Context) (func() []*x509.Certificate, error) {
		return auth.TrustedCAs(ctx, m.Generic.SecureServing.ClientCA)
	}
	connection, err := auth.NewConnectionCheck()
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	reviews, err := auth.NewReviewCheck()
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	m.Generic.AddReadyzChecks(connection, reviews)
	m.tasks = append(m.tasks, connection.Run, reviews.Run)
	return nil
}

func (m aggregatedMode) configure(context.Context) error {
	config := m.Generic
	openapi.ClaimOnlyOwnKinds(config, m.Served)

	if !m.Settings.SecureServing.DisableHTTP2Serving {
		m.Serving.GoAway = &goaway.Config{Chance: config.GoawayChance}
		m.Serving.Failover = m.failover.Run
		config.GoawayChance = 0 // package goaway sends the GOAWAY frames instead of the k8s.io/apiserver filter
		if frontProxy := config.Authentication.RequestHeaderConfig; frontProxy != nil {
			m.Serving.GoAway.FrontProxyCA = frontProxy.CAContentProvider
		}
	}
	// Export the expiry metric for a user-provided certificate. The metric is already exported for a generated certificate.
	// Expiry does not affect readiness in this mode, because an APIService that skips TLS verification still works with an
	// expired certificate.
	if m.Settings.SecureServing.ServerCert.CertKey.CertFile != "" {
		localca.ExportServingExpiry(config.SecureServing.Cert)
	}
	if m.single.signers == nil {
		return nil
	}
	return m.addLeaderElected(signersLease, m.single.signers.Elected)
}

// leaderElection returns a configuration that uses a Lease in the host cluster, named after the server's Service.
func (m aggregatedMode) leaderElection(name string) *controllers.LeaderElectionConfig {
	namespace, service := m.Settings.Aggregated.Namespace, m.Settings.Aggregated.Service
	election := &controllers.LeaderElectionConfig{ClientConfig: m.cluster, Namespace: namespace, Name: service + "-" + name}
	if m.Backend != nil {
		election.StorageChecks = m.Backend.HealthChecks()
	}
	return election
}

// loadKubeconfig loads the file at path, or the in-cluster configuration if path is empty.
func loadKubeconfig(path string) (*rest.Config, error) {
	if path == "" {
		config, err := rest.InClusterConfig()
		if err != nil {
			return nil, fmt.Errorf("loading in-cluster configuration (outside a cluster, set --kubeconfig): %w", err)
		}
		return config, nil
	}
	rules := &clientcmd.ClientConfigLoadingRules{ExplicitPath: path}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	return config, nil
}

// checkCRDConflict fails if CRDs in the cluster already serve a version of an out-of-tree group. --api-group-suffix cannot
// avoid that conflict, because it does not rename such groups.
func checkCRDConflict(ctx context.Context, client dynamic.Interface, group registry.Group) error {
	if kubegroups.Contains(group.Name) {
		return nil
	}
	for _, version := range group.ServedVersions() {
		gv := schema.GroupVersion{Group: group.Name, Version: version.Name}
		// Ignore a failed lookup, because a server that uses --tls-cert-file may lack permission to read APIServices.
		if local, err := servedByCluster(ctx, client, gv); err == nil && local {
			return fmt.Errorf("the cluster serves %s from CustomResourceDefinitions (APIService %s has no Service): "+
				"use another group or version, or move the custom resources to this server as docs/extending/migrating-a-crd.md describes", gv, apiServiceName(gv))
		}
	}
	return nil
}

// servedByCluster reports whether kube-apiserver serves gv itself, in which case its APIService has no Service.
func servedByCluster(ctx context.Context, client dynamic.Interface, gv schema.GroupVersion) (bool, error) {
	apiServices := schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"}
	found, err := client.Resource(apiServices).Get(ctx, apiServiceName(gv), metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	service, _, err := unstructured.NestedMap(found.Object, "spec", "service")
	return len(service) == 0, err
}

func apiServiceName(gv schema.GroupVersion) string { return gv.Version + "." + gv.Group }

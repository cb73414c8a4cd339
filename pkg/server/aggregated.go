// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	batchv1client "k8s.io/client-go/kubernetes/typed/batch/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/component-base/tracing"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/aggregated/delegatedauth"
	"github.com/pinnace-io/pinnace/internal/aggregated/hostapi"
	"github.com/pinnace-io/pinnace/internal/aggregated/servingcert"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving/goaway"
	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	pkicontrollers "github.com/pinnace-io/pinnace/internal/pki/controllers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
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
	cluster, err := loadKubeconfig(c.options.Cluster.Kubeconfig)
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
func (m aggregatedMode) selectGroups(ctx context.Context, available []registry.Group) error {
	o := m.options.Cluster
	client, err := dynamic.NewForConfig(m.cluster)
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, apiServiceLookupTimeout)
	defer cancel()
	var taken []string
	for _, group := range available {
		if group.StandaloneOnly {
			continue
		}
		if group.Name == pkiv1alpha1.GroupName {
			m.selectPKIGroup(group)
			continue
		}
		if m.importsCRDs(group) {
			m.Groups, m.Served = append(m.Groups, group), append(m.Served, scheme.Served{Group: group.Group, As: group.GroupVersion()})
			continue
		}
		if err := checkCRDConflict(ctx, client, group); err != nil {
			return err
		}
		as := group.GroupVersion()
		if o.GroupSuffix != "" {
			as.Group = kubegroups.WithSuffix(as.Group, o.GroupSuffix)
		} else if local, err := servedByCluster(ctx, client, as); err != nil {
			return fmt.Errorf("querying %s for the APIService of %s: %w", m.cluster.Host, as, err)
		} else if local {
			taken = append(taken, as.String())
			continue
		}
		m.Groups = append(m.Groups, group)
		m.Served = append(m.Served, scheme.Served{Group: group.Group, As: as})
	}
	if len(m.Groups) == 0 {
		return fmt.Errorf("the cluster serves %s itself: set --api-group-suffix to serve them under different group names", strings.Join(taken, " and "))
	}
	return nil
}

// selectPKIGroup adds pki.pinnace.dev to the served groups if this server serves CSRs. It relies on selectGroups having processed
// certificates.k8s.io first.
func (m aggregatedMode) selectPKIGroup(group registry.Group) {
	if _, err := m.servedAs(certificatesv1.SchemeGroupVersion); err != nil {
		return
	}
	as := group.GroupVersion()
	as.Group = kubegroups.WithSuffix(as.Group, m.options.Cluster.GroupSuffix)
	m.Groups, m.Served = append(m.Groups, group), append(m.Served, scheme.Served{Group: group.Group, As: as})
}

// prepareCertificates loads or generates the serving certificate that the replicas share in a Secret.
func (m aggregatedMode) prepareCertificates(ctx context.Context) (genericoptions.GeneratableKeyCert, error) {
	servingCert := m.options.SecureServing.ServerCert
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
	namespace, service := m.options.Cluster.ServiceName()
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
		Name:         m.options.Cluster.ServingSecret,
		Service:      service,
		APIServices:  apiServices,
		ServingNames: append([]string{name, name + ".svc", name + ".svc.cluster.local"}, m.options.ServingNames...),
		Clock:        m.clusterClock,
	})
}

func (m aggregatedMode) coreClientConfig() *rest.Config {
	config := rest.CopyConfig(m.cluster)
	config.ContentType = runtime.ContentTypeProtobuf
	config.Wrap(tracing.WrapperFor(m.Generic.TracerProvider))
	return config
}

func (m aggregatedMode) configure(ctx context.Context, _ kubernetes.Interface) error {
	o, config := m.options, m.Generic
	auth := delegatedauth.Config{
		ClientConfig:      m.cluster,
		Authentication:    o.Cluster.Authentication,
		Authorization:     o.Cluster.Authorization,
		AllowAnyProxyName: o.Cluster.AnyProxy,
	}
	if err := auth.ApplyTo(ctx, config); err != nil {
		return err
	}
	connection, err := auth.NewConnectionCheck()
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	reviews, err := auth.NewReviewCheck()
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	config.AddReadyzChecks(connection, reviews)
	m.tasks = append(m.tasks, connection.Run, reviews.Run)
	if err := m.addSigners(ctx, auth); err != nil {
		return err
	}
	if err := m.addBackupMetrics(); err != nil {
		return err
	}
	openapi.ClaimOnlyOwnKinds(config, m.Served)

	m.proxied = true
	// Return 503 while etcd is unreachable. A hanging request would stall the cluster's controllers that list every resource,
	// such as the namespace controller.
	m.failFast = true

	if !o.SecureServing.DisableHTTP2Serving {
		m.serving.GoAway = &goaway.Config{Chance: config.GoawayChance}
		m.serving.Failover = m.failover.Run
		config.GoawayChance = 0 // package goaway sends the GOAWAY frames instead of the k8s.io/apiserver filter
		if frontProxy := config.Authentication.RequestHeaderConfig; frontProxy != nil {
			m.serving.GoAway.FrontProxyCA = frontProxy.CAContentProvider
		}
	}
	// Export the expiry metric for a user-provided certificate. The metric is already exported for a generated certificate.
	// Expiry does not affect readiness in this mode, because an APIService that skips TLS verification still works with an
	// expired certificate.
	if o.SecureServing.ServerCert.CertKey.CertFile != "" {
		localca.ExportServingExpiry(config.SecureServing.Cert)
	}
	return nil
}

// addBackupMetrics reports on the CronJob in --backup-cronjob, if that is set.
func (m aggregatedMode) addBackupMetrics() error {
	o := m.options.Cluster
	if o.BackupCronJob == "" {
		return nil
	}
	client, err := batchv1client.NewForConfig(m.cluster)
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	namespace, _ := o.ServiceName()
	m.tasks = append(m.tasks, func(ctx context.Context) {
		backup.ExportCronJobMetrics(ctx, client.CronJobs(namespace), o.BackupCronJob)
	})
	return nil
}

// addSigners runs the CSR and pod certificate controllers if --signers-config is set.
func (m aggregatedMode) addSigners(ctx context.Context, auth delegatedauth.Config) (err error) {
	if m.options.SignersConfigFile == "" {
		return nil
	}
	const name = "certificates"
	native := certificatesv1.SchemeGroupVersion
	config := pkicontrollers.AggregatedConfig{
		Host:        m.coreClientConfig(),
		CSRClient:   func(userAgent string) (rest.Interface, error) { return m.servedRESTClient(native, userAgent) },
		SignersFile: m.options.SignersConfigFile,
		Signing:     signing.Options{Clock: m.Clock},
		Bind:        m.newBinding,
	}
	if s := m.certificates; s != nil {
		config.Authorities, config.Signing.Compromised = s.Authorities(), s.Compromised
	}
	config.Namespace, config.Service = m.options.Cluster.ServiceName()
	if config.GroupVersion, err = m.servedAs(native); err != nil {
		return fmt.Errorf("--signers-config: %w", err)
	}
	if config.Signing.ClientCAs, err = auth.TrustedCAs(ctx, m.Generic.SecureServing.ClientCA); err != nil {
		return fmt.Errorf("--signers-config: %w", err)
	}
	csr, err := pkicontrollers.NewAggregated(ctx, config)
	if err != nil {
		return err
	}
	manager, err := controllers.NewLeaderElected(m.leaderElection(name), controllers.Elected{Lead: csr.Lead, Run: csr.Run})
	if err != nil {
		return err
	}
	return m.addManager(name, manager)
}

// leaderElection returns a configuration that uses a Lease in the host cluster, named after the server's Service.
func (m aggregatedMode) leaderElection(name string) *controllers.LeaderElectionConfig {
	namespace, service := m.options.Cluster.ServiceName()
	election := &controllers.LeaderElectionConfig{ClientConfig: m.cluster, Namespace: namespace, Name: service + "-" + name}
	if m.backend != nil {
		election.StorageChecks = m.backend.HealthChecks()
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

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/controllers/servingcertificate"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// clusterTimeout bounds what a start asks of the cluster.
const clusterTimeout = 30 * time.Second

// clusterConfig is how to reach the kube-apiserver in front.
func clusterConfig(o *options.Cluster) (*rest.Config, error) {
	if o.Kubeconfig == "" {
		config, err := rest.InClusterConfig()
		if err != nil {
			return nil, fmt.Errorf("this is no pod with a service account; outside of a cluster set --kubeconfig: %w", err)
		}
		return config, nil
	}
	rules := &clientcmd.ClientConfigLoadingRules{ExplicitPath: o.Kubeconfig}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	return config, nil
}

// serveBehind chooses the groups that are served behind a kube-apiserver, and their names: those that aren't
// the cluster's own in any case. Without a suffix they are those that the cluster leaves free. Groups of others keep their names.
func (c *Config) serveBehind(ctx context.Context) error {
	o := c.options.Cluster
	client, err := dynamic.NewForConfig(c.cluster)
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	var taken []string
	var groups []registry.Group
	for _, group := range c.Groups {
		if group.StandaloneOnly {
			continue
		}
		as := group.GroupVersion()
		if o.GroupSuffix != "" {
			as.Group = renamed(as.Group, o.GroupSuffix)
		} else if local, err := servedByCluster(ctx, client, as); err != nil {
			return fmt.Errorf("could not ask %s who serves %s: %w", c.cluster.Host, as, err)
		} else if local {
			taken = append(taken, as.String())
			continue
		}
		groups = append(groups, group)
		c.Served = append(c.Served, scheme.Served{Group: group.Group, As: as})
	}
	if len(groups) == 0 {
		return fmt.Errorf("the cluster serves %s itself: set --api-group-suffix to serve them under names of your own", strings.Join(taken, " and "))
	}
	c.Groups = groups
	return nil
}

// renamed puts a group of Kubernetes below another domain: certificates.k8s.io becomes certificates.pinnace.dev.
func renamed(group, suffix string) string {
	if !kubegroups.Contains(group) {
		return group
	}
	first, _, _ := strings.Cut(group, ".")
	return first + "." + suffix
}

// servedByCluster tells whether kube-apiserver serves a group itself: then its APIService, which kube-apiserver makes, names no
// Service.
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

// newCertificate makes the serving certificate that the replicas share, or finds it.
func (c *Config) newCertificate(ctx context.Context) (*servingcertificate.Controller, error) {
	now, cluster := servingcertificate.NewClusterClock(clock.RealClock{}), rest.CopyConfig(c.cluster)
	cluster.Wrap(now.Wrap)
	client, err := corev1client.NewForConfig(cluster)
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	untyped, err := dynamic.NewForConfig(cluster)
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	namespace, service := c.options.Cluster.ServiceName()
	name := service + "." + namespace
	var apiServices []string
	for _, group := range c.Served {
		apiServices = append(apiServices, apiServiceName(group.As))
	}
	return servingcertificate.New(ctx, servingcertificate.Config{
		Secrets: client, Dynamic: untyped,
		Namespace: namespace, Name: c.options.Cluster.ServingSecret, Service: service, APIServices: apiServices,
		ServingNames: append([]string{name, name + ".svc", name + ".svc.cluster.local"}, c.options.ServingNames...), Clock: now,
	})
}

// apiServiceName is how kube-apiserver calls the APIService of a group.
func apiServiceName(gv schema.GroupVersion) string { return gv.Version + "." + gv.Group }

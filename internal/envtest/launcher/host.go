// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// hostContext names the host's kubeconfig, and its entries.
const hostContext = "cluster"

// Host is the cluster behind which a test server runs in aggregated mode.
type Host struct {
	client    kubernetes.Interface
	untyped   dynamic.Interface
	discovery discovery.DiscoveryInterface
	options   *options.Cluster
	// The registered field lists the APIServices that were created, by name.
	registered []string
}

// NewHost takes an admin client config, and the options of the server that will run behind it.
func NewHost(cluster *rest.Config, o *options.Cluster) (*Host, error) {
	// With the feature gate ClientsPreferCBOR, the discovery client would ask for an encoding that it cannot read.
	cluster = rest.CopyConfig(cluster)
	cluster.ContentType = runtime.ContentTypeJSON
	client, err := kubernetes.NewForConfig(cluster)
	if err != nil {
		return nil, fmt.Errorf("Cluster: %w", err) //nolint:staticcheck // the field's name
	}
	untyped, err := dynamic.NewForConfig(cluster)
	if err != nil {
		return nil, fmt.Errorf("Cluster: %w", err) //nolint:staticcheck // the field's name
	}
	return &Host{client: client, untyped: untyped, discovery: client.Discovery(), options: o}, nil
}

// Prepare creates the objects that the server needs at startup: the namespace for its serving certificate Secret, and a Service
// that resolves to localhost.
func (h *Host) Prepare(ctx context.Context) error {
	if err := h.checkFrontProxy(ctx); err != nil {
		return err
	}
	namespace, name := h.options.ServiceName()
	if err := h.createNamespace(ctx, namespace); err != nil {
		return err
	}
	service := &corev1.Service{
		Name: name,
		Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "localhost"},
	}
	_, err := h.client.CoreV1().Services(namespace).Create(ctx, service, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("creating Service %s: %w", h.options.Service, err)
	}
	return nil
}

func (h *Host) createNamespace(ctx context.Context, name string) error {
	_, err := h.client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{Name: name}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("creating namespace %s: %w", name, err)
	}
	return nil
}

func apiServices() schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"}
}

// checkFrontProxy waits for the ConfigMap that kube-apiserver publishes shortly after startup, and checks that it has a
// front-proxy CA.
func (h *Host) checkFrontProxy(ctx context.Context) error {
	const name = "extension-apiserver-authentication"
	var found *corev1.ConfigMap
	err := wait.PollUntilContextCancel(ctx, 50*time.Millisecond, true, func(ctx context.Context) (_ bool, err error) {
		found, err = h.client.CoreV1().ConfigMaps(metav1.NamespaceSystem).Get(ctx, name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return false, nil
		}
		return true, err
	})
	if err != nil {
		return fmt.Errorf("reading ConfigMap kube-system/%s: %w", name, err)
	}
	if found.Data["requestheader-client-ca-file"] == "" {
		return errors.New("kube-apiserver has no front-proxy CA (--requestheader-client-ca-file); start it with the flags that FrontProxy returns")
	}
	return nil
}

// Register creates the APIServices of a ready server, and waits until the cluster serves its groups.
func (h *Host) Register(ctx context.Context, server Endpoint) error {
	port, err := portOf(server.URL)
	if err != nil {
		return err
	}
	namespace, name := h.options.ServiceName()
	secret, err := h.client.CoreV1().Secrets(namespace).Get(ctx, h.options.ServingSecret, metav1.GetOptions{})
	if err != nil {
		return fmt.Errorf("reading the serving certificate Secret: %w", err)
	}
	for i, served := range server.GroupVersions {
		gv, err := schema.ParseGroupVersion(served)
		if err != nil {
			return err
		}
		service := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService",
			"metadata": map[string]any{"name": gv.Version + "." + gv.Group, "labels": map[string]any{"app.kubernetes.io/name": name}},
			"spec": map[string]any{
				"group": gv.Group, "version": gv.Version, "groupPriorityMinimum": groupPriority(gv.Group),
				"versionPriority": versionPriority(gv.Group, server.GroupVersions[i+1:]),
				"caBundle":        secret.Data["ca.crt"],
				"service":         map[string]any{"namespace": namespace, "name": name, "port": port},
			},
		}}
		h.registered = append(h.registered, service.GetName())
		if _, err := h.untyped.Resource(apiServices()).Apply(ctx, service.GetName(), service, metav1.ApplyOptions{FieldManager: "envtest", Force: true}); err != nil {
			return fmt.Errorf("applying the APIService for %s: %w", served, err)
		}
	}
	return h.awaitDiscovery(ctx, server.GroupVersions)
}

// registeredURL returns the address in the APIService of an earlier run, or "".
func (h *Host) registeredURL(ctx context.Context, groupVersion string) string {
	group, version, _ := strings.Cut(groupVersion, "/")
	service, err := h.untyped.Resource(apiServices()).Get(ctx, version+"."+group, metav1.GetOptions{})
	if err != nil {
		return ""
	}
	port, found, _ := unstructured.NestedInt64(service.Object, "spec", "service", "port")
	if !found {
		return ""
	}
	return fmt.Sprint("https://localhost:", port)
}

// groupPriority returns the groupPriorityMinimum of an APIService. certificates.k8s.io gets the same priority as in
// kube-apiserver, and other groups sort after the built-in groups.
func groupPriority(group string) int64 {
	if group == "certificates.k8s.io" {
		return 17300
	}
	return 1000
}

// versionPriority returns an APIService's versionPriority. The result is higher than for any version of the same group in
// remainingVersions, so that earlier versions in the list are preferred.
func versionPriority(group string, remainingVersions []string) int64 {
	priority := int64(15)
	for _, gv := range remainingVersions {
		if strings.HasPrefix(gv, group+"/") {
			priority++
		}
	}
	return priority
}

func portOf(address string) (int64, error) {
	parsed, err := url.Parse(address)
	if err != nil {
		return 0, err
	}
	_, port, err := net.SplitHostPort(parsed.Host)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(port, 10, 32)
}

func (h *Host) awaitDiscovery(ctx context.Context, groupVersions []string) error {
	var last error
	err := wait.PollUntilContextCancel(ctx, 50*time.Millisecond, true, func(context.Context) (bool, error) {
		last = h.discovered(groupVersions)
		return last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("waiting for kube-apiserver to serve %v: %w: %w", groupVersions, err, last)
	}
	return nil
}

func (h *Host) discovered(groupVersions []string) error {
	_, all, err := h.discovery.ServerGroupsAndResources()
	// Another server's APIService may be unavailable.
	if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
		return err
	}
	for _, served := range groupVersions {
		if !slices.ContainsFunc(all, func(list *metav1.APIResourceList) bool {
			return list.GroupVersion == served && len(list.APIResources) > 0
		}) {
			return fmt.Errorf("%s is missing from aggregated discovery", served)
		}
		if _, err := h.discovery.ServerResourcesForGroupVersion(served); err != nil {
			return fmt.Errorf("%s: %w", served, err)
		}
	}
	return nil
}

// awaitOpenAPI waits for the schemas that kubectl needs. The aggregator reads them a second after an APIService has changed.
func (h *Host) awaitOpenAPI(ctx context.Context, groupVersions []string) error {
	err := wait.PollUntilContextCancel(ctx, 50*time.Millisecond, true, func(context.Context) (bool, error) {
		paths, err := h.discovery.OpenAPIV3().Paths()
		missing := slices.ContainsFunc(groupVersions, func(served string) bool { return paths["apis/"+served] == nil })
		return err == nil && !missing, nil
	})
	if err != nil {
		return fmt.Errorf("waiting for the OpenAPI documents of %v: %w", groupVersions, err)
	}
	return nil
}

// Unregister deletes the APIServices. If they remained after the server stopped, they would block the deletion of every
// namespace.
func (h *Host) Unregister(ctx context.Context) error {
	var errs []error
	h.registered = slices.DeleteFunc(h.registered, func(name string) bool {
		err := h.untyped.Resource(apiServices()).Delete(ctx, name, metav1.DeleteOptions{})
		if err == nil || apierrors.IsNotFound(err) {
			return true
		}
		errs = append(errs, fmt.Errorf("deleting APIService %s: %w", name, err))
		return false
	})
	return errors.Join(errs...)
}

// WriteKubeconfig writes the host cluster's client config to the data directory, for the server's --kubeconfig flag.
func WriteKubeconfig(dir string, cluster *rest.Config) (path string, err error) {
	cluster = rest.CopyConfig(cluster)
	if err := rest.LoadTLSFiles(cluster); err != nil {
		return "", fmt.Errorf("Cluster: %w", err) //nolint:staticcheck // the field's name
	}
	// The server requires a data directory that other users cannot access.
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("DataDir: %w", err)
	}
	const name = hostContext
	path = filepath.Join(dir, name+".kubeconfig")
	return path, clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{name: {Server: cluster.Host, CertificateAuthorityData: cluster.CAData, TLSServerName: cluster.ServerName}},
		AuthInfos: map[string]*clientcmdapi.AuthInfo{name: {
			Token: cluster.BearerToken, TokenFile: cluster.BearerTokenFile, ClientCertificateData: cluster.CertData, ClientKeyData: cluster.KeyData}},
		Contexts:       map[string]*clientcmdapi.Context{name: {Cluster: name, AuthInfo: name}},
		CurrentContext: name,
	}, path)
}

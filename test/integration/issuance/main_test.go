// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	authorizationv1 "k8s.io/api/authorization/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	// bootstrapToken authenticates as bootstrapUser in bootstrapGroup.
	bootstrapToken = "07401b.f395accd246ae52d"
	bootstrapUser  = "system:bootstrap:07401b"
	bootstrapGroup = "system:bootstrappers"
	nodesGroup     = "system:nodes"
	// requestorsGroup is a group whose members may only create CSRs.
	requestorsGroup = "developers"
	// servingCALifetime is the lifetime of the serving CA. It is shorter than the default lifetime of a certificate.
	servingCALifetime = 30 * 24 * time.Hour
)

type server struct {
	// config authenticates as an administrator.
	config *rest.Config
	// These are the CAs for client certificates and for kubelet serving certificates.
	clients, serving servercerts.KeyPair
	// namesRules is true if the server includes the name of the matching rule in its approval messages.
	namesRules bool
	etcd       *clientv3.Client
	// clean triggers the CSR cleaner.
	clean func(context.Context) error
}

var servers = map[string]*server{}

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) (code int) {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "issuance-")
	if err != nil {
		fmt.Fprintln(os.Stderr, "creating a directory:", err)
		return 1
	}
	stops := []func(context.Context) error{func(context.Context) error { return os.RemoveAll(dir) }}
	defer func() {
		for _, stop := range slices.Backward(stops) {
			if err := stop(ctx); err != nil {
				fmt.Fprintln(os.Stderr, "teardown failed:", err)
				code = 1
			}
		}
	}()
	f, err := writeFiles(dir)
	if err != nil {
		fmt.Fprintln(os.Stderr, "writing files:", err)
		return 1
	}
	alone := &envtest.Environment{StartTimeout: require.Timeout, StopTimeout: require.Timeout}
	stops = append(stops, alone.Stop)
	servers["Pinnace"], err = f.startStandalone(ctx, alone)
	if _, missing := kube.Assets(); missing != nil {
		fmt.Fprintln(os.Stderr, "testing only the standalone server:", missing)
	} else if err == nil {
		mixed := &envtest.Environment{StartTimeout: require.Timeout, StopTimeout: require.Timeout}
		etcd, cluster := &kube.Cluster{EtcdOnly: true}, &kube.Cluster{Args: []string{"--token-auth-file=" + f.tokens}}
		stops = append(stops, etcd.Stop, cluster.Stop, mixed.Stop)
		servers["Pinnace with kube-controller-manager"], err = f.startMixed(ctx, mixed, etcd)
		if err == nil {
			servers["kube-apiserver"], err = f.startUpstream(ctx, cluster)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "setup failed:", err)
		return 1
	}
	return m.Run()
}

type files struct {
	tokens, signers, servingCert, servingKey string
	serving                                  servercerts.KeyPair
}

func writeFiles(dir string) (out files, err error) {
	now := time.Now()
	out.serving, err = servercerts.NewCA(servercerts.CertificateConfig{Name: "serving-ca", NotBefore: now.Add(-time.Hour), NotAfter: now.Add(servingCALifetime)})
	if err != nil {
		return out, err
	}
	write := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		err = errors.Join(err, os.WriteFile(path, content, 0o600))
		return path
	}
	out.tokens = write("tokens.csv", fmt.Appendf(nil, "%s,%s,1,%s\n", bootstrapToken, bootstrapUser, bootstrapGroup))
	out.servingCert, out.servingKey = write("serving-ca.crt", out.serving.CertPEM), write("serving-ca.key", out.serving.KeyPEM)
	out.signers = write("signers.yaml", fmt.Appendf(nil, `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities:
- {name: serving, certificateFile: %q, keyFile: %q}
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- {signerName: kubernetes.io/kubelet-serving, authority: serving}
- signerName: kubernetes.io/kube-apiserver-client-kubelet
  authority: pinnace
  approval: [{name: renewals, subresource: selfnodeclient}, {name: new-nodes, subresource: nodeclient}]
`, out.servingCert, out.servingKey))
	return out, err
}

// startStandalone starts Pinnace with its own controllers.
func (f files) startStandalone(ctx context.Context, alone *envtest.Environment) (*server, error) {
	alone.Args = []string{"--token-auth-file=" + f.tokens, "--signers-config=" + f.signers}
	config, err := alone.Start(ctx)
	if err != nil {
		return nil, err
	}
	ca, err := servercerts.LoadCA(filepath.Join(alone.DataDir, "pki"))
	if err != nil {
		return nil, err
	}
	return &server{config: config, clients: ca, serving: f.serving, namesRules: true}, bindNodeRoles(ctx, config)
}

// startMixed starts Pinnace without the controllers under test, and a kube-controller-manager that uses it as its API server.
func (f files) startMixed(ctx context.Context, mixed *envtest.Environment, etcd *kube.Cluster) (*server, error) {
	if err := etcd.Start(ctx); err != nil {
		return nil, err
	}
	mixed.Args = []string{"--controllers=*,-csrapproving,-csrsigning,-csrcleaner", "--token-auth-file=" + f.tokens, "--etcd-servers=" + etcd.EtcdEndpoint()}
	config, err := mixed.Start(ctx)
	if err != nil {
		return nil, err
	}
	return f.complete(ctx, config, etcd, filepath.Join(mixed.DataDir, "pki"), "--kubeconfig="+mixed.KubeconfigPath)
}

func (f files) startUpstream(ctx context.Context, cluster *kube.Cluster) (*server, error) {
	if err := cluster.Start(ctx); err != nil {
		return nil, err
	}
	config, err := cluster.User("admin", "system:masters")
	if err != nil {
		return nil, err
	}
	return f.complete(ctx, config, cluster, filepath.Join(cluster.Dir, "pki"))
}

// complete finishes a server's setup. It starts the controllers and adds the roles that kubeadm grants to nodes. pkiDir contains
// the server's own CA, which signs client certificates.
func (f files) complete(ctx context.Context, config *rest.Config, cluster *kube.Cluster, pkiDir string, args ...string) (*server, error) {
	ca, err := servercerts.LoadCA(pkiDir)
	if err != nil {
		return nil, err
	}
	clean := func(ctx context.Context) error {
		// Delay the cleaner's start so that its informer has synced before the first cleanup. The next cleanup is an hour later.
		return cluster.StartControllerManager(ctx, append(slices.Clip(args), "--controllers=csrcleaner", "--controller-start-interval=1s")...)
	}
	signing := append(slices.Clip(args), "--controllers=csrsigning,csrapproving", "--leader-elect", "--cluster-signing-cert-file=", "--cluster-signing-key-file=",
		"--cluster-signing-kubelet-serving-cert-file="+f.servingCert, "--cluster-signing-kubelet-serving-key-file="+f.servingKey)
	for _, signer := range []string{"kube-apiserver-client", "kubelet-client", "legacy-unknown"} {
		signing = append(signing, "--cluster-signing-"+signer+"-cert-file="+filepath.Join(pkiDir, "ca.crt"), "--cluster-signing-"+signer+"-key-file="+filepath.Join(pkiDir, "ca.key"))
	}
	if err := cluster.StartControllerManager(ctx, signing...); err != nil {
		return nil, err
	}
	return &server{config: config, clients: ca, serving: f.serving, etcd: cluster.Etcd(), clean: clean}, bindNodeRoles(ctx, config)
}

// bindNodeRoles grants kubeadm's permissions and waits until they take effect: a bootstrap token may get any node's certificate,
// and a node may renew its own.
func bindNodeRoles(ctx context.Context, config *rest.Config) error {
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	for _, grant := range []struct {
		role, subresource string
		groups            []string
	}{
		// In a real cluster, the Node authorizer lets nodes create CSRs.
		{"system:node-bootstrapper", "", []string{bootstrapGroup, nodesGroup, requestorsGroup}},
		{"system:certificates.k8s.io:certificatesigningrequests:nodeclient", "nodeclient", []string{bootstrapGroup}},
		{"system:certificates.k8s.io:certificatesigningrequests:selfnodeclient", "selfnodeclient", []string{nodesGroup}},
	} {
		binding := &rbacv1.ClusterRoleBinding{
			GenerateName: "nodes-", RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: grant.role},
		}
		for _, group := range grant.groups {
			binding.Subjects = append(binding.Subjects, rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.GroupKind, Name: group})
		}
		if _, err := client.RbacV1().ClusterRoleBindings().Create(ctx, binding, metav1.CreateOptions{}); err != nil {
			return err
		}
		asked := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{Groups: grant.groups[:1], ResourceAttributes: &authorizationv1.ResourceAttributes{
			Verb: "create", Group: certificatesv1.GroupName, Resource: "certificatesigningrequests", Subresource: grant.subresource,
		}}}
		if err := wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, require.Timeout, true, func(ctx context.Context) (bool, error) {
			review, err := client.AuthorizationV1().SubjectAccessReviews().Create(ctx, asked, metav1.CreateOptions{})
			return err == nil && review.Status.Allowed, err
		}); err != nil {
			return fmt.Errorf("%s doesn't take effect: %w", grant.role, err)
		}
	}
	return nil
}

func onEach(t *testing.T, test func(*testing.T, *server)) {
	t.Helper()
	t.Parallel()
	if _, err := kube.Assets(); err != nil {
		t.Run("kube-apiserver", func(t *testing.T) { t.Skip(err) })
	}
	for name, server := range servers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, server)
		})
	}
}

// clientAs returns a client that impersonates a user.
func (s *server) clientAs(t *testing.T, user string, groups ...string) kubernetes.Interface {
	t.Helper()
	config := rest.CopyConfig(s.config)
	if user != "" {
		config.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: groups}
	}
	return clientOf(t, config)
}

func clientOf(t *testing.T, config *rest.Config) kubernetes.Interface {
	t.Helper()
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	return client
}

func (s *server) issuer(signerName string) *x509.Certificate {
	if signerName == kubeletServing {
		return s.serving.Certificate
	}
	return s.clients.Certificate
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/acmeclient"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pinnace "github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const siteSigners = `
authorities: [{name: devices}, {name: pinnace-serving}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- {signerName: pinnace.dev/serving, authority: pinnace-serving}
- {signerName: example.com/device, authority: devices, renewalGracePeriod: 7d}
`

// site is a server in this process, so that a test can set its clock, with one grant of each kind. The user "ada" has
// created them. Her login lasts ten minutes, the tokens an hour, and the machine's certificate a day.
type site struct {
	restorableServer
	t    *testing.T
	acme *acmeListeners
	// ahead is added to the clock of the next start.
	ahead time.Duration
	stop  func()
	// exited receives the result of the server's Run, and is then closed.
	exited <-chan error

	creator    credential
	token      enrollauth.Token
	machine    machine
	account    *acmeclient.Client
	credential acmeCredential
}

type shiftedClock time.Duration

func (c shiftedClock) Now() time.Time                  { return time.Now().Add(time.Duration(c)) }
func (c shiftedClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

func newSite(t *testing.T, args ...string) *site {
	t.Helper()
	s := &site{t: t, acme: &acmeListeners{}}
	s.dir = t.TempDir()
	s.args = slices.Concat(s.acme.flags(t), []string{signersFlag(t, siteSigners), "--enable-bootstrap-token-auth"}, args)
	s.start()
	s.awaitKeys(t, "devices", active)
	s.allow(t, "staff", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"*"}})

	s.creator = s.newLogin()
	ada := s.withCredential(s.creator)
	s.token = ada.createToken(t, webOrder())
	s.machine = ada.enroll(t, webOrder().with(func(o *order) { o.seconds = new(int32(24 * 3600)) }))
	spec := webCredential()
	spec.SignerName = deviceSigner
	s.account, s.credential = ada.newAccount(t, s.acme, spec)
	ada.withBootstrapToken(t)
	expiry := fmt.Appendf(nil, `{"stringData": {"expiration": %q}}`, time.Now().Add(time.Hour).Format(time.RFC3339))
	require.NoError(t, errorOf(s.kube.CoreV1().Secrets(metav1.NamespaceSystem).
		Patch(t.Context(), "bootstrap-token-abcdef", types.MergePatchType, expiry, metav1.PatchOptions{})))
	return s
}

func (s *site) newLogin() credential {
	return s.mustRequest(s.t, loginOrder().with(func(o *order) { o.subject, o.seconds = "CN=ada,O=staff", new(int32(600)) })).credential
}

func (s *site) kubeconfig() string { return filepath.Join(s.dir, "admin.kubeconfig") }

func (s *site) start() {
	t := s.t
	t.Helper()
	o, err := options.NewStandalone()
	require.NoError(t, err)
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	var sets cliflag.NamedFlagSets
	o.AddFlags(&sets)
	for _, set := range sets.FlagSets {
		flags.AddFlagSet(set)
	}
	require.NoError(t, flags.Parse(append([]string{"--data-dir=" + s.dir, "--secure-port=0"}, s.args...)))
	completed, err := o.Complete()
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	config, err := pinnace.NewConfig(ctx, completed)
	require.NoError(t, err)
	config.Clock = shiftedClock(s.ahead)
	server, err := pinnace.New(ctx, config.Complete())
	require.NoError(t, err)
	stopped := make(chan error, 1)
	s.exited = stopped
	go func() {
		defer close(stopped)
		stopped <- server.Run(ctx)
	}()
	s.stop = sync.OnceFunc(func() {
		cancel()
		require.NoError(t, <-stopped)
	})
	t.Cleanup(s.stop)
	readyCtx, stopWaiting := context.WithTimeout(ctx, ts.Timeout)
	defer stopWaiting()
	require.NoError(t, server.WaitReady(readyCtx))
	require.NoError(t, errorOf(server.WriteKubeconfig(s.kubeconfig())))
	s.reconnect()
}

func (s *site) reconnect() {
	config, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig())
	require.NoError(s.t, err)
	s.server = connect(config)
}

func (s *site) restart(meanwhile func()) {
	s.stop()
	meanwhile()
	s.start()
}

// try runs a command as the administrator.
func (s *restorableServer) try(t *testing.T, line string) (string, error) {
	args := append(strings.Fields(line), "--kubeconfig="+filepath.Join(s.dir, "admin.kubeconfig"))
	output, err := exec.CommandContext(t.Context(), ts.Binary(t), args...).CombinedOutput()
	return string(output), err
}

func (s *restorableServer) succeeds(t *testing.T, line string, want ...string) string {
	t.Helper()
	output, err := s.try(t, line)
	if err != nil {
		t.Fatalf("pinnace %s: %v: %s", line, err, output)
	}
	wantMessages(t, output, want...)
	return output
}

func (s *restorableServer) fails(t *testing.T, line string, want ...string) {
	t.Helper()
	output, err := s.try(t, line)
	if err == nil {
		t.Errorf("pinnace %s succeeded: %s", line, output)
	}
	wantMessages(t, output, want...)
}

// certify returns the command that imports a root's certificate for the next key of a CA.
func (s *restorableServer) certify(t *testing.T, authority string, root offlineroot.Root, days int, extensions string) string {
	t.Helper()
	issued := root.Sign([]byte(s.succeeds(t, "ca csr "+authority)), days, offlineroot.CA+extensions)
	return fmt.Sprintf("ca import %s %s %s --publish-for=0s", authority, writeFile(t, issued), root.File)
}

// fill leaves no space for ordinary writes.
func (s *site) fill() {
	configMaps := protobufClient(s.config).CoreV1().ConfigMaps(corev1.NamespaceDefault)
	for _, size := range []int{900_000, 50_000, 2000, 1} {
		var err error
		for i := 0; err == nil && i < 1000; i++ {
			_, err = configMaps.Create(s.t.Context(), configMap(fmt.Sprintf("fill-%d-%d", size, i), size), metav1.CreateOptions{})
		}
		wantInsufficientStorage(s.t, err, "etcd quota")
	}
}

func (s *site) freeSpace() {
	configMaps := protobufClient(s.config).CoreV1().ConfigMaps(corev1.NamespaceDefault)
	require.NoError(s.t, configMaps.DeleteCollection(s.t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	require.Eventually(s.t, func() error {
		return errorOf(configMaps.Create(s.t.Context(), configMap("fits", 500_000), metav1.CreateOptions{}))
	})
}

// use tries the token, the bootstrap token, the machine and the account.
func (s *site) use() []error {
	require.NoError(s.t, errorOf(s.account.Send(s.t.Context(), http.MethodHead, acmeURL+"/new-nonce", nil)))
	return []error{
		errorOf(s.withToken(s.token).request(s.t, webOrder())), s.asKubelet().login(s.t.Context()),
		errorOf(s.renew(s.t, s.machine)), errorOf(viaACME(s.t, s.account, webOrder())),
	}
}

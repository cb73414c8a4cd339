// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/aggregated/recovery"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// recoverable is an installation that shares kube-apiserver's etcd and prefix. The test stands in for the kubelet: it runs the
// server and the helper's actions in this process.
type recoverable struct {
	recovery.Installation
	cluster *kube.Cluster
	args    []string
	// started receives the server once it is ready.
	started chan *envtest.Environment
	// failAt names an action of the helper that fails.
	failAt string
}

func startRecoverable(t *testing.T) *recoverable {
	t.Helper()
	needCluster(t)
	r := &recoverable{cluster: &kube.Cluster{Args: kube.KubeadmArgs()}, started: make(chan *envtest.Environment, 1)}
	require.NoError(t, r.cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, r.cluster.Stop(cleanupContext(t))) })
	config, err := r.cluster.User("admin", "system:masters")
	require.NoError(t, err)
	r.Installation = recovery.Installation{
		Config: config, Client: kubernetes.NewForConfigOrDie(config), Service: types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"},
		Program: "/pinnace", Exec: r.exec(t), Timeout: require.Timeout, Progress: func(line string) { t.Log(line) },
	}
	r.args = installed(t, r.cluster,
		"--etcd-servers="+r.cluster.EtcdEndpoint(), "--api-group-suffix=pinnace.dev", "--daemonset-namespaces=default",
		signersFlag(t, "authorities: [{name: devices}]\nsigners: [{signerName: example.com/device, authority: devices}]"),
	)
	mustSend(t, config, creation("/apis/apps/v1/namespaces/pinnace-system/deployments", `{metadata: {name: pinnace}, spec: {selector: {matchLabels: {app: pinnace}},
		template: {metadata: {labels: {app: pinnace}}, spec: {serviceAccountName: pinnace,
		containers: [{name: pinnace, image: pinnace, args: [aggregated, "`+strings.Join(r.args, `", "`)+`"]}]}}}}`))
	r.createService(t)
	go wait.UntilWithContext(t.Context(), r.markPodsRunning, 50*time.Millisecond)
	return r
}

func (r *recoverable) createService(t *testing.T) {
	t.Helper()
	mustSend(t, r.Config, creation("/api/v1/namespaces/pinnace-system/services",
		"{metadata: {name: pinnace}, spec: {type: ExternalName, externalName: localhost, selector: {app: pinnace}}}"))
}

// markPodsRunning ignores errors, because it is called repeatedly.
func (r *recoverable) markPodsRunning(ctx context.Context) {
	client := r.Client.CoreV1().Pods(r.Service.Namespace)
	if pods, err := client.List(ctx, metav1.ListOptions{}); err == nil {
		for _, pod := range pods.Items {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "pinnace", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
			_, _ = client.UpdateStatus(ctx, &pod, metav1.UpdateOptions{})
		}
	}
}

func (r *recoverable) startServer(t *testing.T) {
	server, err := startAggregatedWith(t.Context(), r.cluster, func(o *options.Options) { o.Test.IgnoreLosses = false }, r.args...)
	if err != nil {
		t.Error(err)
	}
	r.started <- server
}

func (r *recoverable) awaitServer() {
	r.started <- <-r.started
}

func (r *recoverable) stopServer(t *testing.T) {
	require.NoError(t, (<-r.started).Stop(cleanupContext(t)))
}

func (r *recoverable) exec(t *testing.T) recovery.ExecFunc {
	return func(ctx context.Context, _ *corev1.Pod, _ string, command []string, stdin io.Reader, stdout, stderr io.Writer) error {
		action := command[2]
		if action == r.failAt {
			_, _ = fmt.Fprintln(stderr, "error: etcd is unavailable")
			return errors.New("exit code 1")
		}
		helper := recovery.Helper{
			Groups: options.Extension{}.AllGroups(), DefaultService: options.DefaultService,
			Input: strings.TrimPrefix(command[3], "--input="), Stdin: stdin, Stdout: stdout,
		}
		err := helper.Run(ctx, action, command[slices.Index(command, "--")+1:])
		if action == "begin" && len(r.started) > 0 { // the restore now deletes the replica, and a new one starts at once
			r.stopServer(t)
			go r.startServer(t)
		}
		return err
	}
}

func TestBackupAndRestore(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	r, ctx := startRecoverable(t), t.Context()
	r.startServer(t)
	defer r.stopServer(t)
	s := signingServer{server: r.Config, host: r.Config, group: renamedCertificates, namespace: r.Service.Namespace}
	issueAndRevoke := func() (serial string) {
		issued := awaitText(t, r.Config, s.approve(t, s.request(t, "example.com/device")), "status.certificate", "").text("status.certificate")
		roots := awaitText(t, r.Config, "/apis/"+s.group+"/v1/clustertrustbundles/example.com:device:devices", "spec.trustBundle", "").text("spec.trustBundle")
		serial = fmt.Sprintf("%x", verifyClientCertificate(t, decodeBase64(t, issued), []byte(roots)).SerialNumber.Bytes())
		mustSend(t, r.Config, creation(renamedPKI+"/certificaterevocations", `{spec: {serialNumber: "`+serial+`"}}`))
		return serial
	}
	wantRevoked := func(serials ...string) {
		t.Helper()
		list := mustSend(t, r.Config, call{path: renamedPKI + "/certificaterevocations"})
		for _, serial := range serials {
			if !bytes.Contains(list.raw, []byte(serial)) {
				t.Errorf("%s is not revoked: %s", serial, list.raw)
			}
		}
	}
	keyID := func() string {
		return awaitText(t, r.Config, renamedPKI+"/certificateauthorities/devices", "status.keys.0.id", "").text("status.keys.0.id")
	}
	agent := daemonSetRef{t: t, cluster: &projectionCluster{admin: r.Config}, group: renamedApps, namespace: "default", name: "agent"}
	agent.create("")
	awaitText(t, r.Config, agent.path(), "status.conditions.0.reason", "Synced")
	key, early := keyID(), issueAndRevoke()
	const credential = renamedPKI + "/acmecredentials/web"
	newCredential := func(name string) call {
		return creation(renamedPKI+"/acmecredentials", `{metadata: {name: `+name+`}, spec: {signerName: example.com/device, names: [web.test],
		expirationTime: "2999-01-01T00:00:00Z", creatorKey: "`+strings.Repeat("A", 43)+`="}}`)
	}
	mustSend(t, r.Config, newCredential("web"))
	const (
		bindings = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
		ofBob    = renamedPKI + "/acmecredentials/bob"
	)
	mustSend(t, r.Config, creation(bindings, "{metadata: {name: bob}, roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: User, name: bob}]}"))
	bob, err := r.cluster.User("bob")
	require.NoError(t, err)
	awaitText(t, bob, credential, "metadata.name", "web")
	mustSend(t, bob, newCredential("bob"))
	mustSend(t, r.Config, call{method: http.MethodDelete, path: bindings + "/bob"})

	// Store more objects than etcd accepts in a transaction, and one with a TTL.
	const extra = "/registry/pki.pinnace.dev/extras/"
	for i := range 130 {
		_, err := r.cluster.Etcd().Put(ctx, fmt.Sprint(extra, i), strings.Repeat("x", 20<<10))
		require.NoError(t, err)
	}
	lease, err := r.cluster.Etcd().Grant(ctx, 3600)
	require.NoError(t, err)
	_, err = r.cluster.Etcd().Put(ctx, extra+"expiring", "x", clientv3.WithLease(lease.ID))
	require.NoError(t, err)
	var buffer bytes.Buffer
	_, err = r.BackUp(ctx, &buffer)
	require.NoError(t, err)
	restore := func(size int) (recovery.Result, error) {
		return r.Restore(ctx, io.NewSectionReader(bytes.NewReader(buffer.Bytes()), 0, int64(size)), recovery.RestoreOptions{})
	}
	if _, err := restore(buffer.Len() - 1); err == nil || !strings.Contains(err.Error(), "truncated") {
		t.Fatalf("got %v, want an error about a truncated archive", err)
	}

	t.Log("Preview a restore without the cluster-wide permissions, and then with the documented ones")
	operator := r.Installation
	operator.Config, err = r.cluster.User("operator")
	require.NoError(t, err)
	operator.Client = kubernetes.NewForConfigOrDie(operator.Config)
	previewAsOperator := func() error {
		_, err := operator.Restore(ctx, io.NewSectionReader(bytes.NewReader(buffer.Bytes()), 0, int64(buffer.Len())), recovery.RestoreOptions{DryRun: true})
		return err
	}
	grant := func(scope, kind, rules string) {
		path := "/apis/rbac.authorization.k8s.io/v1/" + scope + strings.ToLower(kind)
		mustSend(t, r.Config, creation(path+"s", "{metadata: {name: operator}, rules: "+rules+"}"))
		mustSend(t, r.Config, creation(path+"bindings", "{metadata: {name: operator}, roleRef: {kind: "+kind+", name: operator}, subjects: [{kind: User, name: operator}]}"))
	}
	grant("namespaces/pinnace-system/", "Role", `[{apiGroups: ["", apps], resources: ["*"], verbs: ["*"]}]`)
	for _, want := range []string{"list apiservices.apiregistration.k8s.io", "get certificateauthorities.pki.pinnace.dev/crl", "list clustertrustbundles." + renamedCertificates} {
		if err := previewAsOperator(); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want an error that names %q", err, want)
		}
	}
	grant("", "ClusterRole", `[{apiGroups: [apiregistration.k8s.io], resources: [apiservices], verbs: [list]},
		{apiGroups: [certificates.k8s.io, certificates.pinnace.dev], resources: [clustertrustbundles], verbs: [list]},
		{apiGroups: [pki.pinnace.dev], resources: [certificaterevocations], verbs: [list]},
		{apiGroups: [pki.pinnace.dev], resources: [certificateauthorities, certificateauthorities/crl], verbs: [get]}]`)
	require.NoError(t, wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, require.Timeout, true, func(context.Context) (bool, error) {
		return previewAsOperator() == nil, nil
	}))

	t.Log("Restore in place")
	late := issueAndRevoke()
	mustSend(t, r.Config, creation("/api/v1/namespaces", "{metadata: {name: later}}"))
	if result, err := restore(buffer.Len()); err != nil || !result.Serving || len(result.Warnings) > 0 {
		t.Fatalf("got %v, %+v; want success without warnings", err, result.CarriedOver)
	}
	r.awaitServer()
	wantRevoked(early, late)
	awaitText(t, r.Config, credential, "status.grant.state", "Active")
	mustSend(t, r.Config, call{path: "/api/v1/namespaces/later"})

	t.Log("Lose everything, and restore into a new installation")
	r.stopServer(t)
	for _, group := range []string{renamedApps, renamedCertificates, "pki.pinnace.dev"} {
		_, err := r.cluster.Etcd().Delete(ctx, "/registry/"+group+"/", clientv3.WithPrefix())
		require.NoError(t, err)
	}
	for _, path := range []string{"secrets", "services/pinnace"} {
		mustSend(t, r.Config, call{method: http.MethodDelete, path: "/api/v1/namespaces/pinnace-system/" + path})
	}
	r.createService(t)
	r.startServer(t)
	interim := keyID()
	r.failAt = "finish"
	if result, err := restore(buffer.Len()); err == nil || !strings.Contains(err.Error(), "incomplete") || !strings.Contains(fmt.Sprint(result.Warnings), interim) {
		t.Fatalf("got %v, %q; want an incomplete restore that reports key %s", err, result.Warnings, interim)
	}
	r.failAt = ""
	if len(r.started) > 0 {
		t.Fatal("the server has started during the restore")
	}
	_, err = restore(buffer.Len())
	require.NoError(t, err)
	r.awaitServer()
	if got := keyID(); got != key {
		t.Errorf("got key %s, want %s", got, key)
	}
	wantRevoked(early, issueAndRevoke())
	awaitText(t, r.Config, credential, "status.grant.reason", "Restored")
	var output bytes.Buffer
	if code := app.Execute(ctx, []string{"certificate", "resume-renewals", "--kubeconfig=" + r.cluster.Kubeconfig()}, &output, &output); code != 0 {
		t.Errorf("resume-renewals exited with %d: %s", code, &output)
	}
	awaitText(t, r.Config, credential, "status.grant.state", "Active")
	if creator := mustSend(t, r.Config, call{path: ofBob}).text("status.creator.username"); creator != "bob" {
		t.Fatalf("resume-renewals has made %q the creator: %s", creator, &output)
	}
	awaitText(t, r.Config, ofBob, "status.grant.reason", "NotPermitted")
	if want := "bob stays Suspended (NotPermitted)"; !strings.Contains(output.String(), want) {
		t.Errorf("the output lacks %q: %s", want, &output)
	}
	dispute := rollback.Dispute{Object: "/registry/pki.pinnace.dev/acmecredentials/bob", ID: "1"}
	_, err = r.cluster.Etcd().Put(ctx, dispute.Key(), rollback.Timestamp(time.Now()))
	require.NoError(t, err)
	awaitText(t, r.Config, ofBob, "status.grant.reason", "Disputed")
	agent.native().expect("agent:1", 1)
	agent.setImage("agent:2")
	awaitText(t, r.Config, agent.native().path(), "spec.template.spec.containers.0.image", "agent:2")

	t.Log("Replace the projection key, and preview another restore")
	mustSend(t, r.Config, call{method: http.MethodDelete, path: "/api/v1/namespaces/pinnace-system/secrets/pinnace-projection"})
	mustSend(t, r.Config, creation("/api/v1/namespaces/pinnace-system/secrets", "{metadata: {name: pinnace-projection}, stringData: {key: replaced}}"))
	preview, err := r.Restore(ctx, io.NewSectionReader(bytes.NewReader(buffer.Bytes()), 0, int64(buffer.Len())), recovery.RestoreOptions{DryRun: true})
	if err != nil || !strings.Contains(fmt.Sprint(preview.Warnings), "projection key was replaced") {
		t.Errorf("got %v, %q; want the replaced key to stay withdrawn", err, preview.Warnings)
	}
	if extras, err := r.cluster.Etcd().Get(ctx, extra, clientv3.WithPrefix(), clientv3.WithCountOnly()); err != nil || extras.Count != 130 {
		t.Errorf("got %v, %v; want the 130 keys without a TTL", extras, err)
	}
	if pods := mustSend(t, r.Config, call{path: "/api/v1/namespaces/pinnace-system/pods"}); pods.field("items.0") != nil {
		t.Errorf("a helper pod remains: %s", pods.raw)
	}
}

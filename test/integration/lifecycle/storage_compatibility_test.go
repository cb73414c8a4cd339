// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	interchangeNamespace = "interchange"
	interchangeTimeout   = 30 * time.Second
	holdFinalizer        = "example.com/hold"
)

// comparedServer is one of the two servers that share an etcd.
type comparedServer struct {
	name   string
	client dynamic.Interface
}

// interchangeKind is a kind that both servers serve.
type interchangeKind struct {
	resource   schema.GroupVersionResource
	namespaced bool
	object     string
	// status, if not empty, is merged into the object and written to the subresource.
	subresource, status string
	// message returns an empty object of the stored type.
	message func() storedMessage
}

type storedMessage interface {
	metav1.Object
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

func interchangeKinds(t *testing.T) map[string]interchangeKind {
	t.Helper()
	request := base64.StdEncoding.EncodeToString(ts.CertificateRequest(t))
	return map[string]interchangeKind{
		"DaemonSet": {
			resource: appsv1.SchemeGroupVersion.WithResource("daemonsets"), namespaced: true,
			object: `{apiVersion: apps/v1, kind: DaemonSet, spec: {selector: {matchLabels: {app: x}}, updateStrategy: {rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}},
				template: {metadata: {labels: {app: x}}, spec: {nodeSelector: {b: '1', a: '2'}, volumes: [{name: v, emptyDir: {sizeLimit: 1Gi}}],
				containers: [{name: c, image: 'img:1', resources: {limits: {cpu: 100m, memory: 64Mi}}, livenessProbe: {httpGet: {port: 80}}}]}}}}`,
			subresource: "status",
			status: `{status: {currentNumberScheduled: 1, desiredNumberScheduled: 2, numberMisscheduled: 0, numberReady: 1, observedGeneration: 1,
				conditions: [{type: Odd, status: 'True', lastTransitionTime: '2024-05-06T07:08:09Z'}]}}`,
			message: func() storedMessage { return &appsv1.DaemonSet{} },
		},
		"ControllerRevision": {
			resource: appsv1.SchemeGroupVersion.WithResource("controllerrevisions"), namespaced: true,
			object:  `{apiVersion: apps/v1, kind: ControllerRevision, revision: 3, data: {b: [1, 2.5, null, true], a: {nested: text}}}`,
			message: func() storedMessage { return &appsv1.ControllerRevision{} },
		},
		"CertificateSigningRequest": {
			resource: certificatesv1.SchemeGroupVersion.WithResource("certificatesigningrequests"),
			object: `{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest,
				spec: {request: ` + request + `, signerName: example.com/robot, usages: [client auth], expirationSeconds: 3600}}`,
			subresource: "approval",
			status:      `{status: {conditions: [{type: Approved, status: 'True', reason: Tested, message: by a test, lastUpdateTime: '2024-05-06T07:08:09Z'}]}}`,
			message:     func() storedMessage { return &certificatesv1.CertificateSigningRequest{} },
		},
		"ClusterTrustBundle": {
			resource: certificatesv1.SchemeGroupVersion.WithResource("clustertrustbundles"),
			object:   fmt.Sprintf(`{apiVersion: certificates.k8s.io/v1, kind: ClusterTrustBundle, spec: {trustBundle: %q}}`, gen.RobotAuthority()),
			message:  func() storedMessage { return &certificatesv1.ClusterTrustBundle{} },
		},
		"RoleBinding": {
			resource: rbacv1.SchemeGroupVersion.WithResource("rolebindings"), namespaced: true,
			object: `{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, roleRef: {kind: ClusterRole, name: view},
				subjects: [{kind: User, name: ada}, {kind: ServiceAccount, name: robot}]}`,
			message: func() storedMessage { return &rbacv1.RoleBinding{} },
		},
		"ClusterRole": {
			resource: rbacv1.SchemeGroupVersion.WithResource("clusterroles"),
			object: `{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole,
				rules: [{verbs: [get], apiGroups: [''], resources: [pods], resourceNames: [x]}, {verbs: [get], nonResourceURLs: [/healthz]}]}`,
			message: func() storedMessage { return &rbacv1.ClusterRole{} },
		},
		"ConfigMap": {
			resource: corev1.SchemeGroupVersion.WithResource("configmaps"), namespaced: true,
			object:  `{apiVersion: v1, kind: ConfigMap, immutable: true, data: {b: text, a: ''}, binaryData: {c: AP8=}}`,
			message: func() storedMessage { return &corev1.ConfigMap{} },
		},
		"Secret": {
			resource: corev1.SchemeGroupVersion.WithResource("secrets"), namespaced: true,
			object:  `{apiVersion: v1, kind: Secret, data: {b: AP8=, a: '', c: AP8=}, stringData: {c: text}}`,
			message: func() storedMessage { return &corev1.Secret{} },
		},
		"Namespace": {
			resource: corev1.SchemeGroupVersion.WithResource("namespaces"),
			object:   `{apiVersion: v1, kind: Namespace, spec: {finalizers: [kubernetes]}}`, subresource: "status",
			status:  `{status: {conditions: [{type: NamespaceContentRemaining, status: 'False', reason: Tested, message: by a test, lastTransitionTime: '2024-05-06T07:08:09Z'}]}}`,
			message: func() storedMessage { return &corev1.Namespace{} },
		},
	}
}

func (k interchangeKind) on(s comparedServer) dynamic.ResourceInterface {
	if k.namespaced {
		return s.client.Resource(k.resource).Namespace(interchangeNamespace)
	}
	return s.client.Resource(k.resource)
}

func (k interchangeKind) key(name string) string {
	if k.namespaced {
		name = interchangeNamespace + "/" + name
	}
	return "/registry/" + k.resource.Resource + "/" + name
}

// named returns the object with a name, and with a finalizer so that it can be read while terminating.
func (k interchangeKind) named(t *testing.T, name string) *unstructured.Unstructured {
	t.Helper()
	out := &unstructured.Unstructured{Object: ts.FromYAML(t, k.object)}
	out.SetName(name)
	out.SetLabels(map[string]string{"b": "1", "a": "2"})
	out.SetAnnotations(map[string]string{"note": "first", "another": "second"})
	out.SetFinalizers([]string{holdFinalizer})
	return out
}

// interchangeServers starts kube-apiserver and Pinnace over one etcd.
func interchangeServers(t *testing.T) (theirs, ours comparedServer, etcd *clientv3.Client) {
	t.Helper()
	ts.SkipIfExternal(t, "the test starts both servers itself")
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	cluster := &kube.Cluster{Assets: assets}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	// Disable Pinnace's controllers. They would finalize a namespace that still has objects of kinds that Pinnace does not serve.
	environment := &envtest.Environment{Args: []string{"--controllers=", "--etcd-servers=" + cluster.EtcdEndpoint(), "--etcd-prefix=/registry"}}
	ts.StartEnvironment(t, environment)
	newComparedServer := func(name string, user func(string, ...string) (*rest.Config, error)) comparedServer {
		config, err := user("interchange", "system:masters")
		require.NoError(t, err)
		config.UserAgent = "interchange"
		client, err := dynamic.NewForConfig(config)
		require.NoError(t, err)
		return comparedServer{name, client}
	}
	theirs, ours = newComparedServer("kube-apiserver", cluster.User), newComparedServer("Pinnace", environment.AddUser)
	namespaces := interchangeKinds(t)["Namespace"]
	namespace := namespaces.named(t, interchangeNamespace)
	namespace.SetFinalizers(nil)
	if _, err := namespaces.on(theirs).Create(t.Context(), namespace, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	return theirs, ours, cluster.Etcd()
}

// TestStorageCompatibility runs both servers on one etcd. Each must read, watch, update and delete the other's objects, and
// store the same bytes.
func TestStorageCompatibility(t *testing.T) {
	t.Parallel()
	theirs, ours, etcd := interchangeServers(t)
	awaitNamespace(t, ours)
	for name, kind := range interchangeKinds(t) {
		for _, direction := range [][2]comparedServer{{theirs, ours}, {ours, theirs}} {
			t.Run(fmt.Sprintf("%s from %s to %s", name, direction[0].name, direction[1].name), func(t *testing.T) {
				testInterchange(t, kind, direction[0], direction[1])
			})
		}
		t.Run(name+" is stored as the same bytes", func(t *testing.T) {
			want, got := storedLifecycle(t, kind, theirs, etcd), storedLifecycle(t, kind, ours, etcd)
			for i, stage := range want {
				if diff := cmp.Diff(stage, got[i]); diff != "" {
					t.Errorf("the value in etcd differs when the object %s (-kube-apiserver +Pinnace):\n%s", stage.When, diff)
				}
			}
		})
	}
}

// awaitNamespace waits until the namespace cache of server s has the test namespace, which the other server created.
func awaitNamespace(t *testing.T, s comparedServer) {
	t.Helper()
	revisions := interchangeKinds(t)["ControllerRevision"]
	require.Eventually(t, func() error {
		_, err := revisions.on(s).Create(t.Context(), revisions.named(t, "probe"), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err
	})
}

// testInterchange creates an object through creatingServer, and sends all other requests to otherServer.
func testInterchange(t *testing.T, kind interchangeKind, creatingServer, otherServer comparedServer) {
	ctx, name := t.Context(), strings.ToLower("from-"+creatingServer.name)
	created, err := kind.on(creatingServer).Create(ctx, kind.named(t, name), metav1.CreateOptions{})
	require.NoError(t, err)
	sameOnBoth(t, kind, created, creatingServer, otherServer)
	watches := map[string]apiwatch.Interface{}
	for _, s := range []comparedServer{creatingServer, otherServer} {
		options := metav1.ListOptions{ResourceVersion: created.GetResourceVersion(), FieldSelector: "metadata.name=" + name}
		w, err := kind.on(s).Watch(ctx, options)
		require.NoError(t, err)
		t.Cleanup(w.Stop)
		watches[s.name] = w
	}
	var writes []*unstructured.Unstructured
	write := func(what string, object *unstructured.Unstructured, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s by %s: %v", what, otherServer.name, err)
		}
		sameOnBoth(t, kind, object, creatingServer, otherServer)
		writes = append(writes, object)
	}
	updated := created.DeepCopy()
	updated.SetLabels(map[string]string{"a": "3", "c": "4"})
	updated, err = kind.on(otherServer).Update(ctx, updated, metav1.UpdateOptions{})
	write("update", updated, err)
	applied := &unstructured.Unstructured{Object: map[string]any{}}
	applied.SetGroupVersionKind(created.GroupVersionKind())
	applied.SetName(name)
	applied.SetAnnotations(map[string]string{"applied": "yes", "note": "second"})
	applied, err = kind.on(otherServer).Apply(ctx, name, applied, metav1.ApplyOptions{FieldManager: "applier", Force: true})
	write("apply", applied, err)
	if kind.status != "" {
		object, err := writeStatus(t, kind, otherServer, applied)
		write(kind.subresource, object, err)
	}
	// The server that created the object can also overwrite the other server's changes.
	back := writes[len(writes)-1].DeepCopy()
	back.SetLabels(map[string]string{"back": "yes"})
	back, err = kind.on(creatingServer).Update(ctx, back, metav1.UpdateOptions{})
	write("update back", back, err)
	writes = append(writes, deleteWithFinalizer(t, kind, otherServer, name)...)
	for _, s := range []comparedServer{creatingServer, otherServer} {
		if _, err := kind.on(s).Get(ctx, name, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
			t.Errorf("%s still has the object after the deletion: %v", s.name, err)
		}
		checkWatchEvents(t, s.name, watches[s.name], writes)
	}
}

// sameOnBoth checks that a get request on each server returns the wanted object, which is the result of the last write.
func sameOnBoth(t *testing.T, kind interchangeKind, want *unstructured.Unstructured, servers ...comparedServer) {
	t.Helper()
	for _, s := range servers {
		got, err := kind.on(s).Get(t.Context(), want.GetName(), metav1.GetOptions{})
		if err != nil {
			t.Fatalf("%s: %v", s.name, err)
		}
		if diff := cmp.Diff(want.Object, got.Object); diff != "" {
			t.Errorf("%s returned a different object (-want +got):\n%s", s.name, diff)
		}
	}
}

func writeStatus(t *testing.T, kind interchangeKind, by comparedServer, object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	t.Helper()
	object = object.DeepCopy()
	ts.MergeInto(object.Object, ts.FromYAML(t, kind.status))
	return kind.on(by).Update(t.Context(), object, metav1.UpdateOptions{}, kind.subresource)
}

// deleteWithFinalizer deletes the object, removes its finalizers, and returns the states that a watch should report.
func deleteWithFinalizer(t *testing.T, kind interchangeKind, by comparedServer, name string) []*unstructured.Unstructured {
	t.Helper()
	require.NoError(t, kind.on(by).Delete(t.Context(), name, metav1.DeleteOptions{}))
	held, err := kind.on(by).Get(t.Context(), name, metav1.GetOptions{})
	require.NoError(t, err)
	if held.GetDeletionTimestamp() == nil {
		t.Error("the object is not terminating")
	}
	freed := held.DeepCopy()
	freed.SetFinalizers(nil)
	if freed, err = kind.on(by).Update(t.Context(), freed, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	if kind.resource.Resource != "namespaces" {
		return []*unstructured.Unstructured{held, freed}
	}
	finalized := freed.DeepCopy()
	unstructured.RemoveNestedField(finalized.Object, "spec", "finalizers")
	if finalized, err = kind.on(by).Update(t.Context(), finalized, metav1.UpdateOptions{}, "finalize"); err != nil {
		t.Fatal(err)
	}
	return []*unstructured.Unstructured{held, freed, finalized}
}

func checkWatchEvents(t *testing.T, server string, w apiwatch.Interface, writes []*unstructured.Unstructured) {
	t.Helper()
	late := time.After(interchangeTimeout)
	for i, want := range writes {
		select {
		case event, ok := <-w.ResultChan():
			if !ok {
				t.Fatalf("%s: the watch ended before write %d", server, i+1)
			}
			got, _ := event.Object.(*unstructured.Unstructured)
			if i == len(writes)-1 {
				if event.Type != apiwatch.Deleted || got.GetName() != want.GetName() {
					t.Errorf("%s: the last event is %s %v", server, event.Type, event.Object)
				}
				continue
			}
			if event.Type != apiwatch.Modified {
				t.Errorf("%s: event %d is %s", server, i+1, event.Type)
			}
			if diff := cmp.Diff(want.Object, got.Object); diff != "" {
				t.Errorf("%s: event %d differs (-written +seen):\n%s", server, i+1, diff)
			}
		case <-late:
			t.Fatalf("%s: no event for write %d", server, i+1)
		}
	}
}

// storedStage is an object's value in etcd at one stage of its lifecycle.
type storedStage struct {
	When string
	Keys []string
	// Envelope is the protobuf wrapper. Bytes is the object, with volatile fields normalized.
	Envelope runtime.Unknown
	Bytes    []byte
}

// storedLifecycle creates, updates and deletes an object, and returns its value in etcd at each stage.
func storedLifecycle(t *testing.T, kind interchangeKind, by comparedServer, etcd *clientv3.Client) []storedStage {
	t.Helper()
	const name = "bytes"
	ctx := t.Context()
	var out []storedStage
	note := func(when string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %s: %v", by.name, when, err)
		}
		out = append(out, storedNow(t, kind, etcd, name))
		out[len(out)-1].When = when
	}
	object, err := kind.on(by).Create(ctx, kind.named(t, name), metav1.CreateOptions{})
	note("was created", err)
	object.SetLabels(map[string]string{"a": "3", "c": "4"})
	if kind.resource.Resource == "daemonsets" {
		ts.MergeInto(object.Object, ts.FromYAML(t, "{spec: {template: {spec: {hostNetwork: true, dnsPolicy: ClusterFirstWithHostNet}}}}"))
	}
	object, err = kind.on(by).Update(ctx, object, metav1.UpdateOptions{})
	note("was updated", err)
	if kind.status != "" {
		_, err = writeStatus(t, kind, by, object)
		note("has a status", err)
	}
	applied := &unstructured.Unstructured{Object: map[string]any{}}
	applied.SetGroupVersionKind(object.GroupVersionKind())
	applied.SetAnnotations(map[string]string{"applied": "yes"})
	applied.SetName(name)
	_, err = kind.on(by).Apply(ctx, name, applied, metav1.ApplyOptions{FieldManager: "applier"})
	note("was applied to", err)
	propagation := metav1.DeletePropagationForeground
	if kind.resource.Resource == "namespaces" {
		// With foreground deletion, kube-apiserver would put the finalizers in random order.
		propagation = metav1.DeletePropagationBackground
	}
	note("is being deleted", kind.on(by).Delete(ctx, name, metav1.DeleteOptions{PropagationPolicy: &propagation}))
	deleteWithFinalizer(t, kind, by, name)
	if left, err := etcd.Get(ctx, kind.key(name), clientv3.WithPrefix()); err != nil || left.Count != 0 {
		t.Errorf("%s leaves %d keys behind: %v", by.name, left.Count, err)
	}
	return out
}

func storedNow(t *testing.T, kind interchangeKind, etcd *clientv3.Client, name string) storedStage {
	t.Helper()
	response, err := etcd.Get(t.Context(), "/registry/"+kind.resource.Resource, clientv3.WithPrefix())
	require.NoError(t, err)
	var out storedStage
	for _, kv := range response.Kvs {
		if !strings.HasSuffix(string(kv.Key), "/"+name) {
			continue
		}
		out.Keys = append(out.Keys, string(kv.Key))
		body, ok := bytes.CutPrefix(kv.Value, ts.ProtobufMagic)
		if !ok {
			t.Fatalf("%s begins with %q", kv.Key, kv.Value[:min(8, len(kv.Value))])
		}
		require.NoError(t, out.Envelope.Unmarshal(body))
		encoded, err := out.Envelope.Marshal()
		if err != nil || !bytes.Equal(encoded, body) {
			t.Errorf("the envelope does not round-trip: %v", err)
		}
		out.Bytes = normalized(t, kind, out.Envelope.Raw)
		out.Envelope.Raw = nil
	}
	if want := []string{kind.key(name)}; !slices.Equal(out.Keys, want) {
		t.Errorf("the keys are %q, want %q", out.Keys, want)
	}
	return out
}

// normalized decodes an object, normalizes the fields that vary between writes, and encodes it again. It first checks that the
// bytes round-trip, so that normalizing hides no difference.
func normalized(t *testing.T, kind interchangeKind, raw []byte) []byte {
	t.Helper()
	object := kind.message()
	require.NoError(t, object.Unmarshal(raw))
	encoded, err := object.Marshal()
	if err != nil || !bytes.Equal(encoded, raw) {
		t.Errorf("the stored bytes do not round-trip: %v", err)
	}
	then := metav1.Unix(1, 0)
	object.SetUID("uid")
	object.SetCreationTimestamp(then)
	if object.GetDeletionTimestamp() != nil {
		object.SetDeletionTimestamp(&then)
	}
	managed := object.GetManagedFields()
	for i := range managed {
		managed[i].Time = &then
	}
	object.SetManagedFields(managed)
	if request, ok := object.(*certificatesv1.CertificateSigningRequest); ok {
		// Each server has a different client certificate.
		if len(request.Spec.Extra["authentication.kubernetes.io/credential-id"]) != 1 {
			t.Errorf("spec.extra is %v", request.Spec.Extra)
		}
		request.Spec.Extra["authentication.kubernetes.io/credential-id"] = certificatesv1.ExtraValue{"X509SHA256=…"}
		for i := range request.Status.Conditions {
			request.Status.Conditions[i].LastTransitionTime = then
		}
	}
	if encoded, err = object.Marshal(); err != nil {
		t.Fatal(err)
	}
	return encoded
}

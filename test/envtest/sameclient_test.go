// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	appsapply "k8s.io/client-go/applyconfigurations/apps/v1"
	certificatesapply "k8s.io/client-go/applyconfigurations/certificates/v1"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	certutil "k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
	pinnacecertificatesv1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/client/apis/pki/v1alpha1"
	pinnaceappsapply "github.com/pinnace-io/pinnace/client/applyconfiguration/apps/v1"
	pinnacecertificatesapply "github.com/pinnace-io/pinnace/client/applyconfiguration/certificates/v1"
	"github.com/pinnace-io/pinnace/client/clientset"
	pinnacescheme "github.com/pinnace-io/pinnace/client/clientset/scheme"
	"github.com/pinnace-io/pinnace/client/informers"
)

// sample is an object, as YAML without its type and metadata.
type sample struct {
	fields string
	// subresources holds the fields to write to each, in order.
	subresources [][2]string
}

func samples(g *WithT) map[string]sample {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	g.Expect(err).NotTo(HaveOccurred())
	request, err := certutil.MakeCSR(key, &pkix.Name{CommonName: "a"}, nil, nil)
	g.Expect(err).NotTo(HaveOccurred())
	template := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, Subject: pkix.Name{CommonName: "root"}, NotAfter: time.Now().Add(24 * time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	g.Expect(err).NotTo(HaveOccurred())
	root := pem.EncodeToMemory(&pem.Block{Type: certutil.CertificateBlockType, Bytes: der})
	return map[string]sample{
		"DaemonSet": {
			fields: `spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}},
				spec: {containers: [{name: c, image: "a:1", resources: {limits: {memory: 1Gi}}}]}}}`,
			subresources: [][2]string{{"status", "status: {numberReady: 1}"}},
		},
		"ControllerRevision": {fields: "{revision: 1, data: {a: 1}}"},
		"CertificateSigningRequest": {
			fields: "spec: {signerName: example.com/a, usages: [client auth], request: " + base64.StdEncoding.EncodeToString(request) + "}",
			subresources: [][2]string{
				{"approval", `status: {conditions: [{type: Approved, status: "True"}]}`},
				{"status", "status: {certificate: " + base64.StdEncoding.EncodeToString(root) + "}"},
			},
		},
		"ClusterTrustBundle": {fields: fmt.Sprintf("spec: {trustBundle: %q}", root)},
	}
}

// TestSameCalls makes the same calls for each native kind and its renamed one, and compares the results.
func TestSameCalls(t *testing.T) {
	env, g := newEnvironment(t, "--aggregated", "--controllers=")
	start(g, env)
	scheme := runtime.NewScheme()
	g.Expect(clientgoscheme.AddToScheme(scheme)).To(Succeed())
	g.Expect(pinnacescheme.AddToScheme(scheme)).To(Succeed())
	const protobufFirst = runtime.ContentTypeProtobuf + "," + runtime.ContentTypeJSON
	for name, content := range map[string]rest.ContentConfig{
		"default":          {},
		"JSON":             {ContentType: runtime.ContentTypeJSON},
		"protobuf":         {ContentType: runtime.ContentTypeProtobuf, AcceptContentTypes: runtime.ContentTypeProtobuf},
		"prefers protobuf": {ContentType: runtime.ContentTypeProtobuf, AcceptContentTypes: protobufFirst},
		"accepts protobuf": {AcceptContentTypes: protobufFirst},
	} {
		config := rest.CopyConfig(env.Config)
		config.ContentConfig = content
		t.Run(name, func(t *testing.T) {
			testSameCalls(t, config, scheme)
			if content.AcceptContentTypes != runtime.ContentTypeProtobuf { // like CRDs, the pki kinds have only JSON
				testCachesSync(t, config, scheme)
			}
		})
	}
}

func testSameCalls(t *testing.T, config *rest.Config, scheme *runtime.Scheme) {
	g := NewWithT(t)
	native, renamed := kubernetes.NewForConfigOrDie(config), clientset.NewForConfigOrDie(config)
	generic := newGenericClients(g, config, scheme)
	const namespace = metav1.NamespaceDefault
	objects := samples(g)
	for kind, pair := range map[string][2]callers{
		"DaemonSet": {
			callersOf(native.AppsV1().DaemonSets(namespace), generic, appsapply.ExtractDaemonSetFrom),
			callersOf(renamed.AppsV1().DaemonSets(namespace), generic, pinnaceappsapply.ExtractDaemonSetFrom),
		},
		"ControllerRevision": {
			callersOf(native.AppsV1().ControllerRevisions(namespace), generic, appsapply.ExtractControllerRevisionFrom),
			callersOf(renamed.AppsV1().ControllerRevisions(namespace), generic, pinnaceappsapply.ExtractControllerRevisionFrom),
		},
		"CertificateSigningRequest": {
			callersOf(native.CertificatesV1().CertificateSigningRequests(), generic, certificatesapply.ExtractCertificateSigningRequestFrom),
			callersOf(renamed.CertificatesV1().CertificateSigningRequests(), generic, pinnacecertificatesapply.ExtractCertificateSigningRequestFrom),
		},
		"ClusterTrustBundle": {
			callersOf(native.CertificatesV1().ClusterTrustBundles(), generic, certificatesapply.ExtractClusterTrustBundleFrom),
			callersOf(renamed.CertificatesV1().ClusterTrustBundles(), generic, pinnacecertificatesapply.ExtractClusterTrustBundleFrom),
		},
	} {
		if diff := cmp.Diff(pair[0].methods, pair[1].methods); diff != "" {
			t.Errorf("methods for %s (-native +renamed):\n%s", kind, diff)
		}
		for library, call := range pair[0].run {
			t.Run(kind+"/"+library, func(t *testing.T) {
				if diff := cmp.Diff(call(t, objects[kind]), pair[1].run[library](t, objects[kind])); diff != "" {
					t.Errorf("-native +renamed:\n%s", diff)
				}
			})
		}
	}
}

func testCachesSync(t *testing.T, config *rest.Config, scheme *runtime.Scheme) {
	g := NewWithT(t)
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	clients := clientset.NewForConfigOrDie(config)
	factory := informers.NewSharedInformerFactory(clients, 0)
	defer factory.Shutdown()
	defer cancel()
	shared, err := cache.New(config, cache.Options{Scheme: scheme})
	g.Expect(err).NotTo(HaveOccurred())
	go func() { _ = shared.Start(ctx) }() // fails only if it is started twice
	g.Expect(shared.WaitForCacheSync(ctx)).To(BeTrue())
	for resource, list := range map[schema.GroupVersionResource]client.ObjectList{
		pinnaceappsv1.SchemeGroupVersion.WithResource("daemonsets"):                         &pinnaceappsv1.DaemonSetList{},
		pinnaceappsv1.SchemeGroupVersion.WithResource("controllerrevisions"):                &pinnaceappsv1.ControllerRevisionList{},
		pinnacecertificatesv1.SchemeGroupVersion.WithResource("certificatesigningrequests"): &pinnacecertificatesv1.CertificateSigningRequestList{},
		pinnacecertificatesv1.SchemeGroupVersion.WithResource("clustertrustbundles"):        &pinnacecertificatesv1.ClusterTrustBundleList{},
		pkiv1alpha1.SchemeGroupVersion.WithResource("certificateauthorities"):               &pkiv1alpha1.CertificateAuthorityList{},
	} {
		g.Expect(factory.ForResource(resource)).NotTo(BeNil())
		g.Expect(shared.List(ctx, list)).To(Succeed(), resource.Resource)
	}
	factory.Start(ctx.Done())
	g.Expect(factory.WaitForCacheSync(ctx.Done())).To(HaveEach(BeTrue()))
	authorities := factory.PKI().V1alpha1().CertificateAuthorities().Lister()
	g.Eventually(authorities.Get, testTimeout).WithArguments("pinnace-peer").ShouldNot(BeNil())
	g.Expect(clients.PKIV1alpha1().CertificateAuthorities().List(ctx, metav1.ListOptions{})).To(HaveField("Items", Not(BeEmpty())))
}

// callers makes the calls for one kind.
type callers struct {
	// methods are those of the typed client and of the apply configuration.
	methods []string
	// run returns the result of each call, for each library.
	run map[string]func(*testing.T, sample) []string
}

func callersOf[O client.Object, L client.ObjectList, A runtime.ApplyConfiguration](
	typed typedClient[O, L, A], generic genericClients, extract func(O, string, string) (A, error),
) callers {
	c := callers{run: map[string]func(*testing.T, sample) []string{}}
	for _, offered := range []reflect.Type{reflect.TypeOf(typed), reflect.TypeFor[A]()} {
		for method := range offered.Methods() {
			c.methods = append(c.methods, method.Name)
		}
	}
	for library, through := range map[string]typedClient[O, L, A]{"clientset": typed, "controller-runtime": runtimeClient[O, L, A]{generic}} {
		c.run[library] = func(t *testing.T, object sample) []string {
			g := NewWithT(t)
			kind, err := generic.client.GroupVersionKindFor(newOf[O]())
			g.Expect(err).NotTo(HaveOccurred())
			r := recorder[O, L, A]{g: g, client: through, extract: extract, kind: kind}
			r.callAll(t.Context(), object)
			return r.results
		}
	}
	return c
}

// recorder makes calls, and keeps their results without what depends on the group, the server or the time.
type recorder[O client.Object, L client.ObjectList, A runtime.ApplyConfiguration] struct {
	g       *WithT
	client  typedClient[O, L, A]
	extract func(object O, manager, subresource string) (A, error)
	kind    schema.GroupVersionKind
	results []string
}

var varying = regexp.MustCompile(`"(uid|resourceVersion|continue|time|\w+Time|\w+Timestamp)": "[^"]*"`)

// notProjected matches the conditions with which a renamed DaemonSet says that it runs no pods.
var notProjected = regexp.MustCompile(`,\s*"conditions": \[[^\]]*"NamespaceNotEnabled"[^\]]*\]`)

func (r *recorder[O, L, A]) record(result any, err error) {
	r.g.THelper()
	r.g.Expect(err).NotTo(HaveOccurred())
	text, err := json.MarshalIndent(result, "", " ")
	r.g.Expect(err).NotTo(HaveOccurred())
	text = notProjected.ReplaceAll(text, nil)
	r.results = append(r.results, strings.ReplaceAll(varying.ReplaceAllString(string(text), "$1"), r.kind.GroupVersion().String(), "API"))
}

// decode adds the type, the metadata and some fields to an object or an apply configuration.
func decode[T any](g *WithT, into T, kind schema.GroupVersionKind, name, fields string) T {
	metadata := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s, labels: {test: same}}}", kind.GroupVersion(), kind.Kind, name)
	for _, text := range []string{metadata, strings.ReplaceAll(fields, "\t", " ")} {
		g.Expect(yaml.Unmarshal([]byte(text), into)).To(Succeed())
	}
	if !strings.HasPrefix(kind.Group, "certificates.") {
		g.Expect(yaml.Unmarshal([]byte("metadata: {namespace: default}"), into)).To(Succeed())
	}
	return into
}

func (r *recorder[O, L, A]) callAll(ctx context.Context, object sample) {
	g, c := r.g, r.client
	selected := metav1.ListOptions{LabelSelector: "test=same"}
	watcher, err := c.Watch(ctx, selected)
	g.Expect(err).NotTo(HaveOccurred())
	defer watcher.Stop()

	stored, err := c.Create(ctx, decode(g, newOf[O](), r.kind, "a", object.fields), metav1.CreateOptions{FieldManager: "test"})
	r.record(stored, err)
	stored.SetAnnotations(map[string]string{"updated": "true"})
	r.record(c.Update(ctx, stored, metav1.UpdateOptions{FieldManager: "test"}))
	for _, patchType := range []types.PatchType{types.MergePatchType, types.StrategicMergePatchType} {
		patch := fmt.Appendf(nil, `{"metadata": {"annotations": {"patched": %q}}}`, patchType)
		r.record(c.Patch(ctx, "a", patchType, patch, metav1.PatchOptions{FieldManager: "test"}))
	}
	r.record(c.Apply(ctx, decode(g, newOf[A](), r.kind, "b", object.fields), metav1.ApplyOptions{FieldManager: "applier"}))
	r.applyExtracted(ctx)
	for _, subresource := range object.subresources {
		r.writeSubresource(ctx, subresource[0], subresource[1])
	}
	r.record(c.List(ctx, selected))
	r.record(c.List(ctx, metav1.ListOptions{LabelSelector: selected.LabelSelector, Limit: 1}))
	g.Expect(c.Delete(ctx, "a", metav1.DeleteOptions{})).To(Succeed())
	_, err = c.Get(ctx, "a", metav1.GetOptions{})
	g.Expect(err).To(MatchError(HaveSuffix(`"a" not found`)))
	g.Expect(c.DeleteCollection(ctx, metav1.DeleteOptions{}, selected)).To(Succeed())
	for deleted := 0; deleted < 2; {
		var event watch.Event
		g.Eventually(watcher.ResultChan(), testTimeout).Should(Receive(&event))
		r.record(event, nil)
		if event.Type == watch.Deleted {
			deleted++
		}
	}
}

// applyExtracted changes what a manager has applied. The change must reach the same object.
func (r *recorder[O, L, A]) applyExtracted(ctx context.Context) {
	stored, err := r.client.Get(ctx, "b", metav1.GetOptions{})
	r.record(stored, err)
	extracted, err := r.extract(stored, "applier", "")
	r.record(extracted, err)
	r.g.Expect(yaml.Unmarshal([]byte("metadata: {labels: {added: later}}"), extracted)).To(Succeed())
	r.record(r.client.Apply(ctx, extracted, metav1.ApplyOptions{FieldManager: "applier"}))
	r.g.Expect(r.client.Get(ctx, "b", metav1.GetOptions{})).To(HaveField("Labels", HaveKey("added")))
}

// writeSubresource updates one object, and applies to the other.
func (r *recorder[O, L, A]) writeSubresource(ctx context.Context, subresource, fields string) {
	stored, err := r.client.Get(ctx, "a", metav1.GetOptions{})
	r.g.Expect(err).NotTo(HaveOccurred())
	r.g.Expect(yaml.Unmarshal([]byte(fields), stored)).To(Succeed())
	applied := decode(r.g, newOf[A](), r.kind, "b", fields)
	if subresource == "approval" {
		r.record(r.client.(approvalClient[O]).UpdateApproval(ctx, "a", stored, metav1.UpdateOptions{FieldManager: "test"}))
		patch, err := json.Marshal(applied)
		r.g.Expect(err).NotTo(HaveOccurred())
		stored, err = r.client.Patch(ctx, "b", types.ApplyPatchType, patch, metav1.PatchOptions{FieldManager: subresource}, subresource)
		r.record(stored, err)
	} else {
		status := r.client.(statusClient[O, A])
		r.record(status.UpdateStatus(ctx, stored, metav1.UpdateOptions{FieldManager: "test"}))
		stored, err = status.ApplyStatus(ctx, applied, metav1.ApplyOptions{FieldManager: subresource, Force: true})
		r.record(stored, err)
	}
	r.record(r.extract(stored, subresource, subresource))
}

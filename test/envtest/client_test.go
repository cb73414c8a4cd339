// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
	pinnacecertificatesv1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
	pinnaceapply "github.com/pinnace-io/pinnace/client/applyconfiguration/apps/v1"
	"github.com/pinnace-io/pinnace/client/clientset"
	typedpki "github.com/pinnace-io/pinnace/client/clientset/typed/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/client/informers"
)

// These conversions stop compiling if upstream adds a field that the client module lacks.
var (
	_ = appsv1.ControllerRevision(pinnaceappsv1.ControllerRevision{})
	_ = certificatesv1.ClusterTrustBundleSpec(pinnacecertificatesv1.ClusterTrustBundleSpec{})
)

// methodsFor returns the methods that a typed client needs for an entry of discovery. As in client-go, Patch takes a
// subresource as an argument, and Get returns the status.
func methodsFor(subresource string, verbs []string) []string {
	if subresource != "" {
		return map[string][]string{
			"status": {"UpdateStatus", "ApplyStatus"}, "approval": {"UpdateApproval"}, "crl": {"GetCRL"}, "csr": {"CreateCSR"}, "import": {"Import"},
		}[subresource]
	}
	var methods []string
	for _, verb := range verbs {
		methods = append(methods, map[string][]string{
			"create": {"Create"}, "delete": {"Delete"}, "deletecollection": {"DeleteCollection"}, "get": {"Get"},
			"list": {"List"}, "patch": {"Patch", "Apply"}, "update": {"Update"}, "watch": {"Watch"},
		}[verb]...)
	}
	return methods
}

type clientResource struct {
	Kind       string
	Namespaced bool
	Methods    sets.Set[string]
}

// resourcesOf describes the client of a group.
func resourcesOf(group reflect.Value) map[string]clientResource {
	resources := map[string]clientResource{}
	for getter := range group.Type().Methods() {
		if getter.Name == "RESTClient" {
			continue
		}
		typed := getter.Type.Out(0)
		r := clientResource{strings.TrimSuffix(typed.Name(), "Interface"), getter.Type.NumIn() == 2, sets.New[string]()}
		for method := range typed.Methods() {
			r.Methods.Insert(method.Name)
		}
		resources[strings.ToLower(getter.Name)] = r
	}
	return resources
}

func TestClientMatchesDiscovery(t *testing.T) {
	const suffix = "other.example"
	env, g := newEnvironment(t, "--aggregated", "--server-flag=api-group-suffix="+suffix)
	start(g, env)
	clients, err := clientset.NewForConfigAndSuffix(env.Config, suffix)
	g.Expect(err).NotTo(HaveOccurred())

	offered := map[string]map[string]clientResource{}
	for _, group := range []interface{ RESTClient() rest.Interface }{clients.AppsV1(), clients.CertificatesV1(), clients.PKIV1alpha1()} {
		offered[group.RESTClient().APIVersion().String()] = resourcesOf(reflect.ValueOf(group))
	}
	_, lists, err := clients.Discovery().ServerGroupsAndResources()
	g.Expect(err).NotTo(HaveOccurred())
	served := map[string]map[string]clientResource{}
	for _, list := range lists {
		if !strings.Contains(list.GroupVersion, suffix) {
			continue
		}
		resources := map[string]clientResource{}
		for _, r := range list.APIResources {
			name, subresource, _ := strings.Cut(r.Name, "/")
			methods := methodsFor(subresource, r.Verbs)
			g.Expect(methods).NotTo(BeEmpty(), r.Name)
			resources[name] = clientResource{r.Kind, r.Namespaced, sets.New(methods...).Union(resources[name].Methods)}
		}
		served[list.GroupVersion] = resources
	}
	g.Expect(slices.Collect(maps.Keys(served))).To(HaveLen(3))
	if diff := cmp.Diff(served, offered); diff != "" {
		t.Errorf("-discovery +client:\n%s", diff)
	}
	testRequestsWithSuffix(t, g, clients, suffix)
}

func testRequestsWithSuffix(t *testing.T, g *WithT, clients *clientset.Clientset, suffix string) {
	ctx := t.Context()
	factory := informers.NewSharedInformerFactory(clients, 0)
	cached := factory.Apps().V1().ControllerRevisions().Lister().ControllerRevisions("default")
	factory.Start(ctx.Done())
	t.Cleanup(factory.Shutdown)

	revisions := clients.AppsV1().ControllerRevisions("default")
	first := &pinnaceappsv1.ControllerRevision{Name: "a", Data: runtime.RawExtension{Raw: []byte(`{"a":1}`)}}
	g.Expect(revisions.Create(ctx, first, metav1.CreateOptions{})).To(HaveField("UID", Not(BeEmpty())))
	second := pinnaceapply.ControllerRevision("a", "default").WithAPIVersion("apps." + suffix + "/v1").WithRevision(2)
	g.Expect(revisions.Apply(ctx, second, metav1.ApplyOptions{FieldManager: "test", Force: true})).To(HaveField("Revision", int64(2)))
	g.Eventually(cached.Get).WithArguments("a").Should(HaveField("Revision", int64(2)))
	g.Expect(revisions.Delete(ctx, "a", metav1.DeleteOptions{})).To(Succeed())
	g.Expect(revisions.Delete(ctx, "a", metav1.DeleteOptions{})).To(MatchError(ContainSubstring(`"a" not found`)))

	authorities := clients.PKIV1alpha1().CertificateAuthorities()
	g.Eventually(authorities.GetCRL).WithArguments(ctx, "pinnace-peer").Should(HavePrefix("-----BEGIN X509 CRL"))
	g.Expect(authorities.CreateCSR(ctx, "pinnace-peer", typedpki.CSROptions{})).To(HavePrefix("-----BEGIN CERTIFICATE REQUEST"))
	_, err := authorities.Import(ctx, "pinnace-peer", []byte("text"), typedpki.ImportOptions{PublishFor: new(-testTimeout)})
	g.Expect(err).To(MatchError(ContainSubstring("publishFor must be")))
}

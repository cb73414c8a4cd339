// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const apiServicesPath = "/apis/apiregistration.k8s.io/v1/apiservices"

// fakeServer stands in for a Pinnace installation, so that tests can inject faults. Set its fields before calling install.
type fakeServer struct {
	name   string // the namespace, and the first label of the group suffix
	server *httptest.Server
	port   int
	ca     servercerts.KeyPair

	template servercerts.CertificateConfig
	// intercept runs before the default handler, and returns true if it wrote the response.
	intercept func(w http.ResponseWriter, r *http.Request) bool
	// spec modifies each APIService spec before it is created.
	spec func(spec map[string]any)
}

func newFakeServer(t *testing.T, name string) *fakeServer {
	t.Helper()
	now := time.Now()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "ca", NotBefore: now.AddDate(-1, 0, 0), NotAfter: now.AddDate(1, 0, 0)})
	require.NoError(t, err)
	return &fakeServer{
		name: name, ca: ca,
		template:  servercerts.CertificateConfig{Name: "pinnace", Names: []string{"pinnace." + name + ".svc"}, NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(0, 0, 90)},
		intercept: func(http.ResponseWriter, *http.Request) bool { return false },
		spec:      func(map[string]any) {},
	}
}

func (p *fakeServer) groups() []string {
	return []string{"apps." + p.name + ".example", "certificates." + p.name + ".example"}
}

func (p *fakeServer) target() target {
	return target{Service: types.NamespacedName{Namespace: p.name, Name: "pinnace"}, GroupSuffix: p.name + ".example"}
}

// serve starts an HTTPS server that returns an empty discovery document for every path.
func (p *fakeServer) serve(t *testing.T) {
	t.Helper()
	pair, err := p.ca.IssueServing(p.template)
	require.NoError(t, err)
	certificate, err := tls.X509KeyPair(pair.CertPEM, pair.KeyPEM)
	require.NoError(t, err)
	p.server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if !p.intercept(w, r) {
			_, _ = fmt.Fprintf(w, `{"kind":"APIResourceList","apiVersion":"v1","groupVersion":%q,"resources":[]}`, strings.TrimPrefix(r.URL.Path, "/apis/"))
		}
	}))
	p.server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}, MinVersion: tls.VersionTLS12}
	p.server.Config.ErrorLog = log.New(io.Discard, "", 0)
	p.server.StartTLS()
	t.Cleanup(p.server.Close)
	p.port = p.server.Listener.Addr().(*net.TCPAddr).Port
}

func (tc *testCluster) install(t *testing.T, p *fakeServer) {
	t.Helper()
	p.serve(t)
	require.NoError(t, tc.cluster.Route(t.Context(), p.name, "pinnace", p.port))
	for _, group := range p.groups() {
		tc.register(t, p, group, "v1")
	}
}

func (tc *testCluster) register(t *testing.T, p *fakeServer, group, version string) {
	t.Helper()
	spec := map[string]any{
		"group": group, "version": version, "groupPriorityMinimum": 1000, "versionPriority": 15, "caBundle": p.ca.CertPEM,
		"service": map[string]any{"namespace": p.name, "name": "pinnace", "port": p.port},
	}
	p.spec(spec)
	tc.post(t, apiServicesPath, map[string]any{
		"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": map[string]any{"name": version + "." + group}, "spec": spec,
	})
	t.Cleanup(func() {
		// Ignore the error, because the test may already have deleted the APIService.
		_ = tc.client.Discovery().RESTClient().Delete().AbsPath(apiServicesPath, version+"."+group).Do(context.WithoutCancel(t.Context())).Error()
	})
}

func status(code int, message string) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(code)
		_ = json.NewEncoder(w).Encode(metav1.Status{Kind: "Status", APIVersion: "v1", Status: metav1.StatusFailure, Message: message, Code: int32(code)})
		return true
	}
}

func (tc *testCluster) post(t *testing.T, path string, object map[string]any) {
	t.Helper()
	body, err := json.Marshal(object)
	require.NoError(t, err)
	require.NoError(t, tc.client.Discovery().RESTClient().Post().AbsPath(path).Body(body).Do(t.Context()).Error())
}

func (tc *testCluster) testFaults(t *testing.T) {
	for name, test := range map[string]struct {
		// The fault function runs before the APIServices are registered. afterAvailable runs once they are available.
		fault          func(t *testing.T, p *fakeServer)
		afterAvailable func(t *testing.T, p *fakeServer)
		// want is a pattern for the report. NAME stands for the installation's name.
		want string
		// afterRemedy, if set, is a pattern for the report after its suggested commands have run.
		afterRemedy string
	}{
		"old manifests": {
			want: `\nok       registration  .*\nwarning  registration  there is no APIService v1alpha1\.pki\.NAME\.example, so clients cannot .* → .*/renamed\n` +
				`ok       availability  .*\nok       readiness .*\nok       certificate   .*\n`,
		},

		"no service": {
			afterAvailable: func(t *testing.T, p *fakeServer) {
				require.NoError(t, tc.client.CoreV1().Services(p.name).Delete(t.Context(), "pinnace", metav1.DeleteOptions{}))
			},
			want: `\nproblem  availability  v1\.apps\.NAME\.example and v1\.certificates\.NAME\.example cannot be reached, which blocks namespace deletion: ` +
				`there is no Service NAME/pinnace → restore the Service, or delete the APIServices: kubectl delete apiservice v1\.apps\.NAME\.example v1\.certificates\.NAME\.example\n`,
			afterRemedy: `\nproblem  registration  there is no APIService v1\.apps\.NAME\.example and no v1\.certificates\.NAME\.example, so no request`,
		},
		"nothing listens": {
			afterAvailable: func(_ *testing.T, p *fakeServer) { p.server.Close() },
			want: `\nproblem  availability  .*: the connection is refused \(dial tcp .*: connect: connection refused\) → check that the server is running: kubectl --namespace NAME get pods,events\n` +
				`skipped  certificate   check failed: there is no certificate in Secret NAME/pinnace-serving, and the Service is unreachable from here: `,
		},
		"another server": {
			fault: func(_ *testing.T, p *fakeServer) { p.intercept = status(http.StatusNotFound, "unknown") },
			want:  `\nproblem  availability  .*: the server does not serve this API group \(bad status 404\) → start it with .*: kubectl delete apiservice `,
		},
		"front proxy refused": {
			fault: func(_ *testing.T, p *fakeServer) { p.intercept = status(http.StatusForbidden, "who are you") },
			want:  `\nproblem  availability  .*: the server does not trust kube-apiserver as its front proxy \(bad status 403\) → see the front-proxy check\n`,
		},

		"no bundle": {
			fault: func(_ *testing.T, p *fakeServer) { p.spec = func(spec map[string]any) { delete(spec, "caBundle") } },
			want: `\nproblem  availability  .*: kube-apiserver does not trust the certificate \(.*x509: .*\) → see the certificate check\n` +
				`problem  certificate   there is no caBundle in v1\.apps\.NAME\.example and v1\.certificates\.NAME\.example, `,
		},
		"wrong bundle": {
			fault: func(t *testing.T, p *fakeServer) {
				p.spec = func(spec map[string]any) { spec["caBundle"] = newFakeServer(t, p.name).ca.CertPEM }
			},
			want: `\nproblem  availability  .*\nproblem  certificate   the CA that signed the serving certificate at localhost:\d+ is not in the caBundle of v1\.apps\.NAME\.example and v1\..* \(x509: certificate signed by unknown authority\) → `,
		},
		"skip verify": {
			fault: func(_ *testing.T, p *fakeServer) {
				p.spec = func(spec map[string]any) { delete(spec, "caBundle"); spec["insecureSkipTLSVerify"] = true }
			},
			want:        `\nok       availability  .*\nskipped  readiness .*\nproblem  certificate   insecureSkipTLSVerify is set in v1\.apps\.NAME\.example and .* → .*: kubectl patch .*\n`,
			afterRemedy: `\nproblem  certificate   there is no caBundle in v1\.apps\.NAME\.example and `,
		},
		"wrong name": {
			fault: func(_ *testing.T, p *fakeServer) { p.template.Names = []string{"a.example", "b.example"} },
			want: `\nproblem  availability  .*: the certificate is for another name \(.*\) → .*\n` +
				`problem  certificate   the serving certificate at localhost:\d+ is for a\.example and b\.example, but kube-apiserver expects pinnace\.NAME\.svc → start Pinnace with --service=NAME/pinnace, `,
		},
		"expired": {
			fault: func(_ *testing.T, p *fakeServer) {
				p.template.NotBefore, p.template.NotAfter = time.Now().AddDate(0, 0, -90), time.Now().AddDate(0, 0, -1)
			},
			want: `\nproblem  availability  .*: the certificate has expired, or is not valid yet \(.*\) → .*\n` +
				`problem  certificate   the serving certificate at localhost:\d+ is valid from \S+Z to \S+Z only → `,
		},
		"expires soon": {
			fault: func(_ *testing.T, p *fakeServer) {
				p.template.NotBefore, p.template.NotAfter = time.Now().AddDate(0, 0, -80), time.Now().AddDate(0, 0, 10)
			},
			want: `\nwarning  certificate   trusted for pinnace\.NAME\.svc, expires in 9 days: it should have been renewed → `,
		},

		"etcd": {
			fault: func(_ *testing.T, p *fakeServer) {
				broken := status(http.StatusInternalServerError, "etcdserver: no leader")
				p.intercept = func(w http.ResponseWriter, r *http.Request) bool { return r.URL.Query().Has("limit") && broken(w, r) }
			},
			want: `\nproblem  storage       daemonsets cannot be listed: etcdserver: no leader → check Pinnace's log: kubectl --namespace NAME logs deployment/pinnace\n`,
		},
		"clock ahead": {
			fault: func(_ *testing.T, p *fakeServer) { p.intercept = skewedDate(time.Hour) },
			want:  `\nwarning  clock         the clock of Pinnace is at least 59m5\ds ahead of kube-apiserver's → `,
		},
		"clock behind": {
			fault: func(_ *testing.T, p *fakeServer) { p.intercept = skewedDate(-time.Minute) },
			want:  `\nwarning  clock         the clock of Pinnace is at least \S+s behind kube-apiserver's → `,
		},

		"one group missing": {
			afterAvailable: func(t *testing.T, p *fakeServer) {
				require.NoError(t, tc.client.Discovery().RESTClient().Delete().AbsPath(apiServicesPath, "v1.apps."+p.name+".example").Do(t.Context()).Error())
			},
			want: `\nok       registration  .* v1\.certificates\.NAME\.example\nwarning  registration  there is no APIService v1\.apps\.NAME\.example, so the group is not served → `,
		},
		"wrong service": {
			fault: func(_ *testing.T, p *fakeServer) {
				p.spec = func(spec map[string]any) { spec["service"].(map[string]any)["name"] = "other" }
			},
			want: `\nproblem  registration  APIService v1\.apps\.NAME\.example points to Service NAME/other, not to NAME/pinnace → `,
		},
		"foreign version": {
			afterAvailable: func(t *testing.T, p *fakeServer) {
				p.spec = func(spec map[string]any) { spec["service"].(map[string]any)["name"] = "other" }
				tc.register(t, p, "apps."+p.name+".example", "v2")
			},
			want: `\nwarning  registration  apps\.NAME\.example/v2 is served by Service NAME/other: .* → `,
		},
		"custom resources": {
			afterAvailable: func(t *testing.T, p *fakeServer) {
				group := "apps." + p.name + ".example"
				require.NoError(t, tc.client.Discovery().RESTClient().Delete().AbsPath(apiServicesPath, "v1."+group).Do(t.Context()).Error())
				tc.post(t, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", map[string]any{
					"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": map[string]any{"name": "things." + group},
					"spec": map[string]any{
						"group": group, "scope": "Cluster", "names": map[string]any{"plural": "things", "singular": "thing", "kind": "Thing", "listKind": "ThingList"},
						"versions": []any{map[string]any{
							"name": "v1", "served": true, "storage": true, "schema": map[string]any{"openAPIV3Schema": map[string]any{"type": "object"}},
						}},
					},
				})
			},
			want: `\nproblem  registration  apps\.NAME\.example/v1 is the group of a CustomResourceDefinition, `,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newFakeServer(t, strings.ReplaceAll(name, " ", "-"))
			if test.fault != nil {
				test.fault(t, p)
			}
			tc.install(t, p)
			if test.afterAvailable != nil {
				tc.expect(t, p.target(), `\nok       availability  `)
				test.afterAvailable(t, p)
			}
			report := tc.expect(t, p.target(), strings.ReplaceAll(test.want, "NAME", p.name))
			if test.afterRemedy != "" {
				tc.applyRemedies(t, report)
				tc.expect(t, p.target(), strings.ReplaceAll(test.afterRemedy, "NAME", p.name))
			}
		})
	}
}

func skewedDate(ahead time.Duration) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, _ *http.Request) bool {
		w.Header().Set("Date", time.Now().Add(ahead).UTC().Format(http.TimeFormat))
		return false
	}
}

// testStorage checks the report for a real server whose external etcd has stopped.
func (tc *testCluster) testStorage(t *testing.T) {
	etcd := &kube.Cluster{EtcdOnly: true}
	require.NoError(t, etcd.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, etcd.Stop(context.WithoutCancel(t.Context()))) })
	server := &envtest.Environment{
		Cluster: tc.config, Args: []string{"--service=storage/pinnace", "--api-group-suffix=storage.example", "--etcd-servers=" + etcd.EtcdEndpoint()},
		StartTimeout: waitTimeout, StopTimeout: waitTimeout,
	}
	_, err := server.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(context.WithoutCancel(t.Context()))) })
	q := target{Service: types.NamespacedName{Namespace: "storage", Name: "pinnace"}, Timeout: 5 * time.Second}
	tc.expect(t, q, `\nok       storage `)
	require.NoError(t, etcd.Stop(t.Context()))

	// The storage check applies only until kube-apiserver notices the outage, which it may already have done.
	var report strings.Builder
	tc.examine(t, q).Print(&report, 0)
	storage := findingsOf(report.String(), "storage")
	noticed := storage == "" && strings.HasPrefix(findingsOf(report.String(), "availability"), "problem ")
	if !noticed && !regexp.MustCompile(`^problem \w+ cannot be listed: .* → `).MatchString(storage) {
		t.Errorf("the storage check reports %q, want a resource that cannot be listed", storage)
	}

	// A change to the Service makes kube-apiserver recheck its APIServices at once.
	patch := []byte(`{"metadata":{"labels":{"changed":"true"}}}`)
	_, err = tc.client.CoreV1().Services("storage").Patch(t.Context(), "pinnace", types.MergePatchType, patch, metav1.PatchOptions{})
	require.NoError(t, err)
	q.Timeout = 10 * time.Second // the command's default, which outlasts the timeouts of the server's etcd checks
	tc.expect(t, q, `\nproblem  availability  .*: the server is not ready \(bad status 503\) → .*\n`+
		`problem  readiness     Pinnace is not ready: etcd.* failed → `)
}

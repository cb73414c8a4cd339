// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"crypto/x509/pkix"
	"net/http"
	"slices"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func immortalNamespaces() []string { return []string{"default", "kube-system", "kube-public"} }

func deletionForbidden(name string) ts.Failure {
	return ts.Failure{
		Code: http.StatusForbidden, Reason: "Forbidden", Message: `namespaces "` + name + `" is forbidden: this namespace may not be deleted`,
		Details: "{name: " + name + ", kind: namespaces}",
	}
}

func namespaceTerminating(resource, name, namespace string) ts.Failure {
	return ts.Failure{
		Code: http.StatusForbidden, Reason: "Forbidden",
		Message: resource + `.apps "` + name + `" is forbidden: unable to create new content in namespace ` + namespace + " because it is being terminated",
		Details: `{name: "` + name + `", group: apps, kind: ` + resource + `, causes: [{reason: NamespaceTerminating,
			message: namespace ` + namespace + ` is being terminated, field: metadata.namespace}]}`,
	}
}

func revision(name string) map[string]any {
	return map[string]any{
		"apiVersion": "apps/v1", "kind": "ControllerRevision", "metadata": map[string]any{"name": name}, "revision": 1, "data": map[string]any{"a": "b"},
	}
}

func TestSystemNamespaces(t *testing.T) {
	t.Parallel()
	for _, name := range controllers.SystemNamespaces() {
		got := ts.MustSend(t, ts.Get(ts.NamespacePath(name)))
		ts.WantNamespace(t, got, http.StatusOK, name)
		ts.WantField(t, got, "metadata.managedFields.0.manager", "kube-apiserver")
	}
}

func TestImmortalNamespaces(t *testing.T) {
	t.Parallel()
	for _, name := range immortalNamespaces() {
		before := ts.MustSend(t, ts.Get(ts.NamespacePath(name)))
		for sentence, query := range map[string]string{"a deletion": "", "a dry run": "?dryRun=All", "in the foreground": "?propagationPolicy=Foreground"} {
			t.Run(name+": "+sentence, func(t *testing.T) {
				ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath(name) + query}), deletionForbidden(name))
			})
		}
		ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(ts.NamespacePath(name))))
	}
	ts.WantNamespace(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath("kube-node-lease") + "?dryRun=All"}), http.StatusOK, "kube-node-lease", ts.Terminating())
	missing := ts.UniqueName("ns")
	ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath(missing)}), ts.NamespaceNotFound(missing))
}

func TestMissingNamespace(t *testing.T) {
	t.Parallel()
	namespace := ts.UniqueName("missing")
	sets, revisions := ts.DaemonSetsPath(namespace), ts.RevisionsPath(namespace)
	invalidSet := ts.DaemonSet(t, "x", ts.Spec("{selector: null}"))
	for sentence, test := range map[string]struct {
		call ts.Request
		want ts.Failure
	}{
		"a DaemonSet":          {ts.Request{Method: http.MethodPost, Path: sets, Body: ts.DaemonSet(t, "x")}, ts.NamespaceNotFound(namespace)},
		"a dry run":            {ts.Request{Method: http.MethodPost, Path: sets + "?dryRun=All", Body: ts.DaemonSet(t, "x")}, ts.NamespaceNotFound(namespace)},
		"a generated name":     {ts.Request{Method: http.MethodPost, Path: sets, Body: ts.DaemonSet(t, "x", ts.Metadata("{name: null, generateName: x-}"))}, ts.NamespaceNotFound(namespace)},
		"an invalid DaemonSet": {ts.Request{Method: http.MethodPost, Path: sets, Body: invalidSet}, ts.NamespaceNotFound(namespace)},
		"a revision":           {ts.Request{Method: http.MethodPost, Path: revisions, Body: revision("x")}, ts.NamespaceNotFound(namespace)},
		"an apply":             {ts.Patch(ts.ApplyPatch, sets+"/x?fieldManager=a", ts.DaemonSet(t, "x")), ts.NamespaceNotFound(namespace)},
		"a replacement":        {ts.Request{Method: http.MethodPut, Path: sets + "/x", Body: ts.DaemonSet(t, "x")}, ts.DaemonSetNotFound("x")},
		"a patch":              {ts.Patch(ts.MergePatch, sets+"/x", `{"metadata":{"labels":{"a":"b"}}}`), ts.DaemonSetNotFound("x")},
		"a read":               {ts.Get(sets + "/x"), ts.DaemonSetNotFound("x")},
		"a deletion":           {ts.Request{Method: http.MethodDelete, Path: sets + "/x"}, ts.DaemonSetNotFound("x")},
	} {
		t.Run(sentence, func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, ts.Send(t, test.call), test.want)
		})
	}
	t.Run("the body's namespace is checked first", func(t *testing.T) {
		t.Parallel()
		ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: sets, Body: ts.DaemonSet(t, "x", ts.Metadata("{namespace: other}"))}), ts.Failure{
			Code: http.StatusBadRequest, Reason: "BadRequest", Message: "the namespace of the provided object does not match the namespace sent on the request",
		})
	})
	t.Run("list and DeleteCollection return no items", func(t *testing.T) {
		t.Parallel()
		for _, method := range []string{http.MethodGet, http.MethodDelete} {
			ts.WantField(t, ts.MustSend(t, ts.Request{Method: method, Path: sets}, http.StatusOK), "items", "[]")
		}
	})
}

// TestNewlyCreatedNamespace checks that a new namespace is usable at once, even if the admission plugin has not cached it yet.
func TestNewlyCreatedNamespace(t *testing.T) {
	t.Parallel()
	for range 20 {
		ts.CreateDaemonSet(t, ts.NewNamespace(t), "x")
	}
}

func TestTerminatingNamespace(t *testing.T) {
	t.Parallel()
	namespace := ts.NewNamespace(t)
	ts.CreateDaemonSet(t, namespace, "old")
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath(namespace)})
	sets, old := ts.DaemonSetsPath(namespace), ts.DaemonSetPath(namespace, "old")

	for sentence, test := range map[string]struct {
		call ts.Request
		want ts.Failure
	}{
		"a DaemonSet":               {ts.Request{Method: http.MethodPost, Path: sets, Body: ts.DaemonSet(t, "new")}, namespaceTerminating("daemonsets", "new", namespace)},
		"a dry run":                 {ts.Request{Method: http.MethodPost, Path: sets + "?dryRun=All", Body: ts.DaemonSet(t, "new")}, namespaceTerminating("daemonsets", "new", namespace)},
		"an existing object":        {ts.Request{Method: http.MethodPost, Path: sets, Body: ts.DaemonSet(t, "old")}, namespaceTerminating("daemonsets", "old", namespace)},
		"an apply":                  {ts.Patch(ts.ApplyPatch, sets+"/new?fieldManager=a", ts.DaemonSet(t, "new")), namespaceTerminating("daemonsets", "new", namespace)},
		"a revision":                {ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(namespace), Body: revision("new")}, namespaceTerminating("controllerrevisions", "new", namespace)},
		"patching a missing object": {ts.Patch(ts.MergePatch, sets+"/new", `{"metadata":{"labels":{"a":"b"}}}`), ts.DaemonSetNotFound("new")},
	} {
		t.Run(sentence, func(t *testing.T) { ts.WantFailure(t, ts.Send(t, test.call), test.want) })
	}
	for sentence, c := range map[string]ts.Request{
		"a patch":                     ts.Patch(ts.MergePatch, old, `{"metadata":{"labels":{"a":"b"}}}`),
		"applying an existing object": ts.Patch(ts.ApplyPatch, old+"?fieldManager=a", ts.DaemonSet(t, "old", ts.Metadata("{labels: {c: d}}"))),
		"a status":                    ts.Patch(ts.MergePatch, old+"/status", `{"status":{"numberReady":1}}`),
		"a label of the namespace":    ts.Patch(ts.MergePatch, ts.NamespacePath(namespace), `{"metadata":{"labels":{"a":"b"}}}`),
	} {
		t.Run(sentence, func(t *testing.T) { ts.MustSend(t, c, http.StatusOK) })
	}
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: old}, http.StatusOK)

	ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.NamespacePath(namespace) + "/finalize", Body: ts.Namespace(t, namespace, ts.SpecFinalizers("[]"))}, http.StatusOK)
	// Poll, because the admission plugin's cache sees the namespace deletion after a short delay, as in kube-apiserver.
	var refused ts.Response
	require.Poll(t, func() string {
		refused = ts.Send(t, ts.Request{Method: http.MethodPost, Path: sets, Body: ts.DaemonSet(t, "new")})
		if refused.Code == http.StatusForbidden {
			return "the namespace is still being terminated"
		}
		return ""
	})
	ts.WantFailure(t, refused, ts.NamespaceNotFound(namespace))
	ts.CreateNamespace(t, namespace)
	ts.CreateDaemonSet(t, namespace, "new")
}

func requestOf(t *testing.T, groups ...string) []byte {
	t.Helper()
	return gen.RequestFor(t, pkix.Name{CommonName: "ada", Organization: groups})
}

const clientSigner = "kubernetes.io/kube-apiserver-client"

var mastersForbidden = ts.StatusSummary{
	Code: http.StatusForbidden, Reason: "Forbidden",
	Message: `certificatesigningrequests.certificates.k8s.io "$NAME" is forbidden: use of ` + clientSigner + " signer with system:masters group is not allowed",
}

func TestSubjectRestriction(t *testing.T) {
	t.Parallel()
	for sentence, test := range map[string]struct {
		signer  string
		groups  []string
		query   string
		refused bool
	}{
		"an administrator":                   {signer: clientSigner, groups: []string{"system:masters"}, refused: true},
		"system:masters among other groups":  {signer: clientSigner, groups: []string{"devs", "system:masters"}, refused: true},
		"a dry run":                          {signer: clientSigner, groups: []string{"system:masters"}, query: "?dryRun=All", refused: true},
		"a developer":                        {signer: clientSigner, groups: []string{"devs"}},
		"nobody's group":                     {signer: clientSigner},
		"system:masters with another signer": {signer: "example.com/x", groups: []string{"system:masters"}},
		"a similar group name":               {signer: clientSigner, groups: []string{"System:masters", "system:masters "}},
	} {
		t.Run(sentence, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("csr")
			body := ts.CSR(t, name, gen.WithSigner(test.signer), gen.WithRequest(requestOf(t, test.groups...)))
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + test.query, Body: body})
			if !test.refused {
				ts.WantCode(t, got, http.StatusCreated)
				return
			}
			ts.WantStatus(t, got, name, mastersForbidden)
			ts.WantField(t, got, "details", "{name: "+name+", group: certificates.k8s.io, kind: certificatesigningrequests}")
			ts.WantCSRNotFound(t, name)
		})
	}
	t.Run("an apply", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		body := ts.CSR(t, name, gen.WithSigner(clientSigner), gen.WithRequest(requestOf(t, "system:masters")))
		ts.WantStatus(t, ts.Send(t, ts.Patch(ts.ApplyPatch, ts.CSRPath(name)+"?fieldManager=a", body)), name, mastersForbidden)
	})
	t.Run("validation runs before the subject restriction", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		body := ts.CSR(t, name, gen.WithSigner(clientSigner), gen.WithRequest(requestOf(t, "system:masters")), gen.WithUsages())
		ts.WantCSRInvalid(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body}), name, "spec.usages: Required value")
	})
}

func TestAdministratorApprovesAndSigns(t *testing.T) {
	t.Parallel()
	for _, signer := range []string{clientSigner, "example.com/x"} {
		name, _ := ts.CreateCSR(t, gen.WithSigner(signer))
		ts.Approve(t, name)
		ts.Issue(t, name)
		if got := ts.Conditions(ts.GetCSR(t, name)); !slices.Equal(got, []string{"Approved=True"}) {
			t.Errorf("%s: conditions are %v, want only Approved=True", signer, got)
		}
	}
}

func TestAdmissionPluginsDisabled(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts servers with flags of their own")
	masters := ts.CSR(t, "c", gen.WithSigner(clientSigner), gen.WithRequest(requestOf(t, "system:masters")))
	missing := ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath("missing"), Body: ts.DaemonSet(t, "x")}
	restricted := ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: masters}
	immortal := ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath("default") + "?dryRun=All"}
	for flag, test := range map[string]map[int][]ts.Request{
		"--disable-admission-plugins=NamespaceLifecycle": {
			http.StatusCreated: {missing}, http.StatusOK: {immortal}, http.StatusForbidden: {restricted},
		},
		"--disable-admission-plugins=CertificateSubjectRestriction": {
			http.StatusCreated: {restricted}, http.StatusForbidden: {immortal}, http.StatusNotFound: {missing},
		},
		"--enable-admission-plugins=CertificateSigning": {
			http.StatusForbidden: {restricted, immortal}, http.StatusNotFound: {missing},
		},
	} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{flag}})
			for code, calls := range test {
				for _, c := range calls {
					c.Config = config
					ts.WantCode(t, ts.Send(t, c), code)
				}
			}
		})
	}
}

// TestUnauthorizedUserCannotApprove checks that authorization rejects the request before admission.
func TestUnauthorizedUserCannotApprove(t *testing.T) {
	t.Parallel()
	name, before := ts.CreateCSR(t)
	ada := rest.CopyConfig(ts.Config())
	ada.Impersonate = rest.ImpersonationConfig{UserName: "ada"}
	for _, subresource := range []string{"approval", "status"} {
		c := ts.Patch(ts.MergePatch, ts.CSRPath(name, subresource), ts.WithConditions(ts.Condition("Failed")))
		c.Config = ada
		ts.WantStatus(t, ts.Send(t, c), name, ts.StatusSummary{
			Code: http.StatusForbidden, Reason: "Forbidden",
			Message: `certificatesigningrequests.certificates.k8s.io "$NAME" is forbidden: User "ada" cannot patch resource "certificatesigningrequests/` +
				subresource + `" in API group "certificates.k8s.io" at the cluster scope`,
		})
	}
	ts.WantCSRUnchanged(t, name, before)
}

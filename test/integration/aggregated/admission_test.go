// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// sendToBoth sends the same request to a native group and to its renamed group, and checks that the responses match.
func sendToBoth(t *testing.T, config *rest.Config, c call) reply {
	t.Helper()
	native := send(t, config, c)
	c.path, c.body = renamed(c.path), renamed(c.body)
	ours := send(t, config, c)
	wantSame(t, native, ours)
	return ours
}

func nativeDaemonSet(name, labels string) string {
	return "{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: " + name + ", labels: {" + labels + "}}, spec: {selector: {matchLabels: {app: x}}, " +
		"template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: 'img:1'}]}}}}"
}

const nativeCSRsPath = "/apis/certificates.k8s.io/v1/certificatesigningrequests"

func nativeDaemonSetsPath(namespace string) string {
	return "/apis/apps/v1/namespaces/" + namespace + "/daemonsets"
}

func install(t *testing.T, path string, objects ...string) {
	t.Helper()
	config := admin(t)
	for _, object := range objects {
		made := post(t, path, object)
		t.Cleanup(func() {
			client, err := rest.HTTPClientFor(config)
			require.NoError(t, err)
			request, err := http.NewRequestWithContext(cleanupContext(t), http.MethodDelete, config.Host+path+"/"+made.text("metadata.name"), nil)
			require.NoError(t, err)
			response, err := client.Do(request)
			require.NoError(t, err)
			_ = response.Body.Close()
		})
	}
}

func TestNamespaceLifecycle(t *testing.T) {
	config, in := admin(t), namespace(t)
	create := call{method: http.MethodPost, path: nativeDaemonSetsPath(in + "-missing"), body: nativeDaemonSet("a", "")}
	if a := sendToBoth(t, config, create); a.code != http.StatusNotFound {
		t.Errorf("missing namespace: got %d, want 404: %s", a.code, a.raw)
	}
	create.path = nativeDaemonSetsPath(in)
	if a := sendToBoth(t, config, create); a.code != http.StatusCreated {
		t.Errorf("existing namespace: got %d, want 201: %s", a.code, a.raw)
	}
	// The namespace stays terminating, because no kube-controller-manager runs.
	mustSend(t, config, call{method: http.MethodDelete, path: "/api/v1/namespaces/" + in})
	create.body = nativeDaemonSet("b", "")
	require.Eventually(t, func() error {
		dry := create
		dry.path = renamed(dry.path) + "?dryRun=All"
		dry.body = renamed(dry.body)
		if a := send(t, config, dry); a.code != http.StatusForbidden {
			return fmt.Errorf("got %d, want 403: %s", a.code, a.raw)
		}
		return nil
	})
	if a := sendToBoth(t, config, create); a.field("details.causes.0.reason") != "NamespaceTerminating" {
		t.Errorf("terminating namespace: got %d: %s", a.code, a.raw)
	}
}

const admissionAPI = "/apis/admissionregistration.k8s.io/v1/"

// rules are admission rules that match both the native and the renamed kinds.
const rules = "[{apiGroups: [apps, apps.pinnace.dev], apiVersions: [v1], resources: [daemonsets], operations: [CREATE, UPDATE]}, " +
	"{apiGroups: [certificates.k8s.io, certificates.pinnace.dev], apiVersions: [v1], resources: [certificatesigningrequests], operations: [CREATE]}]"

func TestPolicies(t *testing.T) {
	config, in := admin(t), namespace(t)
	matching := "matchConstraints: {objectSelector: {matchLabels: {test: " + in + "}}, resourceRules: " + rules + "}"
	post(t, "/api/v1/namespaces/"+in+"/configmaps", "{metadata: {name: limits}, data: {max: '5'}}")
	grant(t, `{apiGroups: [""], resources: [configmaps], resourceNames: [limits], verbs: [get, list, watch]}`, "system:serviceaccount:pinnace-system:pinnace")
	install(t, admissionAPI+"mutatingadmissionpolicies",
		"{metadata: {name: "+in+"}, spec: {failurePolicy: Fail, reinvocationPolicy: Never, "+matching+", mutations: ["+
			"{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {\"seen\": request.kind.kind}}}'}}, "+
			"{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: \"add\", path: \"/metadata/annotations\", "+
			"value: {\"by\": request.userInfo.username}}]'}}]}}")
	install(t, admissionAPI+"mutatingadmissionpolicybindings", "{metadata: {name: "+in+"}, spec: {policyName: "+in+"}}")
	install(t, admissionAPI+"validatingadmissionpolicies",
		"{metadata: {name: "+in+"}, spec: {failurePolicy: Fail, paramKind: {apiVersion: v1, kind: ConfigMap}, "+matching+", validations: ["+
			"{expression: '!has(object.spec.minReadySeconds) || object.spec.minReadySeconds <= int(params.data.max)', "+
			"messageExpression: '\"at most \" + params.data.max'}]}}")
	install(t, admissionAPI+"validatingadmissionpolicybindings", "{metadata: {name: "+in+"}, spec: {policyName: "+in+", validationActions: [Deny], "+
		"paramRef: {name: limits, namespace: "+in+", parameterNotFoundAction: Deny}}}")

	label := "test: " + in
	slow := call{method: http.MethodPost, path: nativeDaemonSetsPath(in) + "?dryRun=All",
		body: strings.Replace(nativeDaemonSet("a", label), "spec: {", "spec: {minReadySeconds: 9, ", 1)}
	awaitBoth(t, config, slow, "at most 5")
	awaitBoth(t, config, call{method: http.MethodPost, path: slow.path, body: nativeDaemonSet("a", label)}, `"seen":"DaemonSet"`)
	if a := sendToBoth(t, config, slow); a.code != http.StatusUnprocessableEntity {
		t.Errorf("got %d, want 422: %s", a.code, a.raw)
	}
	a := sendToBoth(t, config, call{method: http.MethodPost, path: nativeDaemonSetsPath(in), body: nativeDaemonSet("a", label)})
	if a.text("metadata.labels.seen") != "DaemonSet" || a.text("metadata.annotations.by") != "admin" {
		t.Errorf("the policy did not mutate the DaemonSet: %s", a.raw)
	}
	a = sendToBoth(t, config, call{method: http.MethodPost, path: nativeCSRsPath, body: signingRequest(in, "example.com/robot", label, gen.RobotRequest())})
	if a.text("metadata.labels.seen") != "CertificateSigningRequest" || a.text("metadata.annotations.by") != "admin" {
		t.Errorf("the policy did not mutate the CSR: %s", a.raw)
	}

	parameter := "/api/v1/namespaces/" + in + "/configmaps/limits"
	slow.body = strings.Replace(slow.body, "name: a,", "name: b,", 1)
	mustSend(t, config, merge(parameter, "{data: {max: '7'}}"))
	awaitBoth(t, config, slow, "at most 7")
	mustSend(t, config, call{method: http.MethodDelete, path: parameter})
	awaitBoth(t, config, slow, "no params found")
}

// awaitBoth waits until the responses of both servers contain text. Each server loads admission rules independently.
func awaitBoth(t *testing.T, config *rest.Config, c call, text string) {
	t.Helper()
	ours := c
	ours.path, ours.body = renamed(c.path), renamed(c.body)
	for _, one := range []call{c, ours} {
		require.Eventually(t, func() error {
			if a := send(t, config, one); !strings.Contains(string(a.raw), text) {
				return fmt.Errorf("want %q, got %d: %s", text, a.code, a.raw)
			}
			return nil
		})
	}
}

func signingRequest(name, signer, labels string, pem []byte) string {
	return "{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: " + name + ", labels: {" + labels + "}}, " +
		"spec: {signerName: " + signer + ", usages: [client auth], request: " + base64.StdEncoding.EncodeToString(pem) + "}}"
}

// admissionWebhook serves two webhooks and records their requests: /mutate adds a label, and /validate rejects objects labeled "refuse".
type admissionWebhook struct {
	*httptest.Server
	lock     sync.Mutex
	reviewed []any
}

func newAdmissionWebhook(t *testing.T) *admissionWebhook {
	t.Helper()
	r := &admissionWebhook{}
	r.Server = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		var review map[string]any
		if err := json.NewDecoder(request.Body).Decode(&review); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		reviewed := reply{object: review}
		r.lock.Lock()
		r.reviewed = append(r.reviewed, map[string]any{"path": request.URL.Path, "request": review["request"]})
		r.lock.Unlock()
		response := map[string]any{"uid": reviewed.field("request.uid"), "allowed": true, "warnings": []string{"reviewed"}}
		if request.URL.Path == "/mutate" {
			response["patchType"], response["patch"] = "JSONPatch", []byte(`[{"op": "add", "path": "/metadata/labels/changed", "value": "yes"}]`)
		} else {
			response["allowed"] = reviewed.field("request.object.metadata.labels.refuse") == nil
		}
		w.Header().Set("Content-Type", jsonType)
		_ = json.NewEncoder(w).Encode(map[string]any{"apiVersion": review["apiVersion"], "kind": review["kind"], "response": response})
	}))
	t.Cleanup(r.Close)
	return r
}

func (h *admissionWebhook) take() []any {
	h.lock.Lock()
	defer h.lock.Unlock()
	out := h.reviewed
	h.reviewed = nil
	return out
}

// The host's webhooks are called for renamed kinds as for native ones, and an unreachable webhook blocks the write.
func TestWebhooks(t *testing.T) {
	config, in := admin(t), namespace(t)
	server := newAdmissionWebhook(t)
	webhooks := func(path string) string {
		return "{metadata: {name: " + in + "}, webhooks: [{name: " + path + ".example.com, failurePolicy: Fail, sideEffects: None, admissionReviewVersions: [v1], " +
			"objectSelector: {matchLabels: {test: " + in + "}}, rules: " + rules + ", clientConfig: {url: '" + server.URL + "/" + path + "', caBundle: " +
			base64.StdEncoding.EncodeToString(caPEM(server.Server)) + "}}]}"
	}
	install(t, admissionAPI+"mutatingwebhookconfigurations", webhooks("mutate"))
	install(t, admissionAPI+"validatingwebhookconfigurations", webhooks("validate"))

	label := "test: " + in
	refused := call{method: http.MethodPost, path: nativeDaemonSetsPath(in) + "?dryRun=All", body: nativeDaemonSet("a", label+", refuse: this")}
	awaitBoth(t, config, refused, "denied the request")
	create := call{method: http.MethodPost, path: nativeDaemonSetsPath(in), body: nativeDaemonSet("a", label)}
	ours := create
	ours.path, ours.body = renamed(create.path), renamed(create.body)
	awaitBoth(t, config, call{method: http.MethodPost, path: create.path + "?dryRun=All", body: create.body}, `"changed":"yes"`)
	server.take()
	native := mustSend(t, config, create)
	wantNative := encoded(t, server.take())
	got := mustSend(t, config, ours)
	wantSame(t, native, got)
	if got.text("metadata.labels.changed") != "yes" || got.header.Get("Warning") != native.header.Get("Warning") || got.header.Get("Warning") == "" {
		t.Errorf("got the object %s with the warning %q, want the label changed=yes and kube-apiserver's warning", got.raw, got.header.Get("Warning"))
	}
	reviewed := server.take()
	if len(reviewed) != 2 {
		t.Errorf("the webhooks were called %d times, want 2", len(reviewed))
	}
	wantSame(t, wantNative, encoded(t, reviewed))

	server.Close()
	create.body = nativeDaemonSet("b", label)
	awaitBoth(t, config, create, "connection refused") // the first call may still use the closed connection
	if a := sendToBoth(t, config, create); a.code != http.StatusInternalServerError || !strings.Contains(a.text("message"), "failed calling webhook") {
		t.Errorf("with the webhook unreachable: got %d, want 500 with the expected message: %s", a.code, a.raw)
	}
	if a := sendToBoth(t, config, call{method: http.MethodPost, path: nativeDaemonSetsPath(in), body: nativeDaemonSet("c", "")}); a.code != http.StatusCreated {
		t.Errorf("object that the webhook does not match: got %d, want 201: %s", a.code, a.raw)
	}
}

// The host's FlowSchemas and priority levels classify and throttle requests to Pinnace.
func TestPriorityAndFairness(t *testing.T) {
	config, name := admin(t), randomName(t)
	const flowControl = "/apis/flowcontrol.apiserver.k8s.io/v1/"
	grant(t, "{apiGroups: [apps.pinnace.dev], resources: [daemonsets], verbs: [create, list]}", name)
	// This priority level allows one request at a time.
	install(t, flowControl+"prioritylevelconfigurations", "{metadata: {name: "+name+"}, spec: {type: Limited, limited: {nominalConcurrencyShares: 0, "+
		"lendablePercent: 0, borrowingLimitPercent: 0, limitResponse: {type: Reject}}}}")
	install(t, flowControl+"flowschemas", "{metadata: {name: "+name+"}, spec: {matchingPrecedence: 100, priorityLevelConfiguration: {name: "+name+"}, rules: [{"+
		"subjects: [{kind: User, user: {name: "+name+"}}], resourceRules: ["+
		"{apiGroups: ['*'], resources: ['*'], verbs: ['*'], clusterScope: true, namespaces: ['*']}]}]}}")
	schema := mustSend(t, config, call{path: flowControl + "flowschemas/" + name})
	level := mustSend(t, config, call{path: flowControl + "prioritylevelconfigurations/" + name})

	// Bypass kube-apiserver, which would throttle the requests itself.
	ours := as(direct(t), shared.cluster.FrontProxyClient())
	list := call{path: "/apis/" + renamedApps + "/v1/daemonsets", header: http.Header{"X-Remote-User": {name}}}
	want := []string{schema.text("metadata.uid"), level.text("metadata.uid")}
	location := func(a reply) []string {
		return []string{a.header.Get("X-Kubernetes-Pf-Flowschema-Uid"), a.header.Get("X-Kubernetes-Pf-Prioritylevel-Uid")}
	}
	require.Eventually(t, func() error {
		if a := send(t, ours, list); a.code != http.StatusOK || !slices.Equal(location(a), want) {
			return fmt.Errorf("single request: got %d in %v, want %v: %s", a.code, location(a), want, a.raw)
		}
		return nil
	})
	var end func()
	require.Eventually(t, func() (err error) {
		end, err = startCreate(t, ours, list.header)
		return err
	})
	if a := send(t, ours, list); a.code != http.StatusTooManyRequests || !slices.Equal(location(a), want) {
		t.Errorf("concurrent request: got %d in %v, want %v: %s", a.code, location(a), want, a.raw)
	}
	end()
}

// startCreate starts a create request and returns once the server begins to read the body. The body stays open until the caller
// calls the returned function.
func startCreate(t *testing.T, config *rest.Config, header http.Header) (end func(), err error) {
	t.Helper()
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	read := make(chan struct{})
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{Got100Continue: func() { close(read) }})
	body, more := io.Pipe()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, config.Host+"/apis/"+renamedApps+"/v1/namespaces/default/daemonsets", body)
	require.NoError(t, err)
	request.Header = header.Clone()
	request.Header.Set("Expect", "100-continue")
	answered := make(chan error, 1)
	go func() {
		response, err := client.Do(request)
		if err == nil {
			err = response.Body.Close()
		}
		answered <- err
	}()
	select {
	case <-read:
	case err := <-answered:
		return nil, errors.Join(errors.New("the request completed early"), err)
	}
	return func() {
		_ = more.Close()
		if err := <-answered; err != nil {
			t.Error(err)
		}
	}, nil
}

// Pinnace applies the host's RBAC rules to approving and signing CSRs. Like kube-apiserver, it rejects a CSR for a system:masters
// client certificate.
func TestSignerPermissions(t *testing.T) {
	name := randomName(t)
	grant(t, "{apiGroups: [certificates.k8s.io, certificates.pinnace.dev], verbs: [get, create, update, patch], "+
		"resources: [certificatesigningrequests, certificatesigningrequests/approval, certificatesigningrequests/status]}", "bob", "carol", "dave")
	grant(t, "{apiGroups: [certificates.k8s.io, certificates.pinnace.dev], resources: [signers], verbs: [approve], resourceNames: [example.com/*]}", "carol")
	grant(t, "{apiGroups: [certificates.k8s.io, certificates.pinnace.dev], resources: [signers], verbs: [sign], resourceNames: [example.com/robot]}", "dave")

	for suffix, signer := range map[string]string{"-robot": "example.com/robot", "-other": "example.com/other", "-else": "other.io/x"} {
		sendToBoth(t, admin(t), call{method: http.MethodPost, path: nativeCSRsPath, body: signingRequest(name+suffix, signer, "", gen.RobotRequest())})
	}
	const (
		approve = "{status: {conditions: [{type: Approved, status: 'True', reason: R}]}}"
		fail    = "{status: {conditions: [{type: Failed, status: 'True', reason: R}]}}"
		label   = "{metadata: {labels: {a: b}}}"
	)
	sign := "{status: {certificate: " + base64.StdEncoding.EncodeToString(gen.RobotCertificate()) + "}}"
	for _, step := range []struct {
		what, user, request, body string
		code                      int
	}{
		{"approve", "bob", "-robot/approval", approve, http.StatusForbidden},
		{"label through the approval subresource", "bob", "-robot/approval", label, http.StatusForbidden},
		{"sign", "bob", "-robot/status", sign, http.StatusForbidden},
		{"set the Failed condition", "bob", "-robot/status", fail, http.StatusForbidden},
		{"label a status", "bob", "-robot/status", label, http.StatusOK},
		{"approve with permission", "carol", "-robot/approval", approve, http.StatusOK},
		{"approve another signer in the domain", "carol", "-other/approval", approve, http.StatusOK},
		{"approve for another domain", "carol", "-else/approval", approve, http.StatusForbidden},
		{"sign with permission", "dave", "-robot/status", sign, http.StatusOK},
		{"sign for another signer", "dave", "-other/status", sign, http.StatusForbidden},
	} {
		t.Run(step.what, func(t *testing.T) {
			a := sendToBoth(t, user(t, step.user), call{method: http.MethodPatch, contentType: mergePatch, path: nativeCSRsPath + "/" + name + step.request, body: step.body})
			if a.code != step.code {
				t.Errorf("got %d, want %d: %s", a.code, step.code, a.raw)
			}
		})
	}
	t.Run("permissions apply to one API group", func(t *testing.T) {
		for username, group := range map[string]string{"erin": "certificates.k8s.io", "frank": renamedCertificates} {
			grant(t, "{apiGroups: [certificates.k8s.io, certificates.pinnace.dev], verbs: [patch], resources: [certificatesigningrequests/approval]}, "+
				"{apiGroups: ["+group+"], resources: [signers], verbs: [approve], resourceNames: [other.io/x]}", username)
			for _, path := range []string{nativeCSRsPath, renamed(nativeCSRsPath)} {
				want := http.StatusForbidden
				if strings.Contains(path, group) {
					want = http.StatusOK
				}
				if a := send(t, user(t, username), call{method: http.MethodPatch, contentType: mergePatch, path: path + "/" + name + "-else/approval", body: approve}); a.code != want {
					t.Errorf("%s, who may approve in %s, approving in %s: got %d, want %d: %s", username, group, path, a.code, want, a.raw)
				}
			}
		}
	})
	t.Run("request system:masters", func(t *testing.T) {
		a := sendToBoth(t, user(t, "bob"), call{method: http.MethodPost, path: nativeCSRsPath,
			body: signingRequest(name, "kubernetes.io/kube-apiserver-client", "", requestOf(t, "system:masters"))})
		if a.code != http.StatusForbidden || !strings.Contains(a.text("message"), "system:masters") {
			t.Errorf("got %d, want 403 with the expected message: %s", a.code, a.raw)
		}
	})
}

func requestOf(t *testing.T, group string) []byte {
	t.Helper()
	return gen.RequestFor(t, pkix.Name{CommonName: "bob", Organization: []string{group}})
}

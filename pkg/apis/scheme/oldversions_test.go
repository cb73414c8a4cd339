// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/apps/install"         // registers upstream's types
	_ "k8s.io/kubernetes/pkg/apis/certificates/install" // registers upstream's types
	_ "k8s.io/kubernetes/pkg/apis/core/install"         // registers upstream's types
	_ "k8s.io/kubernetes/pkg/apis/extensions/install"   // registers upstream's types
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"         // registers upstream's types

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

var (
	daemonSetKind = schema.GroupKind{Group: "apps", Kind: "DaemonSet"}
	revisionKind  = schema.GroupKind{Group: "apps", Kind: "ControllerRevision"}
	csrKind       = schema.GroupKind{Group: "certificates.k8s.io", Kind: "CertificateSigningRequest"}
)

func TestVersionsMatchUpstream(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	kinds := map[string]bool{}
	for _, group := range groups() {
		for _, r := range group.Resources {
			kinds[r.Kind] = true
		}
	}
	versions := func(s *runtime.Scheme) map[string]bool {
		out := map[string]bool{}
		for gvk := range s.AllKnownTypes() {
			if kinds[gvk.Kind] {
				out[gvk.String()] = true
			}
		}
		return out
	}
	if diff := cmp.Diff(versions(legacyscheme.Scheme), versions(s.Scheme)); diff != "" {
		t.Errorf("versions (-kube-apiserver +pinnace):\n%s", diff)
	}
}

// decodedJSON decodes body strictly as a request for kind. It returns the result as v1 JSON, with the decoded kind and
// any error.
func decodedJSON(t *testing.T, s *runtime.Scheme, negotiated runtime.NegotiatedSerializer, kind schema.GroupKind, body string) string {
	t.Helper()
	into, err := s.New(kind.WithVersion(runtime.APIVersionInternal))
	require.NoError(t, err)
	json, v1 := serializer(t, negotiated, runtime.ContentTypeJSON), kind.WithVersion("v1")
	hub := schema.GroupVersion{Group: kind.Group, Version: runtime.APIVersionInternal}
	obj, gvk, err := negotiated.DecoderToVersion(json.StrictSerializer, hub).Decode([]byte(body), &v1, into)
	if obj == nil {
		return "error: " + err.Error()
	}
	out, encodeErr := runtime.Encode(negotiated.EncoderForVersion(json.Serializer, v1.GroupVersion()), obj)
	if encodeErr != nil {
		t.Fatal(encodeErr)
	}
	return fmt.Sprintf("%s of %s, %v", out, gvk, err)
}

func compareDecoded(t *testing.T, kind schema.GroupKind, body string) {
	t.Helper()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	theirs := decodedJSON(t, legacyscheme.Scheme, legacyscheme.Codecs, kind, body)
	if ours := decodedJSON(t, s.Scheme, s.Requests, kind, body); theirs != ours {
		t.Errorf("of %s:\nkube-apiserver %s\npinnace        %s", body, theirs, ours)
	}
}

func TestOldDaemonSetsMatchUpstream(t *testing.T) {
	t.Parallel()
	const container = `"containers":[{"name":"c","image":"i","ports":[{"containerPort":80}],"livenessProbe":{"httpGet":{"port":80}}}]`
	for _, version := range []string{"apps/v1", "apps/v1beta2", "extensions/v1beta1"} {
		for name, members := range map[string]string{
			"nothing":                              ``,
			"a template":                           `,"spec":{"template":{"metadata":{"labels":{"a":"b"}},"spec":{` + container + `}}}`,
			"empty template labels":                `,"spec":{"template":{"metadata":{"labels":{}},"spec":{` + container + `}}}`,
			"different object and template labels": `,"metadata":{"labels":{"c":"d"}},"spec":{"template":{"metadata":{"labels":{"a":"b"}}}}`,
			"a selector":                           `,"spec":{"selector":{"matchLabels":{"c":"d"}},"template":{"metadata":{"labels":{"a":"b"}}}}`,
			"a rolling update":                     `,"spec":{"updateStrategy":{"type":"RollingUpdate"}}`,
			"partial rolling update":               `,"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":"10%"}}}`,
			"numbers":                              `,"spec":{"minReadySeconds":3,"revisionHistoryLimit":0}`,
			"a generation":                         `,"spec":{"templateGeneration":7}`,
			"an annotation":                        `,"metadata":{"annotations":{"deprecated.daemonset.template.generation":"7"}}`,
			"both":                                 `,"metadata":{"annotations":{"deprecated.daemonset.template.generation":"7"}},"spec":{"templateGeneration":8}`,
			"invalid generation":                   `,"metadata":{"annotations":{"deprecated.daemonset.template.generation":"seven"}}`,
			"unknown fields":                       `,"spec":{"paused":true,"template":{"frob":1}}`,
			"a wrong type":                         `,"spec":{"minReadySeconds":"3"}`,
			"a status": `,"status":{"currentNumberScheduled":1,"numberMisscheduled":2,"desiredNumberScheduled":3,"numberReady":4,"observedGeneration":5,` +
				`"updatedNumberScheduled":6,"numberAvailable":7,"numberUnavailable":8,"collisionCount":9,` +
				`"conditions":[{"type":"T","status":"True","lastTransitionTime":"2020-01-02T03:04:05Z","reason":"R","message":"M"}]}`,
		} {
			t.Run(version+", "+name, func(t *testing.T) {
				t.Parallel()
				compareDecoded(t, daemonSetKind, `{"apiVersion":"`+version+`","kind":"DaemonSet"`+members+`}`)
			})
		}
	}
	compareDecoded(t, daemonSetKind, `{"apiVersion":"extensions/__internal","kind":"DaemonSet"}`)
}

func TestOldRevisionsMatchUpstream(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"v1", "v1beta1", "v1beta2"} {
		for _, members := range []string{``, `,"data":{"spec":{"a":1}},"revision":3,"metadata":{"labels":{"a":"b"}}`, `,"data":null,"frob":1`} {
			compareDecoded(t, revisionKind, `{"apiVersion":"apps/`+version+`","kind":"ControllerRevision"`+members+`}`)
		}
	}
}

func TestOldCertificateSigningRequestsMatchUpstream(t *testing.T) {
	t.Parallel()
	usages := map[string]string{
		"no usages":                ``,
		"empty usages":             `"usages":[],`,
		"a client":                 `"usages":["digital signature","client auth"],`,
		"a client with an RSA key": `"usages":["digital signature","key encipherment","client auth"],`,
		"a server":                 `"usages":["digital signature","server auth","digital signature"],`,
		"a server with an RSA key": `"usages":["server auth","digital signature","key encipherment"],`,
		"both":                     `"usages":["server auth","client auth","digital signature"],`,
		"less":                     `"usages":["digital signature"],`,
	}
	for subject, request := range kubeletRequests(t) {
		for use, usage := range usages {
			for _, signer := range []string{``, `"signerName":"",`, `"signerName":"example.com/s",`} {
				for _, version := range []string{"v1", "v1beta1"} {
					t.Run(strings.Join([]string{version, subject, use, signer}, ", "), func(t *testing.T) {
						t.Parallel()
						compareDecoded(t, csrKind, `{"apiVersion":"certificates.k8s.io/`+version+`","kind":"CertificateSigningRequest","metadata":{"name":"x"},"spec":{`+
							usage+signer+`"request":"`+base64.StdEncoding.EncodeToString(request)+`"}}`)
					})
				}
			}
		}
	}
	compareDecoded(t, csrKind, `{"apiVersion":"certificates.k8s.io/v1beta1","kind":"CertificateSigningRequest","metadata":{"labels":{"a":"b"}},`+
		`"spec":{"request":"Zg==","expirationSeconds":600,"username":"u","uid":"i","groups":["g"],"extra":{"k":["v","w"],"l":[]},"frob":1},`+
		`"status":{"certificate":"Zg==","conditions":[{"type":"Approved","reason":"R","message":"M","lastUpdateTime":"2020-01-02T03:04:05Z",`+
		`"lastTransitionTime":"2020-01-02T03:04:06Z"},{"type":"Failed","status":"False"}]}}`)
}

func TestOldRolesMatchUpstream(t *testing.T) {
	t.Parallel()
	rules := []string{
		``, `,"rules":[]`, `,"rules":null`, `,"metadata":{"name":"x","labels":{"a":"b"}}`, `,"frob":1`, `,"rules":[{"verbs":"get"}]`,
		`,"rules":[{"verbs":["get"],"apiGroups":[""],"resources":["pods"],"resourceNames":["x"],"nonResourceURLs":["/"]},{},{"frob":1}]`,
		`,"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"a":"b"}}]}`, `,"aggregationRule":{}`,
	}
	bindings := []string{
		``, `,"subjects":[]`, `,"metadata":{"name":"x","labels":{"a":"b"}}`, `,"roleRef":{"kind":"Role","name":"r"}`, `,"roleRef":{"apiGroup":"apps","apiVersion":"v1"}`,
		`,"subjects":[{"kind":"User","name":"ada"},{"kind":"User","name":"*"},{"kind":"Group","name":"*"},{"kind":"ServiceAccount","name":"*","namespace":"t"}]`,
		`,"subjects":[{"kind":"User","name":"ada","apiGroup":"apps"},{"kind":"Robot","apiGroup":"apps"},{"kind":"ServiceAccount","apiGroup":"apps"}]`,
		`,"subjects":[{"kind":"User","name":"*","apiVersion":"apps/v1"},{"kind":"Robot","apiVersion":"apps/v1"},{"kind":"Robot","apiVersion":"v1"},{"kind":"Robot","apiVersion":"a/b/c"}]`,
	}
	for kind, bodies := range map[string][]string{"Role": rules, "ClusterRole": rules, "RoleBinding": bindings, "ClusterRoleBinding": bindings} {
		for _, version := range []string{"v1", "v1beta1", "v1alpha1"} {
			for _, members := range bodies {
				t.Run(kind+" of "+version+members, func(t *testing.T) {
					t.Parallel()
					compareDecoded(t, schema.GroupKind{Group: rbacv1.GroupName, Kind: kind}, `{"apiVersion":"rbac.authorization.k8s.io/`+version+`","kind":"`+kind+`"`+members+`}`)
				})
			}
		}
	}
}

// In the internal types, metadata fields are at the top level and most fields have different JSON names.
func TestInternalVersionMatchesUpstream(t *testing.T) {
	t.Parallel()
	const metadata = `,"name":"x","namespace":"ns","labels":{"a":"b"},"annotations":{"deprecated.daemonset.template.generation":"seven"}`
	for name, test := range map[string]struct {
		kind schema.GroupKind
		body []string
	}{
		"a DaemonSet": {kind: daemonSetKind, body: []string{
			`,"Spec":{"TemplateGeneration":7,"MinReadySeconds":3,"Selector":{"matchLabels":{"a":"b"}},"UpdateStrategy":{"Type":"OnDelete","RollingUpdate":{"MaxSurge":"1%"}},` +
				`"Template":{"labels":{"a":"b"},"Spec":{"Containers":[{"Name":"c","Image":"i","Ports":[{"ContainerPort":80}]}],"SecurityContext":{"HostNetwork":true}}}}`,
			`,"Spec":{"selector":{},"Template":{"metadata":{},"Spec":{"Containers":[{"name":"c"}]}}}`,
			`,"Spec":{"MinReadySeconds":"3"}`,
			`,"Status":{"NumberReady":4,"CollisionCount":1,"Conditions":[{"Type":"T","Status":"True"}]}`,
		}},
		"a revision": {kind: revisionKind, body: []string{`,"Revision":3,"Data":{"spec":{"a":1}}`, `,"Revision":3,"Data":null`, `,"revision":3,"data":{}`}},
		"a CSR": {kind: csrKind, body: []string{
			`,"Spec":{"Request":"YQ==","SignerName":"s","ExpirationSeconds":600,"Usages":["any"],"Username":"u","UID":"i","Groups":["g"],"Extra":{"k":["v"]}}`,
			`,"Status":{"Certificate":"YQ==","Conditions":[{"Type":"Approved","Status":"True","Reason":"R","Message":"M","LastUpdateTime":"2020-01-02T03:04:05Z"}]}`,
			`,"Spec":{"Request":7}`, `,"Spec":{"Frob":7}`,
		}},
		"a namespace": {kind: schema.GroupKind{Kind: "Namespace"}, body: []string{
			`,"Spec":{"Finalizers":["f"]},"Status":{"Phase":"Active","Conditions":[{"Type":"T","Status":"True","LastTransitionTime":"2020-01-02T03:04:05Z"}]}`,
		}},
		"a Role":        {kind: schema.GroupKind{Group: rbacv1.GroupName, Kind: "Role"}, body: []string{`,"Rules":[{"Verbs":["get"],"APIGroups":[""],"Resources":["pods"]}]`}},
		"a ClusterRole": {kind: schema.GroupKind{Group: rbacv1.GroupName, Kind: "ClusterRole"}, body: []string{`,"AggregationRule":{"ClusterRoleSelectors":[{}]}`}},
		"a RoleBinding": {kind: schema.GroupKind{Group: rbacv1.GroupName, Kind: "RoleBinding"}, body: []string{`,"RoleRef":{"Kind":"Role","Name":"r"}`}},
		"a ClusterRoleBinding": {kind: schema.GroupKind{Group: rbacv1.GroupName, Kind: "ClusterRoleBinding"}, body: []string{
			`,"Subjects":[{"Kind":"User","Name":"ada"}],"RoleRef":{"kind":"Role","name":"r"}`,
		}},
	} {
		version := schema.GroupVersion{Group: test.kind.Group, Version: runtime.APIVersionInternal}.String()
		for _, members := range append(test.body, ``, `,"metadata":{"name":"y"},"spec":{},"status":{}`, `,"name":7`, `,"name":"x","name":"y"`) {
			for _, first := range []string{``, metadata} {
				t.Run(name+" with "+first+members, func(t *testing.T) {
					t.Parallel()
					compareDecoded(t, test.kind, `{"apiVersion":"`+version+`","kind":"`+test.kind.Kind+`"`+first+members+`}`)
				})
			}
		}
	}
}

// kubeletRequests returns PEM certificate requests, keyed by description. Only some of them look like a kubelet's request.
func kubeletRequests(t *testing.T) map[string][]byte {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	node := pkix.Name{CommonName: "system:node:n", Organization: []string{"system:nodes"}}
	requests := map[string][]byte{"no request": []byte("frob")}
	for name, template := range map[string]x509.CertificateRequest{
		"a node":                 {Subject: node},
		"a node with a name":     {Subject: node, DNSNames: []string{"n"}},
		"a node with an address": {Subject: node, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}},
		"a node with both":       {Subject: node, DNSNames: []string{"n"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}},
		"a node with mail":       {Subject: node, EmailAddresses: []string{"n@example.com"}},
		"a node with a URI":      {Subject: node, DNSNames: []string{"n"}, URIs: []*url.URL{{Scheme: "https", Host: "n"}}},
		"another name":           {Subject: pkix.Name{CommonName: "n", Organization: node.Organization}},
		"another group":          {Subject: pkix.Name{CommonName: node.CommonName, Organization: []string{"system:masters"}}},
		"one more group":         {Subject: pkix.Name{CommonName: node.CommonName, Organization: []string{"system:nodes", "g"}}},
		"nobody":                 {},
	} {
		der, err := x509.CreateCertificateRequest(rand.Reader, &template, key)
		require.NoError(t, err)
		requests[name] = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
	}
	return requests
}

// Conversion to an old version must fail with a "not registered" error, which makes the field manager drop the managedFields
// entries for that version.
func TestConversionToOldVersionsFails(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	for old, obj := range map[schema.GroupVersion]runtime.Object{
		{Group: "extensions", Version: "v1beta1"}:          &appsv1.DaemonSet{},
		{Group: "certificates.k8s.io", Version: "v1beta1"}: &certificatesv1.CertificateSigningRequest{},
		{Group: rbacv1.GroupName, Version: "v1alpha1"}:     &rbacv1.RoleBinding{},
	} {
		if got, err := s.Convertor.ConvertToVersion(obj, old); !runtime.IsNotRegisteredError(err) {
			t.Errorf("converting %T returned %T in %s with the error %v, want a not-registered error", obj, got, old, err)
		}
	}
}

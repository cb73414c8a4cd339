// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"path"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	contentCBOR = "application/cbor"
	applyCBOR   = "application/apply-patch+cbor"
	// denseName is the name of each object that the tests of memory write.
	denseName = "dense"
)

// shape is an object with many entries in one list or map.
type shape struct {
	name string
	kind kind
	// field is the top-level field that has the entries, and value its JSON, with "@" in their place. In entry, "#" is its number.
	field, value, entry string
	// valid is true if the server can store the object, and list it in every format.
	valid bool
}

// kind is a collection and a small valid object of it.
type kind struct {
	collection string
	object     map[string]any
}

func (k kind) objectPath() string { return k.collection + "/" + denseName }

// missingPath is in the kind's group, but not served. A body that passes the limits gets 404 there, without being decoded.
func (k kind) missingPath() string { return path.Dir(k.collection) + "/missing" }

// denseShapes returns, for each built-in kind, the entries that take the most memory for their number: the largest structs, the
// ones with the most validation errors, and the smallest valid ones.
func denseShapes(t *testing.T) []shape {
	t.Helper()
	newKind := func(collection, apiVersion, name, content string) kind {
		return kind{collection, ts.FromYAML(t, fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}", apiVersion, name, denseName, content))}
	}
	const (
		core    = "/api/v1/namespaces/default/"
		rbac    = "rbac.authorization.k8s.io/v1"
		pod     = `{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{`
		inPod   = pod + `"containers":[{"name":"c","image":"i"}],`
		inFirst = pod + `"containers":[{"name":"c","image":"i",`
		meta    = `{"name":"` + denseName + `",`
	)
	csr, daemonSet := kind{ts.CSRsPath, ts.CSR(t, denseName)}, kind{ts.DaemonSetsPath("default"), ts.DaemonSet(t, denseName)}
	revision := newKind(ts.RevisionsPath("default"), "apps/v1", "ControllerRevision", "revision: 1, data: {}")
	configMap, secret := newKind(core+"configmaps", "v1", "ConfigMap", ""), newKind(core+"secrets", "v1", "Secret", "")
	namespace, account := newKind(ts.NamespacesPath, "v1", "Namespace", ""), newKind(core+"serviceaccounts", "v1", "ServiceAccount", "")
	event := newKind(core+"events", "v1", "Event", "involvedObject: {namespace: default}")
	lease := newKind("/apis/coordination.k8s.io/v1/namespaces/default/leases", "coordination.k8s.io/v1", "Lease", "")
	role := newKind("/apis/"+rbac+"/clusterroles", rbac, "ClusterRole", "")
	binding := newKind("/apis/"+rbac+"/clusterrolebindings", rbac, "ClusterRoleBinding", "roleRef: {kind: ClusterRole, name: none}")
	request := `{"signerName":"example.com/a","request":"` + ts.NestedMap(t, csr.object, "spec")["request"].(string) + `",`
	managed := meta + `"managedFields":[{"manager":"m","operation":"Update","apiVersion":"certificates.k8s.io/v1","fieldsType":"FieldsV1","fieldsV1":`
	nested := strings.Repeat(`{\"\":`, 10) + "0" + strings.Repeat("}", 10)
	return []shape{
		{"empty containers", daemonSet, "spec", pod + `"containers":[@]}}}`, `{}`, false},
		{"containers", daemonSet, "spec", pod + `"containers":[@]}}}`, `{"name":"c#","image":"i"}`, true},
		{"empty volumes", daemonSet, "spec", inPod + `"volumes":[@]}}}`, `{}`, false},
		{"empty ports", daemonSet, "spec", inFirst + `"ports":[@]}]}}}`, `{}`, false},
		{"empty constraints", daemonSet, "spec", inPod + `"topologySpreadConstraints":[@]}}}`, `{}`, false},
		{"invalid resources", daemonSet, "spec", inFirst + `"resources":{"limits":{@}}}]}}}`, `"-#":"-1"`, false},
		{"variables", daemonSet, "spec", inFirst + `"env":[@]}]}}}`, `{"name":"v#"}`, true},
		{"arguments", daemonSet, "spec", inFirst + `"args":[@]}]}}}`, `""`, true},
		{"empty conditions", csr, "status", `{"conditions":[@]}`, `{}`, false},
		{"unknown usages", csr, "spec", request + `"usages":[@]}`, `"u"`, false},
		{"invalid labels", csr, "metadata", meta + `"labels":{@}}`, `"-/-#":"-"`, false},
		{"invalid metadata finalizers", csr, "metadata", meta + `"finalizers":[@]}`, `"-/-"`, false},
		{"objects in a managed value", csr, "metadata", managed + `{"v:[@]":{}}}]}`, nested, false}, // YAML responses cannot have such a long key,
		{"objects in managed keys", csr, "metadata", managed + `{@}}]}`, `"k:{\"#\":` + nested + `}":{}`, true},
		{"empty owners", lease, "metadata", meta + `"ownerReferences":[@]}`, `{}`, false},
		{"empty managers", event, "metadata", meta + `"managedFields":[@]}`, `{}`, false},
		{"nested objects", revision, "data", `{"a":[@]}`, `{"":{"":{}}}`, true},
		{"deep nesting", revision, "data", `{"a":` + strings.Repeat("[", 300) + "@" + strings.Repeat("]", 300) + "}", `0`, true},
		{"keys", configMap, "data", `{@}`, `"#":""`, true},
		{"invalid keys", secret, "data", `{@}`, `"..!#":""`, false},
		{"invalid finalizers", namespace, "spec", `{"finalizers":[@]}`, `"-/-"`, false},
		{"empty references", account, "secrets", `[@]`, `{}`, true},
		{"empty selectors", role, "aggregationRule", `{"clusterRoleSelectors":[{"matchExpressions":[@]}]}`, `{}`, false},
		{"empty rules", role, "rules", `[@]`, `{}`, false},
		{"empty subjects", binding, "subjects", `[@]`, `{}`, false},
	}
}

func (s shape) fieldValue(entries int) json.RawMessage {
	var list strings.Builder
	for i := range entries {
		list.WriteString("," + strings.ReplaceAll(s.entry, "#", strconv.Itoa(i)))
	}
	return json.RawMessage(strings.Replace(s.value, "@", list.String()[1:], 1))
}

func bodyTypes() []string {
	return []string{
		ts.ContentJSON, ts.ContentYAML, ts.ContentProtobuf, contentCBOR,
		ts.MergePatch, ts.StrategicPatch, ts.JSONPatch, ts.ApplyPatch, applyCBOR,
	}
}

// request returns a create, or a patch of the kind's object.
func (s shape) request(t *testing.T, contentType string, entries int) ts.Request {
	t.Helper()
	object := maps.Clone(s.kind.object)
	object[s.field] = s.fieldValue(entries)
	body, err := json.Marshal(object)
	require.NoError(t, err)
	switch contentType {
	case ts.ContentYAML, ts.ApplyPatch:
		body = bytes.Replace(body, []byte(`{"v:`), []byte(`{? "v:`), 1) // a long key must be explicit
		body = append([]byte("# not JSON\n"), body...)
	case ts.JSONPatch:
		body = fmt.Appendf(nil, `[{"op":"add","path":"/%s","value":%s}]`, s.field, object[s.field])
	case contentCBOR, applyCBOR:
		var generic map[string]any
		require.NoError(t, utiljson.Unmarshal(body, &generic))
		body, err = cbor.Marshal(generic)
		require.NoError(t, err)
	case ts.ContentProtobuf:
		typed, err := runtime.Decode(scheme.Codecs.UniversalDeserializer(), body)
		require.NoError(t, err)
		body, err = runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), typed)
		require.NoError(t, err)
	}
	if strings.Contains(contentType, "patch") {
		return ts.Patch(contentType, s.kind.objectPath()+"?fieldManager=test", body)
	}
	return ts.Request{Method: http.MethodPost, Path: s.kind.collection + "?fieldManager=test", ContentType: contentType, Body: body}
}

// csrWithNames returns a CSR that repeats one subject alternative name, which has the given ASN.1 tag.
func csrWithNames(t *testing.T, count, tag int, name string) map[string]any {
	t.Helper()
	one, err := asn1.Marshal(asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: tag, Bytes: []byte(name)})
	require.NoError(t, err)
	names, err := asn1.Marshal(asn1.RawValue{Tag: asn1.TagSequence, IsCompound: true, Bytes: bytes.Repeat(one, count)})
	require.NoError(t, err)
	template := &x509.CertificateRequest{ExtraExtensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: names}}}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	require.NoError(t, err)
	csr := ts.CSR(t, "")
	csr["metadata"] = map[string]any{"generateName": "names-"}
	ts.NestedMap(t, csr, "spec")["request"] = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
	return csr
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

var testKey = newSigningKey([]byte(strings.Repeat("k", keySize)))

func signedSource(t *testing.T, r record) *appsv1.DaemonSet {
	t.Helper()
	source := &appsv1.DaemonSet{}
	if err := yaml.UnmarshalStrict([]byte(`
metadata: {namespace: agents, name: agent, uid: source, generation: 3, finalizers: [`+finalizer+`]}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      containers:
      - name: agent
        image: agent:1
        ports: [{containerPort: 80}]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        resources: {limits: {cpu: "0.5", memory: 1024Mi}}
        readinessProbe: {httpGet: {port: 80}}
        securityContext: {}
      volumes:
      - {name: a, hostPath: {path: /var/log}}
      - {name: b, configMap: {name: b}}
      - {name: c, projected: {sources: []}}
`), source); err != nil {
		t.Fatal(err)
	}
	apps.SetObjectDefaults_DaemonSet(source)
	require.NoError(t, testKey.sign(source, r))
	return source
}

// If this test fails, an upgrade would mark every projected DaemonSet as NotAuthorized. Do not update the expected value.
func TestStoredRecordStaysValid(t *testing.T) {
	const want = `YtFCKuco5O3oaZWLmgb57FkASHCPvN7JDMNbUCQMhc4 {"applied":"a","pending":"p","copyUID":"copy","copyGeneration":2,"adopting":true,"deletion":"Orphan"}`
	source := signedSource(t, record{Applied: "a", Pending: "p", CopyUID: "copy", CopyGeneration: 2, Adopting: true, Deletion: "Orphan"})
	if got := source.Annotations[recordAnnotation]; got != want {
		t.Errorf("record = %s, want %s", got, want)
	}
}

// A protobuf client can store invalid UTF-8. The expected text is what v0.9.0 hashes.
func TestHashOfInvalidUTF8StaysTheSame(t *testing.T) {
	source := &appsv1.DaemonSet{}
	source.Spec.Template.Annotations = map[string]string{"a": "caf\xe9 <\n> \ufffd \xff\xfe", "b\xe9": "\ufffd", "c": "café"}
	source.Spec.Template.Spec.DNSPolicy = "\xe9"
	const hashed = `{"metadata":{"annotations":{"a":"caf\ufffd \u003c\n\u003e ` + "\ufffd" + ` \ufffd\ufffd","b\ufffd":"` + "\ufffd" + `","c":"café"}},` +
		`"spec":{"containers":null,"dnsPolicy":"\ufffd"}}`
	got, err := testKey.templateID(source)
	require.NoError(t, err)
	if want := testKey.mac("template", hashed)[:shortHashLength]; got != want {
		t.Errorf("got %s, want %s, the hash of %s", got, want, hashed)
	}
}

// One valid U+FFFD selects the second way to encode, which must agree with the first on everything else.
func TestHashedJSONOfValidTextIsPlainJSON(t *testing.T) {
	source := signedSource(t, record{})
	source.Spec.Template.Annotations = map[string]string{"b": "\ufffd", "a": "<\u2028\x00\"\\>"}
	want, err := json.Marshal(source)
	require.NoError(t, err)
	got, err := hashedJSON(source)
	require.NoError(t, err)
	if got != string(want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestSignatureCoverage(t *testing.T) {
	for patch, want := range map[string]bool{
		`status: {numberReady: 1}`: true,
		`metadata: {resourceVersion: "9", annotations: {note: x}, labels: {}}`: true,
		`metadata: {name: other}`:                                  false,
		`metadata: {namespace: other}`:                             false,
		`metadata: {uid: other}`:                                   false,
		`metadata: {generation: 5}`:                                false,
		`metadata: {labels: {a: b}}`:                               false,
		`metadata: {annotations: {kubernetes.io/change-cause: x}}`: false,
		`metadata: {finalizers: []}`:                               false,
		`metadata: {ownerReferences: [{name: owner}]}`:             false,
		`metadata: {deletionTimestamp: "2026-01-01T00:00:00Z"}`:    false,
		`spec: {template: {spec: {hostPID: true}}}`:                false,
	} {
		source := signedSource(t, record{})
		require.NoError(t, yaml.Unmarshal([]byte(patch), source))
		encoded, err := source.Marshal()
		require.NoError(t, err)
		stored := &appsv1.DaemonSet{}
		require.NoError(t, stored.Unmarshal(encoded))
		if _, valid := testKey.verify(stored); valid != want {
			t.Errorf("after %s: valid = %t, want %t", patch, valid, want)
		}
	}

	source := signedSource(t, record{})
	if _, valid := newSigningKey([]byte("other")).verify(source); valid {
		t.Error("the record is valid under another key")
	}
	source.Annotations[recordAnnotation] = strings.Replace(source.Annotations[recordAnnotation], "{}", `{"adopting":true}`, 1)
	if _, valid := testKey.verify(source); valid {
		t.Error("an edited record is valid")
	}
}

func TestLargestRecordFits(t *testing.T) {
	source := signedSource(t, record{Applied: testKey.mac(), Pending: testKey.mac(), CopyUID: uuid.NewUUID(),
		SourceGeneration: math.MaxInt64, Template: testKey.mac()[:shortHashLength], Namespace: testKey.namespaceID(nil),
		CopySpec: testKey.mac()[:shortHashLength], Restored: testKey.revisionID(strings.Repeat("x", maxRecordSize)),
		Annotations: testKey.annotationsID(nil), CopyGeneration: math.MaxInt64, Adopting: true, Mutated: true,
		Deletion: metav1.DeletePropagationForeground})
	if size := len(recordAnnotation) + len(source.Annotations[recordAnnotation]); size > maxRecordSize {
		t.Errorf("the record has %d bytes, want at most %d", size, maxRecordSize)
	}
}

// Restoring a backup can bring back a reference to a deleted owner, so the garbage collector deletes the source DaemonSet. The
// revision must differ in that case, so that the native copy is not deleted too.
func TestOwnersChangeRevision(t *testing.T) {
	source := signedSource(t, record{})
	current, err := testKey.revision(source)
	require.NoError(t, err)
	source.OwnerReferences = []metav1.OwnerReference{{Name: "former"}}
	if restored, err := testKey.revision(source); err != nil || restored == current {
		t.Errorf("revision = %s, %v; want one other than %s", restored, err, current)
	}
}

func TestAnnotationsAreCopiedOnlyOnceSigned(t *testing.T) {
	source := signedSource(t, record{})
	source.Annotations["owner"] = "unchecked"
	released, err := testKey.revision(source)
	require.NoError(t, err)
	store := signingStorage{Projector: &Projector{key: testKey, namespaces: namespaceList{source.Namespace}}}
	write := func(patch, want string) {
		t.Helper()
		old := source.DeepCopy()
		require.NoError(t, yaml.Unmarshal([]byte(patch), source))
		require.NoError(t, store.prepareWrite(t.Context(), source, old))
		r, valid := testKey.verify(source)
		revision, err := testKey.copyRevision(source, r)
		require.NoError(t, err)
		got := desiredCopy(source, nil, r, "agent", revision).Annotations["owner"]
		if rewritten := revision != released; !valid || got != want || rewritten != (want != "") {
			t.Errorf("after %s: valid = %t, rewritten = %t, owner = %q; want the owner %q", patch, valid, rewritten, got, want)
		}
	}
	write("status: {numberReady: 1}", "")
	write("metadata: {annotations: {owner: checked}}", "checked")

	source.Annotations["owner"] = "unchecked"
	if _, valid := testKey.verify(source); valid {
		t.Error("the record is valid after an unchecked change of an annotation")
	}
}

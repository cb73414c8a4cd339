// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package admission_test

import (
	"fmt"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/kubernetes/pkg/apis/certificates"
	upstreamv1 "k8s.io/kubernetes/pkg/apis/certificates/v1"
	"k8s.io/kubernetes/plugin/pkg/admission/certificates/ctbattest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/admission/clustertrustbundleattest"
)

type trustBundle = certificatesv1.ClusterTrustBundle

// admitBundle runs the plugin for a create if old is nil, and otherwise for an update.
func admitBundle(t *testing.T, plugin admission.ValidationInterface, group string, object, old runtime.Object) error {
	t.Helper()
	operation, gv := admission.Update, schema.GroupVersion{Group: group, Version: "v1"}
	if old == nil {
		operation = admission.Create
	}
	if !plugin.Handles(operation) {
		return nil
	}
	return plugin.Validate(t.Context(), admission.NewAttributesRecord(object, old, gv.WithKind("ClusterTrustBundle"), "", "b",
		gv.WithResource("clustertrustbundles"), "", operation, nil, false, &user.DefaultInfo{Name: "ada"}), nil)
}

func TestAttestMatchesUpstream(t *testing.T) {
	t.Parallel()
	toInternal := func(bundle *trustBundle) runtime.Object {
		out := &certificates.ClusterTrustBundle{}
		require.NoError(t, upstreamv1.Convert_v1_ClusterTrustBundle_To_certificates_ClusterTrustBundle(bundle, out, nil))
		return out
	}
	changes := map[string]func(*trustBundle){
		"nothing":       func(*trustBundle) {},
		"anchors":       func(b *trustBundle) { b.Spec.TrustBundle = "other" },
		"signer":        func(b *trustBundle) { b.Spec.SignerName = "a.io/c" },
		"no signer":     func(b *trustBundle) { b.Spec.SignerName = "" },
		"labels":        func(b *trustBundle) { b.Labels = map[string]string{"a": "b"} },
		"empty labels":  func(b *trustBundle) { b.Labels = map[string]string{} },
		"finalizers":    func(b *trustBundle) { b.Finalizers = []string{"a.io/b"} },
		"owners":        func(b *trustBundle) { b.OwnerReferences = []metav1.OwnerReference{{Name: "o"}} },
		"managedFields": func(b *trustBundle) { b.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "m"}} },
		"selfLink":      func(b *trustBundle) { b.SelfLink = "/b" },
	}
	refused := 0
	for _, allowed := range [][]string{nil, {"attest a.io/b"}, {"attest a.io/*"}, {"sign a.io/b", "attest */*"}} {
		theirs, ours := ctbattest.NewPlugin(), clustertrustbundleattest.New()
		theirs.InspectFeatureGates(utilfeature.DefaultFeatureGate)
		theirs.SetUnconditionalAuthorizer(fakeSignerAuthorizer(allowed))
		ours.SetUnconditionalAuthorizer(fakeSignerAuthorizer(allowed))
		for name, change := range changes {
			old := &trustBundle{Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: "a.io/b"}}
			bundle := old.DeepCopy()
			change(bundle)
			for operation, before := range map[string]struct{ theirs, ours runtime.Object }{"create": {}, "update": {toInternal(old), old}} {
				want := admitBundle(t, theirs, certificatesv1.GroupName, toInternal(bundle), before.theirs)
				if got := admitBundle(t, ours, certificatesv1.GroupName, bundle, before.ours); fmt.Sprint(got) != fmt.Sprint(want) {
					t.Errorf("%s that changes %s, with permissions %q: got %v, want %v", operation, name, allowed, got, want)
				}
				if want != nil {
					refused++
				}
			}
		}
	}
	if refused == 0 {
		t.Error("upstream rejected no request, want at least one rejection")
	}
}

func TestAttestIsAuthorizedInTheRenamedGroup(t *testing.T) {
	t.Parallel()
	plugin := clustertrustbundleattest.New()
	plugin.SetUnconditionalAuthorizer(fakeSignerAuthorizer([]string{"attest a.io/b"})) // grants the permission only in certificates.k8s.io
	bundle := &trustBundle{Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: "a.io/b"}}
	const want = `clustertrustbundles.certificates.pinnace.dev "b" is forbidden: user not permitted to attest for signerName "a.io/b"`
	if err := admitBundle(t, plugin, "certificates.pinnace.dev", bundle, nil); fmt.Sprint(err) != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

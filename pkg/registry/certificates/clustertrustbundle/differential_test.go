// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clustertrustbundle_test

import (
	"crypto/ed25519"
	"encoding/pem"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	upstream "k8s.io/kubernetes/pkg/apis/certificates"
	_ "k8s.io/kubernetes/pkg/apis/certificates/install" // registers conversions and declarative validation
	"k8s.io/kubernetes/pkg/printers"
	"k8s.io/kubernetes/pkg/printers/internalversion"
	upstreamregistry "k8s.io/kubernetes/pkg/registry/certificates/clustertrustbundle"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/clustertrustbundle"
)

type bundle = certificatesv1.ClusterTrustBundle

func newBundle(name, signer, anchors string) *bundle {
	return &bundle{
		Name: name, ResourceVersion: "1",
		Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: signer, TrustBundle: anchors},
	}
}

// corpus returns valid bundles, and bundles that break each rule.
func corpus(t *testing.T) []*bundle {
	t.Helper()
	ca, leaf := string(gen.RobotAuthority()), string(gen.RobotCertificate())
	other := newCA(t)
	block, _ := pem.Decode(gen.RobotAuthority())
	withHeaders := string(pem.EncodeToMemory(&pem.Block{Type: block.Type, Headers: map[string]string{"a": "b"}, Bytes: block.Bytes}))
	notDER := string(pem.EncodeToMemory(&pem.Block{Type: block.Type, Bytes: []byte("x")}))
	atLimit := ca + strings.Repeat(" ", 1<<20-len(ca))

	var out []*bundle
	for _, anchors := range []string{
		"", "text", ca, ca + other, "before\n" + ca + "between\n" + other + "after", strings.ReplaceAll(ca, "\n", "\r\n"), ca[:len(ca)/2],
		leaf, withHeaders, notDER, string(gen.RobotRequest()), ca + leaf + withHeaders + notDER,
		ca + other + ca + ca, ca + ca + leaf, atLimit, atLimit + " ",
	} {
		out = append(out, newBundle("x", "", anchors))
	}
	for _, signer := range []string{"", "a.io/b", "a.io/b/c", "a/b", "a.io/*"} {
		for _, name := range []string{"", "x", "X", "a.io:b:", "a.io:b:x", "a.io:b:x:y", "a.io:b:" + strings.Repeat("x", 253), "a:b:x"} {
			out = append(out, newBundle(name, signer, ca))
		}
	}
	for _, change := range []func(*bundle){
		func(b *bundle) { b.GenerateName = "a.io:b:x-" },
		func(b *bundle) { b.GenerateName = "x-" },
		func(b *bundle) { b.Namespace = "default" },
		func(b *bundle) { b.ResourceVersion = "" },
		func(b *bundle) { b.UID = "other" },
		func(b *bundle) { b.Generation = -1 },
		func(b *bundle) { b.Finalizers = []string{"unqualified"} },
		func(b *bundle) { b.Labels = map[string]string{"a b": "c"} },
		func(b *bundle) { b.OwnerReferences = []metav1.OwnerReference{{}} },
	} {
		b := newBundle("a.io:b:x", "a.io/b", ca)
		change(b)
		out = append(out, b)
	}
	return out
}

func newCA(t *testing.T) string {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	ca, err := certutil.NewSelfSignedCACert(certutil.Config{CommonName: "other"}, key)
	require.NoError(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: certutil.CertificateBlockType, Bytes: ca.Raw}))
}

func internal(t *testing.T, b *bundle) *upstream.ClusterTrustBundle {
	t.Helper()
	out := &upstream.ClusterTrustBundle{}
	require.NoError(t, legacyscheme.Scheme.Convert(b, out, nil))
	return out
}

// describe formats errs for comparison, including the flags that control how declarative and hand-written errors are merged.
func describe(errs field.ErrorList) []string {
	var out []string
	for _, err := range errs {
		out = append(out, fmt.Sprintf("%v origin=%s covered=%t alpha=%t beta=%t", err, err.Origin, err.CoveredByDeclarative, err.IsAlpha(), err.IsBeta()))
	}
	return out
}

func TestValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	ctx, ours, theirs := t.Context(), clustertrustbundle.NewStrategy(), upstreamregistry.Strategy
	scheme := runtime.NewScheme()
	require.NoError(t, certificates.RegisterValidations(scheme))
	seen := map[string]bool{}
	compare := func(what string, want, got field.ErrorList) {
		t.Helper()
		if diff := cmp.Diff(describe(want), describe(got)); diff != "" {
			t.Fatalf("%s (-upstream +ours):\n%s", what, diff)
		}
		seen[fmt.Sprint(describe(got))] = true
	}
	bundles := corpus(t)
	for i, b := range bundles {
		what := fmt.Sprintf("creating bundle %d", i)
		compare(what, theirs.Validate(ctx, internal(t, b)), ours.Validate(ctx, b))
		compare(what+", declarative", legacyscheme.Scheme.Validate(ctx, nil, b), scheme.Validate(ctx, nil, b))
		for j, old := range []*bundle{b, bundles[2], newBundle("a.io:b:x", "a.io/b", "stored before a rule existed")} {
			what := fmt.Sprintf("updating to bundle %d from %d", i, j)
			compare(what, theirs.ValidateUpdate(ctx, internal(t, b), internal(t, old)), ours.ValidateUpdate(ctx, b, old))
			compare(what+", declarative", legacyscheme.Scheme.ValidateUpdate(ctx, nil, b, old), scheme.ValidateUpdate(ctx, nil, b, old))
		}
	}
	messages := strings.Join(slices.Collect(maps.Keys(seen)), "\n")
	for _, want := range []string{
		"at least one trust anchor", "bad block type", "PEM block headers", "does not parse", "CA bit", "indices [0 2 3]", "Too long",
		`must not have ":"`, "must be named with prefix", "spec.signerName: Invalid", "field is immutable",
	} {
		if !strings.Contains(messages, want) {
			t.Errorf("no bundle of the corpus was rejected with %q", want)
		}
	}
	if ours.AllowUnconditionalUpdate(ctx) != theirs.AllowUnconditionalUpdate(ctx) || ours.AllowCreateOnUpdate(ctx) != theirs.AllowCreateOnUpdate(ctx) {
		t.Error("AllowUnconditionalUpdate or AllowCreateOnUpdate differs from upstream's")
	}
}

// Upstream reports multiple duplicate certificates in random order, so this test does not compare with upstream.
func TestDuplicatesAreReportedInOrder(t *testing.T) {
	t.Parallel()
	first, second := string(gen.RobotAuthority()), newCA(t)
	var got []string
	for _, err := range clustertrustbundle.NewStrategy().Validate(t.Context(), newBundle("x", "", first+second+second+first)) {
		got = append(got, err.Detail)
	}
	if diff := cmp.Diff([]string{"duplicate trust anchor (indices [0 3])", "duplicate trust anchor (indices [1 2])"}, got); diff != "" {
		t.Errorf("errors (-want +got):\n%s", diff)
	}
}

func TestColumnsMatchUpstream(t *testing.T) {
	t.Parallel()
	generator, ours := printers.NewTableGenerator().With(internalversion.AddHandlers), clustertrustbundle.NewColumns()
	for _, b := range []*bundle{newBundle("x", "", ""), newBundle("a.io:b:x", "a.io/b", "")} {
		want, err := generator.GenerateTable(internal(t, b), printers.GenerateOptions{Wide: true})
		require.NoError(t, err)
		if diff := cmp.Diff(want.ColumnDefinitions, ours.Definitions()) + cmp.Diff(want.Rows[0].Cells, ours.Cells(b)); diff != "" {
			t.Errorf("table of %s (-upstream +ours):\n%s", b.Name, diff)
		}
	}
}

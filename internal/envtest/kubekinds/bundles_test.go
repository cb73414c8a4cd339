// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"crypto/elliptic"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"

	certutil "k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const stableBundles = "/apis/certificates.k8s.io/v1/clustertrustbundles"

func newRoot(t *testing.T) []byte {
	root, err := certutil.NewSelfSignedCACert(certutil.Config{CommonName: "root"}, ts.ECDSAKey(t, elliptic.P256()))
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: certutil.CertificateBlockType, Bytes: root.Raw})
}

func TestBundlesOfEarlierVersions(t *testing.T) {
	t.Parallel()
	require.Long(t)
	bundle := fmt.Sprintf("{metadata: {name: a}, spec: {trustBundle: %q}}", newRoot(t))
	t.Run("stand-in", func(t *testing.T) {
		t.Parallel()
		s := suite{T: t, cache: t.TempDir()}
		c, _ := s.startServer(s.setUp("use", "1.34", "--controllers=*"))
		c.want("POST", stableBundles, bundle, `"code":404`)
		c.want("GET", stableBundles+"?watch=true&timeoutSeconds=1", "", `"code":404`)
		for _, path := range []string{"/apis/certificates.k8s.io/v1", "/openapi/v3/apis/certificates.k8s.io/v1"} {
			if strings.Contains(string(c.must("GET", path, "").Raw), "clustertrustbundles") {
				t.Errorf("%s has ClusterTrustBundles", path)
			}
		}
		c.await("GET", authorities+"/pinnace-peer", "", `"id":`) // the CAs work without bundles
	})
	t.Run("beta in a test cluster", func(t *testing.T) {
		t.Parallel()
		require.FullRun(t)
		c := startTestCluster(t, "--emulated-version=1.35", "--server-flag=runtime-config=certificates.k8s.io/v1beta1",
			"--server-flag=feature-gates=ClusterTrustBundle=true,ClusterTrustBundleProjection=true")
		c.want("GET", stableBundles, "", `"code":404`)
		c.createPod("a", mounting("projected: {sources: [{clusterTrustBundle: {path: a, name: a}}]}"))
		c.await("GET", core+"pods/a", "", "while getting ClusterTrustBundle")
		c.must("POST", "/apis/certificates.k8s.io/v1beta1/clustertrustbundles", bundle)
		c.await("GET", core+"pods/a", "", running)
	})
}

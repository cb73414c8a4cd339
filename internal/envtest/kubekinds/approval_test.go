// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"crypto/x509/pkix"
	"encoding/base64"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func testNodeCSR(c client) {
	bind := func(user, role string) {
		c.must("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
			"{metadata: {generateName: a}, roleRef: {kind: ClusterRole, name: '"+role+"'}, subjects: [{kind: User, name: '"+user+"'}]}")
	}
	request := base64.StdEncoding.EncodeToString(gen.RequestFor(c.T, pkix.Name{Organization: []string{"system:nodes"}, CommonName: "system:node:a"}))
	for user, name := range map[string]string{"ann": "nodeclient", "system:node:a": "selfnodeclient"} {
		bind(user, "system:node-bootstrapper")
		requestor := client{c.T, rest.CopyConfig(c.config)}
		requestor.config.Impersonate.UserName = user
		requestor.await("POST", ts.CSRsPath, "{metadata: {name: "+name+"}, spec: {signerName: kubernetes.io/kube-apiserver-client-kubelet, "+
			"usages: [digital signature, client auth], request: "+request+"}}", `"username":"`+user)
		c.await("GET", "/api/v1/events?fieldSelector=involvedObject.name="+name, "", "waiting for manual approval")
		bind(user, "system:certificates.k8s.io:certificatesigningrequests:"+name)
		c.await("GET", ts.CSRPath(name), "", `"certificate":"`)
	}
}

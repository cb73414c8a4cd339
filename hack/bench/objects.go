// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/base64"
	"fmt"
	"net/http"
)

const (
	userName = "bench"
	// No controller issues certificates for these signer names. Every hundredth CSR uses rareSigner.
	signer     = "bench.example/signer"
	rareSigner = "bench.example/rare"

	jsonType     = "application/json"
	protobufType = "application/vnd.kubernetes.protobuf"
)

type collection struct {
	path, prefix string
	// body returns the JSON of an object. A body may embed the turn argument, an update counter, so that each update changes the
	// object.
	body func(name string, number int, turn string) []byte
}

func (c collection) key() string { return c.path + "/" + c.prefix }

func (c collection) name(i int) string { return fmt.Sprintf("%s-%05d", c.prefix, i) }

func (c collection) object(i int) string { return c.path + "/" + c.name(i) }

func (c collection) create(i int) request {
	return request{method: http.MethodPost, path: c.path, contentType: jsonType, body: c.body(c.name(i), i, "0")}
}

// existingCSRs returns the CSRs that the read workloads use.
func existingCSRs() collection {
	return collection{"/apis/certificates.k8s.io/v1/certificatesigningrequests", "csr", csrBody}
}

func createdCSRs() collection {
	c := existingCSRs()
	c.prefix = "new"
	return c
}

func concurrentCSRs() collection {
	c := existingCSRs()
	c.prefix = "many"
	return c
}

// watchList returns a request that watches all CSRs with initial events. The client stops reading at the bookmark that ends the
// initial events.
func watchList(int) request {
	return request{method: http.MethodGet, until: `"k8s.io/initial-events-end":"true"`,
		path: existingCSRs().path + "?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"}
}

func daemonSets(namespace string) collection {
	return collection{"/apis/apps/v1/namespaces/" + namespace + "/daemonsets", "ds", daemonSetBody}
}

// These namespaces hold the DaemonSets that the workloads read or update, create, delete, and watch, respectively.
const (
	present = "present"
	created = "created"
	deleted = "deleted"
	watched = "watched"
)

// setupRequests returns the requests that create the namespaces and the benchmark user's RBAC role and binding.
func setupRequests() []request {
	var all []request
	post := func(path, body string) {
		all = append(all, request{method: http.MethodPost, path: path, contentType: jsonType, body: []byte(body)})
	}
	for _, namespace := range []string{present, created, deleted, watched} {
		post("/api/v1/namespaces", fmt.Sprintf(`{"metadata": {"name": %q}}`, namespace))
	}
	const rbac = "/apis/rbac.authorization.k8s.io/v1/"
	post(rbac+"clusterroles", `{"metadata": {"name": "bench"}, "rules": [
		{"apiGroups": ["certificates.k8s.io"], "resources": ["certificatesigningrequests", "certificatesigningrequests/approval", "certificatesigningrequests/status", "signers"],
			"verbs": ["*"]},
		{"apiGroups": ["certificates.k8s.io"], "resources": ["certificatesigningrequests/nodeclient"], "verbs": ["create"]},
		{"apiGroups": ["pki.pinnace.dev"], "resources": ["certificateissuances"], "verbs": ["create"]},
		{"apiGroups": ["apps"], "resources": ["daemonsets", "daemonsets/status"], "verbs": ["*"]},
		{"apiGroups": ["existing.bench.example", "ordinary.bench.example"], "resources": ["webapps"], "verbs": ["*"]}]}`)
	post(rbac+"clusterrolebindings", fmt.Sprintf(`{"metadata": {"name": "bench"},
		"roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "bench"},
		"subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": %q},
			{"apiGroup": "rbac.authorization.k8s.io", "kind": "Group", "name": %q}]}`, userName, userGroup))
	return all
}

func csrBody(name string, number int, _ string) []byte {
	signerName := signer
	if number%100 == 0 {
		signerName = rareSigner
	}
	return fmt.Appendf(nil, `{"apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": {"name": %q, "labels": {"team": "bench"}},
		"spec": {"signerName": %q, "usages": ["digital signature", "client auth"], "expirationSeconds": 86400, "request": %q}}`,
		name, signerName, base64.StdEncoding.EncodeToString([]byte(pemRequest)))
}

func daemonSetBody(name string, _ int, turn string) []byte {
	return fmt.Appendf(nil, `{"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": %[1]q, "labels": {"app": %[1]q}},
		"spec": {"selector": {"matchLabels": {"app": %[1]q}}, "template": {"metadata": {"labels": {"app": %[1]q}}, "spec": {
			"tolerations": [{"operator": "Exists"}], "volumes": [{"name": "logs", "hostPath": {"path": "/var/log"}}],
			"containers": [
				{"name": "agent", "image": "registry.example/agent:%[2]s", "args": ["--logs=/var/log", "--verbose"],
				 "env": [{"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}}],
				 "ports": [{"name": "metrics", "containerPort": 9100}], "volumeMounts": [{"name": "logs", "mountPath": "/var/log", "readOnly": true}],
				 "resources": {"requests": {"cpu": "50m", "memory": "64Mi"}, "limits": {"memory": "128Mi"}}},
				{"name": "reloader", "image": "registry.example/reloader:1.0", "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}}}]}}}}`,
		name, turn)
}

// pemRequest is a CSR for a client certificate. Its private key was discarded.
const pemRequest = `-----BEGIN CERTIFICATE REQUEST-----
MIHeMIGFAgEAMCMxDjAMBgNVBAoMBWJlbmNoMREwDwYDVQQDDAhzb21lYm9keTBZ
MBMGByqGSM49AgEGCCqGSM49AwEHA0IABO+85uUlOBf/BBG18rbmCv1uQdB2mNL+
T2IuLJ+JRgLp5Sn4MvFTRCK7cTRWDZ7G1yQIKHDCTOi8cL8gCIovANegADAKBggq
hkjOPQQDAgNIADBFAiEAwb4dBkYUydmYWHIAvoVEXJgGR4XzL0OxCO1/pmAJtQ0C
IEx6UhcLgvrv/DV/GiRY7Lqc+BXdeqxViXVzxdGxYMLM
-----END CERTIFICATE REQUEST-----
`

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"crypto/elliptic"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// pair holds flags of a test server that must work beside --aggregated.
type pair struct {
	// flags have no dashes. DIR is a directory with the files of writePairFiles, PORT a free port, and ETCD the URL of an etcd.
	flags  string
	suffix string
	check  func(client)
	// checkFlags also gets the flags, with their dashes and ports.
	checkFlags func(c client, args []string)
	// onlyIn lists the subtests whose servers accept the flags, if not all do.
	onlyIn []string
	inGate bool
	// quiet adds a restart of the test cluster, and forbids loggedError.
	quiet bool
}

// unpaired matches the flags that every pair sets, those that only tune another flag's client or output, and those that need another
// cluster or an earlier run.
var unpaired = regexp.MustCompile(`^(aggregated|data-dir|secure-port|etcd-(cafile|certfile|keyfile)|audit-(webhook|log)-.+|log-(text|json)-.+|` +
	`oidc-(username|groups|signing|required)-.+|authentication-token-webhook-(version|cache-ttl)|pod-login-.+|move-embedded-etcd)$`)

const authorities = "/apis/pki.pinnace.dev/v1alpha1/certificateauthorities"

func pairs() map[string]pair {
	privileged := strings.Replace(workload("privileged", ""), `image:`, `securityContext: {privileged: true}, image:`, 1)
	version := func(minor string) func(client) {
		return func(c client) { c.want("GET", "/version", "", `"emulationMinor": "`+minor+`"`) }
	}
	return map[string]pair{
		"projection": {flags: "daemonset-namespaces=default allow-privileged=true", inGate: true, quiet: true, check: func(c client) {
			c.must("POST", renamedDaemonSets+"?dryRun=All", privileged)
			c.await("GET", "/apis/certificates.k8s.io/v1/clustertrustbundles/pinnace.dev:pods:pinnace-pods", "", "BEGIN CERTIFICATE")
		}},
		"1.35": {flags: "emulated-version=1.35 daemonset-namespaces=default", inGate: true, check: func(c client) {
			version("35")(c)
			c.await("GET", authorities+"/pinnace-peer", "", `"id":`)
			c.want("GET", authorities+"/pinnace-pods", "", "not found")
		}},
		"1.34": {flags: "emulated-version=1.34 daemonset-namespaces=* min-compatibility-version=1.34", check: version("34")},
		"1.36": {flags: "emulated-version=1.36 emulation-forward-compatible=true runtime-config-emulation-forward-compatible=true", check: version("36")},
		// A server with projection stores such a DaemonSet without the flag.
		"privileged": {flags: "allow-privileged=true", check: func(c client) {
			c.must("POST", renamedDaemonSets+"?dryRun=All", privileged)
		}},
		"unprivileged": {flags: "allow-privileged=false", quiet: true, check: func(c client) {
			c.want("POST", renamedDaemonSets, privileged, "disallowed by cluster policy")
		}},
		"suffix":         {flags: "api-group-suffix=other.example daemonset-namespaces=default daemonset-exempt-webhooks=a.example", suffix: "other.example"},
		"nodes":          {flags: "simulated-nodes=2 daemonset-namespaces=default", onlyIn: []string{"package", "envtest"}},
		"cluster":        {flags: "strict-references=false assume-helm-tests=true skip-service-webhooks=true daemonset-namespaces=default", onlyIn: []string{"test-cluster"}},
		"no-controllers": {flags: "controllers= daemonset-namespaces=default"},
		"gates":          {flags: "feature-gates=AllAlpha=true,AllBeta=true runtime-config=api/all=true daemonset-namespaces=default"},
		"no-beta":        {flags: "feature-gates=AllBeta=false runtime-config=api/beta=false daemonset-namespaces=default"},
		"signers": {flags: "signers-config=DIR/signers.yaml controllers=", check: func(c client) {
			c.await("GET", authorities+"/own", "", `"uid"`)
		}},
		"ca": {flags: `crl-address=127.0.0.1:PORT crl-lifetime=2h certificate-record-retention=1h key-program-dir=DIR
			acme-url=https://localhost acme-address=127.0.0.1:PORT acme-serving-signer=pinnace.dev/serving`, checkFlags: checkCRLAddress},
		"storage": {flags: `etcd-quota-bytes=500000000 etcd-prefix=/other etcd-compaction-interval=1m delete-collection-workers=2 event-ttl=1m
			encryption-provider-config=DIR/encryption.yaml encryption-provider-config-automatic-reload=true enable-custom-resources=true`},
		"backups":       {flags: "backup-dir=DIR/backups backup-interval=1h backup-retention=1"},
		"external-etcd": {flags: "etcd-servers=ETCD bind-address=0.0.0.0", onlyIn: []string{"package"}},
		"tls": {flags: `tls-min-version=VersionTLS12 tls-cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 tls-curve-preferences=29
			serving-names=api.example.test tls-sni-cert-key=DIR/tls.crt,DIR/tls.key:sni.example.test external-hostname=localhost`},
		"own-certificate": {flags: "tls-cert-file=DIR/tls.crt tls-private-key-file=DIR/tls.key daemonset-namespaces=default"},
		"serving": {flags: `cors-allowed-origins=//example\.test$ goaway-chance=0.001 livez-grace-period=1s max-mutating-requests-inflight=100
			max-requests-inflight=200 min-request-timeout=60 request-timeout=50s shutdown-delay-duration=100ms shutdown-send-retry-after=true
			shutdown-watch-termination-grace-period=100ms storage-initialization-timeout=50s strict-transport-security-directives=max-age=31536000
			http2-max-streams-per-connection=500 enable-priority-and-fairness=false`},
		"authentication": {flags: `anonymous-auth=false token-auth-file=DIR/tokens.csv enable-bootstrap-token-auth=true client-ca-file=DIR/tls.crt
			api-audiences=other daemonset-namespaces=default`},
		"authentication-config": {flags: "authentication-config=DIR/authentication.yaml authorization-config=DIR/authorization.yaml"},
		"token-providers": {flags: `oidc-issuer-url=https://127.0.0.1:PORT oidc-client-id=app oidc-ca-file=DIR/tls.crt
			authentication-token-webhook-config-file=DIR/webhook.kubeconfig daemonset-namespaces=default`},
		"front-proxy": {flags: `proxy-client-cert-file=DIR/proxy.crt proxy-client-key-file=DIR/proxy.key requestheader-client-ca-file=DIR/proxy-ca.crt
			allow-any-proxy-name=true aggregator-reject-forwarding-redirect=false enable-aggregator-routing=true`},
		"proxy-names": {flags: `proxy-client-cert-file=DIR/proxy.crt proxy-client-key-file=DIR/proxy.key requestheader-client-ca-file=DIR/proxy-ca.crt
			requestheader-allowed-names=front-proxy-client`},
		"proxy-headers": {flags: `requestheader-username-headers=X-User requestheader-group-headers=X-Group
			requestheader-extra-headers-prefix=X-Extra- requestheader-uid-headers=X-Uid`},
		"service-accounts": {flags: `service-account-issuer=https://issuer.example.test service-account-key-file=DIR/signing.key
			service-account-signing-key-file=DIR/signing.key service-account-max-token-expiration=2h service-account-extend-token-expiration=false
			service-account-jwks-uri=https://issuer.example.test/keys service-account-lookup=false`},
		"services": {flags: `service-cluster-ip-range=fd00::/112,10.1.0.0/24 service-node-port-range=20000-20010 kubernetes-service-node-port=20001
			advertise-address=fd01::1 endpoint-reconciler-type=none`},
		"admission": {flags: `enable-admission-plugins=OwnerReferencesPermissionEnforcement,AlwaysPullImages admission-control-config-file=DIR/admission.yaml
			default-not-ready-toleration-seconds=1 default-unreachable-toleration-seconds=1 daemonset-namespaces=default`},
		"no-admission": {flags: "disable-admission-plugins=NamespaceLifecycle,ValidatingAdmissionPolicy,MutatingAdmissionWebhook", check: func(c client) {
			c.must("POST", strings.Replace(renamedDaemonSets, "/default/", "/missing/", 1)+"?dryRun=All", workload("a", ""))
		}},
		"observability": {flags: `audit-log-path=DIR/audit.log audit-policy-file=DIR/audit.yaml profiling=true contention-profiling=true
			debug-socket-path=DIR/debug tracing-config-file=DIR/tracing.yaml v=2 vmodule=none=3 log-flush-frequency=1s logging-format=text`},
	}
}

// checkCRLAddress fails if the listener belongs to the host, which has CAs of the same names.
func checkCRLAddress(c client, args []string) {
	address := regexp.MustCompile(`--crl-address=(\S+)`).FindStringSubmatch(strings.Join(args, " "))[1]
	c.await("GET", authorities+"/pinnace-peer", "", `"id":`)
	keyID := regexp.MustCompile(`"id":"(\w+)"`).FindSubmatch(c.must("GET", authorities+"/pinnace-peer", "").Raw)[1]
	require.Until(c, "the CRL of the renamed CA", func() bool {
		response, err := http.Get(fmt.Sprintf("http://%s/%s.crl", address, keyID))
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
}

func writePairFiles(t *testing.T, dir string) {
	certificate, key, err := certutil.GenerateSelfSignedCertKey("127.0.0.1", nil, []string{"localhost"})
	require.NoError(t, err)
	signingKey, err := keyutil.MarshalPrivateKeyToPEM(ts.ECDSAKey(t, elliptic.P256()))
	require.NoError(t, err)
	const configuration = "apiVersion: apiserver.config.k8s.io/v1\nkind: "
	for name, content := range map[string]string{
		"tls.crt": string(certificate), "tls.key": string(key), "signing.key": string(signingKey),
		"tokens.csv":          "a-long-enough-token-for-tests,ada,1\n",
		"signers.yaml":        "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\nauthorities: [{name: own}]\nsigners: [{signerName: example.com/own, authority: own, usages: [client auth]}]",
		"encryption.yaml":     configuration + "EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{identity: {}}]}]",
		"authentication.yaml": configuration + "AuthenticationConfiguration\nanonymous: {enabled: false}",
		"authorization.yaml":  configuration + "AuthorizationConfiguration\nauthorizers: [{type: RBAC, name: rbac}]",
		"admission.yaml":      configuration + "AdmissionConfiguration",
		"tracing.yaml":        configuration + "TracingConfiguration\nendpoint: 127.0.0.1:1",
		"webhook.kubeconfig":  "{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a}}], clusters: [{name: a, cluster: {server: 'https://127.0.0.1:1'}}]}",
		"audit.yaml":          "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]",
	} {
		ts.WriteFile(t, filepath.Join(dir, name), content)
	}
	proxy, err := envtest.FrontProxy(t.TempDir())
	require.NoError(t, err)
	for name, flag := range map[string]string{"proxy.crt": "proxy-client-cert-file", "proxy.key": "proxy-client-key-file", "proxy-ca.crt": "requestheader-client-ca-file"} {
		require.NoError(t, os.Symlink(proxy[flag], filepath.Join(dir, name)))
	}
}

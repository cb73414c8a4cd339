// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

const (
	apiserver     = "k8s.io/apiserver/pkg/"
	apiextensions = "k8s.io/apiextensions-apiserver/pkg/"
	aggregator    = "k8s.io/kube-aggregator/pkg/"
	kube          = "k8s.io/kubernetes/pkg/"
)

// mirrors lists the upstream code whose changes need a review. Prefer a test that runs upstream's code to a new entry.
var mirrors = []mirror{{
	ours:  "internal/apiserver/customresources/server.go",
	check: "New and genericConfig configure the server as kube-apiserver does",
	upstream: []declaration{
		{kube + "controlplane/apiserver", "CreateAPIExtensionsConfig", "", "aeeb23ac"},
	},
}, {
	ours:  "internal/apiserver/customresources/server.go",
	check: "genericConfig disables the right hooks, and start can wait for all others",
	upstream: []declaration{
		{apiextensions + "apiserver", "completedConfig.New", `AddPostStartHook\w*\([^,]*`, "2347a57b"},
		{apiserver + "server", "completedConfig.New", `HookName="[^"]*"|AddPostStartHook\w*\([^,]*`, "6dba40a5"},
	},
}, {
	ours:  "internal/apiserver/customresources/established.go",
	check: "establishDelay is the time after Established during which upstream delays a create",
	upstream: []declaration{
		{apiextensions + "apiserver", "crdHandler.serveResource", `justCreated:=[^}]*`, "c53fc49e"},
	},
}, {
	ours:  "internal/apiserver/customresources/errors.go",
	check: "validate runs each of upstream's validators that can return many errors",
	upstream: []declaration{
		{apiextensions + "registry/customresource", "customResourceStrategy.Validate*", "", "249cf351"},
		{apiextensions + "registry/customresource", "statusStrategy.ValidateUpdate", "", "975750dc"},
		{apiextensions + "registry/customresource", "customResourceValidator.Validate*", "", "2d4a7dd1"},
	},
}, {
	ours:  "internal/apiserver/endpoints/discovery.go",
	check: "discoveryHandler responds as kube-aggregator does",
	upstream: []declaration{
		{aggregator + "apiserver", "apisHandler.ServeHTTP", "", "2d7fad50"},
		{aggregator + "apiserver", "apiGroupHandler.ServeHTTP", "", "29a281c3"},
		{aggregator + "apiserver", "convertToDiscoveryAPIGroup", "", "0f48a7e0"},
		{aggregator + "controllers/openapiv3/aggregator", "specProxier.handle*", "", "d1c6c48b"},
		{aggregator + "controllers/openapiv3/aggregator", "specProxier.register", "", "290d8ba8"},
	},
}, {
	ours:  "internal/apiserver/endpoints/shortnames.go",
	check: "resourceStorage, and endpoint in internal/authz/rbac, include each new optional interface that our storage has",
	upstream: []declaration{
		{apiserver + "endpoints", "*", `[sS]torage\.\([\w.]+\)`, "e2df04b5"},
		{apiserver + "endpoints/handlers", "*", `\.\(rest\.\w+\)`, "9d04995a"},
		{apiserver + "server", "*", `\.\(rest\.\w+\)`, "609aa3e7"},
	},
}, {
	ours:  "internal/authz/rbac/guard.go",
	check: "the escalation checks are the same as upstream's",
	upstream: []declaration{
		{kube + "registry/rbac/role/policybased", "*", "", "2b851175"},
		{kube + "registry/rbac/rolebinding/policybased", "*", "", "bf481da2"},
		{kube + "registry/rbac/clusterrole/policybased", "*", "", "44af766a"},
		{kube + "registry/rbac/clusterrolebinding/policybased", "*", "", "a487dbdf"},
	},
}, {
	ours:  "internal/etcd/smallpages.go",
	check: "the consistency check reads etcd in pages through the delegator's storage, and follows continue tokens",
	upstream: []declaration{
		{apiserver + "storage/cacher", "NewCacheDelegator", "", "1f142249"},
		{apiserver + "storage/cacher/consistency", "NewChecker", "", "e205bb06"},
		{apiserver + "storage/cacher/consistency", "Checker.[cC]alculate*", "", "0781588f"},
	},
}, {
	ours: "internal/apiserver/storage",
	check: "no new method or option bypasses a type that embeds storage.Interface, here or in another package. " +
		`To list those types, run: git grep -nE '(^\s+|struct\{ )storage\.Interface( \}|$)' -- ':!*_test.go'`,
	upstream: []declaration{
		{apiserver + "storage", "Interface", "", "c91ebd05"},
		{apiserver + "storage", "*Options", "", "5e692243"},
		// The registry calls the wrappers above the watch cache, and the delegator calls those below it.
		{apiserver + "registry/generic/registry", "DryRunnableStorage.*", `s\.Storage\.\w+`, "393a3d9a"},
		{apiserver + "storage/cacher", "*Delegator.*", `\b[cd]\.storage\.\w+`, "39a13766"},
	},
}, {
	ours:  "internal/etcd/storage.go",
	check: "newStore builds the same store as upstream",
	upstream: []declaration{
		{apiserver + "storage/storagebackend/factory", "newETCD3Storage", "", "add120b2"},
	},
}, {
	ours:  "internal/etcd/cacher.go",
	check: "withCacher builds the same watch cache as upstream",
	upstream: []declaration{
		{apiserver + "registry/generic/registry", "StorageWithCacher", "", "55544146"},
	},
}, {
	ours:  "internal/etcd/inprocess/client.go",
	check: "maxRequestBytes is the request limit of kube-apiserver's etcd client",
	upstream: []declaration{
		{"go.etcd.io/etcd/client/v3", "defaultMaxCallSendMsgSize", "", "3cc7c520"},
		{apiserver + "storage/storagebackend/factory", "newETCD3Client", `clientv3\.Config\{[^}]*|\w*MsgSize\w*`, "6a2cc18e"},
	},
}, {
	ours:  "internal/apiserver/serving/goaway",
	check: "New and tlsConfig have upstream's TLS settings, timeouts and HTTP/2 limits",
	upstream: []declaration{
		{apiserver + "server", "SecureServingInfo.tlsConfig", "", "b59f502f"},
		{apiserver + "server", "SecureServingInfo.Serve", "", "2c9bd35c"},
	},
}, {
	ours:  "internal/apiserver/serving/address.go",
	check: "keepAlive is upstream's TCP keep-alive period",
	upstream: []declaration{
		{apiserver + "server", "defaultKeepAlivePeriod", "", "f40dcf75"},
		{apiserver + "server", "tcpKeepAliveListener.Accept", "", "117f1c6d"},
	},
}, {
	ours:  "internal/apiserver/serving/serving.go",
	check: "the hooks and the time limit in Run fit upstream's order of shutdown",
	upstream: []declaration{
		{apiserver + "server", "preparedGenericAPIServer.*RunWithContext", "", "0b3e2d17"},
		{apiserver + "server", "RunServer", "", "9f078d64"},
	},
}, {
	ours:  "internal/apiserver/audit/config.go",
	check: "newBackend builds the same backend as upstream, and that upstream takes a policy only as a path",
	upstream: []declaration{
		{apiserver + "server/options", "AuditOptions", "", "bb87c02f"},
		{apiserver + "server/options", "AuditOptions.ApplyTo", "", "83c49641"},
		{apiserver + "server/options", "Audit*Options.wrapBackend", "", "697ead82"},
	},
}, {
	ours:  "internal/authn/certificates.go",
	check: "a cached result skips no check that upstream makes for each request",
	upstream: []declaration{
		{apiserver + "authentication/request/x509", "*.AuthenticateRequest", "", "4a4dcda7"},
		{apiserver + "authentication/request/x509", "CommonNameUserConversion", "", "84c7c9d7"},
		{apiserver + "authentication/authenticatorfactory", "DelegatingAuthenticatorConfig.New", "", "19b0f956"},
	},
}, {
	ours:  "internal/aggregated/delegatedauth/authorization.go",
	check: "newAuthorizer builds the same authorizer as upstream, apart from the QPS limit",
	upstream: []declaration{
		{apiserver + "server/options", "DelegatingAuthorizationOptions.ApplyTo", "", "150a21eb"},
		{apiserver + "server/options", "DelegatingAuthorizationOptions.toAuthorizer", "", "0b336a66"},
		{apiserver + "server/options", "DelegatingAuthorizationOptions.getClient", "", "8a87b2dd"},
	},
}, {
	ours:  "internal/apiserver/endpoints/streams.go",
	check: "LongRunning has kube-apiserver's verbs and subresources",
	upstream: []declaration{
		{kube + "controlplane/apiserver", "*", `LongRunningFunc=[^;]*`, "c4dd8177"},
	},
}, {
	ours:  "internal/aggregated/projection",
	check: "the generic registry runs validating admission before every write to storage",
	upstream: []declaration{
		{apiserver + "registry/generic/registry", "Store.*", `e\.Storage\.\w+|(create|update|delete)Validation`, "6873a547"},
	},
}, {
	ours:  "internal/aggregated/projection/record.go",
	check: "no new default changes a stored pod template. The tests miss a default that depends on another field",
	upstream: []declaration{
		{kube + "apis/core/v1", "SetObjectDefaults_PodTemplate", `SetDefaults_\w+`, "b0f06b9e"},
		{kube + "apis/core/v1", "SetDefaults_PodSpec", "", "0452da61"},
		{kube + "apis/core/v1", "SetDefaults_*Container", "", "f833e8e0"},
		{kube + "apis/core/v1", "SetDefaults_Volume", "", "2a2ae8be"},
		{kube + "apis/core/v1", "SetDefaults_*VolumeSource", "", "a1f68b6c"},
		{kube + "apis/core/v1", "SetDefaults_ServiceAccountTokenProjection", "", "7814f44b"},
		{kube + "apis/core/v1", "SetDefaults_PersistentVolumeClaimSpec", "", "21d2dffa"},
		{kube + "apis/core/v1", "SetDefaults_Probe", "", "0b100fb2"},
		{kube + "apis/core/v1", "SetDefaults_HTTPGetAction", "", "4f0d8194"},
		{kube + "apis/core/v1", "SetDefaults_ObjectFieldSelector", "", "b1175299"},
		{kube + "apis/core/v1", "SetDefaults_ResourceList", "", "7784e8b5"},
	},
}, {
	ours:  "internal/apiserver/fieldmanager/limit.go",
	check: "a create, update or patch succeeds although sizeLimitedConverter returns an error",
	upstream: []declaration{
		{apiserver + "endpoints/handlers", "*", `[fF]ieldManager\.Update\w*`, "ff588039"},
	},
}, {
	ours:  "internal/apiserver/filters/partialmetadata.go",
	check: "metadataOnly negotiates the response as the handlers do",
	upstream: []declaration{
		{apiserver + "endpoints/handlers", "*", `negotiation\.NegotiateOutput\w*\([^)]*`, "113ee399"},
	},
}}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"path/filepath"
	"strings"
)

const (
	// The module example.com/scaffold is in this subdirectory of the scenario's directory.
	scaffoldDir     = "module"
	scaffoldService = "apiservice/v1alpha1.scaffold.example.com"
	sampleFile      = scaffoldDir + "/sample.yaml"
	getSample       = `kubectl get widget sample -o 'jsonpath=`
)

// scaffoldReadme returns a script that runs a block of the scaffold's README in the module.
func scaffoldReadme(sh *shell, heading string, n int) string {
	sh.Helper()
	return "cd " + scaffoldDir + "\n" + sh.block(filepath.Join(sh.dir, scaffoldDir, "README.md"), heading, n)
}

func initScaffold(sh *shell) {
	sh.timeout = buildTimeout
	sh.run(`go -C "$ROOT" build -o "$PWD/registry-gen" ./cmd/registry-gen`)
	// Name the checkout, because registry-gen cannot find it if GOFLAGS has -trimpath.
	sh.run(`rm -rf ` + scaffoldDir + `; mkdir ` + scaffoldDir + `; cd ` + scaffoldDir + `; ../registry-gen init example.com/scaffold --pinnace="$ROOT"`)
}

func generateScaffold(sh *shell) {
	sh.timeout = buildTimeout
	sh.run(scaffoldReadme(sh, "Change the API", 1))
}

func runScaffold(sh *shell) {
	serve, server := scaffoldReadme(sh, "Run", 1), *sh
	ctx, stop := context.WithCancel(sh.ctx)
	server.ctx, server.timeout = ctx, buildTimeout
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		if _, err := server.try(serve); ctx.Err() == nil {
			sh.Errorf("the server exited: %v", err)
			stop()
		}
	}()
	defer func() { stop(); <-exited }()

	sh.ctx = ctx
	// Without the kubeconfig, kubectl would fall back to localhost:8080.
	sh.retry(`test -s ` + scaffoldDir + `/data/admin.kubeconfig`)
	if out := sh.retry(scaffoldReadme(sh, "Run", 2)); !strings.Contains(out, "REPLICAS") {
		sh.Fatalf("kubectl printed no table of Widgets:\n%s", out)
	}
}

func buildScaffoldImage(sh *shell) {
	sh.timeout = buildTimeout
	sh.run(scaffoldReadme(sh, "Build the image", 1))
}

// compileInDocker checks the stages that the other steps bypass. A stand-in for each program saves compiling Kubernetes twice more.
func compileInDocker(sh *shell) {
	sh.timeout = buildTimeout
	const program = `echo 'package main; func main() { println("compiled") }'`
	sh.run(`tree=$(mktemp -d); trap 'rm -rf "$tree"' EXIT; cp ` + scaffoldDir + `/Dockerfile "$tree/scaffold.Dockerfile"; cd "$tree"
		cp -R "$ROOT"/{Dockerfile,LICENSE,Makefile,go.mod,go.sum,hack} .
		mkdir -p cmd/pinnace-image; ` + program + ` | tee main.go cmd/pinnace-image/main.go
		make image IMAGE=pinnace:stand-in GO_IMAGE=golang:1.27
		go mod edit -module=example.com/scaffold
		docker build --file=scaffold.Dockerfile --tag=scaffold:stand-in .`)
	for _, image := range []string{"pinnace:stand-in", "scaffold:stand-in"} {
		sh.expect(`docker run --rm `+image+` 2>&1`, "compiled")
	}
}

func deployScaffold(sh *shell) {
	sh.run(scaffoldReadme(sh, "Deploy to a cluster", 1))
}

func useWidgets(sh *shell) {
	sh.expect(getSample+`{.spec.replicas} {.metadata.generation}'`, "2 1")
	sh.expectError(`kubectl patch widget sample --type=merge -p '{"spec": {"replicas": -1}}'`, "spec.replicas: Invalid value")
	sh.run(`kubectl patch widget sample --type=merge -p '{"spec": {"replicas": null}}'`)
	sh.run(`kubectl patch widget sample --subresource=status --type=merge -p '{"status": {"replicas": 5}}'`)
	sh.expect(getSample+`{.spec.replicas} {.status.replicas} {.metadata.generation}'`, "1 5 2")
	sh.expect(`kubectl get widgets --no-headers | awk '{print $1, $2}'`, "sample 1")
	sh.expectError(`kubectl get widgets --as=nobody`, "Forbidden")
	// kube-apiserver fetches the OpenAPI document some time after the API becomes available.
	sh.retry(`kubectl explain widget.spec.replicas | grep 'desired number of instances'`)
	sh.run(`kubectl apply --server-side --force-conflicts -f ` + sampleFile)
	sh.expect(getSample+`{.spec.replicas} {.status.replicas}'`, "2 5")
}

func deleteWidgetNamespace(sh *shell) {
	sh.run(`kubectl create namespace doomed`)
	sh.retry(`kubectl apply -n doomed -f ` + sampleFile)
	sh.run(`kubectl delete namespace doomed --timeout=5m`)
	sh.expect(`kubectl get widgets -A -o 'jsonpath={.items[*].metadata.namespace}'`, "default")
}

func restartScaffold(sh *shell) {
	sh.preserves(getSample+`{.metadata.uid} {.metadata.resourceVersion} {.spec} {.status}'`, func() {
		sh.run(`kubectl delete pod scaffold-0 -n scaffold-system`)
		sh.retry(`kubectl wait --for=condition=Ready pod/scaffold-0 -n scaffold-system`)
		sh.run(`kubectl wait --for=condition=Available --timeout=5m ` + scaffoldService)
	})
	sh.retry(`kubectl label widget sample restarted=true --overwrite`)
}

func uninstallScaffold(sh *shell) {
	sh.run(scaffoldReadme(sh, "Uninstall", 1))
	sh.expect(`kubectl get namespaces,apiservices,clusterroles,clusterrolebindings,roles,rolebindings -A -l app.kubernetes.io/name=scaffold -o name`, "")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"sync"
	"time"
)

const (
	application = ` applications/pinnace -n argocd `
	commit      = `git -C repository -c user.name=test -c user.email=test@example.com commit --quiet --message=Change --allow-empty --all`
	etcdSecrets = "pinnace-etcd-server pinnace-etcd-client"
)

func prepareArgoCD(sh *shell) {
	sh.run(`"$ROOT/.ci/install" argocd redis-server
		kubectl create -f "$ROOT/test/integration/aggregated/testdata/argocd/installation.yaml"
		kubectl delete statefulsets --all -n argocd
		kubectl create namespace demo
		git init --quiet repository; cp -RL artifacts repository; git -C repository add .; ` + commit)
	sh.retry(`kubectl create -n argocd -f - <<<'{"apiVersion": "argoproj.io/v1alpha1", "kind": "AppProject", "metadata": {"name": "default"},
		"spec": {"sourceRepos": ["*"], "destinations": [{"server": "*", "namespace": "*"}], "clusterResourceWhitelist": [{"group": "*", "kind": "*"}]}}'`)
}

// runArgoCD runs Argo CD's programs beside the cluster until the step ends, so that the test needs no image of them.
func runArgoCD(sh *shell) {
	background := *sh
	ctx, cancel := context.WithCancel(sh.ctx)
	background.ctx = ctx
	background.timeout = time.Hour
	var running sync.WaitGroup
	running.Go(func() { _, _ = background.try(`bash testdata/argocd.sh >> logs/argocd.txt 2>&1`) }) // it ends by being killed
	sh.Cleanup(func() {
		cancel()
		running.Wait()
	})
}

// awaitSynced renders the chart again, and waits until the last commit is Synced and Healthy.
func awaitSynced(sh *shell) {
	sh.run(`kubectl annotate --overwrite` + application + `argocd.argoproj.io/refresh=hard`)
	sh.eventually(`kubectl get`+application+`--template='{{with .status}}{{.sync.revision}} {{.sync.status}} {{.health.status}} {{.operationState.phase}}{{end}}'`,
		sh.run(`git -C repository rev-parse HEAD`)+" Synced Healthy Succeeded")
}

func installWithArgoCD(serverSide bool) func(*shell) {
	return func(sh *shell) {
		runArgoCD(sh)
		sh.run(fmt.Sprintf(`{ sed "s|repoURL: .*|repoURL: file://$PWD/repository|" artifacts/argocd/application.yaml
			echo '    - ServerSideApply=%t'; } | kubectl apply -f -`, serverSide))
		awaitSynced(sh)
		sh.preserves(secretChecksum(etcdSecrets), func() {
			sh.preserves(`kubectl get pods -n pinnace-system`+uids, func() {
				sh.run(commit)
				awaitSynced(sh)
			})
			// This change makes Argo CD apply every object again, including the Secrets.
			sh.run(`sed -i.old "s/^commonLabels: .*/commonLabels: {change: c$RANDOM}/; s/^daemonSetNamespaces: .*/daemonSetNamespaces: [demo]/" \
				repository/` + chartPath + `/values.yaml; ` + commit)
			awaitSynced(sh)
		})
		sh.retry(`pinnace certificate request "web-$RANDOM" --dns=web.example.test --approve`)
		wantNoPodSigner(sh)
		doctor(sh)
		wantPriorityLevels(sh)
	}
}

// removeApplication leaves nothing that the next way to apply could take over.
func removeApplication(sh *shell) {
	sh.run(`kubectl delete` + application + `
		kubectl delete apiservices,clusterroles,clusterrolebindings,roles,rolebindings,validatingadmissionpolicies,validatingadmissionpolicybindings \
			-A -l app.kubernetes.io/name=pinnace
		kubectl delete flowschemas,prioritylevelconfigurations -l app.kubernetes.io/name=pinnace
		kubectl delete namespace pinnace-system`)
}

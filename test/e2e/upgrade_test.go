// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const chartPath = "artifacts/charts/pinnace"

func installPrevious(sh *shell, overlay string) {
	sh.run(`kind load docker-image pinnace:previous
		git -C "$ROOT" archive --prefix=previous/ ` + previousRelease(sh) + ` artifacts | tar -xf -
		kubectl kustomize previous/artifacts/overlays/` + overlay + ` | sed s/pinnace:dev/pinnace:previous/ | kubectl apply -f -`)
}

func installPreviousChart(sh *shell) {
	sh.run(`kind load docker-image pinnace:previous
		git -C "$ROOT" archive --prefix=previous/ ` + previousRelease(sh) + ` artifacts | tar -xf -`)
	sh.run(`kubectl create namespace demo`)
	install := strings.Replace(sh.docs(helmPage, "Install", 1), chartPath, "previous/"+chartPath, 1)
	sh.run(install + ` --set='image.tag=previous,daemonSetNamespaces={demo}'`)
	sh.retry(`kubectl apply -f artifacts/examples/renamed-daemonset.yaml`)
	sh.run(`kubectl wait` + sleeper + `--for=condition=Ready --timeout=2m`)
	// A rollout replaces all members at once unless they have been ready for the minReadySeconds of the new StatefulSet.
	sh.run(`sleep 15`)
}

// upgradeReusingValues renders the current chart with the defaults of the previous one, which lack every new value.
func upgradeReusingValues(sh *shell) {
	const daemonPods = `kubectl get daemonsets.apps,pods -n demo -o 'jsonpath={..metadata.uid} {..metadata.generation} {..restartCount}'`
	sh.preserves(secretChecksum("pinnace-serving pinnace-etcd-server pinnace-etcd-client")+"; "+daemonPods, func() {
		rollOut(sh, `helm upgrade pinnace `+chartPath+` -n pinnace-system --reuse-values --set=image.tag=dev --wait --timeout=10m`)
		// The label shows that the new release has written the copy.
		sh.retry(`kubectl label --overwrite` + sleeper + `upgraded=true`)
		sh.eventually(`kubectl get daemonsets.apps/sleeper -n demo -o 'jsonpath={.metadata.labels.upgraded}'`, "true")
	})
	sh.run(`kubectl delete` + sleeper)
	sh.expect(`kubectl get`+serverPods+`-o 'jsonpath={..spec.containers[0].image}'`, "pinnace:dev pinnace:dev")
	sh.run(`kubectl get configmap pinnace-signers -n pinnace-system -o 'jsonpath={.data.*}' | grep pinnace.dev/pods`)
	doctor(sh)
	wantPriorityLevels(sh)
}

// underWrites keeps creating objects while action runs, and fails the test if an acknowledged write is lost. It returns the
// largest number of consecutive failed writes.
func underWrites(sh *shell, kubectl, group string, action func()) (longestOutage int) {
	create := kubectl + ` create --request-timeout=30s -o name --validate=false -f - <<<'{"apiVersion": "` + group + `/v1",
		"kind": "ControllerRevision", "metadata": {"generateName": "write-"}, "revision": 1, "data": {}}'`
	acknowledged := []string{sh.retry(create)}
	failed := 0
	func() {
		var stop atomic.Bool
		var writer sync.WaitGroup
		defer writer.Wait()
		defer stop.Store(true)
		writer.Go(func() {
			for outage := 0; !stop.Load(); time.Sleep(200 * time.Millisecond) {
				if name, err := sh.try(create); err == nil {
					acknowledged, outage = append(acknowledged, name), 0
				} else {
					failed++
					outage++
					longestOutage = max(longestOutage, outage)
				}
			}
		})
		action()
	}()
	acknowledged = append(acknowledged, sh.retry(create))
	sh.Logf("%d writes were acknowledged and %d failed", len(acknowledged), failed)
	stored := strings.Fields(sh.run(kubectl + ` get -o name controllerrevisions.` + group))
	for _, name := range acknowledged {
		if !slices.Contains(stored, name) {
			sh.Errorf("%s was acknowledged but is not stored", name)
		}
	}
	return longestOutage
}

// rollOut runs a script that replaces the Pinnace pods in aggregated mode. It checks the documented guarantee that a write during
// the rollout needs at most one retry.
func rollOut(sh *shell, script string) {
	old := strings.Join(strings.Fields(sh.run(`kubectl get -o name`+serverPods)), " ")
	outage := underWrites(sh, "kubectl", "apps.pinnace.dev", func() {
		sh.run(script)
		sh.eventually(`kubectl get -n pinnace-system --ignore-not-found `+old, "")
	})
	if outage > 1 {
		sh.Errorf("%d consecutive writes failed during the rollout", outage)
	}
}

// secretChecksum returns a script that prints a checksum of the Secrets' data. Using a checksum keeps private keys out of the
// logs.
func secretChecksum(names string) string {
	return fmt.Sprintf(`kubectl get secrets -n pinnace-system %s -o 'jsonpath={..data}' | cksum`, names)
}

func installPreviousRenamed(sh *shell) {
	sh.run(`kubectl apply -f artifacts/aggregated/namespace.yaml; artifacts/components/etcd/certificates.sh | kubectl apply -f -`)
	installPrevious(sh, "renamed")
	sh.run(`kubectl rollout status deployment/pinnace -n pinnace-system; kubectl create namespace demo`)
	sh.retry(`kubectl apply -n demo -f testdata/agent.yaml`)
	// A rollout replaces all members at once unless they have been ready for the minReadySeconds of the new StatefulSet.
	sh.run(`kubectl rollout status statefulset/pinnace-etcd -n pinnace-system; sleep 15`)
}

func upgradeRenamed(sh *shell) {
	// A new release may change the status.
	const content = `-o 'jsonpath={.metadata.uid} {.metadata.generation} {.metadata.annotations} {.spec}'`
	sh.preserves(secretChecksum("pinnace-serving")+`; kubectl get`+agent+content, func() {
		rollOut(sh, `kubectl apply -k artifacts/overlays/renamed; kubectl rollout status statefulset/pinnace-etcd -n pinnace-system`)
	})
	sh.expect(`kubectl get`+serverPods+`-o 'jsonpath={..spec.containers[0].image}'`, "pinnace:dev pinnace:dev")
	wantPriorityLevels(sh)
}

// enableFeatures enables projection, and checks that an existing DaemonSet gets no pods until a user sets the adopt annotation.
func enableFeatures(sh *shell) {
	sh.run(`kind load docker-image pinnace-mtls:dev`)
	rollOut(sh, sh.docs(kustomizePage, "Signers and DaemonSets", 1))
	sh.eventually(`kubectl get`+agent+projectedReason, "NotAuthorized")
	sh.expect(`kubectl get daemonsets.apps,pods -n demo -o name`, "")
	adoptAgent(sh)
	awaitAgent(sh, "v1 v1 v1", 3, 3)
}

func upgradeStandalone(sh *shell) {
	installPrevious(sh, "standalone-nodeport")
	sh.run(awaitStandalone)
	sh.retry(sh.docs(kustomizePage, "Standalone", 3))
	underWrites(sh, "standalone", "apps", func() { sh.run(sh.docs(kustomizePage, "Standalone", 2)) })
	sh.expect(`kubectl get pod pinnace-0 -n pinnace-standalone -o 'jsonpath={.spec.containers[0].image}'`, "pinnace:dev")
	signStandalone(sh)
	uninstallStandalone(sh)
}

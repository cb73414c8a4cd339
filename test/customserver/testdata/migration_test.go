// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package toys_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"text/template"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pinnaceregistry "github.com/pinnace-io/pinnace/pkg/registry"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/test/toys/pkg/registry"
)

var checkout = flag.String("checkout", "", "The root of Pinnace's repository.")

// TestMain runs the server of the migration guide if the first argument is a mode.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "aggregated" {
		o := app.Options{Name: "lights", Groups: groups("lights.example.com"), OmitBuiltinAPIs: true}
		os.Exit(app.Run(genericapiserver.SetupSignalContext(), os.Args[1:], os.Stdout, os.Stderr, o))
	}
	m.Run()
}

func groups(names ...string) []pinnaceregistry.Group {
	return slices.DeleteFunc(registry.Groups(), func(g pinnaceregistry.Group) bool { return !slices.Contains(names, g.Name) })
}

// createLamps creates objects that a copy through the API, or through the Go type, would change.
const createLamps = `
lamp() { echo "{apiVersion: lights.example.com/v1, kind: Lamp, metadata: {name: $1, ${3:-}}, spec: {$2}}"; }
owner() { echo "ownerReferences: [{apiVersion: lights.example.com/v1, kind: Lamp, name: $1, blockOwnerDeletion: true, uid: $(kubectl get lamp $1 -o jsonpath='{.metadata.uid}')}]"; }
kubectl apply -f config/crd/bases
kubectl wait --for=condition=Established crd --all
until kubectl get lamps; do sleep 0.2; done
lamp desk '"on": false, timer: 1m, watts: 0' | kubectl apply --server-side --field-manager=author -f -
kubectl patch lamp desk --type=merge -p '{"spec": {"watts": 40}}'
kubectl patch lamp desk --type=merge --subresource=status -p '{"status": {"hours": 9007199254740993}}'
lamp held '' 'finalizers: [example.com/hold]' | kubectl apply -f -
lamp leaving '' 'finalizers: [example.com/hold]' | kubectl create -f -
lamp owned '' "$(owner desk)" | kubectl create -f -
for name in first second third; do lamp $name '' | kubectl create -f -; done
for name in desk held leaving first second third; do
  echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: $name, $(owner $name)}}" | kubectl create -f -
done
kubectl delete lamp leaving --wait=false
kubectl create namespace many
for n in $(seq 250); do lamp l$n '' 'namespace: many'; echo ---; done | kubectl create -f -
kubectl patch crd lamps.lights.example.com --type=json -p '[{"op": "remove", "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/watts/maximum"}]'
until lamp invalid 'watts: 500' | kubectl create -f -; do sleep 0.2; done
`

// TestMigrationGuide runs the guide's commands against kube-apiserver and its garbage collector. The cluster has no node, so the
// test runs the StatefulSet's container as a process, with its arguments and its service account.
func TestMigrationGuide(t *testing.T) {
	t.Parallel()
	m := newMigration(t)
	m.sh(createLamps)
	require.NoError(t, m.cluster.StartControllerManager(t.Context(), "--controllers=garbagecollector"))
	lamps, deletions := m.startInformer()
	m.collect("first")

	// The server does not start unless writes are denied.
	m.sh(strings.Replace(m.commands("2."), "[Deny]", "[Audit]", 1))
	m.follow("3.")
	m.failsToStart("the cluster still accepts changes")

	// Go back at the last point that loses nothing.
	m.moveToServer()
	m.sh(m.blocks("6.")[0])
	m.follow("Go back")
	m.stopServer()
	m.setWatts(lamps, 41)
	m.collect("second")

	// The second import brings those changes.
	m.moveToServer()
	m.sh(`grep -q 'hours: 9007199254740993' after.yaml && grep -q 'watts: 41' after.yaml && ! grep -q 'name: second' after.yaml`)
	m.follow("6.")
	m.setWatts(lamps, 42)
	m.collect("third")
	m.sh(strings.Replace(m.commands("7."), "--timeout=2m", "--timeout=10s", 1))
	m.sh(`kubectl wait --for=delete crd/lamps.lights.example.com`)

	// A restart keeps the later writes, although the flag is still set.
	m.stopServer()
	m.startServer()
	m.sh(`until kubectl get lamps; do sleep 0.2; done`)
	check(t, m.sh(`kubectl get lamp desk -o jsonpath='{.spec}'`), `{"on":false,"timer":"1m","watts":42}`)
	check(t, deletions.Load(), 3)

	// Finalizers, field ownership and garbage collection still work.
	m.sh(`kubectl patch lamp leaving --type=merge -p '{"metadata": {"finalizers": null}}'; kubectl wait --for=delete configmap/leaving --timeout=2m`)
	check(t, m.sh(`kubectl get configmaps,lamps -o name | xargs`), "configmap/desk configmap/held lamp.lights.example.com/desk "+
		"lamp.lights.example.com/held lamp.lights.example.com/invalid lamp.lights.example.com/owned\n")
	conflict := m.sh(`echo '{apiVersion: lights.example.com/v1, kind: Lamp, metadata: {name: desk}, spec: {timer: 2m}}' | kubectl apply --server-side -f - || true`)
	if !strings.Contains(conflict, `conflict with "author"`) {
		t.Errorf("got %s, want a conflict with the field's manager", conflict)
	}

	// A server that has lost its database does not serve an empty API.
	m.stopServer()
	require.NoError(t, os.RemoveAll(filepath.Join(m.dir, "data")))
	m.failsToStart("this database has no complete import")
}

type migration struct {
	*testing.T
	cluster    *kube.Cluster
	dir, guide string
	port       int
	stopServer func()
}

func newMigration(t *testing.T) *migration {
	guide, err := os.ReadFile(filepath.Join(*checkout, "docs/extending/migrating-a-crd.md"))
	require.NoError(t, err)
	port, err := kube.HoldPort()
	require.NoError(t, err)
	t.Cleanup(func() { port.Close() })
	m := &migration{T: t, cluster: &kube.Cluster{Args: kube.HostArgs()}, dir: t.TempDir(), guide: string(guide), port: port.Number}
	require.NoError(t, m.cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, m.cluster.Stop(context.WithoutCancel(t.Context()))) })

	// Step 1.
	require.NoError(t, os.CopyFS(filepath.Join(m.dir, "config"), os.DirFS("config")))
	require.NoError(t, os.Mkdir(filepath.Join(m.dir, "deploy"), 0o700))
	for _, name := range []string{"kustomization.yaml", "priority-levels.yaml", "rbac.yaml", "server.yaml"} {
		var out strings.Builder
		scaffold := template.Must(template.ParseFiles(filepath.Join(*checkout, "cmd/registry-gen/internal/scaffold/templates", name+".tmpl")))
		require.NoError(t, scaffold.Execute(&out, map[string]string{"Name": "lights", "Group": "lights.example.com", "Version": "v1"}))
		documents := slices.DeleteFunc(strings.Split(out.String(), "---\n"), func(document string) bool {
			if strings.Contains(document, "kind: APIService") {
				m.write("apiservice.yaml", fmt.Sprintf("%s    port: %d\n", document, m.port))
				return true
			}
			return strings.Contains(document, "kind: Service\n") // Route creates it
		})
		flag := regexp.MustCompile("Add `(--.*?)`").FindStringSubmatch(m.guide)[1]
		m.write("deploy/"+name, strings.Replace(strings.Join(documents, "---\n"), "- aggregated\n", "- aggregated\n        - "+flag+"\n", 1))
	}
	require.NoError(t, m.cluster.Route(t.Context(), "lights-system", "lights", m.port))
	return m
}

func (m *migration) write(name, content string) {
	require.NoError(m, os.WriteFile(filepath.Join(m.dir, name), []byte(content), 0o600))
}

// blocks returns the shell blocks below the heading that has the prefix, without the commands that need a pod.
func (m *migration) blocks(heading string) []string {
	_, section, _ := strings.Cut(m.guide, "\n## "+heading)
	section, _, _ = strings.Cut(section, "\n## ")
	var blocks []string
	for _, match := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, regexp.MustCompile(`(?m)^kubectl (rollout status|logs) .*$`).ReplaceAllString(match[1], ""))
	}
	if len(blocks) == 0 {
		m.Fatalf("the guide has no commands below %q", heading)
	}
	return blocks
}

func (m *migration) commands(heading string) string { return strings.Join(m.blocks(heading), "") }

func (m *migration) follow(heading string) {
	m.Helper()
	m.sh(m.commands(heading))
}

func (m *migration) sh(script string) string {
	m.Helper()
	ctx, cancel := context.WithTimeout(m.Context(), 2*require.Timeout)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	command.Dir = m.dir
	command.Env = []string{"HOME=" + m.dir, "KUBECONFIG=" + m.cluster.Kubeconfig(), "PATH=" + m.cluster.Assets + ":" + os.Getenv("PATH")}
	out, err := command.CombinedOutput()
	if err != nil {
		m.Fatalf("%v:\n%s\n%s", err, script, out)
	}
	return string(out)
}

// moveToServer follows steps 2 to 5.
func (m *migration) moveToServer() {
	m.Helper()
	m.follow("2.")
	m.sh(`while kubectl patch lamp desk --type=merge -p '{}' --dry-run=server; do sleep 0.2; done`) // a pod would restart until then
	m.follow("3.")
	m.startServer()
	m.sh(`grep Imported server.log`)
	m.follow("4.")
	m.follow("5.")
	m.sh(`! cmp -s before.yaml after.yaml`) // the resource versions show that another server answered
	m.sh(`{ kubectl delete lamp desk 2>&1 || true; } | grep read-only`)
	m.sh(`{ kubectl delete crd --all --wait=false 2>&1 || true; } | grep read-only`)
	if out := m.sh(m.commands("7.")); !strings.Contains(out, "Not deleted") {
		m.Errorf("step 7 does not refuse a served CRD: %s", out)
	}
}

func (m *migration) serverCommand() *exec.Cmd {
	var args []string
	require.NoError(m, json.Unmarshal([]byte(m.sh(`kubectl get -n lights-system statefulset/lights -o jsonpath='{..args}'`)), &args))
	config, err := m.cluster.ServiceAccountToken(m.Context(), "lights-system", "lights")
	require.NoError(m, err)
	kubeconfig := filepath.Join(m.dir, "server.kubeconfig")
	require.NoError(m, kube.WriteKubeconfig(kubeconfig, config))
	self, err := os.Executable()
	require.NoError(m, err)
	ctx, cancel := context.WithTimeout(m.Context(), 5*require.Timeout)
	m.Cleanup(cancel)
	return exec.CommandContext(ctx, self, append(args,
		"--kubeconfig="+kubeconfig, "--data-dir="+filepath.Join(m.dir, "data"), "--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", m.port))...)
}

func (m *migration) failsToStart(want string) {
	m.Helper()
	if out, err := m.serverCommand().CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
		m.Fatalf("got %v, want an error with %q:\n%s", err, want, out)
	}
}

func (m *migration) startServer() {
	m.Helper()
	log, err := os.Create(filepath.Join(m.dir, "server.log"))
	require.NoError(m, err)
	defer log.Close()
	server := m.serverCommand()
	server.Stdout, server.Stderr = log, log
	require.NoError(m, server.Start())
	m.Cleanup(func() { _ = server.Wait() })
	m.stopServer = func() {
		require.NoError(m, server.Process.Signal(syscall.SIGTERM))
		require.NoError(m, server.Wait())
	}
	m.sh(`until grep 'is ready' server.log; do if grep '^error:' server.log; then exit 1; fi; sleep 0.2; done`)
}

// startInformer stands for a controller that runs throughout. It counts the deletions that it sees.
func (m *migration) startInformer() (cache.Store, *atomic.Int32) {
	admin, err := m.cluster.User("controller", "system:masters")
	require.NoError(m, err)
	lamps := schema.GroupVersionResource{Group: "lights.example.com", Version: "v1", Resource: "lamps"}
	informer := dynamicinformer.NewFilteredDynamicInformer(dynamic.NewForConfigOrDie(admin), lamps, "", 0, nil, nil).Informer()
	var deletions atomic.Int32
	_, err = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{DeleteFunc: func(any) { deletions.Add(1) }})
	require.NoError(m, err)
	go informer.RunWithContext(m.Context())
	require.Until(m, "the informer", informer.HasSynced)
	return informer.GetStore(), &deletions
}

// setWatts waits until writes are allowed, and until the controller has seen one.
func (m *migration) setWatts(lamps cache.Store, watts int64) {
	m.Helper()
	m.sh(fmt.Sprintf(`until kubectl patch lamp desk --type=merge -p '{"spec": {"watts": %d}}'; do sleep 0.2; done`, watts))
	require.Until(m, "the controller to see the change", func() bool {
		lamp, _, _ := lamps.GetByKey("default/desk")
		seen, _, _ := unstructured.NestedInt64(lamp.(*unstructured.Unstructured).Object, "spec", "watts")
		return seen == watts
	})
}

// collect deletes a lamp, and waits until the garbage collector has deleted its ConfigMap.
func (m *migration) collect(name string) {
	m.Helper()
	m.sh(fmt.Sprintf(`kubectl delete lamp %[1]s; kubectl wait --for=delete configmap/%[1]s --timeout=2m`, name))
}

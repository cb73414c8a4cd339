// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var (
	twinSeed   = flag.Uint64("twin-seed", 1, "seed for the steps that TestProjection applies to a source and its native twin")
	twinRounds = flag.Int("twin-rounds", 2, "how many times each of those DaemonSets moves to Pinnace and back")
)

// twinRun deploys the same manifests to two DaemonSets with one tool. The subject moves between Pinnace and apps/v1, and the
// control stays native.
type twinRun struct {
	t                *testing.T
	random           *rand.Rand
	tool, chart      string
	subject, control daemonSetRef
	// fields and image are the content of the next manifest. Each bit of fields selects an optional part.
	fields int
	image  string
	// developer makes the tool act as a developer who asks for the host network.
	developer bool
	// adopt adds the annotation that adopts the native DaemonSet.
	adopt bool
	// protected makes the webhook refuse deletions.
	protected *atomic.Bool
}

func (c *projectionCluster) testTwins(t *testing.T) {
	tests := map[string]func(*testing.T, daemonSetRef){}
	for i, tool := range []string{"helm", "server-side", "client-side"} {
		tests["twin-"+tool] = func(t *testing.T, source daemonSetRef) {
			r := &twinRun{
				t: t, random: rand.New(rand.NewPCG(*twinSeed, uint64(i))), tool: tool, chart: t.TempDir(),
				subject: source.in("demo"), control: c.source(t, source.name+"-control").in("demo").native(), protected: &atomic.Bool{},
			}
			r.subject.addWebhook(r.admit)
			r.play()
		}
	}
	tests["twin-requests"] = testTwinRequests
	c.runAll(t, tests)
}

// admit takes longer for a deletion than a tool takes to start.
func (r *twinRun) admit(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
	switch {
	case request.Operation != admissionv1.Delete:
		return 100 * time.Millisecond, nil
	case r.protected.Load():
		return 0, &metav1.Status{Message: "this DaemonSet is protected"}
	default:
		return time.Second, nil
	}
}

// play compares the twins after each turn. The steps of a turn follow each other without waiting.
func (r *twinRun) play() {
	steps := map[string]func(){
		"edit": r.edit, "invert": r.invert, "refuse": r.refuse, "restart": r.restart, "move-in": r.moveIn, "move-out": r.moveOut,
		"reinstall": r.reinstall, "recreate": r.recreate, "protect": r.protect, "delete": r.delete,
	}
	shuffled := func(names ...string) []string {
		r.random.Shuffle(len(names), reflect.Swapper(names))
		return names
	}
	turns := []string{"edit"}
	for round := range *twinRounds {
		projected := shuffled("edit", "refuse", "restart")
		if round%2 == 0 {
			projected = append(projected, strings.Join(shuffled("edit", "refuse", "reinstall", "recreate"), " "), "edit", "protect")
		}
		turns = slices.Concat(turns, projected, []string{"move-out", "invert", "move-in"})
	}
	for _, turn := range append(turns, "delete") {
		for name := range strings.FieldsSeq(turn) {
			r.t.Logf("-twin-seed=%d: %s", *twinSeed, name)
			steps[name]()
		}
		r.compare()
	}
}

func (r *twinRun) manifest(d daemonSetRef) string {
	manifest := strings.Replace(d.manifest(""), "agent:1", r.image, 1)
	for bit, part := range []struct{ before, text string }{
		{"image:", "securityContext: {privileged: true}, "},
		{"image:", "env: [{name: LEVEL, value: debug}], "},
		{"containers:", "tolerations: [{operator: Exists}], "},
		{"]}}}}", `, {name: sidecar, image: "sidecar:1"}`},
	} {
		if r.fields>>bit&1 == 1 {
			manifest = strings.Replace(manifest, part.before, part.text+part.before, 1)
		}
	}
	if r.developer {
		manifest = strings.Replace(manifest, "containers:", "hostNetwork: true, containers:", 1)
	}
	if r.adopt {
		manifest = strings.Replace(manifest, "}, spec:", adopting+"}, spec:", 1)
	}
	converted, err := yaml.JSONToYAML([]byte(manifest))
	require.NoError(r.t, err)
	return string(converted)
}

// deploy returns all that the tool prints.
func (r *twinRun) deploy(d daemonSetRef, helmFlags ...string) (string, error) {
	file := filepath.Join(r.chart, "templates", "daemonset.yaml")
	require.NoError(r.t, errors.Join(
		os.MkdirAll(filepath.Dir(file), 0o700),
		os.WriteFile(filepath.Join(r.chart, "Chart.yaml"), []byte("apiVersion: v2\nname: agent\nversion: 1.0.0\n"), 0o600),
		os.WriteFile(file, []byte(r.manifest(d)), 0o600),
	))
	if r.tool == "helm" {
		return r.run("helm", append([]string{"upgrade", "--install", "--disable-openapi-validation", d.name, r.chart}, helmFlags...)...)
	}
	return r.run(d.cluster.Kubectl(), "apply", "--validate=false", "-f="+file, fmt.Sprint("--server-side=", r.tool == "server-side"))
}

// uninstall does not wait, and neither does Helm by default.
func (r *twinRun) uninstall(d daemonSetRef) (string, error) {
	if r.tool == "helm" {
		return r.run("helm", "uninstall", d.name)
	}
	return r.run(d.cluster.Kubectl(), "delete", "--wait=false", "daemonsets."+d.group+"/"+d.name)
}

func (r *twinRun) run(program string, args ...string) (string, error) {
	cluster := r.subject.cluster
	switch {
	case r.developer && program == "helm":
		args = append(args, "--kube-as-user=dev", "--kube-as-group=developers")
	case r.developer:
		args = append(args, "--as=dev", "--as-group=developers")
	}
	cmd := exec.CommandContext(r.t.Context(), program, append(args, "--namespace=demo", "--kubeconfig="+cluster.Kubeconfig())...)
	cmd.Env = []string{"HOME=" + filepath.Join(cluster.Dir, "home-"+r.tool)}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (r *twinRun) deployBoth(helmFlags ...string) {
	for _, d := range []daemonSetRef{r.control, r.subject} {
		if out, err := r.deploy(d, helmFlags...); err != nil {
			r.t.Fatalf("deploying %s: %v: %s", d.path(), err, out)
		}
	}
}

func (r *twinRun) edit() {
	r.fields = r.random.Int()
	r.image = fmt.Sprint("agent:", r.random.IntN(100))
	r.deployBoth()
}

// invert removes all optional fields, and adds those that were absent.
func (r *twinRun) invert() {
	r.fields = ^r.fields
	r.deployBoth()
}

// refuse deploys an image that nobody may use, and then a pod spec that developers may not.
func (r *twinRun) refuse() {
	attempt := *r
	attempt.fields = r.random.Int()
	attempt.image = "agent:latest"
	attempt.expectRefusal(attempt.tryDeploy, "pin the image")
	attempt.image = r.image
	attempt.developer = true
	attempt.expectRefusal(attempt.tryDeploy, "not on the host network")
}

func (r *twinRun) tryDeploy(d daemonSetRef) (string, error) { return r.deploy(d) }

func (r *twinRun) expectRefusal(step func(daemonSetRef) (string, error), message string) {
	for _, d := range []daemonSetRef{r.control, r.subject} {
		if out, err := step(d); err == nil || !strings.Contains(out, message) {
			r.t.Fatalf("%s: got error %v and the output %q, want a failure with %q", d.path(), err, out, message)
		}
	}
}

// reinstall uninstalls each DaemonSet, and deploys it again at once.
func (r *twinRun) reinstall() {
	for _, d := range []daemonSetRef{r.control, r.subject} {
		out, err := r.uninstall(d)
		if err == nil {
			out, err = r.deploy(d)
		}
		if err != nil || strings.Contains(out, "not projected") {
			r.t.Fatalf("reinstalling %s: %v: %s", d.path(), err, out)
		}
	}
}

// recreate is like reinstall, with the requests of a controller. It leaves the last DaemonSet to the tool.
func (r *twinRun) recreate() {
	for _, d := range []daemonSetRef{r.control, r.subject} {
		for _, write := range []call{creation(d.collection(), d.manifest("")), d.applyCall(d.manifest(""))} {
			d.expectWarnings(d.deleteCall(""))
			if a := d.do(write); a.code != http.StatusCreated {
				r.t.Fatalf("%s %s: got %d, want 201: %s", write.method, write.path, a.code, a.raw)
			}
		}
		d.expectWarnings(d.deleteCall(""))
	}
	r.deployBoth()
}

// protect tries to delete both DaemonSets while the host refuses that, and then changes them. Lifting the rule deletes neither.
func (r *twinRun) protect() {
	r.protected.Store(true)
	defer r.protected.Store(false)
	r.expectRefusal(func(d daemonSetRef) (string, error) {
		return r.run(d.cluster.Kubectl(), "delete", "daemonsets."+d.group+"/"+d.name)
	}, "is protected")
	r.edit()
}

func (r *twinRun) restart() {
	patch := fmt.Sprintf(`{spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: "%d"}}}}}`, r.random.Int())
	r.control.patch(patch)
	r.subject.native().patch(patch)
}

func (r *twinRun) moveIn() {
	r.subject.patch("{metadata: {annotations: {helm.sh/resource-policy: keep}}}")
	r.subject.group = renamedApps
	r.expectSubjectRefused("already exists")
	attempt := *r
	attempt.adopt = true
	if out, err := attempt.deploy(r.subject); err != nil {
		r.t.Fatalf("adopting %s: %v: %s", r.subject.path(), err, out)
	}
}

func (r *twinRun) expectSubjectRefused(message string) {
	if out, err := r.deploy(r.subject); err == nil || !strings.Contains(out, message) {
		r.t.Fatalf("got error %v and the output %q, want a failure with %q", err, out, message)
	}
}

// moveOut either orphans the copy, or applies the same manifest to it first. kubectl's server-side apply leaves no tracking key.
func (r *twinRun) moveOut() {
	source := r.subject
	r.subject = source.native()
	generation := r.subject.get().Generation
	orphan := r.tool == "server-side" || r.random.IntN(2) == 0
	if orphan {
		source.delete("Orphan")
	} else {
		r.deployBoth("--take-ownership")
		send(r.t, source.cluster.admin, source.deleteCall("")) // Helm has done that itself
	}
	source.cluster.awaitGone(r.t, source.path())
	r.subject.expect(r.image, generation)
	r.subject.expectNoTraceOfProjection()
}

func (r *twinRun) delete() {
	for _, d := range []daemonSetRef{r.control, r.subject} {
		d.remove()
		d.cluster.await(r.t, d.podsPath(), "the deletion", func(a reply) bool { return a.code == http.StatusOK && a.field("items.0") == nil })
	}
}

func (r *twinRun) compare() {
	if send(r.t, r.control.cluster.admin, call{path: r.control.path()}).code == http.StatusNotFound {
		r.subject.native().expectAbsent()
		return
	}
	if r.subject.group == renamedApps {
		r.subject.sync()
	}
	want, got := r.control.get().Spec.Template, r.subject.native().get().Spec.Template
	got.Labels["app"] = r.control.name
	if diff := cmp.Diff(want, got); diff != "" {
		r.t.Fatalf("pod template (-control +subject):\n%s", diff)
	}
}

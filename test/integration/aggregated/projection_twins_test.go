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
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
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
	// refused is true while the subject's last manifest is one that the host refuses.
	refused bool
}

func (c *projectionCluster) testTwins(t *testing.T) {
	tests := map[string]func(*testing.T, daemonSetRef){}
	for i, tool := range []string{"helm", "server-side", "client-side"} {
		tests["twin-"+tool] = func(t *testing.T, source daemonSetRef) {
			r := &twinRun{
				t: t, random: rand.New(rand.NewPCG(*twinSeed, uint64(i))), tool: tool, chart: t.TempDir(),
				subject: source.in("demo"), control: c.source(t, source.name+"-control").in("demo").native(),
			}
			r.play()
		}
	}
	c.runAll(t, tests)
}

func (r *twinRun) play() {
	steps := map[string]func(){
		"edit": r.edit, "invert": r.invert, "refuse": r.refuse, "restart": r.restart, "move in": r.moveIn, "move out": r.moveOut, "delete": r.delete,
	}
	names := []string{"edit"}
	for range *twinRounds {
		projected := []string{"edit", "refuse", "restart"}
		r.random.Shuffle(len(projected), reflect.Swapper(projected))
		names = slices.Concat(names, projected, []string{"move out", "invert", "move in"})
		if r.random.IntN(3) == 0 {
			names = append(names, "delete", "edit")
		}
	}
	for _, name := range append(names, "delete") {
		r.t.Logf("-twin-seed=%d: %s", *twinSeed, name)
		steps[name]()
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
	args := []string{d.cluster.Kubectl(), "apply", "--validate=false", "-f=" + file, fmt.Sprint("--server-side=", r.tool == "server-side")}
	if r.tool == "helm" {
		args = append([]string{"helm", "upgrade", "--install", "--disable-openapi-validation", d.name, r.chart}, helmFlags...)
	}
	cmd := exec.CommandContext(r.t.Context(), args[0], append(args[1:], "--namespace=demo", "--kubeconfig="+d.cluster.Kubeconfig())...)
	cmd.Env = []string{"HOME=" + filepath.Join(d.cluster.Dir, "home-"+r.tool)}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (r *twinRun) deployBoth(helmFlags ...string) {
	for _, d := range []daemonSetRef{r.control, r.subject} {
		if out, err := r.deploy(d, helmFlags...); err != nil {
			r.t.Fatalf("deploying %s: %v: %s", d.path(), err, out)
		}
	}
	r.refused = false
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

func (r *twinRun) refuse() {
	attempt := *r
	attempt.fields = r.random.Int()
	attempt.image = "agent:latest"
	if out, err := attempt.deploy(r.control); err == nil {
		r.t.Fatalf("the policy admitted the native DaemonSet: %s", out)
	}
	if out, err := attempt.deploy(r.subject); err != nil || !regexp.MustCompile("pin the image|did not say in time").MatchString(out) {
		r.t.Errorf("got error %v and the output %q, want the host's refusal as a warning", err, out)
	}
	r.refused = true
}

func (r *twinRun) restart() {
	patch := fmt.Sprintf(`{spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: "%d"}}}}}`, r.random.Int())
	r.control.patch(patch)
	r.subject.native().patch(patch)
}

func (r *twinRun) moveIn() {
	r.subject.patch("{metadata: {annotations: {helm.sh/resource-policy: keep}}}")
	r.subject.group = renamedApps
	r.deployBoth()
	r.subject.patch(adoptPatch)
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
	switch {
	case r.subject.group != renamedApps:
	case !r.refused:
		r.subject.sync()
	case r.subject.awaitProblem("CopyFailed", "pin the image").Status.UpdatedNumberScheduled != 0:
		r.t.Error("pods count as updated, although the host refuses the image")
	}
	want, got := r.control.get().Spec.Template, r.subject.native().get().Spec.Template
	got.Labels["app"] = r.control.name
	if diff := cmp.Diff(want, got); diff != "" {
		r.t.Fatalf("pod template (-control +subject):\n%s", diff)
	}
}

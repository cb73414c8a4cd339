// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// journal is a dependency that records what is done with it.
type journal struct {
	mu     sync.Mutex
	events []string
	// started receives a value from the controller, and one from the admission plugin.
	started chan struct{}
}

func newJournal() *journal { return &journal{started: make(chan struct{}, 2)} }

func (j *journal) record(event string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.events = append(j.events, event)
}

// outlive keeps using the journal for a while after ctx is done.
func (j *journal) outlive(ctx context.Context, delay time.Duration) {
	j.started <- struct{}{}
	<-ctx.Done()
	time.Sleep(delay)
	j.record("used")
}

func (j *journal) check(t *testing.T, want ...string) {
	t.Helper()
	j.mu.Lock()
	defer j.mu.Unlock()
	if diff := cmp.Diff(want, j.events); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
}

func (*journal) Handles(operation admission.Operation) bool { return operation == admission.Create }

func (j *journal) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetName() == "slow" {
		j.outlive(ctx, 2*time.Second)
		return ctx.Err()
	}
	return nil
}

// withJournals returns a server whose --journal flag selects the journal to open.
func withJournals(journals map[string]*journal) options.Extension {
	return options.Extension{
		Setup: func(flags *pflag.FlagSet) options.OpenFunc {
			name := flags.String("journal", "", "")
			return func(_ context.Context, deps *dependency.Set) error {
				j := journals[*name]
				j.record("opened")
				deps.OnShutdown(func() error { j.record("closed"); return nil })
				switch *name {
				case "broken":
					return errors.New("the journal is broken")
				case "config":
					dependency.Provide(deps, &rest.Config{})
				case "withheld":
					return nil
				}
				dependency.Provide(deps, j)
				return nil
			}
		},
		AdmissionPlugins: []options.AdmissionPlugin{options.AdmissionPluginWith("Slow", func(j *journal) (admission.Interface, error) { return j, nil })},
		Controllers: []options.Controller{options.ControllerWith("slow", func(ctx context.Context, _ *rest.Config, j *journal) error {
			j.outlive(ctx, 100*time.Millisecond)
			return nil
		})},
	}
}

func TestEachServerClosesItsDependenciesLast(t *testing.T) {
	require.Long(t)
	journals := map[string]*journal{"a": newJournal(), "b": newJournal()}
	extension, servers := withJournals(journals), map[string]*Environment{}
	for name, j := range journals {
		e := &Environment{Extension: extension, Args: []string{"--journal=" + name}, StartTimeout: testTimeout, StopTimeout: testTimeout}
		_, err := e.Start(t.Context())
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, e.Stop(context.WithoutCancel(t.Context()))) })
		servers[name] = e
		<-j.started
	}
	// The client gives up while the admission plugin is still running.
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		<-journals["a"].started
		cancel()
	}()
	slow := &corev1.ConfigMap{Name: "slow"}
	_, err := kubernetes.NewForConfigOrDie(servers["a"].Config).CoreV1().ConfigMaps("default").Create(ctx, slow, metav1.CreateOptions{})
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("got error %v, want a canceled request", err)
	}
	require.NoError(t, servers["a"].Stop(t.Context()))
	journals["a"].check(t, "opened", "used", "used", "closed")
	journals["b"].check(t, "opened")
}

func TestFailedStartClosesDependencies(t *testing.T) {
	require.Long(t)
	for want, args := range map[string][]string{
		"opening dependencies: the journal is broken":          {"--journal=broken"},
		"*rest.Config is built in":                             {"--journal=config"},
		`"Slow": missing dependency *envtest.journal`:          {"--journal=withheld", "--controllers=-slow,*"},
		"controller slow: missing dependency *envtest.journal": {"--journal=withheld", "--disable-admission-plugins=Slow"},
	} {
		j := newJournal()
		e := &Environment{Extension: withJournals(map[string]*journal{strings.TrimPrefix(args[0], "--journal="): j}), Args: args}
		if _, err := e.Start(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want %q", err, want)
		}
		require.NoError(t, e.Stop(t.Context()))
		j.check(t, "opened", "closed")
	}
}

// testWithoutEtcd runs an aggregated server that has only reviews and a controller.
func testWithoutEtcd(t *testing.T, cluster *rest.Config) {
	const reviews = "authorization.reviews.example"
	j := newJournal()
	extension := withJournals(map[string]*journal{"": j})
	extension.Name, extension.OmitBuiltinAPIs = "reviews", true
	for _, group := range builtingroups.Standalone() {
		if group.Name == authorizationv1.GroupName {
			group.StandaloneOnly = false
			extension.Groups = append(extension.Groups, group)
		}
	}
	backups := filepath.Join(t.TempDir(), "backups")
	e := &Environment{Extension: extension, Args: []string{"--api-group-suffix=reviews.example", "--backup-dir=" + backups}}
	startAggregated(t, cluster, e)
	<-j.started // the controller has been elected

	body, err := kubernetes.NewForConfigOrDie(cluster).RESTClient().Post().AbsPath("/apis", reviews, "v1/selfsubjectaccessreviews").
		SetHeader("Content-Type", "application/json").Body([]byte(`{"spec": {"nonResourceAttributes": {"verb": "get", "path": "/"}}}`)).DoRaw(t.Context())
	if err != nil || !strings.Contains(string(body), `"allowed":true`) {
		t.Errorf("got %s and error %v, want an allowed review", body, err)
	}
	if files, err := os.ReadDir(e.DataDir); err != nil || len(files) != 1 {
		t.Errorf("the data directory has %v (error %v), want only the test's kubeconfig", files, err)
	}
	require.NoError(t, e.Stop(t.Context()))
	j.check(t, "opened", "used", "closed")
	if _, err := os.Stat(backups); err == nil {
		t.Error("the server created the backup directory")
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/launcher"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// TestAggregatedPairs starts each kind of test server with --aggregated and the flags of each pair.
func TestAggregatedPairs(t *testing.T) {
	require.Long(t)
	for name, p := range pairs() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !p.inGate {
				require.FullRun(t)
			}
			for server, test := range map[string]func(*testing.T){"package": p.inPackage, "test-cluster": p.inTestCluster, "envtest": p.inEnvtest} {
				if p.onlyIn == nil || slices.Contains(p.onlyIn, server) {
					t.Run(server, test)
				}
			}
		})
	}
}

func TestPairsHaveEveryFlag(t *testing.T) {
	t.Parallel()
	o, err := options.NewStandalone()
	require.NoError(t, err)
	o.ServeTestKinds(allkinds.Kinds{})
	var sets cliflag.NamedFlagSets
	o.AddFlags(&sets)
	tried := " "
	for _, p := range pairs() {
		tried += strings.Join(strings.Fields(p.flags), " ") + " "
	}
	for _, flags := range sets.FlagSets {
		flags.VisitAll(func(flag *pflag.Flag) {
			if !strings.Contains(tried, " "+flag.Name+"=") && !unpaired.MatchString(flag.Name) {
				t.Errorf("add --%s to pairs()", flag.Name)
			}
		})
	}
}

// args writes the files that the flags name, and returns the flags.
func (p pair) args(t *testing.T) []string {
	dir := t.TempDir()
	writePairFiles(t, dir)
	text := strings.ReplaceAll(p.flags, "DIR", dir)
	for strings.Contains(text, "PORT") {
		port, err := kube.HoldPort()
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, port.Close()) })
		text = strings.Replace(text, "PORT", fmt.Sprint(port.Number), 1)
	}
	if strings.Contains(text, "ETCD") {
		text = strings.ReplaceAll(text, "ETCD", ts.StartEtcd(t).Endpoints()[0])
	}
	var args []string
	for flag := range strings.FieldsSeq(text) {
		args = append(args, "--"+flag)
	}
	return args
}

// verify uses a renamed kind, and then checks the effect of the flags.
func (p pair) verify(c client, args []string) {
	sources := renamedDaemonSets
	if p.suffix != "" {
		sources = strings.Replace(sources, launcher.ChartSuffix, p.suffix, 1)
	}
	c.await("GET", sources, "", "DaemonSetList")
	c.must("POST", sources, workload("agent", ""))
	if strings.Contains(p.flags, "daemonset-namespaces") {
		c.await("GET", sources+"/agent", "", `"type":"Projected","status":"True"`)
	}
	c.want("GET", sources+"?watch=true&timeoutSeconds=1", "", `"ADDED"`)
	c.must("DELETE", sources+"/agent", "")
	c.awaitGone(sources + "/agent")
	if p.check != nil {
		p.check(c)
	}
	if p.checkFlags != nil {
		p.checkFlags(c, args)
	}
}

const inChild = "PINNACE_TEST_PAIR"

// loggedError matches the errors of a closed watch, of a call to an earlier run's port, and of a second server in a process. On a busy
// machine, kube-aggregator's own timers cause others, and a client can give up on a discovery request.
var loggedError = regexp.MustCompile(`(?m)^E\d{4} .*(Timeout or abort.*watch=true|connection refused|register metrics).*`)

func (p pair) checkLog(t *testing.T, log []byte) {
	t.Helper()
	if logged := loggedError.FindAllString(string(log), -1); p.quiet && logged != nil {
		t.Errorf("errors in the log:\n%s", strings.Join(logged, "\n"))
	}
}

// inPackage starts a server twice in one data directory. It needs its own process, because some flags are process-wide.
func (p pair) inPackage(t *testing.T) {
	if os.Getenv(inChild) == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$")
		child.Env = append(os.Environ(), inChild+"=true")
		output, err := child.CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		p.checkLog(t, output)
		return
	}
	args, dir := p.args(t), filepath.Join(t.TempDir(), "data")
	for range 2 {
		e := &envtest.Environment{Kinds: allkinds.Kinds{Aggregated: true}, DataDir: dir, Args: args}
		c := start(t, e)
		p.verify(c, args)
		closeWatch(c)
		require.NoError(t, e.Stop(t.Context()))
	}
	if p.inGate { // a later server without the flags
		pair{}.verify(start(t, &envtest.Environment{Kinds: allkinds.Kinds{Aggregated: true}}), nil)
	}
}

// closeWatch ends a watch from the client's side, as an informer does.
func closeWatch(c client) {
	httpClient, err := rest.HTTPClientFor(c.config)
	require.NoError(c, err)
	response, err := httpClient.Get(c.config.Host + renamedDaemonSets + "?watch=true")
	require.NoError(c, err)
	require.NoError(c, response.Body.Close())
}

func (p pair) inTestCluster(t *testing.T) {
	dir := "--data-dir=" + t.TempDir()
	if p.quiet {
		for range 2 {
			restart := p.command(t, "test-cluster", dir, "--verbose")
			restart.Args = append(restart.Args, "true")
			log, err := restart.CombinedOutput()
			require.NoError(t, err)
			p.checkLog(t, log)
		}
	}
	command := p.command(t, "test-cluster", dir)
	p.verify(runTestCluster(t, command), command.Args)
}

func startTestCluster(t *testing.T, flags ...string) client {
	return runTestCluster(t, exec.Command(ts.Binary(t), append([]string{"test-cluster"}, flags...)...))
}

func runTestCluster(t *testing.T, command *exec.Cmd) client {
	stdout, err := command.StdoutPipe()
	require.NoError(t, err)
	startUntilCleanup(t, command)
	path, err := bufio.NewReader(stdout).ReadString('\n')
	require.NoError(t, err)
	return clientOf(t, strings.TrimSpace(path))
}

func (p pair) inEnvtest(t *testing.T) {
	dir := t.TempDir()
	command := p.command(t, "envtest", "--kubeconfig-dir="+dir)
	command.Args = append(command.Args, "--", "sh", "-c", runsServer)
	startUntilCleanup(t, command)
	p.verify(awaitStandIn(t, dir), command.Args)
}

func (p pair) command(t *testing.T, args ...string) *exec.Cmd {
	args = append(args, "--aggregated")
	for _, flag := range p.args(t) {
		args = append(args, "--server-flag="+flag)
	}
	command := exec.Command(ts.Binary(t), args...)
	command.Env = append(os.Environ(), "XDG_CACHE_HOME="+t.TempDir())
	return command
}

func startUntilCleanup(t *testing.T, command *exec.Cmd) {
	var stderr bytes.Buffer
	command.Stderr = &stderr
	require.NoError(t, command.Start())
	t.Cleanup(func() {
		_ = command.Process.Signal(syscall.SIGTERM) // Wait reports an early exit
		if err := command.Wait(); err != nil || t.Failed() {
			t.Errorf("exited with the error %v:\n%s", err, &stderr)
		}
	})
}

func clientOf(t *testing.T, kubeconfig string) client {
	config, err := launcher.AdminConfig(kubeconfig)
	require.NoError(t, err)
	return client{t, config}
}

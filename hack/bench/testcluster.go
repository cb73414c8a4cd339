// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// simulatedCluster is a running control plane with simulated nodes.
type simulatedCluster struct {
	kubeconfig string
	processes  []int
	stop       func() error
}

type clusterStarter func(ctx context.Context, nodes int) (simulatedCluster, error)

// measureTestCluster measures the way from nothing to a ready DaemonSet.
func measureTestCluster(ctx context.Context, args []string) error {
	const command = "make bench-test-cluster"
	set := flag.NewFlagSet("bench test-cluster", flag.ExitOnError)
	rounds := set.Int("rounds", 5, "number of times each cluster is measured; confidence intervals need at least 5")
	sizes := set.String("nodes", "3,100,1000", "comma-separated numbers of nodes")
	pods := set.Int("pods", 3000, "number of pods of the large Deployment; 0 skips it")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"", "etcd + kube-apiserver + kube-controller-manager", "`pinnace test-cluster`", "ratio"}, nil}
	for size := range strings.SplitSeq(*sizes, ",") {
		nodes, err := strconv.Atoi(size)
		if err != nil || nodes < 1 || *rounds < 1 {
			return errors.New("--nodes and --rounds must be positive numbers")
		}
		section, err := compareClusters(ctx, nodes, *rounds)
		if err != nil {
			return err
		}
		rows = append(rows, section...)
	}
	results := markdown(rows)
	if *pods > 0 {
		scaling, err := measureDeployments(ctx, *pods, *rounds)
		if err != nil {
			return err
		}
		results += "\n" + markdown(scaling)
	}
	environment.rounds = *rounds
	return environment.publish(command, results, *document)
}

// compareClusters measures both clusters in alternating order, and returns table rows.
func compareClusters(ctx context.Context, nodes, rounds int) ([][]string, error) {
	figures := [...]string{"Start to ready DaemonSet (ms)", "Memory (MiB)", "CPU time (ms)"}
	starters := [...]clusterStarter{startKubernetesCluster, testClusterOf(program)}
	var samples [len(figures)][len(starters)][]float64
	for round := range rounds {
		for turn := range starters {
			column := (round + turn) % len(starters)
			values, err := measureCluster(ctx, starters[column], nodes)
			if err != nil {
				return nil, err
			}
			fmt.Printf("round %d of %d, %d nodes, column %d: %.0f\n", round+1, rounds, nodes, column+1, values)
			for i, value := range values {
				samples[i][column] = append(samples[i][column], value)
			}
		}
	}
	rows := [][]string{{fmt.Sprintf("**%d nodes**", nodes), "", "", ""}}
	for i, name := range figures {
		base, ours := samples[i][0], samples[i][1]
		rows = append(rows, []string{name, center(base), center(ours), ratio(base, ours)})
	}
	return rows, nil
}

func measureCluster(ctx context.Context, start clusterStarter, nodes int) (_ []float64, err error) {
	began := time.Now()
	cluster, err := start(ctx, nodes)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, cluster.stop()) }()
	if err := rollOutDaemonSet(ctx, cluster.kubeconfig, nodes); err != nil {
		return nil, fmt.Errorf("waiting for a DaemonSet on %d nodes: %w", nodes, err)
	}
	elapsed := time.Since(began)
	memory, memoryErr := anonymousMemory(cluster.processes)
	cpu, cpuErr := cpuTime(cluster.processes)
	return []float64{elapsed.Seconds() * 1000, memory / (1 << 20), cpu.Seconds() * 1000}, errors.Join(memoryErr, cpuErr)
}

func unthrottledClient(kubeconfig string) (kubernetes.Interface, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	config.QPS = -1
	return kubernetes.NewForConfig(config)
}

func rollOutDaemonSet(ctx context.Context, kubeconfig string, nodes int) error {
	client, err := unthrottledClient(kubeconfig)
	if err != nil {
		return err
	}
	manifest, err := os.ReadFile("artifacts/examples/surge-daemonset.yaml")
	if err != nil {
		return err
	}
	var agent appsv1.DaemonSet
	if err := yaml.Unmarshal(manifest, &agent); err != nil {
		return err
	}
	daemonSets := client.AppsV1().DaemonSets(metav1.NamespaceDefault)
	if _, err := daemonSets.Create(ctx, &agent, metav1.CreateOptions{}); err != nil {
		return err
	}
	return wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, 10*time.Minute, true, func(ctx context.Context) (bool, error) {
		current, err := daemonSets.Get(ctx, agent.Name, metav1.GetOptions{})
		return err == nil && int(current.Status.NumberReady) == nodes, err
	})
}

func testClusterOf(program string) clusterStarter {
	return func(ctx context.Context, nodes int) (simulatedCluster, error) {
		return startTestCluster(ctx, program, nodes)
	}
}

func startTestCluster(ctx context.Context, program string, nodes int) (simulatedCluster, error) {
	command := exec.CommandContext(ctx, program, "test-cluster", fmt.Sprint("--nodes=", nodes))
	command.Stderr, command.SysProcAttr = os.Stderr, dieWithParent()
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	output, err := command.StdoutPipe()
	if err != nil {
		return simulatedCluster{}, err
	}
	if err := command.Start(); err != nil {
		return simulatedCluster{}, err
	}
	stop := func() error { return errors.Join(command.Cancel(), command.Wait()) }
	line, err := bufio.NewReader(output).ReadString('\n')
	if err != nil {
		return simulatedCluster{}, errors.Join(errExited, stop())
	}
	return simulatedCluster{strings.TrimSpace(line), []int{command.Process.Pid}, stop}, nil
}

// startKubernetesCluster starts the baseline. This process binds its pods and reports them ready, which is not counted, so
// the baseline costs less than one with kube-scheduler and kwok.
func startKubernetesCluster(ctx context.Context, nodes int) (simulatedCluster, error) {
	cluster := &kube.Cluster{}
	if err := cluster.Start(ctx); err != nil {
		return simulatedCluster{}, err
	}
	stopNodes, err := cluster.SimulateNodes(ctx, nodes)
	if err != nil {
		return simulatedCluster{}, errors.Join(err, cluster.Stop(context.WithoutCancel(ctx)))
	}
	stop := func() error {
		stopNodes()
		return cluster.Stop(context.WithoutCancel(ctx))
	}
	err = cluster.StartControllerManager(ctx, "--controllers=*,-node-lifecycle-controller", "--kube-api-qps=5000", "--kube-api-burst=10000")
	if err != nil {
		return simulatedCluster{}, errors.Join(err, stop())
	}
	return simulatedCluster{cluster.Kubeconfig(), cluster.Processes(), stop}, nil
}

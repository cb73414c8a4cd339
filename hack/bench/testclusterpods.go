// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
)

const deploymentNodes = 100

// measureDeployments returns table rows that show how a test cluster's cost grows from a tenth of the pods to all of them.
func measureDeployments(ctx context.Context, pods, rounds int) ([][]string, error) {
	sizes := [...]int{max(pods/10, 1), pods}
	figures := [...]string{"Time until all are ready (ms)", "Memory (MiB)", "CPU time for each pod (ms)"}
	var samples [len(figures)][len(sizes)][]float64
	for round := range rounds {
		for column, size := range sizes {
			values, err := measureDeployment(ctx, size)
			if err != nil {
				return nil, fmt.Errorf("waiting for a Deployment of %d pods: %w", size, err)
			}
			fmt.Printf("round %d of %d, %d pods: %.1f\n", round+1, rounds, size, values)
			for i, value := range values {
				samples[i][column] = append(samples[i][column], value)
			}
		}
	}
	rows := [][]string{
		{fmt.Sprintf("One Deployment on %d nodes", deploymentNodes), fmt.Sprint(sizes[0], " pods"), fmt.Sprint(sizes[1], " pods"), "ratio"}, nil,
	}
	for i, name := range figures {
		rows = append(rows, []string{name, center(samples[i][0]), center(samples[i][1]), ratio(samples[i][0], samples[i][1])})
	}
	return rows, nil
}

// measureDeployment leaves out the cluster's startup.
func measureDeployment(ctx context.Context, pods int) (_ []float64, err error) {
	cluster, err := startTestCluster(ctx, program, deploymentNodes)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, cluster.stop()) }()
	startup, err := cpuTime(cluster.processes)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	if err := rollOutDeployment(ctx, cluster.kubeconfig, pods); err != nil {
		return nil, err
	}
	elapsed := time.Since(began)
	memory, memoryErr := anonymousMemory(cluster.processes)
	cpu, cpuErr := cpuTime(cluster.processes)
	perPod := (cpu - startup).Seconds() * 1000 / float64(pods)
	return []float64{elapsed.Seconds() * 1000, memory / (1 << 20), perPod}, errors.Join(memoryErr, cpuErr)
}

func rollOutDeployment(ctx context.Context, kubeconfig string, pods int) error {
	client, err := unthrottledClient(kubeconfig)
	if err != nil {
		return err
	}
	labels := map[string]string{"app": "web"}
	deployments := client.AppsV1().Deployments(metav1.NamespaceDefault)
	web, err := deployments.Create(ctx, &appsv1.Deployment{Name: "web", Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(pods)),
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "registry.example/web:1"}}},
		},
	}}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	return wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 10*time.Minute, true, func(ctx context.Context) (bool, error) {
		current, err := deployments.Get(ctx, web.Name, metav1.GetOptions{})
		return err == nil && int(current.Status.ReadyReplicas) == pods, err
	})
}

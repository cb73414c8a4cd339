// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	serverNode = "servers"
	// allPods is a capacity that does not limit the kubelet.
	allPods = 100
	// absentTag is the tag of an image that cannot be pulled. The kubelet runs the same binary for all others.
	absentTag = "absent"
)

// kubelet runs Pinnace's pods as processes, with their arguments, ConfigMaps, service account and readiness probe.
type kubelet struct {
	cluster *busyCluster
	client  kubernetes.Interface
	dir     string
	// capacity is the number of pods that may run. The kubelet kills those beyond it, and restarts them when it is raised.
	capacity atomic.Int32

	// mu guards the remaining fields.
	mu        sync.Mutex
	running   map[types.UID]*container
	addresses int
}

type container struct {
	replica
	pod            string
	process        *os.Process
	toEtcd, toHost link
}

func startKubelet(t *testing.T, cluster *busyCluster, client kubernetes.Interface) *kubelet {
	t.Helper()
	k := &kubelet{cluster: cluster, client: client, dir: t.TempDir(), running: map[types.UID]*container{}}
	k.capacity.Store(allPods)
	// The taint keeps daemon pods away.
	mustSend(t, cluster.config, creation("/api/v1/nodes", "{metadata: {name: "+serverNode+"}, spec: {taints: [{key: servers, effect: NoSchedule}]}}"))
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		wait.UntilWithContext(t.Context(), k.sync, 200*time.Millisecond)
	}()
	t.Cleanup(func() {
		<-stopped
		for _, c := range k.running {
			c.kill()
		}
		if t.Failed() {
			t.Logf("the logs of Pinnace's pods:\n%s", k.logs())
		}
	})
	return k
}

func (c *container) kill() {
	_ = c.process.Kill() // it may have exited
	<-c.ended
}

func (c *container) hasEnded() bool {
	select {
	case <-c.ended:
		return true
	default:
		return false
	}
}

// containers returns the running containers.
func (k *kubelet) containers() []*container {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Collect(maps.Values(k.running))
}

// crash kills a container. It restarts when the capacity is raised.
func (k *kubelet) crash(c *container) {
	k.mu.Lock()
	defer k.mu.Unlock()
	c.kill()
	maps.DeleteFunc(k.running, func(_ types.UID, other *container) bool { return other == c })
	k.capacity.Store(int32(len(k.running)))
}

// logs returns what all pods have logged.
func (k *kubelet) logs() string {
	content, _ := os.ReadFile(filepath.Join(k.dir, "log")) // the file exists once a pod has started
	return string(content)
}

// sync ignores errors, because it is called repeatedly.
func (k *kubelet) sync(ctx context.Context) {
	if service, err := k.client.CoreV1().Services(releaseNamespace).Get(ctx, "pinnace", metav1.GetOptions{}); err == nil {
		k.cluster.serviceAddress.Store(new(net.JoinHostPort(service.Spec.ClusterIP, "443")))
	}
	pods, err := k.client.CoreV1().Pods(releaseNamespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, pod := range pods.Items {
		_ = k.syncPod(ctx, &pod)
	}
}

func (k *kubelet) syncPod(ctx context.Context, pod *corev1.Pod) (err error) {
	pods := k.client.CoreV1().Pods(pod.Namespace)
	c := k.running[pod.UID]
	if c != nil && len(k.running) > int(k.capacity.Load()) {
		c.kill()
	}
	if c != nil && c.hasEnded() {
		delete(k.running, pod.UID)
		c = nil
	}
	switch {
	case pod.Spec.NodeName == "":
		binding := &corev1.Binding{Name: pod.Name, Target: corev1.ObjectReference{Kind: "Node", Name: serverNode}}
		return pods.Bind(ctx, binding, metav1.CreateOptions{})
	case pod.DeletionTimestamp != nil && c == nil:
		return pods.Delete(ctx, pod.Name, *metav1.NewDeleteOptions(0))
	case pod.DeletionTimestamp != nil:
		c.signal()
	case c == nil && len(k.running) < int(k.capacity.Load()) && !strings.HasSuffix(pod.Spec.Containers[0].Image, ":"+absentTag):
		if c, err = k.start(ctx, pod); err != nil {
			return err
		}
		k.running[pod.UID] = c
	}
	ready := corev1.ConditionFalse
	if c != nil && k.cluster.service.has(&c.replica) {
		ready = corev1.ConditionTrue
	}
	if slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == ready }) {
		return nil
	}
	if pod.Status.PodIP == "" {
		k.addresses++
		pod.Status.PodIP = fmt.Sprint("198.51.100.", k.addresses) // nothing connects to it
	}
	pod.Status.Phase = corev1.PodRunning
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready, LastTransitionTime: metav1.Now()}}
	_, err = pods.UpdateStatus(ctx, pod, metav1.UpdateOptions{})
	return err
}

// prepare writes a pod's ConfigMaps and credentials to a directory, and returns its arguments with the paths there, and with
// the addresses of its links.
func (k *kubelet) prepare(ctx context.Context, pod *corev1.Pod, c *container) ([]string, error) {
	dir := filepath.Join(k.dir, pod.Name)
	spec := pod.Spec.Containers[0]
	args := slices.Clone(spec.Args)
	for _, volume := range pod.Spec.Volumes {
		if volume.ConfigMap == nil {
			continue
		}
		configMap, err := k.client.CoreV1().ConfigMaps(pod.Namespace).Get(ctx, volume.ConfigMap.Name, metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		path := spec.VolumeMounts[slices.IndexFunc(spec.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == volume.Name })].MountPath
		if err := os.MkdirAll(dir+path, 0o700); err != nil {
			return nil, err
		}
		for name, content := range configMap.Data {
			if err := os.WriteFile(filepath.Join(dir+path, name), []byte(content), 0o600); err != nil {
				return nil, err
			}
		}
		for i := range args {
			args[i] = strings.Replace(args[i], path, dir+path, 1)
		}
	}
	if args[0] == "standalone" {
		// The directory of a StatefulSet's pod outlives it, as its volume does.
		args = slices.DeleteFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--data-dir=") })
		return append(args, "--data-dir="+filepath.Join(dir, "data")), nil
	}
	account, err := k.cluster.cluster.ServiceAccountToken(ctx, pod.Namespace, pod.Spec.ServiceAccountName)
	if err != nil {
		return nil, err
	}
	if account.Host, err = c.toHost.relay(ctx, k.cluster.apiServers.next); err != nil {
		return nil, err
	}
	servers := strings.Split(flagValue(args, "etcd-servers", ""), ",")
	for i, server := range servers {
		if servers[i], err = c.toEtcd.relay(ctx, func() string { return server }); err != nil {
			return nil, err
		}
	}
	args = slices.DeleteFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--etcd-servers=") })
	args = append(args, "--etcd-servers="+strings.Join(servers, ","))
	kubeconfig := filepath.Join(dir, "kubeconfig")
	return append(args, "--kubeconfig="+kubeconfig), kube.WriteKubeconfig(kubeconfig, account)
}

func (k *kubelet) start(ctx context.Context, pod *corev1.Pod) (*container, error) {
	c := &container{pod: pod.Name}
	args, err := k.prepare(ctx, pod, c)
	if err != nil {
		return nil, err
	}
	log, err := os.OpenFile(filepath.Join(k.dir, "log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	port, err := kube.HoldPort()
	if err != nil {
		return nil, err
	}
	command := exec.Command(k.cluster.binary, args...)
	command.Args = append(command.Args, "--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", port.Number))
	command.Stdout = log
	command.Stderr = log
	command.SysProcAttr = kube.DieWithParent()
	if err := command.Start(); err != nil {
		_ = port.Close()
		return nil, err
	}
	c.process = command.Process
	c.replica = replica{
		address: fmt.Sprint("127.0.0.1:", port.Number),
		probe:   pod.Spec.Containers[0].ReadinessProbe,
		ended:   make(chan struct{}),
	}
	var signaled atomic.Bool
	c.signal = func() {
		if !signaled.Swap(true) { // a second signal would end the shutdown
			_ = c.process.Signal(syscall.SIGTERM)
		}
	}
	go func() {
		defer close(c.ended)
		c.err = command.Wait()
		_ = port.Close()
	}()
	go k.cluster.service.watch(&c.replica)
	return c, nil
}

// awaitReadyPods waits until the Deployment has that number of ready pods, and no terminating one.
func (c *busyCluster) awaitReadyPods(t *testing.T, want int) {
	t.Helper()
	require.Eventually(t, func() error {
		deployment, err := c.kubelet.client.AppsV1().Deployments(releaseNamespace).Get(t.Context(), "pinnace", metav1.GetOptions{})
		if err != nil {
			return err
		}
		status := deployment.Status
		if int(status.ReadyReplicas) != want || (status.TerminatingReplicas != nil && *status.TerminatingReplicas > 0) {
			return fmt.Errorf("the Deployment has the status %v, want %d ready pods", &status, want)
		}
		return nil
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"
)

const (
	// helperLabel marks helper pods. It is also a readiness gate that nothing sets, so that no Service sends requests to them.
	helperLabel = "pinnace.dev/backup-helper"
	// helperLifetime ends the helper pod of a command that was killed.
	helperLifetime = 6 * time.Hour
	cleanupTimeout = 30 * time.Second
	// statusDelay is how long the kubelet may take to report that a container has exited.
	statusDelay = 5 * time.Second
)

// ExecFunc runs a command in a container of a pod. stdin may be nil.
type ExecFunc func(ctx context.Context, pod *corev1.Pod, container string, command []string, stdin io.Reader, stdout, stderr io.Writer) error

// RemoteExec returns an ExecFunc that works like "kubectl exec".
func RemoteExec(config *rest.Config, client kubernetes.Interface) ExecFunc {
	return func(ctx context.Context, pod *corev1.Pod, container string, command []string, stdin io.Reader, stdout, stderr io.Writer) error {
		options := &corev1.PodExecOptions{Container: container, Command: command, Stdin: stdin != nil, Stdout: true, Stderr: true}
		url := client.CoreV1().RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("exec").
			VersionedParams(options, scheme.ParameterCodec).URL()
		webSocket, err := remotecommand.NewWebSocketExecutor(config, http.MethodGet, url.String())
		if err != nil {
			return err
		}
		spdy, err := remotecommand.NewSPDYExecutor(config, http.MethodPost, url)
		if err != nil {
			return err
		}
		executor, err := remotecommand.NewFallbackExecutor(webSocket, spdy, func(err error) bool {
			return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
		})
		if err != nil {
			return err
		}
		return executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: stderr})
	}
}

// helperPod is a running pod in which a Helper can run.
type helperPod struct {
	in        Installation
	pod       *corev1.Pod
	container string
	program   string
	// args are the helper's flags from the template, followed by "--" and the server's command line.
	args []string
}

// startHelper starts a pod from the template of the Deployment or the CronJob. The pod keeps the template's labels, service
// account and volumes, so that the same NetworkPolicies and credentials apply.
func (in Installation) startHelper(ctx context.Context, s server, template corev1.PodTemplateSpec) (*helperPod, error) {
	pod := &corev1.Pod{Spec: *template.Spec.DeepCopy(),
		GenerateName:    in.Service.Name + "-" + HelperCommand + "-",
		Labels:          labels.Merge(template.Labels, labels.Set{helperLabel: in.Service.Name}),
		Annotations:     template.Annotations,
		OwnerReferences: []metav1.OwnerReference{{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: "Deployment", Name: s.deployment.Name, UID: s.deployment.UID}}}
	index := slices.IndexFunc(pod.Spec.Containers, runsServer)
	if index < 0 {
		return nil, errors.New("the pod template has no container with the server's flags")
	}
	c := &pod.Spec.Containers[index]
	h := &helperPod{in: in, container: c.Name, program: in.Program, args: slices.Concat(c.Command, c.Args)}
	if len(c.Command) > 0 {
		h.program = c.Command[0]
	}
	if i := slices.Index(h.args, actionSchedule); i >= 0 {
		h.args = h.args[i+1:]
	} else {
		h.args = append([]string{"--"}, h.args...)
	}
	c.Command, c.Args = []string{h.program}, []string{HelperCommand, actionWait}
	c.Ports, c.StartupProbe, c.LivenessProbe, c.ReadinessProbe, c.Lifecycle = nil, nil, nil, nil, nil
	c.TerminationMessagePolicy = corev1.TerminationMessageFallbackToLogsOnError
	pod.Spec.RestartPolicy, pod.Spec.TopologySpreadConstraints = corev1.RestartPolicyNever, nil
	pod.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: helperLabel}}
	pod.Spec.ActiveDeadlineSeconds, pod.Spec.TerminationGracePeriodSeconds = new(int64(helperLifetime.Seconds())), new(int64(1))

	var err error
	if h.pod, err = in.Client.CoreV1().Pods(in.Service.Namespace).Create(ctx, pod, metav1.CreateOptions{}); err != nil {
		return nil, fmt.Errorf("creating a temporary pod: %w", err)
	}
	if err := in.await(ctx, "the temporary pod "+h.pod.Name, h.checkRunning); err != nil {
		h.stop(ctx)
		return nil, err
	}
	return h, nil
}

func (h *helperPod) checkRunning(ctx context.Context) error {
	pod, err := h.in.Client.CoreV1().Pods(h.pod.Namespace).Get(ctx, h.pod.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return permanentError{err}
	} else if err != nil {
		return err
	}
	for _, status := range pod.Status.ContainerStatuses {
		switch state := status.State; {
		case status.Name != h.container:
		case state.Running != nil:
			return nil
		case state.Terminated != nil:
			return permanentError{fmt.Errorf("the temporary pod has exited: %s", strings.TrimSpace(state.Terminated.Message))}
		case state.Waiting != nil:
			return errors.New(strings.TrimSpace(state.Waiting.Reason + " " + state.Waiting.Message))
		}
	}
	if pod.Status.Phase == corev1.PodFailed {
		return permanentError{fmt.Errorf("the temporary pod has failed: %s", pod.Status.Message)}
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			return errors.New(condition.Message)
		}
	}
	return errors.New("it has not started")
}

// run runs an action of the Helper, and reports its progress. stdin may be nil.
func (h *helperPod) run(ctx context.Context, action, input string, stdin io.Reader, stdout io.Writer) error {
	command := slices.Concat([]string{h.program, HelperCommand, action, "--input=" + input}, h.args)
	reader, stderr := io.Pipe()
	done := make(chan error, 1)
	go func() {
		done <- h.in.Exec(ctx, h.pod, h.container, command, stdin, stdout, stderr)
		_ = stderr.Close()
	}()
	var failures []error
	for lines := bufio.NewScanner(reader); lines.Scan(); {
		if message, isError := strings.CutPrefix(lines.Text(), "error: "); isError {
			failures = append(failures, errors.New(message))
		} else {
			h.in.Progress(lines.Text())
		}
	}
	_ = reader.Close()
	err := <-done
	if err == nil {
		return nil
	}
	if len(failures) > 0 {
		return errors.Join(failures...)
	}
	// The container of an image without the helper command runs for a moment, and the pod's status shows its exit only later.
	for deadline := time.Now().Add(statusDelay); ctx.Err() == nil && time.Now().Before(deadline); time.Sleep(pollPeriod) {
		if state, exited := errors.AsType[permanentError](h.checkRunning(ctx)); exited {
			return state
		}
	}
	return fmt.Errorf("running a command in pod %s: %w", h.pod.Name, err)
}

// stop deletes the pod, even if ctx is done.
func (h *helperPod) stop(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	options := metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))}
	if err := h.in.Client.CoreV1().Pods(h.pod.Namespace).Delete(ctx, h.pod.Name, options); err != nil && !apierrors.IsNotFound(err) {
		h.in.Progress(fmt.Sprintf("warning: delete the temporary pod %s/%s yourself: %v", h.pod.Namespace, h.pod.Name, err))
	}
}

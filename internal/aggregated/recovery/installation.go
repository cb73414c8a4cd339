// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	pollPeriod   = 500 * time.Millisecond
	reportPeriod = 10 * time.Second
)

// Installation is an aggregated installation in a host cluster. All fields are required.
type Installation struct {
	Config  *rest.Config
	Client  kubernetes.Interface
	Service types.NamespacedName
	// Program is the path of the binary in the server's image. A command in the Deployment overrides it.
	Program string
	Exec    ExecFunc
	// Timeout limits each wait. 0 means no limit.
	Timeout  time.Duration
	Progress backup.Progress
}

// server is the workload of an Installation.
type server struct {
	service    *corev1.Service
	deployment *appsv1.Deployment
}

// findServer returns the Deployment whose pods the Service selects.
func (in Installation) findServer(ctx context.Context) (server, error) {
	service, err := in.Client.CoreV1().Services(in.Service.Namespace).Get(ctx, in.Service.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return server{}, fmt.Errorf("the cluster at %s has no Service %s: check --service and --context, or install the server first", in.Config.Host, in.Service)
	} else if err != nil {
		return server{}, err
	}
	list, err := in.Client.AppsV1().Deployments(in.Service.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return server{}, err
	}
	found := slices.DeleteFunc(list.Items, func(d appsv1.Deployment) bool {
		return len(service.Spec.Selector) == 0 || !labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(d.Spec.Template.Labels)) ||
			!slices.ContainsFunc(d.Spec.Template.Spec.Containers, runsServer)
	})
	if len(found) != 1 {
		return server{}, fmt.Errorf("the Service %s must select one Deployment of an aggregated server, but selects %d. "+
			`For a standalone server or embedded etcd, run the command in the pod with "kubectl exec", without --service`, in.Service, len(found))
	}
	return server{service: service, deployment: &found[0]}, nil
}

func runsServer(c corev1.Container) bool {
	return slices.Contains(slices.Concat(c.Command, c.Args), "aggregated")
}

// BackUp writes a verified archive to w.
func (in Installation) BackUp(ctx context.Context, w io.Writer) (backup.Contents, error) {
	s, err := in.findServer(ctx)
	if err != nil {
		return backup.Contents{}, err
	}
	pod, err := in.startHelper(ctx, s, s.deployment.Spec.Template)
	if err != nil {
		return backup.Contents{}, err
	}
	defer pod.stop(ctx)
	in.Progress("Copying the Secrets and objects")
	return backup.CopyVerified(ctx, w, in.Progress, func(w io.Writer) error { return pod.run(ctx, actionBackUp, "", nil, w) })
}

// ListScheduled returns a table of the scheduled backups.
func (in Installation) ListScheduled(ctx context.Context) ([]string, error) {
	pod, err := in.startScheduleHelper(ctx)
	if err != nil {
		return nil, err
	}
	defer pod.stop(ctx)
	var table bytes.Buffer
	err = pod.run(ctx, actionList, "", nil, &table)
	return strings.Split(strings.TrimSpace(table.String()), "\n"), err
}

// CopyScheduled verifies the named scheduled backup and writes it to w.
func (in Installation) CopyScheduled(ctx context.Context, name string, w io.Writer) (backup.Contents, error) {
	pod, err := in.startScheduleHelper(ctx)
	if err != nil {
		return backup.Contents{}, err
	}
	defer pod.stop(ctx)
	return backup.CopyVerified(ctx, w, in.Progress, func(w io.Writer) error { return pod.run(ctx, actionRead, name, nil, w) })
}

// startScheduleHelper starts a helper pod that has the volume of the scheduled backups.
func (in Installation) startScheduleHelper(ctx context.Context) (*helperPod, error) {
	s, err := in.findServer(ctx)
	if err != nil {
		return nil, err
	}
	name := in.Service.Name + "-backup"
	job, err := in.Client.BatchV1().CronJobs(in.Service.Namespace).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("there is no CronJob %s/%s: set the chart's backup.schedule and backup.volume", in.Service.Namespace, name)
	} else if err != nil {
		return nil, err
	}
	return in.startHelper(ctx, s, job.Spec.JobTemplate.Spec.Template)
}

// permanentError ends a wait at once.
type permanentError struct{ error }

// await repeats check until it succeeds, and periodically reports why it has not.
func (in Installation) await(ctx context.Context, what string, check func(context.Context) error) error {
	if in.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, in.Timeout, fmt.Errorf("timed out after %s (--timeout)", in.Timeout))
		defer cancel()
	}
	in.Progress("Waiting for " + what)
	var last error
	for reported := time.Now(); ; {
		err := check(ctx)
		if err == nil || errors.As(err, new(permanentError)) {
			return err
		}
		if ctx.Err() == nil || last == nil {
			last = err
		}
		if time.Since(reported) >= reportPeriod {
			reported = time.Now()
			in.Progress("  " + last.Error())
		}
		if !sleep.For(ctx, pollPeriod) {
			return fmt.Errorf("waiting for %s: %w: %w", what, context.Cause(ctx), last)
		}
	}
}

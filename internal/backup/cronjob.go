// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"fmt"
	"time"

	"github.com/robfig/cron/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	batchv1client "k8s.io/client-go/kubernetes/typed/batch/v1"
	"k8s.io/klog/v2"
)

const (
	// cronJobTimeout is well below the default timeout of a scrape.
	cronJobTimeout = 3 * time.Second
	// maxRuns covers more than a week of the most frequent schedule.
	maxRuns = 12_000
)

// ExportCronJobMetrics exports the backup metrics of a CronJob, which it reads at each scrape until ctx is done.
func ExportCronJobMetrics(ctx context.Context, cronJobs batchv1client.CronJobInterface, name string) {
	exportStatus(func() status {
		current, err := cronJobStatus(ctx, cronJobs, name)
		if err != nil {
			klog.FromContext(ctx).Error(err, "Cannot tell when the last backup succeeded", "cronJob", name)
			return status{cronJobCreated: new(int64)}
		}
		return current
	})
}

func cronJobStatus(ctx context.Context, cronJobs batchv1client.CronJobInterface, name string) (status, error) {
	ctx, cancel := context.WithTimeout(ctx, cronJobTimeout)
	defer cancel()
	cronJob, err := cronJobs.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return status{}, err
	}
	out := status{cronJobCreated: new(cronJob.CreationTimestamp.Unix())}
	if last := cronJob.Status.LastSuccessfulTime; last != nil {
		out.lastSuccess = last.Unix()
	}
	out.interval, err = longestGap(cronJob.Spec.Schedule)
	return out, err
}

// longestGap returns the longest time between two runs of a schedule. Unlike the time of the next run, it does not depend on
// kube-controller-manager's time zone, which the server does not know.
func longestGap(expression string) (longest time.Duration, _ error) {
	schedule, err := cron.ParseStandard(expression)
	if err != nil {
		return 0, err
	}
	first := schedule.Next(time.Unix(0, 0).UTC())
	if first.IsZero() {
		return 0, fmt.Errorf("the schedule %q never runs", expression)
	}
	end := first.AddDate(1, 0, 0)
	for run, runs := first, 0; run.Before(end) && runs < maxRuns; runs++ {
		next := schedule.Next(run)
		longest = max(longest, next.Sub(run))
		run = next
	}
	return longest, nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestChartSchedulesBackups(t *testing.T) {
	const (
		schedule = "--set=backup.schedule=@daily"
		volume   = "--set=backup.volume.persistentVolumeClaim.claimName=backups"
	)
	var job batchv1.CronJob
	var role rbacv1.Role
	manifests := renderChart(t, schedule, volume, "--set=backup.keep=0,daemonSetNamespaces={demo},defaultSigner=false",
		`--set-json=signersConfig.authorities=[{"name":"web"},{"name":"supplied","certificateFile":"/ca.crt","keyFile":"/ca.key"}]`)
	for _, object := range objects(t, manifests) {
		switch object.GetKind() + "/" + object.GetName() {
		case "CronJob/pinnace-backup":
			require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, &job, true))
		case "Role/pinnace-backup":
			require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &role))
		}
	}
	wantRules := []rbacv1.PolicyRule{{
		APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get"},
		ResourceNames: []string{"pinnace-projection", "pinnace-ca-web", "pinnace-ca-supplied"},
	}}
	if diff := cmp.Diff(wantRules, role.Rules); diff != "" {
		t.Fatalf("rules (-want +got):\n%s", diff)
	}
	wantArgs := slices.Concat([]string{"backup-helper", "scheduled-backup", "--backup-dir=/backups", "--keep=0", "--"}, containerOf(t, manifests, "pinnace").Args)
	if diff := cmp.Diff(wantArgs, job.Spec.JobTemplate.Spec.Template.Spec.Containers[0].Args); diff != "" {
		t.Errorf("arguments (-want +got):\n%s", diff)
	}

	for want, args := range map[string][]string{
		"requires a backup.volume": {schedule},
		"outlives its pod":         {schedule, "--set=backup.volume.emptyDir.medium=Memory"},
		"--backup-dir":             {schedule, volume, "--set=mode=standalone"},
	} {
		if _, err := helmTemplate(t, args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", args, err, want)
		}
	}
}

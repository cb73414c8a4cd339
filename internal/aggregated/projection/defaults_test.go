// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

// allocateStructs creates the structs that are at most depth pointers or slices below v, and sets no other values.
func allocateStructs(v reflect.Value, depth int) {
	switch {
	case !v.CanSet() || depth == 0:
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			allocateStructs(field, depth)
		}
	case v.Kind() == reflect.Pointer && v.Type().Elem().Kind() == reflect.Struct:
		v.Set(reflect.New(v.Type().Elem()))
		allocateStructs(v.Elem(), depth-1)
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		allocateStructs(v.Index(0), depth-1)
	}
}

// collectValues adds the values that are set below v to found, by type and field name.
func collectValues(found map[string]string, name string, v reflect.Value) {
	switch {
	case !v.CanSet() || v.IsZero():
	case v.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			collectValues(found, v.Type().Name()+"."+field.Name, value)
		}
	case v.Kind() == reflect.Pointer && v.Elem().Kind() == reflect.Struct:
		found[name] = "{}"
		collectValues(found, name, v.Elem())
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		found[name] = "[]"
		for i := range v.Len() {
			collectValues(found, name, v.Index(i))
		}
	default:
		found[name] = fmt.Sprint(reflect.Indirect(v))
	}
}

// Defaults apply to a stored DaemonSet when it is read, and the signature covers the result. Unlike
// TestStoredRecordStaysValid, this test reaches every struct of the spec.
func TestNoNewDefaultChangesStoredSpecs(t *testing.T) {
	t.Parallel()
	got := map[string]string{}
	// Each struct is first absent and then empty, because a default can create it or fill it.
	const maxDepth = 10
	for depth := range maxDepth {
		source := &appsv1.DaemonSet{}
		spec := reflect.ValueOf(&source.Spec).Elem()
		allocateStructs(spec, depth)
		before := map[string]string{}
		collectValues(before, "", spec)

		apps.SetObjectDefaults_DaemonSet(source)
		after := map[string]string{}
		collectValues(after, "", spec)
		for name, value := range after {
			if _, wasSet := before[name]; !wasSet {
				got[name] = value
			}
		}
	}

	want := map[string]string{
		"AzureDiskVolumeSource.CachingMode":                 "ReadWrite",
		"AzureDiskVolumeSource.FSType":                      "ext4",
		"AzureDiskVolumeSource.Kind":                        "Shared",
		"AzureDiskVolumeSource.ReadOnly":                    "false",
		"ConfigMapVolumeSource.DefaultMode":                 "420",
		"Container.ImagePullPolicy":                         "IfNotPresent",
		"Container.TerminationMessagePath":                  "/dev/termination-log",
		"Container.TerminationMessagePolicy":                "File",
		"ContainerPort.Protocol":                            "TCP",
		"DaemonSetSpec.RevisionHistoryLimit":                "10",
		"DaemonSetUpdateStrategy.RollingUpdate":             "{}",
		"DaemonSetUpdateStrategy.Type":                      "RollingUpdate",
		"DownwardAPIVolumeSource.DefaultMode":               "420",
		"EphemeralContainerCommon.ImagePullPolicy":          "IfNotPresent",
		"EphemeralContainerCommon.TerminationMessagePath":   "/dev/termination-log",
		"EphemeralContainerCommon.TerminationMessagePolicy": "File",
		"FileKeySelector.Optional":                          "false",
		"GRPCAction.Service":                                "",
		"HTTPGetAction.Path":                                "/",
		"HTTPGetAction.Scheme":                              "HTTP",
		"HostPathVolumeSource.Type":                         "",
		"ISCSIVolumeSource.ISCSIInterface":                  "default",
		"ImageVolumeSource.PullPolicy":                      "IfNotPresent",
		"IntOrString.IntVal":                                "1",
		"ObjectFieldSelector.APIVersion":                    "v1",
		"PersistentVolumeClaimSpec.VolumeMode":              "Filesystem",
		"PodSpec.DNSPolicy":                                 "ClusterFirst",
		"PodSpec.RestartPolicy":                             "Always",
		"PodSpec.SchedulerName":                             "default-scheduler",
		"PodSpec.SecurityContext":                           "{}",
		"PodSpec.TerminationGracePeriodSeconds":             "30",
		"Probe.FailureThreshold":                            "3",
		"Probe.PeriodSeconds":                               "10",
		"Probe.SuccessThreshold":                            "1",
		"Probe.TimeoutSeconds":                              "1",
		"ProjectedVolumeSource.DefaultMode":                 "420",
		"RBDVolumeSource.Keyring":                           "/etc/ceph/keyring",
		"RBDVolumeSource.RBDPool":                           "rbd",
		"RBDVolumeSource.RadosUser":                         "admin",
		"RollingUpdateDaemonSet.MaxSurge":                   "{}",
		"RollingUpdateDaemonSet.MaxUnavailable":             "{}",
		"ScaleIOVolumeSource.FSType":                        "xfs",
		"ScaleIOVolumeSource.StorageMode":                   "ThinProvisioned",
		"SecretVolumeSource.DefaultMode":                    "420",
		"ServiceAccountTokenProjection.ExpirationSeconds":   "3600",
		"VolumeSource.EmptyDir":                             "{}",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("a new default invalidates the signatures of stored DaemonSets, unless its struct is also new. "+
			"Keep it out of signingKey.revision before you list it here (-known +got):\n%s", diff)
	}
}

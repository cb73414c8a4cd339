// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// backupHelperLabel marks the temporary pods of backups and restores. They have the server's labels, but not its flags.
const backupHelperLabel = "pinnace.dev/backup-helper"

// defaultSecurePort is the default of --secure-port.
const defaultSecurePort = 7443

// serverPod is a pod of the server. The zero value has no flags and no volumes.
type serverPod struct{ corev1.Pod }

// newestPod returns the pod with the latest configuration, or the zero value if there is none. It ignores errors, because the
// readiness and permissions checks report them.
func (insp *inspection) newestPod(ctx context.Context) serverPod {
	pods, _ := insp.pods(ctx)
	return newestOf(pods)
}

func newestOf(pods []corev1.Pod) serverPod {
	// After a rollback, the newest pod is the one that is terminating.
	if active := activePods(pods); len(active) > 0 {
		pods = active
	}
	if len(pods) == 0 {
		return serverPod{}
	}
	return serverPod{slices.MaxFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })}
}

// activePods returns the pods that are neither terminating nor finished.
func activePods(pods []corev1.Pod) []corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool {
		return pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
	})
}

// flagValues returns the value of each occurrence of a flag. It expands references to variables whose values are in the pod spec.
func (p serverPod) flagValues(flag string) (values []string) {
	for _, c := range p.Spec.Containers {
		var references []string
		for _, variable := range c.Env {
			if variable.ValueFrom == nil {
				references = append(references, "$("+variable.Name+")", variable.Value)
			}
		}
		expand := strings.NewReplacer(references...).Replace
		args := slices.Concat(c.Command, c.Args)
		for i, arg := range args {
			if value, found := strings.CutPrefix(arg, flag+"="); found {
				values = append(values, expand(value))
			} else if i > 0 && args[i-1] == flag {
				values = append(values, expand(arg))
			}
		}
	}
	return values
}

// flag returns the value of a flag, or "" if it is not set.
func (p serverPod) flag(flag string) string {
	values := p.flagValues(flag)
	if len(values) == 0 {
		return ""
	}
	return values[len(values)-1]
}

// listFlag returns the elements of a flag that takes a comma-separated list, and can be repeated.
func (p serverPod) listFlag(flag string) []string {
	return strings.FieldsFunc(strings.Join(p.flagValues(flag), ","), func(r rune) bool { return r == ',' })
}

// securePort returns the port on which the pod serves HTTPS.
func (p serverPod) securePort() int {
	if port, err := strconv.Atoi(p.flag("--secure-port")); err == nil {
		return port
	}
	return defaultSecurePort
}

// volumeOf returns the volume that is mounted as the directory of a file, or the zero value.
func (p serverPod) volumeOf(file string) corev1.Volume {
	for _, c := range p.Spec.Containers {
		for _, mount := range c.VolumeMounts {
			i := slices.IndexFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })
			if i >= 0 && path.Clean(mount.MountPath) == path.Dir(file) {
				return p.Spec.Volumes[i]
			}
		}
	}
	return corev1.Volume{}
}

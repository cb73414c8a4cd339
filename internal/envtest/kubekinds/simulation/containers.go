// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/kubernetes/pkg/fieldpath"
	"k8s.io/kubernetes/pkg/securitycontext"
	"k8s.io/kubernetes/pkg/util/parsers"
	volumevalidation "k8s.io/kubernetes/pkg/volume/validation"
	"k8s.io/kubernetes/third_party/forked/golang/expansion"
	"k8s.io/utils/ptr"
)

// These checks need only the pod. Their messages are the kubelet's.

const (
	clusterDomain = "cluster.local"
	// maxFQDNLength is the kernel's limit for a host name.
	maxFQDNLength = 64
	// unknownValue stands for a variable whose value comes from another object or from the node.
	unknownValue = "value"
)

func containersOf(pod *corev1.Pod) []corev1.Container {
	return slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
}

func checkImages(pod *corev1.Pod) *obstacle {
	for _, container := range containersOf(pod) {
		if found := checkImage(container.Image); found != nil {
			return found
		}
	}
	return nil
}

func checkImage(name string) *obstacle {
	if _, _, _, err := parsers.ParseImageName(name); err != nil {
		return &obstacle{reason: invalidImage, message: err.Error(), event: "Failed"}
	}
	return nil
}

func checkHostname(pod *corev1.Pod) *obstacle {
	if !ptr.Deref(pod.Spec.SetHostnameAsFQDN, false) || pod.Spec.Subdomain == "" || pod.Spec.HostNetwork {
		return nil
	}
	fqdn := strings.Join([]string{cmp.Or(pod.Spec.Hostname, pod.Name), pod.Spec.Subdomain, pod.Namespace, "svc", clusterDomain}, ".")
	if len(fqdn) <= maxFQDNLength {
		return nil
	}
	return &obstacle{reason: creating, event: "FailedCreatePodSandBox", message: fmt.Sprintf(
		"failed to construct FQDN from pod hostname and cluster domain, FQDN %s is too long (%d characters is the max, %d characters requested)",
		fqdn, maxFQDNLength, len(fqdn))}
}

func checkContainers(pod *corev1.Pod) *obstacle {
	for _, container := range containersOf(pod) {
		if err := cmp.Or(checkVariables(pod, &container), checkMounts(pod, &container), checkUser(pod, &container)); err != nil {
			found := configError(err.Error())
			found.container = container.Name
			return found
		}
	}
	return nil
}

// checkUser assumes that the image's own user is not root.
func checkUser(pod *corev1.Pod, container *corev1.Container) error {
	effective := securitycontext.DetermineEffectiveSecurityContext(pod, container)
	if effective != nil && ptr.Deref(effective.RunAsNonRoot, false) && ptr.Deref(effective.RunAsUser, 1) == 0 {
		return fmt.Errorf("container's runAsUser breaks non-root policy (pod: %q, container: %s)",
			fmt.Sprintf("%s_%s(%s)", pod.Name, pod.Namespace, pod.UID), container.Name)
	}
	return nil
}

func checkVariables(pod *corev1.Pod, container *corev1.Container) error {
	for _, variable := range container.Env {
		if err := checkResourceField(pod, ptr.Deref(variable.ValueFrom, corev1.EnvVarSource{}).ResourceFieldRef); err != nil {
			return err
		}
	}
	return nil
}

// checkResourceField checks the container whose resources the downward API exposes. The field may be nil.
func checkResourceField(pod *corev1.Pod, field *corev1.ResourceFieldSelector) error {
	if field == nil || field.ContainerName == "" ||
		slices.ContainsFunc(containersOf(pod), func(c corev1.Container) bool { return c.Name == field.ContainerName }) {
		return nil
	}
	return fmt.Errorf("container %s not found", field.ContainerName)
}

func checkMounts(pod *corev1.Pod, container *corev1.Container) error {
	for _, device := range container.VolumeDevices {
		if !path.IsAbs(device.DevicePath) {
			return fmt.Errorf("error DevicePath `%s` must be an absolute path", device.DevicePath)
		}
	}
	for _, mount := range container.VolumeMounts {
		if mount.SubPathExpr == "" {
			continue
		}
		subPath, err := expandSubPath(pod, container, mount.SubPathExpr)
		if err != nil {
			return err
		}
		if path.IsAbs(subPath) {
			return fmt.Errorf("error SubPath `%s` must not be an absolute path", subPath)
		}
		if err := volumevalidation.ValidatePathNoBacksteps(subPath); err != nil {
			return fmt.Errorf("unable to provision SubPath `%s`: %w", subPath, err)
		}
	}
	return nil
}

func expandSubPath(pod *corev1.Pod, container *corev1.Container, expression string) (string, error) {
	variables := environmentOf(pod, container)
	missing := sets.New[string]()
	expanded := expansion.Expand(expression, func(name string) string {
		value, defined := variables[name]
		fromService := strings.HasSuffix(name, "_SERVICE_HOST") || strings.Contains(name, "_PORT")
		if !defined && (fromService || len(container.EnvFrom) > 0) {
			return unknownValue
		}
		if value == "" {
			missing.Insert(name)
		}
		return value
	})
	if len(missing) > 0 {
		return "", fmt.Errorf("missing value for %s", strings.Join(sets.List(missing), ", "))
	}
	return expanded, nil
}

func environmentOf(pod *corev1.Pod, container *corev1.Container) map[string]string {
	variables := map[string]string{}
	for _, variable := range container.Env {
		value := expansion.Expand(variable.Value, expansion.MappingFuncFor(variables))
		if source := variable.ValueFrom; source != nil {
			value = unknownValue
			if source.FieldRef != nil {
				if metadata, err := fieldpath.ExtractFieldPathAsString(pod, source.FieldRef.FieldPath); err == nil {
					value = metadata
				}
			}
		}
		variables[variable.Name] = value
	}
	return variables
}

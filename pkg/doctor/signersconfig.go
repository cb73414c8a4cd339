// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/pkg/apis/signers"
	pkisigning "github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// signersConfig validates the ConfigMap that the pods mount as --signers-config. Running replicas keep their previous
// configuration if it is invalid, so no other check notices that until a pod restarts.
func signersConfig(ctx context.Context, insp *inspection) ([]Finding, error) {
	// Ignore the error, because earlier checks have already reported it.
	pods, _ := insp.pods(ctx)
	if len(pods) == 0 {
		return nil, nil
	}
	name, key := signersConfigMap(slices.MaxFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) }).Spec)
	if name == "" {
		return nil, nil
	}
	configMap, err := insp.Kube.CoreV1().ConfigMaps(insp.Service.Namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	content := configMap.BinaryData[key]
	if content == nil {
		content = []byte(configMap.Data[key])
	}
	config, err := signers.Read(content)
	if err == nil {
		err = pkisigning.Validate(config).ToAggregate()
	}
	if err != nil {
		return []Finding{{
			Status:  Problem,
			Message: fmt.Sprintf("the signer configuration in ConfigMap %s is invalid, so replicas keep their previous one and new pods cannot start: %q", name, err),
			Remedy:  "correct it before a pod restarts; if the server is newer than this command, check again with the server's version",
		}}, nil
	}
	return []Finding{{Status: OK, Message: "the signer configuration in ConfigMap " + name + " is valid"}}, nil
}

// signersConfigMap returns the ConfigMap and key of --signers-config, or "" unless the file's directory is a whole ConfigMap.
func signersConfigMap(pod corev1.PodSpec) (name, key string) {
	for _, c := range pod.Containers {
		var file string
		args := slices.Concat(c.Command, c.Args)
		for i, arg := range args {
			if value, found := strings.CutPrefix(arg, "--signers-config="); found {
				file = value
			} else if i > 0 && args[i-1] == "--signers-config" {
				file = arg
			}
		}
		for _, mount := range c.VolumeMounts {
			for _, volume := range pod.Volumes {
				if source := volume.ConfigMap; source != nil && len(source.Items) == 0 && volume.Name == mount.Name && path.Clean(mount.MountPath) == path.Dir(file) {
					return source.Name, path.Base(file)
				}
			}
		}
	}
	return "", ""
}

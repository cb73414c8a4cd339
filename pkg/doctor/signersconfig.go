// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/pkg/apis/signers"
)

// errUnknownSigners means that the cluster's API does not show Pinnace's signer configuration.
var errUnknownSigners = errors.New("--signers-config is not in a ConfigMap")

// configuredSigners returns the CSR signers in the ConfigMap that Pinnace's pods mount as --signers-config.
func (insp *inspection) configuredSigners(ctx context.Context) ([]signers.Signer, error) {
	pods, err := insp.pods(ctx)
	if errors.Is(err, errOutOfCluster) {
		return nil, errUnknownSigners
	}
	if apierrors.IsNotFound(err) {
		return nil, nil // the availability check reports the missing Service
	}
	if err != nil || len(pods) == 0 {
		return nil, err
	}
	// During a rollout, the newest pod has the intended configuration.
	pod := slices.MaxFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, container := range pod.Spec.Containers {
		file := flagValue(container, "--signers-config")
		if file == "" {
			continue
		}
		name, key := mountedConfigMap(&pod, container, path.Clean(file))
		if name == "" {
			return nil, errUnknownSigners
		}
		configMap, err := insp.Kube.CoreV1().ConfigMaps(pod.Namespace).Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		// Ignore unknown fields, because the server may be newer than this program.
		var config signers.Configuration
		if err := yaml.Unmarshal([]byte(configMap.Data[key]), &config); err != nil {
			return nil, fmt.Errorf("ConfigMap %s/%s is not a valid signer configuration: %q", pod.Namespace, name, err.Error())
		}
		return config.Signers, nil
	}
	return nil, nil
}

// flagValue returns the last value of a container's flag, or "".
func flagValue(container corev1.Container, name string) (value string) {
	args := slices.Concat(container.Command, container.Args)
	for i, argument := range args {
		if rest, found := strings.CutPrefix(argument, name+"="); found {
			value = rest
		} else if argument == name && i+1 < len(args) {
			value = args[i+1]
		}
	}
	return value
}

// mountedConfigMap returns the ConfigMap and the key that provide a container's file. The name is empty if there is none.
func mountedConfigMap(pod *corev1.Pod, container corev1.Container, file string) (name, key string) {
	for _, mount := range container.VolumeMounts {
		rest, inside := strings.CutPrefix(file+"/", path.Clean(mount.MountPath)+"/")
		i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name && v.ConfigMap != nil })
		if !inside || i < 0 {
			continue
		}
		source, key := pod.Spec.Volumes[i].ConfigMap, path.Join(mount.SubPath, rest)
		if j := slices.IndexFunc(source.Items, func(item corev1.KeyToPath) bool { return item.Path == key }); j >= 0 {
			return source.Name, source.Items[j].Key
		}
		if !strings.Contains(key, "/") {
			return source.Name, key
		}
	}
	return "", ""
}

// findSigner returns the entry for a spec.signerName as the server does: the exact match, or else the domain's wildcard.
func findSigner(configured []signers.Signer, signerName string) (signers.Signer, bool) {
	domain, _, _ := strings.Cut(signerName, "/")
	for _, name := range []string{signerName, domain + "/*"} {
		if i := slices.IndexFunc(configured, func(s signers.Signer) bool { return s.SignerName == name }); i >= 0 {
			return configured[i], true
		}
	}
	return signers.Signer{}, false
}

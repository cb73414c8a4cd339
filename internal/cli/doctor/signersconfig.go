// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"path"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkisigning "github.com/pinnace-io/pinnace/internal/pki/signing"
)

// signersConfig validates the ConfigMap that the pods mount as --signers-config. Running replicas keep their previous
// configuration if it is invalid, so no other check notices that until a pod restarts.
func signersConfig(ctx context.Context, insp *inspection) ([]Finding, error) {
	name, content, err := insp.signersFile(ctx, insp.newestPod(ctx))
	if err != nil || name == "" {
		return nil, err
	}
	config, err := signers.Read(content)
	if err == nil {
		err = pkisigning.Validate(config).ToAggregate()
	}
	if err != nil {
		return []Finding{{
			Status:  Problem,
			Message: fmt.Sprintf("the signer configuration in ConfigMap %s is invalid, so replicas pause its changed signers and new pods cannot start: %q", name, err),
			Remedy:  "correct it before a pod restarts; if the server is newer than this command, check again with the server's version",
		}}, nil
	}
	return []Finding{{Status: OK, Message: "the signer configuration in ConfigMap " + name + " is valid"}}, nil
}

// signersFile returns the content of --signers-config, and its ConfigMap. That is "" unless the file's directory is a whole ConfigMap.
func (insp *inspection) signersFile(ctx context.Context, pod serverPod) (configMapName string, content []byte, _ error) {
	file := pod.flag("--signers-config")
	source := pod.volumeOf(file).ConfigMap
	if source == nil || len(source.Items) > 0 {
		return "", nil, nil
	}
	configMap, err := insp.Kube.CoreV1().ConfigMaps(insp.Service.Namespace).Get(ctx, source.Name, metav1.GetOptions{})
	if err != nil {
		return "", nil, err
	}
	if content, found := configMap.BinaryData[path.Base(file)]; found {
		return source.Name, content, nil
	}
	return source.Name, []byte(configMap.Data[path.Base(file)]), nil
}

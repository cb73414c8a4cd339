// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"context"
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// ChartSuffix is the chart's --api-group-suffix.
const ChartSuffix = "pinnace.dev"

// hack/update-codegen.sh copies these files from artifacts/components.
//
//go:embed manifests
var manifests embed.FS

// writeChartSigners writes the chart's default signers to a file in dir. They are those of standalone mode, without Kubernetes' own,
// and the pod signer if the host serves its APIs.
func (h *Host) writeChartSigners(ctx context.Context, dir string) (string, error) {
	config := signers.Standalone()
	config.Signers = slices.DeleteFunc(config.Signers, func(s signers.Signer) bool { return signers.IsKubernetes(s.SignerName) })
	supported, err := h.servesPodCertificates(ctx)
	if err != nil {
		return "", err
	}
	if supported {
		pods := signers.DefaultPodSigner()
		config.PodSigners = []signers.PodSigner{pods}
		config.Authorities = append(config.Authorities, signers.Authority{Name: pods.Authority})
	}
	content, err := yaml.Marshal(config)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	path := filepath.Join(dir, "signers.yaml")
	return path, os.WriteFile(path, content, 0o600)
}

func (h *Host) servesPodCertificates(ctx context.Context) (bool, error) {
	served, err := discovery.ToServerResourcesInterfaceWithContext(h.discovery).ServerResourcesForGroupVersionWithContext(ctx, "certificates.k8s.io/v1")
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("discovering the host's certificates.k8s.io/v1: %w", err)
	}
	missing := sets.New("podcertificaterequests", "clustertrustbundles")
	for _, resource := range served.APIResources {
		missing.Delete(resource.Name)
	}
	return missing.Len() == 0, nil
}

// installChartObjects creates the chart's roles for users. For projection, it adds the namespaces and the policy for copies.
func (h *Host) installChartObjects(ctx context.Context, projected []string) error {
	files := []string{"certificate-roles.yaml", "users.yaml"}
	if len(projected) > 0 {
		files = append(files, "policy.yaml")
	}
	selection := "operator: In\n        values: [\"" + strings.Join(projected, `", "`) + `"]`
	for _, namespace := range projected {
		if namespace == projection.AllNamespaces {
			selection = "operator: Exists"
		} else if err := h.createNamespace(ctx, namespace); err != nil {
			return err
		}
	}
	settings := strings.NewReplacer(
		"."+ChartSuffix+"]", "."+h.options.GroupSuffix+"]",
		"operator: In\n        values: [demo]", selection,
	)
	for _, file := range files {
		content, err := manifests.ReadFile("manifests/" + file)
		if err != nil {
			return err
		}
		for document := range strings.SplitSeq(settings.Replace(string(content)), "\n---\n") {
			if err := h.apply(ctx, document); err != nil {
				return fmt.Errorf("applying the chart's %s: %w", file, err)
			}
		}
	}
	return nil
}

// apply takes the YAML of a cluster-scoped object.
func (h *Host) apply(ctx context.Context, document string) error {
	var object unstructured.Unstructured
	if err := yaml.Unmarshal([]byte(document), &object); err != nil {
		return err
	}
	resource, _ := meta.UnsafeGuessKindToResource(object.GroupVersionKind())
	_, err := h.untyped.Resource(resource).Apply(ctx, object.GetName(), &object, metav1.ApplyOptions{FieldManager: "envtest", Force: true})
	return err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"crypto/x509/pkix"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/sleep"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
)

const (
	renamedCSRsPath = "/apis/" + renamedCertificates + "/v1/certificatesigningrequests"
	approvalPatch   = `{"status": {"conditions": [{"type": "Approved", "status": "True", "reason": "Test"}]}}`
)

// podlessDaemonSet returns the JSON of a DaemonSet that selects no node, so that it gives the simulated nodes no work.
func podlessDaemonSet(name string) []byte {
	return fmt.Appendf(nil, `{"metadata": {"name": %q}, "spec": {"selector": {"matchLabels": {"app": %[1]q}}, "template": {
		"metadata": {"labels": {"app": %[1]q}}, "spec": {"nodeSelector": {"pool": "none"}, "containers": [{"name": "c", "image": "i"}]}}}}`, name)
}

// clientCSRs returns a function that returns the JSON of a CSR for the chart's default client signer.
func clientCSRs(t *testing.T) func(name string) []byte {
	request := base64.StdEncoding.EncodeToString(gen.RequestFor(t, pkix.Name{CommonName: "client"}))
	return func(name string) []byte {
		return fmt.Appendf(nil, `{"metadata": {"name": %q},
			"spec": {"signerName": "pinnace.dev/client", "usages": ["digital signature", "client auth"], "request": %q}}`, name, request)
	}
}

func createObject(ctx context.Context, client rest.Interface, collection string, object []byte) rest.Result {
	return client.Post().AbsPath(collection).SetHeader("Content-Type", jsonType).Body(object).Do(ctx)
}

// writeAndList has the object's name in both requests, so that no cached access review applies.
func writeAndList(client rest.Interface, collection string) operation {
	return func(ctx context.Context, name string) (bool, error) {
		body := []byte(`{"apiVersion": "apps.pinnace.dev/v1", "kind": "ControllerRevision", "metadata": {"name": "` + name + `"}, "revision": 1, "data": {"a": "b"}}`)
		err := client.Patch(types.ApplyPatchType).AbsPath(collection, name).Param("fieldManager", "test").Body(body).MaxRetries(0).Do(ctx).Error()
		if err != nil {
			return false, err
		}
		return true, client.Get().AbsPath(collection).Param("fieldSelector", "metadata.name="+name).MaxRetries(0).Do(ctx).Error()
	}
}

// signCSR ends when the CSR has its certificate.
func signCSR(t *testing.T, client rest.Interface) operation {
	csr := clientCSRs(t)
	return func(ctx context.Context, name string) (bool, error) {
		if err := createObject(ctx, client, renamedCSRsPath, csr(name)).Error(); err != nil {
			return false, err
		}
		if err := client.Patch(types.MergePatchType).AbsPath(renamedCSRsPath, name, "approval").Body([]byte(approvalPatch)).Do(ctx).Error(); err != nil {
			return true, err
		}
		return true, pollFor(ctx, client, renamedCSRsPath+"/"+name, `"certificate":"`)
	}
}

// projectDaemonSet ends when the source reports that it has a copy.
func projectDaemonSet(client rest.Interface, collection string) operation {
	return func(ctx context.Context, name string) (bool, error) {
		if err := createObject(ctx, client, collection, podlessDaemonSet(name)).Error(); err != nil {
			return false, err
		}
		return true, pollFor(ctx, client, collection+"/"+name, `"type":"Projected","status":"True"`)
	}
}

// pollFor backs off. At a fixed rate, the polls of hundreds of waiting operations would keep a busy machine from catching up.
func pollFor(ctx context.Context, client rest.Interface, path, text string) error {
	began := time.Now()
	for sleep.For(ctx, max(200*time.Millisecond, time.Since(began)/2)) {
		object, err := client.Get().AbsPath(path).DoRaw(ctx)
		if err != nil || strings.Contains(string(object), text) {
			return err
		}
	}
	return ctx.Err()
}

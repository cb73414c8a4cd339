// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// kubernetesStack runs kube-apiserver, etcd and kube-controller-manager. Only the controllers that Pinnace also has are enabled.
func kubernetesStack(assets string) contender {
	return contender{"Kubernetes", func(ctx context.Context, dir string) (*server, error) {
		cluster := &kube.Cluster{Assets: assets, Dir: dir, Durable: true}
		if err := cluster.Start(ctx); err != nil {
			return nil, err
		}
		err := cluster.StartControllerManager(ctx, "--kube-api-qps=1000000", "--kube-api-burst=1000000",
			"--controllers=csrapproving,csrsigning,csrcleaner,garbagecollector,namespace,clusterrole-aggregation")
		if err != nil {
			return nil, errors.Join(err, cluster.Stop(context.WithoutCancel(ctx)))
		}
		return withIssuer(ctx, &server{processes: cluster.Processes(), user: cluster.User, etcd: cluster.EtcdEndpoint(), close: cluster.Stop}, viaCSR)
	}}
}

// nodeSigners is a signers configuration with the same approval rule as kube-controller-manager: a new node's client CSR is
// approved after a SubjectAccessReview.
const nodeSigners = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
signers:
- signerName: kubernetes.io/kube-apiserver-client-kubelet
  authority: pinnace
  approval:
  - {name: nodes, subresource: nodeclient}
`

// issuingPinnace runs all controllers, whichever path its clients use.
func issuingPinnace(name, program string, path issuancePath) contender {
	return contender{name, func(ctx context.Context, dir string) (*server, error) {
		signers := filepath.Join(dir, "signers.yaml")
		if err := os.WriteFile(signers, []byte(nodeSigners), 0o600); err != nil {
			return nil, err
		}
		s, err := startPinnace(ctx, program, dir, "--controllers=*", "--signers-config="+signers)
		if err != nil {
			return nil, err
		}
		return withIssuer(ctx, s, path)
	}}
}

// withIssuer configures the server's benchmark client to obtain certificates by the given path. It closes the server on error.
func withIssuer(ctx context.Context, s *server, path issuancePath) (*server, error) {
	config, err := s.user(userName)
	if err != nil {
		return nil, errors.Join(err, s.close(context.WithoutCancel(ctx)))
	}
	csrs := newCSRIssuer(config, certificatesv1.GroupName)
	s.issuer = csrs
	if path == directly {
		s.issuer = directIssuer{csrs}
	}
	return s, nil
}

// csrIssuer obtains a certificate by creating a CSR and watching that CSR. Like the kubelet, it uses protobuf.
type csrIssuer struct {
	config  *rest.Config
	codec   *protobuf.Serializer
	version schema.GroupVersion
}

func newCSRIssuer(config *rest.Config, group string) csrIssuer {
	kinds, version := runtime.NewScheme(), schema.GroupVersion{Group: group, Version: "v1"}
	kinds.AddKnownTypes(version, &certificatesv1.CertificateSigningRequest{})
	return csrIssuer{config, protobuf.NewSerializer(kinds, kinds), version}
}

func (i csrIssuer) path() string {
	return "/apis/" + i.version.String() + "/certificatesigningrequests"
}

func (i csrIssuer) connect(ctx context.Context) (*client, error) {
	c, err := newClient(i.config)
	if err != nil {
		return nil, err
	}
	return c, c.do(ctx, request{method: http.MethodGet, path: "/version"})
}

func (i csrIssuer) encode(a nodeRequest) (request, error) {
	body, err := runtime.Encode(i.codec, &certificatesv1.CertificateSigningRequest{
		APIVersion: i.version.String(), Kind: "CertificateSigningRequest",
		Name: a.name,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: certificatesv1.KubeAPIServerClientKubeletSignerName,
			Usages:     []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth},
			Request:    a.request,
		},
	})
	return request{method: http.MethodPost, path: i.path(), contentType: protobufType, accept: protobufType, body: body}, err
}

func (i csrIssuer) obtain(ctx context.Context, c *client, create request) ([]byte, error) {
	body, err := readWithRetry(ctx, c, create)
	if err != nil {
		return nil, err
	}
	var csr certificatesv1.CertificateSigningRequest
	if err := runtime.DecodeInto(i.codec, body, &csr); err != nil {
		return nil, err
	}
	// A server may end a watch at any time, so reopen the watch from the last event's resourceVersion.
	for len(csr.Status.Certificate) == 0 {
		events, err := openWithRetry(ctx, c, request{method: http.MethodGet, accept: protobufType,
			path: create.path + "?watch=true&fieldSelector=metadata.name%3D" + csr.Name + "&resourceVersion=" + csr.ResourceVersion})
		if err != nil {
			return nil, err
		}
		if err := errors.Join(i.follow(events, &csr), events.Close()); err != nil {
			return nil, err
		}
	}
	return csr.Status.Certificate, nil
}

// follow updates csr from watch events until the CSR has a certificate or the watch ends. The approval must arrive in a separate
// event before the certificate.
func (i csrIssuer) follow(events io.ReadCloser, csr *certificatesv1.CertificateSigningRequest) error {
	frames, buffer := protobuf.LengthDelimitedFramer.NewFrameReader(events), make([]byte, 8<<10)
	for len(csr.Status.Certificate) == 0 {
		n, err := frames.Read(buffer)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		var event metav1.WatchEvent
		if err := event.Unmarshal(buffer[:n]); err != nil {
			return err
		}
		if event.Type != string(watch.Modified) {
			return fmt.Errorf("unexpected watch event %s: %q", event.Type, event.Object.Raw)
		}
		wasApproved := hasCondition(csr, certificatesv1.CertificateApproved)
		*csr = certificatesv1.CertificateSigningRequest{}
		if err := runtime.DecodeInto(i.codec, event.Object.Raw, csr); err != nil {
			return err
		}
		switch {
		case hasCondition(csr, certificatesv1.CertificateFailed), hasCondition(csr, certificatesv1.CertificateDenied):
			return fmt.Errorf("the CSR was refused: %v", csr.Status.Conditions)
		case len(csr.Status.Certificate) > 0 && !wasApproved:
			return errors.New("the certificate arrived before the approval")
		}
	}
	return nil
}

func hasCondition(csr *certificatesv1.CertificateSigningRequest, kind certificatesv1.RequestConditionType) bool {
	return slices.ContainsFunc(csr.Status.Conditions, func(c certificatesv1.CertificateSigningRequestCondition) bool { return c.Type == kind })
}

// openWithRetry sends a request. After each 429 response it waits one second and retries, until ctx is done.
func openWithRetry(ctx context.Context, c *client, r request) (io.ReadCloser, error) {
	for {
		body, err := c.open(ctx, r)
		if !errors.Is(err, errThrottled) {
			return body, err
		}
		select {
		case <-ctx.Done():
			return nil, errors.Join(context.Cause(ctx), err)
		case <-time.After(time.Second):
		}
	}
}

// readWithRetry is like openWithRetry, but returns the whole body.
func readWithRetry(ctx context.Context, c *client, r request) ([]byte, error) {
	response, err := openWithRetry(ctx, c, r)
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(response)
	return body, errors.Join(err, response.Close())
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// hack/build-bench-server.sh writes these files from testdata/webapps.
const (
	webAppServer  = "bin/webapps/server"
	webAppSchemas = "bin/webapps/pkg/apis/existing/zz_generated.schemas.go"
)

// The server has the kind in both groups. Their names have the same length, so the requests have the same size.
const (
	existingGroup = "existing.bench.example"
	ordinaryGroup = "ordinary.bench.example"
)

// readManifest returns the CustomResourceDefinition that registry-gen compiled into the server, so that both sides have one schema.
func readManifest(path string) ([]byte, error) {
	source, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w; run hack/build-bench-server.sh", err)
	}
	_, literal, begins := strings.Cut(string(source), "Manifest: `")
	manifest, _, ends := strings.Cut(literal, "`,\n")
	if !begins || !ends {
		return nil, fmt.Errorf("%s has no Manifest in a raw string literal", path)
	}
	return []byte(manifest), nil
}

// serving returns a contender whose workloads use the WebApps of a group.
func serving(group string, c contender) contender {
	return contender{c.name, func(ctx context.Context, dir string) (*server, error) {
		s, err := c.start(ctx, dir)
		if err == nil {
			s.webApps = new(webApps(group))
		}
		return s, err
	}}
}

// withCRD returns kube-apiserver with a CustomResourceDefinition.
func withCRD(name, assets string, manifest []byte) contender {
	return contender{name, func(ctx context.Context, dir string) (*server, error) {
		s, err := kubeAPIServer(assets).start(ctx, dir)
		if err != nil {
			return nil, err
		}
		if err := s.create(ctx, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", manifest); err != nil {
			return nil, errors.Join(err, s.close(context.WithoutCancel(ctx)))
		}
		return s, nil
	}}
}

// create creates an object as an administrator.
func (s *server) create(ctx context.Context, path string, body []byte) error {
	admin, err := (&session{server: s}).newClient("admin", "system:masters")
	if err != nil {
		return err
	}
	defer admin.close()
	return admin.do(ctx, request{method: http.MethodPost, path: path, contentType: jsonType, body: body})
}

// aggregated returns a program in aggregated mode, whose embedded etcd has the objects. The server's processes are the program,
// kube-apiserver and the cluster's etcd.
func aggregated(name, program, assets string, objects seed) contender {
	return serving(objects.group, contender{name, func(ctx context.Context, dir string) (*server, error) {
		data := filepath.Join(dir, "pinnace")
		if err := os.Mkdir(data, 0o700); err != nil {
			return nil, err
		}
		if err := copyPrivate(filepath.Join(objects.dir, datadir.EtcdDir), filepath.Join(data, datadir.EtcdDir)); err != nil {
			return nil, err
		}
		cluster := &kube.Cluster{Assets: assets, Dir: dir, Durable: true, Args: commonArgs()}
		if err := cluster.Start(ctx); err != nil {
			return nil, err
		}
		s := &server{processes: cluster.Processes(), user: cluster.User, close: cluster.Stop}
		log := filepath.Join(dir, "pinnace.log")
		if err := s.aggregate(ctx, cluster, program, data, log); err != nil {
			text, _ := os.ReadFile(log)
			return nil, errors.Join(fmt.Errorf("starting %s: %w: %s", program, err, text), s.close(context.WithoutCancel(ctx)))
		}
		return s, nil
	}})
}

// aggregate adds a program to the server's processes, and registers existingGroup with the cluster.
func (s *server) aggregate(ctx context.Context, cluster *kube.Cluster, program, data, log string) error {
	// These are the program's defaults.
	const (
		namespace = "webapps-system"
		service   = "webapps"
	)
	port, err := kube.HoldPort()
	if err != nil {
		return err
	}
	if err := cluster.Route(ctx, namespace, service, port.Number); err != nil {
		return errors.Join(err, port.Close())
	}
	args := []string{"aggregated", "--kubeconfig=" + cluster.Kubeconfig(), "--data-dir=" + data, "--bind-address=127.0.0.1", "--secure-port=" + strconv.Itoa(port.Number)}
	extension, _, err := startServer(ctx, port, log, nil, program, append(args, commonArgs()...)...)
	if err != nil {
		return err
	}
	s.processes = append(s.processes, extension.processes...)
	s.close = func(ctx context.Context) error { return errors.Join(extension.close(ctx), cluster.Stop(ctx)) }

	ca, err := awaitServingCA(ctx, cluster, namespace, service+"-serving")
	if err != nil {
		return err
	}
	return s.create(ctx, apiServicesPath, apiService(schema.GroupVersion{Group: existingGroup, Version: "v1"}, ca, namespace, service, port.Number))
}

const apiServicesPath = "/apis/apiregistration.k8s.io/v1/apiservices"

func apiService(gv schema.GroupVersion, ca []byte, namespace, service string, port int) []byte {
	return fmt.Appendf(nil, `{"metadata": {"name": "%[2]s.%[1]s"},
		"spec": {"group": %[1]q, "version": %[2]q, "groupPriorityMinimum": 1000, "versionPriority": 15, "caBundle": %[3]q,
			"service": {"namespace": %[4]q, "name": %[5]q, "port": %[6]d}}}`,
		gv.Group, gv.Version, base64.StdEncoding.EncodeToString(ca), namespace, service, port)
}

func awaitServingCA(ctx context.Context, cluster *kube.Cluster, namespace, name string) (ca []byte, _ error) {
	config, err := cluster.User("admin", "system:masters")
	if err != nil {
		return nil, err
	}
	clients, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	if err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		if secret, err := clients.CoreV1().Secrets(namespace).Get(ctx, name, metav1.GetOptions{}); err == nil {
			ca = secret.Data["ca.crt"]
		}
		return len(ca) > 0, nil
	}); err != nil {
		return nil, fmt.Errorf("waiting for the Secret %s/%s: %w", namespace, name, err)
	}
	return ca, nil
}

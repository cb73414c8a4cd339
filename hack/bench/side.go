// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
)

// userGroup has the same role as userName.
const userGroup = "bench-users"

// apiGroups names the groups that serve the two kinds.
type apiGroups struct{ apps, certificates string }

func nativeGroups() apiGroups { return apiGroups{appsv1.GroupName, certificatesv1.GroupName} }

func renamedGroups() apiGroups { return apiGroups{"apps.pinnace.dev", "certificates.pinnace.dev"} }

func (g apiGroups) daemonSets(namespace string) string {
	return "/apis/" + g.apps + "/v1/namespaces/" + namespace + "/daemonsets"
}

// A side is the clients and objects of one server in a comparison.
type side struct {
	groups    apiGroups
	scheme    *runtime.Scheme
	decoder   runtime.Decoder
	manifests map[subject]string
	ca        externalCA
	issuer    csrIssuer
	// projected is set if a controller also writes to the DaemonSets.
	projected bool

	login login
	users []*client

	nodes nodeRequests
	named int
	// stock holds unused objects, by the name of the last operation that they had.
	stock map[string][]*object
}

// newSide returns a side without connections. The caller must call close.
func newSide(groups apiGroups, login login) (*side, error) {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(schema.GroupVersion{Group: groups.apps, Version: "v1"}, &appsv1.DaemonSet{})
	scheme.AddKnownTypes(schema.GroupVersion{Group: groups.certificates, Version: "v1"}, &certificatesv1.CertificateSigningRequest{})
	manifests, manifestErr := readManifests()
	ca, caErr := newExternalCA()
	return &side{
		groups: groups, scheme: scheme, decoder: serializer.NewCodecFactory(scheme).UniversalDeserializer(), manifests: manifests,
		ca: ca, issuer: newCSRIssuer(nil, groups.certificates), login: login, stock: map[string][]*object{},
	}, errors.Join(manifestErr, caErr)
}

// connect ensures that n users have an open connection.
func (s *side) connect(ctx context.Context, n int) error {
	for len(s.users) < n {
		config, err := s.login(nthUser(len(s.users)), userGroup)
		if err != nil {
			return err
		}
		user, err := newClient(config)
		if err != nil {
			return err
		}
		s.users = append(s.users, user)
		if err := user.do(ctx, request{method: http.MethodGet, path: "/version"}); err != nil {
			return err
		}
	}
	return nil
}

// await waits until the users can read both kinds.
func (s *side) await(ctx context.Context) error {
	if err := s.connect(ctx, 1); err != nil {
		return err
	}
	return errors.Join(s.users[0].await(ctx, s.groups.daemonSets("default")), s.users[0].await(ctx, s.issuer.path()))
}

func (s *side) close() {
	for _, user := range s.users {
		user.close()
	}
}

// take returns n objects that are ready for an operation. If earlier rows have left too few, it sends the missing requests.
func (s *side) take(ctx context.Context, op *operation, n int) ([]*object, error) {
	if op.after == nil {
		return s.newObjects(op.subject, n)
	}
	key := op.after.name()
	if missing := n - len(s.stock[key]); missing > 0 {
		if err := s.sendUnmeasured(ctx, op.after, missing); err != nil {
			return nil, err
		}
	}
	taken := s.stock[key][:n:n]
	s.stock[key] = s.stock[key][n:]
	return taken, nil
}

func (s *side) sendUnmeasured(ctx context.Context, op *operation, n int) error {
	r, err := s.begin(ctx, op, n, 1)
	if err != nil {
		return err
	}
	if _, err := r.send(ctx, n, concurrentClients); err != nil {
		return fmt.Errorf("%s: %w", op.name(), err)
	}
	return nil
}

func (s *side) newObjects(of subject, n int) ([]*object, error) {
	objects := make([]*object, n)
	for i := range objects {
		s.named++
		objects[i] = &object{side: s, subject: of, name: fmt.Sprintf("agent-%06d", s.named)}
	}
	if of != csr {
		return objects, nil
	}
	nodes, err := s.nodes.get(len(s.nodes.created), n)
	for i, node := range nodes {
		objects[i].name, objects[i].node = node.name, node
	}
	return objects, err
}

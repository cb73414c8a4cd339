// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	corev1listers "k8s.io/client-go/listers/core/v1"
)

// namespaces is a fake client that supports only Create. Create fails for the names in the "refused" field.
type namespaces struct {
	corev1client.NamespaceInterface
	lock    sync.Mutex
	names   []string
	refused map[string]error
	// The raced map lists namespaces that another client creates just after the controller has checked the lister.
	raced map[string]bool
}

type lister struct {
	corev1listers.NamespaceLister
	*namespaces
}

func (l lister) Get(name string) (*corev1.Namespace, error) {
	l.lock.Lock()
	defer l.lock.Unlock()
	if slices.Contains(l.names, name) {
		return &corev1.Namespace{Name: name}, nil
	}
	return nil, apierrors.NewNotFound(corev1.Resource("namespaces"), name)
}

func (n *namespaces) Create(_ context.Context, namespace *corev1.Namespace, _ metav1.CreateOptions) (*corev1.Namespace, error) {
	n.lock.Lock()
	defer n.lock.Unlock()
	if err := n.refused[namespace.Name]; err != nil {
		return nil, err
	}
	if n.raced[namespace.Name] {
		return nil, apierrors.NewAlreadyExists(corev1.Resource("namespaces"), namespace.Name)
	}
	n.names = append(n.names, namespace.Name)
	return namespace, nil
}

func (n *namespaces) set(names []string, refused map[string]error) {
	n.lock.Lock()
	defer n.lock.Unlock()
	n.names, n.refused = names, refused
}

func (n *namespaces) all() []string {
	n.lock.Lock()
	defer n.lock.Unlock()
	return slices.Clone(n.names)
}

func TestFirstRound(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		names   []string
		refused map[string]error
		raced   map[string]bool
		want    []string
		err     string
	}{
		"all are created in upstream's order": {want: []string{"kube-system", "kube-public", "default", "kube-node-lease"}},
		"existing namespaces are kept": {
			names: []string{"default", "mine", "kube-public"},
			want:  []string{"default", "mine", "kube-public", "kube-system", "kube-node-lease"},
		},
		"AlreadyExists is ignored": {
			raced: map[string]bool{"kube-public": true}, want: []string{"kube-system", "default", "kube-node-lease"},
		},
		"one failure does not stop the others": {
			refused: map[string]error{"kube-system": errors.New("full")},
			want:    []string{"kube-public", "default", "kube-node-lease"}, err: "creating namespace kube-system: full",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := &namespaces{names: test.names, refused: test.refused, raced: test.raced}
			got := ""
			if err := maintainSystemNamespaces(t.Context(), server, lister{namespaces: server}); err != nil {
				got = err.Error()
			}
			if got != test.err {
				t.Errorf("got the error %q, want %q", got, test.err)
			}
			if diff := cmp.Diff(test.want, server.all()); diff != "" {
				t.Errorf("namespaces (-want +got):\n%s", diff)
			}
		})
	}
}

func TestLaterRounds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		server := &namespaces{refused: map[string]error{"default": errors.New("full")}}
		if err := maintainSystemNamespaces(ctx, server, lister{namespaces: server}); err == nil {
			t.Fatal("Run succeeded, want an error")
		}
		synctest.Wait()
		server.set(nil, nil)
		time.Sleep(systemNamespacesPeriod - time.Second)
		synctest.Wait()
		if early := server.all(); len(early) > 0 {
			t.Errorf("created before the period elapsed: %v", early)
		}
		time.Sleep(2 * time.Second)
		synctest.Wait()
		if diff := cmp.Diff(SystemNamespaces(), server.all()); diff != "" {
			t.Errorf("namespaces after a minute (-want +got):\n%s", diff)
		}
		cancel()
		synctest.Wait() // synctest.Test fails if the goroutine is still running
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/retry"
	"k8s.io/klog/v2"
)

const defaultPollInterval = 5 * time.Millisecond

// installs reports whether any field for CRDs or webhooks is set.
func (e *Environment) installs() bool {
	return e.CRDs != nil || e.CRDDirectoryPaths != nil ||
		!reflect.ValueOf(e.CRDInstallOptions).IsZero() || !reflect.ValueOf(e.WebhookInstallOptions).IsZero()
}

// prepareInstall reads the CRDs and webhook configurations, so that an invalid file is reported before a server starts.
func (e *Environment) prepareInstall(ctx context.Context) error {
	if e.Cluster != nil {
		return errors.New("cannot install CRDs or webhooks in aggregated mode; install them in the host cluster instead")
	}
	if err := e.WebhookInstallOptions.prepareServing(); err != nil {
		return fmt.Errorf("preparing to serve webhooks: %w", err)
	}
	var err error
	if e.webhookCertDir, err = e.WebhookInstallOptions.writeCertificate(); err != nil {
		return fmt.Errorf("writing the webhook serving certificate: %w", err)
	}
	if err := e.WebhookInstallOptions.load(ctx); err != nil {
		return fmt.Errorf("reading webhook configurations: %w", err)
	}
	if err := e.loadCRDs(ctx); err != nil {
		return fmt.Errorf("reading CRDs: %w", err)
	}
	return nil
}

// install installs the CRDs first, because a webhook that matches them is not being served yet.
func (e *Environment) install(ctx context.Context, config *rest.Config) error {
	if err := e.CRDInstallOptions.install(ctx, config, e.CRDs); err != nil {
		return err
	}
	e.cleanUpCRDs = e.CRDInstallOptions.CleanUpAfterUse
	return e.WebhookInstallOptions.install(ctx, config)
}

// lastOfEachName removes the objects that a later one with the same name replaces, and warns if the two differ.
func lastOfEachName[T metav1.Object](ctx context.Context, objects []T) []T {
	var kept []T
	index := map[string]int{}
	for _, object := range objects {
		i, seen := index[object.GetName()]
		if !seen {
			index[object.GetName()], kept = len(kept), append(kept, object)
			continue
		}
		if !equality.Semantic.DeepEqual(kept[i], object) {
			klog.FromContext(ctx).Error(nil, "Found different objects with the same name; installing the last one",
				"kind", reflect.TypeOf(object).Elem().Name(), "name", object.GetName())
		}
		kept[i] = object
	}
	return kept
}

type objectClient[T metav1.Object] interface {
	Create(context.Context, T, metav1.CreateOptions) (T, error)
	Get(context.Context, string, metav1.GetOptions) (T, error)
	Update(context.Context, T, metav1.UpdateOptions) (T, error)
	Delete(context.Context, string, metav1.DeleteOptions) error
}

// createOrUpdate stores an object, and ignores the identity that it had if it was exported from a cluster.
func createOrUpdate[T metav1.Object](ctx context.Context, client objectClient[T], object T) error {
	object.SetUID("")
	object.SetResourceVersion("")
	if _, err := client.Create(ctx, object, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
		return err
	}
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		existing, err := client.Get(ctx, object.GetName(), metav1.GetOptions{})
		if err != nil {
			return err
		}
		object.SetResourceVersion(existing.GetResourceVersion())
		_, err = client.Update(ctx, object, metav1.UpdateOptions{})
		return err
	})
}

// poll calls check until it fails or has nothing left to wait for. A limit of 0 means that only ctx ends the wait.
func poll(ctx context.Context, interval, limit time.Duration, check func(context.Context) (waitingFor string, err error)) error {
	if interval < 0 || limit < 0 {
		return errors.New("PollInterval and MaxTime must not be negative")
	}
	if limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	var waitingFor string
	err := wait.PollUntilContextCancel(ctx, orDefault(interval, defaultPollInterval), true, func(ctx context.Context) (_ bool, err error) {
		waitingFor, err = check(ctx)
		return waitingFor == "", err
	})
	if err != nil {
		return fmt.Errorf("waiting for %s: %w", waitingFor, err)
	}
	return nil
}

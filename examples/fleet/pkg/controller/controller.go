// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package controller reconciles Ships with the generated clientset, informer, lister and apply configurations.
package controller

import (
	"context"
	"fmt"

	fleetapply "example.com/fleet/pkg/generated/applyconfiguration/fleet/v1"
	"example.com/fleet/pkg/generated/clientset/versioned"
	"example.com/fleet/pkg/generated/informers/externalversions"
	fleetlisters "example.com/fleet/pkg/generated/listers/fleet/v1"
	"example.com/fleet/pkg/harbor"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	metaapply "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
)

// Name identifies the controller in logs and in managedFields.
const Name = "ship-controller"

// Run reconciles Ships until ctx is canceled. It receives the office from main.go.
func Run(ctx context.Context, config *rest.Config, office *harbor.Office) error {
	client, err := versioned.NewForConfig(config)
	if err != nil {
		return err
	}
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[cache.ObjectName]())
	context.AfterFunc(ctx, queue.ShutDown)

	informers := externalversions.NewSharedInformerFactory(client, 0)
	ships := informers.Fleet().V1().Ships()
	enqueue := func(obj any) { queue.Add(cache.MetaObjectToName(obj.(metav1.Object))) }
	handler := cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, obj any) { enqueue(obj) }}
	if _, err := ships.Informer().AddEventHandler(handler); err != nil {
		return err
	}
	informers.Start(ctx.Done())
	defer informers.Shutdown()

	for {
		name, shutdown := queue.Get()
		if shutdown || ctx.Err() != nil {
			return nil
		}
		if err := reconcile(ctx, client, ships.Lister(), office, name); err != nil && !apierrors.IsNotFound(err) {
			utilruntime.HandleErrorWithContext(ctx, err, "Failed to reconcile", "ship", name)
			queue.AddRateLimited(name)
		} else {
			queue.Forget(name)
		}
		queue.Done(name)
	}
}

// reconcile sets status.crew to spec.crew. It applies only the status fields that it owns, so status.position is unchanged.
func reconcile(ctx context.Context, client versioned.Interface, lister fleetlisters.ShipLister, office *harbor.Office, name cache.ObjectName) error {
	ship, err := lister.Ships(name.Namespace).Get(name.Name)
	if err != nil || ship.Status.ObservedGeneration == ship.Generation {
		return err
	}
	crew := ptr.Deref(ship.Spec.Crew, 0)
	ready := metaapply.Condition().WithType("Ready").WithStatus(metav1.ConditionTrue).WithReason("CrewOnBoard").WithLastTransitionTime(metav1.Now())
	if crew == 0 {
		ready.WithStatus(metav1.ConditionFalse).WithReason("NoCrew")
	}
	if old := meta.FindStatusCondition(ship.Status.Conditions, "Ready"); old != nil && old.Status == *ready.Status {
		ready.WithLastTransitionTime(old.LastTransitionTime)
	}
	status := fleetapply.ShipStatus().WithObservedGeneration(ship.Generation).WithCrew(crew).WithConditions(ready)
	desired := fleetapply.Ship(ship.Name, ship.Namespace).WithUID(ship.UID).WithStatus(status)
	_, err = client.FleetV1().Ships(ship.Namespace).ApplyStatus(ctx, desired, metav1.ApplyOptions{FieldManager: Name, Force: true})
	if err != nil || crew == ship.Status.Crew {
		return err
	}
	return office.Record(ship.UID, fmt.Sprintf("crew of %d on board", crew))
}

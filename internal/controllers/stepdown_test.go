// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/klog/v2"
)

func TestLeaderWithoutStorageStepsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := klog.NewContext(t.Context(), logr.Discard())
		leases := fake.NewSimpleClientset().CoordinationV1()
		var cutOff [2]atomic.Bool
		var terms [2]atomic.Int32
		for i := range 2 {
			check := healthz.NamedCheck("etcd", func(*http.Request) error {
				if cutOff[i].Load() {
					return errors.New("unreachable")
				}
				return nil
			})
			replica := &candidate{leases: leases, namespace: "system", name: leaseName, storageChecks: []healthz.HealthChecker{check}}
			replica.runAsLeader = func(ctx context.Context) {
				terms[i].Add(1)
				<-ctx.Done()
			}
			go replica.Run(ctx)
			synctest.Wait()
		}
		for _, step := range []struct {
			name     string
			cutOff   [2]bool
			duration time.Duration
			want     [2]int32
		}{
			{"brief outage", [2]bool{true, false}, storageGrace / 2, [2]int32{1, 0}},
			{"recovered", [2]bool{}, storageGrace, [2]int32{1, 0}},
			{"leader cut off", [2]bool{true, false}, 3 * storageGrace, [2]int32{1, 1}},
			{"both cut off", [2]bool{true, true}, storageGrace + stepDownPause, [2]int32{2, 1}},
		} {
			cutOff[0].Store(step.cutOff[0])
			cutOff[1].Store(step.cutOff[1])
			time.Sleep(step.duration)
			synctest.Wait()
			if got := [2]int32{terms[0].Load(), terms[1].Load()}; got != step.want {
				t.Fatalf("%s: terms per replica are %v, want %v", step.name, got, step.want)
			}
		}
	})
}

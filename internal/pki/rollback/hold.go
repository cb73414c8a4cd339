// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package rollback keeps a database that went back in time from reviving credentials. Its tokens may have been used or
// deleted since, so they are removed. Nobody can tell which series of self-renewals had ended, so they are all put on
// hold.
package rollback

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/klog/v2"
)

const (
	// HoldKey is the etcd key that exists during a hold. Its value is from NewHold. In embedded etcd it has no
	// prefix, because a restore does not know the server's flags.
	HoldKey = "rollback.pinnace.dev/renewal-hold"
	// EndedHoldKey has the value of the last hold that has ended.
	EndedHoldKey = "rollback.pinnace.dev/ended-hold"
	// HoldPath is the URL path at which a DELETE ends the hold.
	HoldPath = "/pki/renewal-hold"
	// Remedy tells an administrator how to end the hold.
	Remedy = `repeat the revocations and ACME changes that were made after the backup, and then run "pinnace certificate resume-renewals"`
)

// Timestamp encodes a time as the value of an etcd key.
func Timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Hold suspends the grants that are from before a restore.
type Hold struct {
	KV clientv3.KV
	// Prefix starts the keys that belong to this installation, but are no API objects. It is empty for embedded etcd.
	Prefix string
	// WithLogins is true for a server that checks client certificates itself. Its restores also put logins on hold.
	WithLogins bool
}

// Restore is a restore that has caused a hold. The zero value means that there is none.
type Restore struct {
	Time     time.Time
	Revision int64
	// ID is random, because revisions repeat in a new etcd. It is empty for a hold that v0.5.0 or earlier began.
	ID string
}

// zeroNanoseconds separates the time of a hold from its ID. time.Parse ignores the digits that follow it.
const zeroNanoseconds = ".000000000"

// NewHold returns the value of HoldKey for a hold that begins now. It is an RFC 3339 time, whose digits after
// the nanoseconds are the hold's ID.
func NewHold(now time.Time) string {
	id := fmt.Sprintf("%020d", rand.Uint64()) // a fixed length lets a dry run predict the size of the disputes
	return strings.TrimSuffix(Timestamp(now), "Z") + zeroNanoseconds + id + "Z"
}

// ParseHold decodes the value of HoldKey or EndedHoldKey. A damaged value has the zero time, and still causes a hold.
func ParseHold(value string) (began time.Time, id string) {
	timestamp, id, separate := strings.Cut(value, " ") // as some development builds after v0.5.0 store it
	if !separate {
		_, id, _ = strings.Cut(strings.TrimSuffix(value, "Z"), zeroNanoseconds)
	}
	began, _ = time.Parse(time.RFC3339, timestamp)
	return began, id
}

// Exists reports whether r is not the zero value.
func (r Restore) Exists() bool { return r.Revision != 0 }

// Covers reports whether an object may be from before the restore.
func (r Restore) Covers(object metav1.Object) bool {
	// The revision does not depend on clocks, and the creation time survives a later update of the object.
	written, _ := strconv.ParseInt(object.GetResourceVersion(), 10, 64)
	return r.Exists() && (written < r.Revision || !object.GetCreationTimestamp().After(r.Time))
}

// Current returns the restore whose hold is in effect.
func (h Hold) Current(ctx context.Context) (Restore, error) { return h.read(ctx, HoldKey) }

// Latest returns the last restore that has caused a hold, even if the hold has ended.
func (h Hold) Latest(ctx context.Context) (Restore, error) {
	if current, err := h.Current(ctx); err != nil || current.Exists() {
		return current, err
	}
	return h.read(ctx, EndedHoldKey)
}

func (h Hold) read(ctx context.Context, key string) (Restore, error) {
	response, err := h.KV.Get(ctx, h.Prefix+key)
	if err != nil {
		return Restore{}, fmt.Errorf("reading the hold on renewals: %w", err)
	} else if len(response.Kvs) == 0 {
		return Restore{}, nil
	}
	began, id := ParseHold(string(response.Kvs[0].Value))
	return Restore{Time: began, Revision: response.Kvs[0].ModRevision, ID: id}, nil
}

// end reports whether self-renewal or logins were on hold. They end together, because a login can renew itself.
func (h Hold) end(ctx context.Context) (bool, error) {
	logins, err := h.resumeLogins(ctx)
	if err != nil {
		return false, err
	}
	renewals, err := h.resumeRenewals(ctx)
	return logins || renewals, err
}

func (h Hold) resumeRenewals(ctx context.Context) (bool, error) {
	current, err := h.KV.Get(ctx, h.Prefix+HoldKey)
	if err != nil || len(current.Kvs) == 0 {
		return false, err
	}
	remember := clientv3.OpPut(h.Prefix+EndedHoldKey, string(current.Kvs[0].Value))
	_, err = h.KV.Txn(ctx).Then(clientv3.OpDelete(h.Prefix+HoldKey), remember).Commit()
	return err == nil, err
}

// Announce logs that self-renewal is on hold, if it is. It returns after the second in which the hold began, because
// creation times have whole seconds, and must tell new records from restored ones.
func (h Hold) Announce(ctx context.Context) {
	if restore, _ := h.Current(ctx); restore.Exists() {
		klog.FromContext(ctx).Error(nil,
			"WARNING: A restore may have undone revocations, so self-renewal is on hold; "+Remedy, "restoredAt", Timestamp(restore.Time))
		time.Sleep(min(time.Until(restore.Time.Add(time.Second)), time.Second))
	}
}

// WithEndpoint serves a DELETE of HoldPath, and passes other requests to next. It must run after authorization.
func (h Hold) WithEndpoint(next http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != HoldPath || r.Method != http.MethodDelete {
			next.ServeHTTP(w, r)
			return
		}
		switch ended, err := h.end(r.Context()); {
		case err != nil:
			err = apierrors.NewServiceUnavailable("ending the hold: " + err.Error())
			responsewriters.ErrorNegotiated(err, serializer, schema.GroupVersion{Version: "v1"}, w, r)
		case !ended:
			w.WriteHeader(http.StatusNoContent)
		default:
			klog.FromContext(r.Context()).Info("Ended the hold on self-renewal and logins")
			w.WriteHeader(http.StatusOK)
		}
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// readTimeout limits the reads that no client waits for.
const readTimeout = 2 * time.Second

// Lister returns all grants of one kind.
type Lister func(context.Context) ([]Grant, error)

// Inventory reports the state of all tokens and ACME credentials. Series are too many to list, so it
// has only those that were just refused.
type Inventory struct {
	*Server
	// Listers must be complete before the server starts.
	Listers []Lister
	// Logins is nil unless a restore puts the server's logins on hold.
	Logins *rollback.LoginGuard
}

func (i *Inventory) list(ctx context.Context) (view View, all []Grant, err error) {
	if view, err = i.CurrentWithDisputes(ctx); err != nil {
		return view, nil, err
	}
	for _, list := range i.Listers {
		grants, err := list(ctx)
		if err != nil {
			return view, nil, err
		}
		all = append(all, grants...)
	}
	return view, all, nil
}

// report returns what it could read, even with an error.
func (i *Inventory) report(ctx context.Context) (report Report, _ error) {
	view, grants, err := i.list(ctx)
	report.Grants = i.refusals.since(i.Clock.Now().Add(-refusalPeriod))
	// An aggregated server has no series, and its hold ends for one credential at a time.
	if view.hold.Exists() && i.Catalog.Own != nil {
		report.Hold = DescribeHold(view.hold)
	}
	for _, g := range grants {
		report.Grants = append(report.Grants, ReportedGrant{Kind: string(g.Kind), Name: g.Name, GrantStatus: view.StateOf(g)})
	}
	return report, err
}

// StoppedBy describes the grants that the named revocations suspend or withdraw, in one sentence for each kind.
func (i *Inventory) StoppedBy(ctx context.Context, revocations ...string) (sentences []string, _ error) {
	view, grants, err := i.list(ctx)
	if err != nil {
		return nil, err
	}
	causes, names := sets.New(revocations...), map[Kind][]string{}
	for _, g := range grants {
		revoked, _ := view.revokedCreators(g, approvalOf(g.Object))
		if causes.HasAny(revoked...) && view.StateOf(g).Reason == CreatorRevoked {
			names[g.Kind] = append(names[g.Kind], g.Name)
		}
	}
	for _, effect := range []struct {
		kind   Kind
		format string
	}{
		{EnrollmentToken, "the enrollment tokens of this login's user are withdrawn: %s"},
		{BootstrapToken, `the bootstrap tokens of this login's user are suspended, until "pinnace token resume": %s`},
		{ACMECredential, `the ACME credentials of this login's user are suspended, until "pinnace acme resume": %s`},
	} {
		if len(names[effect.kind]) > 0 {
			sentences = append(sentences, fmt.Sprintf(effect.format, JoinNames(names[effect.kind])))
		}
	}
	return sentences, nil
}

// Filter serves ReportPath, and warns about a hold in lists of records. It must run after authorization.
func (i *Inventory) Filter(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != ReportPath || r.Method != http.MethodGet {
			i.warnAboutHold(r)
			next.ServeHTTP(w, r)
			return
		}
		report, err := i.report(r.Context())
		if err == nil {
			report.LoginsHeld, err = i.Logins.Held(r.Context())
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(report) // fails only if the client is gone
	})
}

func (i *Inventory) warnAboutHold(r *http.Request) {
	info, ok := request.RequestInfoFrom(r.Context())
	listsRecords := ok && info.Verb == "list" && info.Resource == etcdkeys.Records && info.APIGroup == pkiv1alpha1.GroupName
	if !listsRecords || strings.Contains(r.URL.RawQuery, "continue=") {
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), readTimeout)
	defer cancel()
	if restore, _ := i.Hold.Current(ctx); restore.Exists() { // the list reports a failure of etcd
		warning.AddWarning(ctx, "", DescribeHold(restore))
	}
}

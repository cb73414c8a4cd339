// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// authorities reports the CAs that cannot sign, or that need something soon.
func authorities(ctx context.Context, insp *inspection) ([]Finding, error) {
	groups, _ := insp.reachable(ctx) // earlier checks have reported the error
	if i := slices.IndexFunc(groups, func(g group) bool { return g.Name == pkiv1alpha1.GroupName }); i >= 0 {
		out, err := insp.checkAuthorities(ctx, groups[i].servedAs)
		if apierrors.IsForbidden(err) {
			return nil, err
		}
		return out, nil // other errors are left to the storage check
	}
	return nil, nil
}

// standaloneAuthorities is like authorities, for a standalone server.
func standaloneAuthorities(ctx context.Context, insp *inspection) ([]Finding, error) {
	out, err := insp.checkAuthorities(ctx, schema.GroupVersion{Group: pkiv1alpha1.GroupName, Version: "v1alpha1"})
	if err == nil && len(out) == 0 {
		out = []Finding{{Status: OK, Message: "no CA reports a problem"}}
	}
	return out, err
}

func (insp *inspection) checkAuthorities(ctx context.Context, servedAs schema.GroupVersion) (out []Finding, _ error) {
	var list pkiv1alpha1.CertificateAuthorityList
	if _, err := insp.read(ctx, "/apis/"+servedAs.String()+"/certificateauthorities", &list); err != nil {
		return nil, err
	}
	now := time.Now().Add(insp.clockOffset)
	for _, authority := range list.Items {
		if authority.Status.Message == "" {
			continue
		}
		finding := Finding{Status: Warning, Message: "CA " + authority.Name + ": " + authority.Status.Message}
		if len(authority.Status.Keys) == 0 || authority.Status.ListenerFailing {
			finding.Status = Problem
		}
		for _, key := range authority.Status.Keys {
			if key.Unavailable && !authority.Status.Progressing { // otherwise the message has the remedy
				finding.Status, finding.Remedy = Problem, "check the device and its key program; requests are retried until it is back"
			} else if key.Unavailable || (key.Phase == pkiv1alpha1.KeyActive && !now.Before(key.NotAfter.Time)) {
				finding.Status = Problem
			}
		}
		out = append(out, finding)
	}
	return out, nil
}

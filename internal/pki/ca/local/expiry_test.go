// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/klog/v2"
)

func TestReportExpiry(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	m := newTestManager(t, func(*Config) {})
	serving, err := dynamiccertificates.NewStaticCertKeyContent("serving", m.bundle.Serving.CertPEM, m.bundle.Serving.KeyPEM)
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		after time.Duration
		want  []string
	}{
		"certificates are new":    {0, nil},
		"renewal is due":          {300 * day, nil},
		"renewal is long overdue": {340 * day, []string{"admin", "serving"}},
		"the CA has a year left":  {(9*365 + 10) * day, []string{"admin", "ca", "serving"}},
	} {
		var logged []string
		ctx := klog.NewContext(t.Context(), funcr.New(func(_, args string) {
			for _, kind := range []string{"admin", "ca", "serving"} {
				if strings.Contains(args, `"kind"="`+kind+`"`) && strings.Contains(args, "about to expire") {
					logged = append(logged, kind)
				}
			}
		}, funcr.Options{}))
		m.serving = servingCert{CertKeyContentProvider: serving, now: func() time.Time { return time.Now().Add(test.after) }}
		m.reportExpiry(ctx)
		slices.Sort(logged)
		if diff := cmp.Diff(test.want, logged); diff != "" {
			t.Errorf("%s: logged certificates (-want +got):\n%s", name, diff)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/pki/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/pki/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/pki"
)

func TestWatchEndsWhenTheLoginIsRejected(t *testing.T) {
	t.Parallel()
	files := certfiles.Set(filepath.Join(t.TempDir(), "web"))
	pair, err := pki.NewCA(pki.Terms{Name: "web", NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, errors.Join(err, os.WriteFile(files.Key(), pair.KeyPEM, 0o600), os.WriteFile(files.Certificate(), pair.CertPEM, 0o600)))
	rejected, unavailable := apierrors.NewUnauthorized("expired"), apierrors.NewServiceUnavailable("restarting")
	for name, test := range map[string]struct {
		responses []error
		ends      bool
	}{
		"always rejected":    {[]error{rejected}, true},
		"sometimes rejected": {[]error{rejected, rejected, unavailable}, false},
		"unavailable":        {[]error{unavailable}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
			defer cancel()
			attempts := 0
			renewal := Renewal{Files: files, Options: Options{Report: func(string, ...any) {}}}
			err := renewal.Watch(ctx, func(context.Context) (*caclient.Client, error) {
				attempts++
				return nil, test.responses[attempts%len(test.responses)]
			}, nil)
			if apierrors.IsUnauthorized(err) != test.ends {
				t.Errorf("%s: the error after %d attempts is %v", name, attempts, err)
			}
		})
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"encoding/hex"
	"errors"
	"path/filepath"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestReplaceKeepsACL(t *testing.T) {
	t.Parallel()
	// The result of "setfacl -m u:33:r" on a file with mode 0600.
	const want = "02000000" + "01000600ffffffff" + "0200040021000000" + "04000000ffffffff" + "10000400ffffffff" + "20000000ffffffff"
	acl, err := hex.DecodeString(want)
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "web.key")
	write(t, path, nil, 0o600)
	if err := unix.Setxattr(path, aclAttribute, acl, 0); err != nil {
		t.Skipf("not applicable: cannot set an ACL: %v", err)
	}
	require.NoError(t, replace(path, []byte("new")))
	clear(acl)
	if _, err := unix.Getxattr(path, aclAttribute, acl); err != nil || hex.EncodeToString(acl) != want {
		t.Errorf("the ACL is %x, want %s: %v", acl, want, err)
	}
}

func TestReplaceConcurrently(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "roots")
	write(t, path, nil, 0o644)
	errs := make([]error, 16)
	var wg sync.WaitGroup
	for i := range errs {
		wg.Go(func() { errs[i] = replace(path, []byte("new")) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		t.Error(err)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/csr/cleaner"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestForgottenSignersFile(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	withoutFile, flag := s.backUp(t), signersFlag(t, enrollmentSigners)
	restart := func(args ...string) {
		s.args = args
		s.start(t)
		s.kill(t)
	}
	wantNoStart := func() {
		t.Helper()
		_, output := ts.RunFailing(t, "standalone", "--secure-port=0", "--data-dir="+s.dir)
		wantMessages(t, output, strings.TrimPrefix(flag, "--signers-config="), `--signers-config=""`)
	}
	s.kill(t)
	restart(flag)
	wantNoStart()
	restart("--controllers=*,-" + approver.Name + ",-" + signer.Name + ",-" + cleaner.Name)
	s.run(t, "restore", withoutFile, "--overwrite")
	wantNoStart()

	withFile := s.backUp(t)
	s.dir = t.TempDir()
	s.run(t, "restore", withFile)
	wantNoStart()
	restart("--signers-config=")
	restart()
}

func TestForgottenSignersFileOnAReplica(t *testing.T) {
	t.Parallel()
	etcd := ts.StartEtcd(t)
	s := startRestorableServer(t, etcdFlag(etcd), signersFlag(t, enrollmentSigners))
	s.awaitKeys(t, "devices", active)
	args := []string{"standalone", "--secure-port=0", "--data-dir=" + s.newReplica(t).dir, etcdFlag(etcd)}
	_, output := ts.RunFailing(t, args...)
	wantMessages(t, output, `--signers-config=""`)

	t.Log("An earlier release has left only its CAs")
	require.NoError(t, errorOf(etcd.Delete(t.Context(), "/registry/"+etcdkeys.SignersFile)))
	_, output = ts.RunFailing(t, args...)
	wantMessages(t, output, `--signers-config=""`, "lack its CA")
}

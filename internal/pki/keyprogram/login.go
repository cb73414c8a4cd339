// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyprogram

import (
	"context"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// exitRefused is EX_NOPERM of sysexits.h. A program exits with it if another attempt could lock the device.
const exitRefused = 77

// login tracks whether a device accepts a program's credentials for one key.
type login struct {
	// Until a signature has succeeded, calls take turns, so that a wrong PIN is tried once.
	turn     sync.Mutex
	accepted atomic.Bool
	refusal  atomic.Pointer[refusal]
}

type refusal struct {
	err *Failure
	// modified is that of the program file. A change of the file allows another attempt.
	modified time.Time
}

func (p *Programs) loginOf(program, name string) *login {
	l, _ := p.logins.LoadOrStore(signers.ExternalKey{Program: program, Name: name}, &login{})
	return l.(*login)
}

func (p *Programs) modified(program string) time.Time {
	if info, err := os.Stat(p.dir + "/" + program); err == nil {
		return info.ModTime()
	}
	return time.Time{}
}

// runUnlessRefused runs a command for a key, within the timeout.
func (p *Programs) runUnlessRefused(ctx context.Context, program string, input []byte, command, name string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	l := p.loginOf(program, name)
	if !l.accepted.Load() {
		l.turn.Lock()
		defer l.turn.Unlock()
	}
	if last := l.refusal.Load(); last != nil && last.modified.Equal(p.modified(program)) {
		return nil, last.err
	}
	output, err := p.run(ctx, program, input, append([]string{command, name}, args...)...)
	if failure, ok := errors.AsType[*Failure](err); ok && failure.refused {
		failure.message += ", so it is not run again; correct its PIN or credentials, and then restart the server or touch the program"
		l.refusal.Store(&refusal{failure, p.modified(program)})
		l.accepted.Store(false)
	} else if err == nil && command == "sign" {
		l.accepted.Store(true)
	}
	return output, err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// CheckTokenFile validates a token file.
func CheckTokenFile(path string) error {
	content, err := userfile.Read(path)
	if err == nil {
		_, err = parseTokens(content)
	}
	return err
}

// tokenFile authenticates the tokens of a file.
type tokenFile struct {
	// loaded has the users of the last valid file. Only the watcher uses it.
	loaded map[string]*user.DefaultInfo

	mu      sync.RWMutex
	current map[string]*user.DefaultInfo
	// watches is the set of long-running requests that a token has authenticated. Its keys have the type *tokenWatch.
	watches sync.Map
}

// newTokenFile loads a token file, and returns a watcher that reloads it. kube-apiserver never reloads it.
func newTokenFile(ctx context.Context, path string) (*tokenFile, *userfile.Watched, error) {
	content, err := userfile.Read(path)
	if err != nil {
		return nil, nil, err
	}
	f := &tokenFile{}
	if err := f.load(ctx, content); err != nil {
		return nil, nil, fmt.Errorf("token file %s: %w", path, err)
	}
	return f, &userfile.Watched{Path: path, Seen: content, Use: f.load, Withdraw: f.withdraw}, nil
}

func (f *tokenFile) load(_ context.Context, content []byte) error {
	users, err := parseTokens(content)
	if err != nil {
		return err
	}
	f.loaded = users
	f.activate(users)
	return nil
}

// withdraw keeps only the tokens whose lines are unchanged in an invalid file.
func (f *tokenFile) withdraw(_ context.Context, content []byte, _ error) {
	users, _ := parseTokens(content) // the watcher logs the error
	maps.DeleteFunc(users, func(token string, info *user.DefaultInfo) bool { return !grants(f.loaded, token, info) })
	f.activate(users)
}

func grants(users map[string]*user.DefaultInfo, token string, info *user.DefaultInfo) bool {
	return users[token] != nil && sameUser(users[token], info)
}

func (f *tokenFile) activate(users map[string]*user.DefaultInfo) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.current = users
	for key := range f.watches.Range {
		if watch := key.(*tokenWatch); !grants(users, watch.token, watch.user) {
			watch.end()
		}
	}
}

// AuthenticateToken implements authenticator.Token.
func (f *tokenFile) AuthenticateToken(ctx context.Context, token string) (*authenticator.Response, bool, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	info := f.current[token]
	if info == nil {
		return nil, false, nil
	}
	if r, ok := longRunningRequest(ctx); ok {
		watch := &tokenWatch{token: token, user: info, end: r.end}
		f.watches.Store(watch, nil)
		context.AfterFunc(r.ctx, func() { f.watches.Delete(watch) })
	}
	return &authenticator.Response{User: info}, true, nil
}

type tokenWatch struct {
	token string
	user  *user.DefaultInfo
	end   context.CancelFunc
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"context"
	"fmt"
	"sync/atomic"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/token/tokenfile"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/pkg/follow"
)

// CheckTokenFile validates a token file.
func CheckTokenFile(path string) error {
	content, err := userfile.Read(path)
	if err == nil {
		_, _, err = parseTokens(content)
	}
	return err
}

// newTokenFile returns an authenticator for a token file, and a watcher that reloads the file. kube-apiserver never reloads it.
func newTokenFile(ctx context.Context, path string) (authenticator.Token, *follow.File, error) {
	var current atomic.Pointer[tokenfile.TokenAuthenticator]
	load := func(ctx context.Context, content []byte) error {
		users, warnings, err := parseTokens(content)
		if err != nil {
			return fmt.Errorf("token file %s: %w", path, err)
		}
		warnings.Log(ctx, path)
		current.Store(tokenfile.New(users))
		return nil
	}
	content, err := userfile.Read(path)
	if err != nil {
		return nil, nil, err
	}
	if err := load(ctx, content); err != nil {
		return nil, nil, err
	}
	tokens := authenticator.TokenFunc(func(ctx context.Context, token string) (*authenticator.Response, bool, error) {
		return current.Load().AuthenticateToken(ctx, token)
	})
	return tokens, &follow.File{Path: path, Seen: content, Use: load}, nil
}

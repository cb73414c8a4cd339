// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/google/pprof/profile"
)

// profileDuring returns the CPU profile of a server while work runs.
func profileDuring(ctx context.Context, admin *client, work func() error) (*profile.Profile, error) {
	done := make(chan error, 1)
	go func() { done <- work() }()
	// The server needs a profile's duration in advance, so request short ones until the work ends.
	var parts []*profile.Profile
	for len(parts) == 0 || len(done) == 0 {
		data, err := admin.read(ctx, request{method: http.MethodGet, path: "/debug/pprof/profile?seconds=3"})
		if err != nil {
			return nil, errors.Join(err, <-done)
		}
		part, err := profile.ParseData(data)
		if err != nil {
			return nil, errors.Join(err, <-done)
		}
		parts = append(parts, part)
	}
	if err := <-done; err != nil {
		return nil, err
	}
	return profile.Merge(parts)
}

// writeProfileDuring is like profileDuring, but writes the profile to a file.
func writeProfileDuring(ctx context.Context, path string, admin *client, work func() error) error {
	recorded, err := profileDuring(ctx, admin, work)
	if err != nil {
		return err
	}
	return writeProfile(path, recorded)
}

func writeProfile(path string, p *profile.Profile) error {
	var encoded bytes.Buffer
	if err := p.Write(&encoded); err != nil {
		return err
	}
	fmt.Println("writing", path)
	return os.WriteFile(path, encoded.Bytes(), 0o644)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package configfiles connects package userfile to the parts of k8s.io/apiserver that read files themselves.
//
// Serving certificates and client CAs go through the content provider interfaces of package dynamiccertificates.
// Options that accept only a path get the path of a checked and normalized copy; see Copies.
package configfiles

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
)

// Copies holds normalized copies of files. Each method returns a path to use instead of the original. That path can be
// read any number of times until Close. The zero value is ready to use; methods must not be called concurrently.
type Copies struct {
	files    []privateFile
	stops    []context.CancelFunc
	watchers sync.WaitGroup
}

// YAML returns the path of a normalized copy of a YAML file that is read only at startup.
func (c *Copies) YAML(_ context.Context, path string) (string, error) {
	content, err := userfile.ReadYAML(path)
	if err != nil {
		return "", err
	}
	return c.static(path, content)
}

// readChecked reads a YAML file that must have content, and passes it to check.
func readChecked(path string, check func([]byte) error) ([]byte, error) {
	content, err := userfile.ReadRequiredYAML(path)
	if err != nil {
		return nil, err
	}
	return content, check(content)
}

// CheckedYAML is like YAML, but rejects an empty file, and one that check rejects.
func (c *Copies) CheckedYAML(_ context.Context, path string, check func([]byte) error) (string, error) {
	content, err := readChecked(path, check)
	if err != nil {
		return "", err
	}
	return c.static(path, content)
}

// ReloadedYAML is like CheckedYAML, for a file that k8s.io/apiserver polls. If the original becomes invalid, the copy is
// emptied. k8s.io/apiserver then records a failed reload in its metrics and keeps its previous configuration.
func (c *Copies) ReloadedYAML(ctx context.Context, path string, check func([]byte) error) (string, error) {
	var previous []byte
	return c.watched(ctx, func(_ context.Context, file privateFile) error {
		content, err := readChecked(path, check)
		if err == nil {
			err = userfile.CheckTruncation(previous, content)
		}
		if err != nil {
			return errors.Join(err, file.replace(nil))
		}
		previous = content
		return file.replace(content)
	}, path)
}

// Kubeconfig returns the path of a normalized copy of a kubeconfig.
func (c *Copies) Kubeconfig(ctx context.Context, path string) (string, error) {
	file, err := kubeconfig.Load(path)
	if err != nil {
		return "", err
	}
	file.Warnings.Log(ctx, path)
	if _, err := file.RESTConfig(); clientcmd.IsEmptyConfig(err) {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	content, err := clientcmd.Write(*file.Config)
	if err != nil {
		return "", err
	}
	return c.static(path, content)
}

// CABundle returns the path of a normalized copy of a CA bundle that is read only at startup.
func (c *Copies) CABundle(ctx context.Context, path string) (string, error) {
	content, warnings, err := userfile.ReadBundle(path)
	if err != nil {
		return "", err
	}
	warnings.Log(ctx, path)
	return c.static(path, content)
}

// KeyPair combines a certificate and its key in one file and returns that file's path. The file is updated whenever certFile and
// keyFile contain a new matching pair.
func (c *Copies) KeyPair(ctx context.Context, certFile, keyFile string) (string, error) {
	return c.watched(ctx, func(ctx context.Context, file privateFile) error {
		pair, err := userfile.ReadKeyPair(certFile, keyFile)
		if err != nil {
			return err
		}
		pair.Warnings.Log(ctx, certFile)
		return file.replace(slices.Concat(pair.Cert, pair.Key))
	}, certFile, keyFile)
}

// Close stops updating the copies and removes them.
func (c *Copies) Close() error {
	for _, stop := range c.stops {
		stop()
	}
	c.watchers.Wait()
	var errs []error
	for _, file := range c.files {
		errs = append(errs, file.remove())
	}
	c.files = nil
	return errors.Join(errs...)
}

// static writes content to a private file and returns that file's path. If the original file already has the same content, it
// returns the original path instead, so that error messages name the user's file.
func (c *Copies) static(path string, content []byte) (string, error) {
	if original, err := userfile.Read(path); err == nil && bytes.Equal(original, content) && !userfile.IsPipe(path) {
		return path, nil
	}
	file, err := c.create(path)
	if err != nil {
		return "", err
	}
	return file.path(), file.replace(content)
}

func (c *Copies) watched(ctx context.Context, update func(context.Context, privateFile) error, paths ...string) (string, error) {
	file, err := c.create(paths[0])
	if err != nil {
		return "", err
	}
	r := &reloader{}
	if err := r.init(ctx, func(ctx context.Context) error { return update(ctx, file) }, paths...); err != nil {
		return "", err
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	c.stops = append(c.stops, stop)
	c.watchers.Go(func() { r.Run(ctx, 1) })
	return file.path(), nil
}

func (c *Copies) create(original string) (privateFile, error) {
	file, err := newPrivateFile()
	if err != nil {
		return nil, fmt.Errorf("creating a temporary copy of %s: %w", original, err)
	}
	c.files = append(c.files, file)
	return file, nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/klog/v2"
	kubejson "sigs.k8s.io/json"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// manifest is a Kubernetes object in a file.
type manifest struct {
	metav1.TypeMeta
	// source is the file and line, for messages.
	source string
	json   []byte
}

// decode rejects unknown and duplicate fields, as kubectl apply does.
func (m manifest) decode(into metav1.Object) error {
	problems, err := kubejson.UnmarshalStrict(m.json, into)
	if err := errors.Join(append(problems, err)...); err != nil {
		return fmt.Errorf("%s: %s: %w", m.source, m.Kind, err)
	}
	return nil
}

// manifestReader reads the objects of some kinds from files, and skips all others.
type manifestReader struct {
	version       schema.GroupVersion
	kinds         []string
	ignoreMissing bool
}

// read returns the objects in the given files and directories, in order. It does not read subdirectories.
func (r manifestReader) read(ctx context.Context, paths []string) ([]manifest, error) {
	var all []manifest
	var kustomized string
	kinds := strings.Join(r.kinds, " or ")
	for _, path := range paths {
		files, err := manifestFiles(path)
		if r.ignoreMissing && errors.Is(err, fs.ErrNotExist) {
			klog.FromContext(ctx).Error(nil, "Skipping a path that does not exist", "path", path, "kind", kinds)
			continue
		}
		if err != nil {
			return nil, err
		}
		before := len(all)
		for _, file := range files {
			found, err := r.readFile(ctx, file)
			if err != nil {
				return nil, err
			}
			all = append(all, found...)
			if strings.HasPrefix(filepath.Base(file), "kustomization.") {
				kustomized = file
			}
		}
		if len(all) == before {
			klog.FromContext(ctx).Error(nil, "Found nothing to install in a path; subdirectories are not read", "path", path, "kind", kinds)
		}
	}
	if len(all) == 0 && kustomized != "" {
		return nil, fmt.Errorf("found no %s, and %s is not evaluated: name the directory or file with the generated manifests", kinds, kustomized)
	}
	return all, nil
}

func manifestFiles(path string) ([]string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return []string{path}, nil
	}
	entries, err := os.ReadDir(path)
	var files []string
	for _, entry := range entries {
		if !entry.IsDir() && slices.Contains([]string{".json", ".yaml", ".yml"}, strings.ToLower(filepath.Ext(entry.Name()))) {
			files = append(files, filepath.Join(path, entry.Name()))
		}
	}
	return files, err
}

func (r manifestReader) readFile(ctx context.Context, path string) ([]manifest, error) {
	content, err := userfile.Read(path)
	if err != nil {
		return nil, err
	}
	documents, warnings, err := userfile.Manifests(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	var all []manifest
	for _, document := range documents {
		found, err := r.extract(ctx, manifest{source: fmt.Sprintf("%s: line %d", path, document.Line), json: document.JSON})
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if len(all) > 0 {
		warnings.Log(ctx, path)
	}
	return all, nil
}

// extract returns the wanted objects in a document, which may be a list. The TypeMeta of m is the default for an object that has none.
func (r manifestReader) extract(ctx context.Context, m manifest) ([]manifest, error) {
	if m.json[0] == '[' {
		return r.extractItems(ctx, m.source, m.json, metav1.TypeMeta{})
	}
	header := struct {
		metav1.TypeMeta `json:",inline"`
		Items           json.RawMessage `json:"items"`
	}{TypeMeta: m.TypeMeta}
	if err := utiljson.Unmarshal(m.json, &header); err != nil {
		return nil, fmt.Errorf("%s: expected a Kubernetes object: %w", m.source, err)
	}
	m.TypeMeta = header.TypeMeta
	itemKind, isList := strings.CutSuffix(m.Kind, "List")
	wanted := slices.Contains(r.kinds, itemKind)
	switch {
	case isList && (wanted || itemKind == ""):
		return r.extractItems(ctx, m.source, header.Items, metav1.TypeMeta{APIVersion: m.APIVersion, Kind: itemKind})
	case wanted && m.APIVersion != r.version.String():
		return nil, fmt.Errorf("%s: %s has apiVersion %q, but only %s is supported", m.source, m.Kind, m.APIVersion, r.version)
	case wanted:
		return []manifest{m}, nil
	case !strings.HasPrefix(m.APIVersion, r.version.Group+"/"):
	case strings.Contains(m.Kind, "AdmissionPolicy"):
		klog.FromContext(ctx).Error(nil, "Skipping an admission policy, which Pinnace does not serve", "source", m.source, "kind", m.Kind)
	default:
		return nil, fmt.Errorf("%s: %s has no kind %q; expected %s", m.source, r.version.Group, m.Kind, strings.Join(r.kinds, " or "))
	}
	return nil, nil
}

func (r manifestReader) extractItems(ctx context.Context, source string, list []byte, defaults metav1.TypeMeta) ([]manifest, error) {
	var items []json.RawMessage
	if err := json.Unmarshal(list, &items); err != nil {
		return nil, fmt.Errorf("%s: expected a list in the field items", source)
	}
	var all []manifest
	for i, item := range items {
		found, err := r.extract(ctx, manifest{TypeMeta: defaults, source: fmt.Sprintf("%s: item %d", source, i+1), json: item})
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

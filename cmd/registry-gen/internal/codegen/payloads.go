// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"slices"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

// payloadRoots returns the types that a resource's actions and streams read and return, in all versions.
func payloadRoots(group *declaration.Group, r declaration.Resource) []types.Name {
	var roots []types.Name
	for _, p := range r.Payloads() {
		for _, version := range group.Versions {
			roots = append(roots, types.Name{Package: p.PackageIn(group, version.Name), Name: p.Name})
		}
	}
	return roots
}

// hasPayloads reports whether the version's package defines the hub type of a payload.
func (v apiVersion) hasPayloads() bool {
	return slices.ContainsFunc(v.group.Payloads(), func(p declaration.Payload) bool { return p.Package == v.path })
}

func (v apiVersion) isPayload(name string) bool {
	return slices.ContainsFunc(v.group.Payloads(), func(p declaration.Payload) bool { return p.Name == name })
}

// addPayloadPeers adds the conversion-gen tags that convert a spoke's own payloads to their hub types.
func (v apiVersion) addPayloadPeers(peers []string) []string {
	for _, p := range v.group.Payloads() {
		if peer := "k8s:conversion-gen=" + p.Package; slices.Contains(p.Spokes, v.Name) && !slices.Contains(peers, peer) {
			peers = append(peers, peer)
		}
	}
	return peers
}

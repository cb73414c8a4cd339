// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	apissigners "github.com/pinnace-io/pinnace/pkg/apis/signers"
)

// blockList matches the start of a list that stays valid if it is cut, unlike one in brackets.
var blockList = regexp.MustCompile(`(?m)^(authorities|signers|podSigners):[ \t]*(#.*)?$`)

// checkLastEntry finds a file that was cut while an edited version was written: it lacks the last signer or CA of the
// file in use. A file that has only new entries is a replacement. The caller holds mu.
func (s *signerLoader) checkLastEntry(config *apissigners.Configuration, content []byte) error {
	text, _ := userfile.Text(s.files[s.file]) // the file in use is valid
	var before []string
	for _, match := range blockList.FindAllStringSubmatch(text, -1) {
		before = append(before, entries(s.config, match[1])...)
	}
	after := slices.Concat(entries(config, "authorities"), entries(config, "signers"), entries(config, "podSigners"))
	kept := func(entry string) bool { return slices.Contains(after, entry) }
	rewritten := len(after) > 0 && !slices.ContainsFunc(before, kept)
	if len(before) == 0 || kept(before[len(before)-1]) || userfile.HasEndMarker(content) || rewritten {
		return nil
	}
	return fmt.Errorf("%s is missing: %w", before[len(before)-1], userfile.ErrTruncated)
}

// entries describes the items of one of a configuration's lists.
func entries(config *apissigners.Configuration, list string) (names []string) {
	switch list {
	case "authorities":
		for _, authority := range config.Authorities {
			names = append(names, "CA "+authority.Name)
		}
	case "signers":
		for _, signer := range config.Signers {
			names = append(names, "signer "+signer.SignerName)
		}
	case "podSigners":
		for _, signer := range config.PodSigners {
			names = append(names, "pod signer "+signer.SignerName)
		}
	}
	return names
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// CheckComplete returns userfile.ErrTruncated if a valid file may have lost its end, and would therefore allow more than the
// file in use. A writer that is killed leaves such a file. Losing only what grants access, such as an approval rule, is no error.
func CheckComplete(inUse, content []byte) error {
	list, mayBeCut := userfile.OpenEnd(inUse, content)
	if !mayBeCut {
		return nil
	}
	before, err := Read(inUse)
	if err != nil {
		return err
	}
	after, err := Read(content)
	if err != nil {
		return err
	}
	var lost string
	switch {
	case after.Signers == nil && after.PodSigners == nil && len(before.Signers)+len(before.PodSigners) > 0:
		lost = "all signers are missing" // and possibly CAs, whose CRLs and trust bundles must stay
	case list == "authorities":
		lost = lostKey(before.Authorities, after.Authorities)
	case list == "signers":
		lost = cmp.Or(lostSignerLimit(before.Signers, after.Signers), lostException(before.Signers, after.Signers))
	case list == "podSigners":
		lost = lostPodSignerLimit(before.PodSigners, after.PodSigners)
	}
	if lost == "" {
		return nil
	}
	return fmt.Errorf("%s: %w", lost, userfile.ErrTruncated)
}

// last returns the zero value for an empty list.
func last[T any](items []T) (item T) {
	if len(items) > 0 {
		item = items[len(items)-1]
	}
	return item
}

// findLast returns what the last item of after was before: the item with its name, or else a missing one whose name starts with it.
func findLast[T any](before, after []T, nameOf func(T) string) (item T, found bool) {
	name := nameOf(last(after))
	isMissing := func(was T) bool {
		return !slices.ContainsFunc(after, func(is T) bool { return nameOf(is) == nameOf(was) })
	}
	i := slices.IndexFunc(before, func(item T) bool { return nameOf(item) == name })
	if i < 0 && name != "" {
		i = slices.IndexFunc(before, func(item T) bool { return isCut(nameOf(item), name) && isMissing(item) })
	}
	if i < 0 {
		return item, false
	}
	return before[i], true
}

// isCut reports whether a value is missing, or is only the beginning of what it was.
func isCut[T ~string](before, after T) bool {
	was, is := strings.TrimSpace(string(before)), strings.TrimSpace(string(after))
	return was != is && strings.HasPrefix(was, is)
}

func isLastItemCut(before, after []string) bool {
	was, found := findLast(before, after, func(item string) string { return item })
	return found && was != last(after)
}

func lostKey(before, after []Authority) string {
	is := last(after)
	was, _ := findLast(before, after, func(a Authority) string { return a.Name })
	wasKey, isKey := cmp.Or(was.ExternalKey, &ExternalKey{}), cmp.Or(is.ExternalKey, &ExternalKey{})
	return describeLoss("CA "+was.Name, map[string]bool{
		"name":            isCut(was.Name, is.Name),
		"certificateFile": isCut(was.CertificateFile, is.CertificateFile),
		"externalKey":     is.KeyFile == "" && (isCut(wasKey.Name, isKey.Name) || isCut(wasKey.Program, isKey.Program)),
	})
}

func lostSignerLimit(before, after []Signer) string {
	is := last(after)
	was, _ := findLast(before, after, func(s Signer) string { return s.SignerName })
	isRule := last(is.Approval)
	wasRule, _ := findLast(was.Approval, is.Approval, func(a Approval) string { return a.Name })
	return describeLoss("signer "+was.SignerName, map[string]bool{
		"signerName":             isCut(was.SignerName, is.SignerName),
		"authority":              isCut(was.Authority, is.Authority),
		"minDuration":            was.MinDuration != nil && is.MinDuration == nil,
		"maxDuration":            was.MaxDuration != nil && is.MaxDuration == nil,
		"usages":                 was.Usages != nil && is.Usages == nil,
		"keys":                   lostKeyLimit(was.Keys, is.Keys),
		"extraSubjectAttributes": isLastItemCut(was.ExtraSubjectAttributes, is.ExtraSubjectAttributes),
		"extraSANTypes":          isLastItemCut(was.ExtraSANTypes, is.ExtraSANTypes),
		"extensions":             isLastItemCut(was.Extensions, is.Extensions),
		"crlBaseURL":             isCut(was.CRLBaseURL, is.CRLBaseURL),
		"rules":                  lostRule(was.Rules, is.Rules),
		"approval":               isCut(wasRule.Expression, isRule.Expression) || isCut(wasRule.Subresource, isRule.Subresource),
	})
}

// lostException finds a missing signer whose requests would go to a wildcard.
func lostException(before, after []Signer) string {
	has := func(name string) bool {
		return slices.ContainsFunc(after, func(s Signer) bool { return s.SignerName == name })
	}
	for _, was := range before {
		if wildcard := certificates.SignerWildcard(was.SignerName); !has(was.SignerName) && has(wildcard) {
			return fmt.Sprintf("signer %s is missing, so %s would sign for it", was.SignerName, wildcard)
		}
	}
	return ""
}

func lostPodSignerLimit(before, after []PodSigner) string {
	is := last(after)
	was, _ := findLast(before, after, func(s PodSigner) string { return s.SignerName })
	return describeLoss("pod signer "+was.SignerName, map[string]bool{
		"signerName":  isCut(was.SignerName, is.SignerName),
		"authority":   isCut(was.Authority, is.Authority),
		"trustDomain": isCut(was.TrustDomain, is.TrustDomain),
		"dnsNames":    is.DNSNames != "" && isCut(was.DNSNames, is.DNSNames),
		"maxDuration": was.MaxDuration != nil && is.MaxDuration == nil,
		"keys":        lostKeyLimit(was.Keys, is.Keys),
		"rules":       lostRule(was.Rules, is.Rules),
	})
}

func lostKeyLimit(before, after []Key) bool {
	if len(after) == 0 || len(after) > len(before) {
		return len(after) < len(before)
	}
	was, is := before[len(after)-1], last(after)
	return was.Algorithm == is.Algorithm && ((was.MinSize != 0 && is.MinSize == 0) || (was.MaxSize != 0 && is.MaxSize == 0))
}

func lostRule(before, after []Rule) bool {
	is := last(after)
	was, _ := findLast(before, after, func(r Rule) string { return r.Name })
	hadSuccessor := was.Name != "" && was.Name != last(before).Name && !slices.Contains(after, last(before))
	return len(after) < len(before) || hadSuccessor || isCut(was.Expression, is.Expression)
}

func describeLoss(entry string, lostFields map[string]bool) string {
	var names []string
	for name, lost := range lostFields {
		if lost {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return fmt.Sprintf("%s has lost all or part of %s", entry, strings.Join(names, ", "))
}

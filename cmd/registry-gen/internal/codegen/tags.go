// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"path"
	"slices"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

const (
	scaleType       = "k8s.io/api/autoscaling/v1.Scale"
	modelPackageTag = "k8s:openapi-model-package"
)

// addTags adds the generator tags that the +pinnace markers imply. It does not override a tag that is set in the source code.
func (g *Generator) addTags() {
	for _, v := range g.versions {
		pkg := g.context.Universe.Package(v.path)
		domain := strings.Split(v.group.Name, ".")
		slices.Reverse(domain)
		addMissing(&pkg.Comments,
			"groupName="+v.group.Name,
			"groupGoName="+path.Base(v.group.Dir),
			"k8s:deepcopy-gen=package",
			"k8s:defaulter-gen=TypeMeta",
			modelPackageTag+"="+strings.Join(append(domain, v.Name), "."),
		)
		var peers []string
		for _, r := range v.group.Resources {
			if t := pkg.Types[r.Kind]; t != nil {
				addMissingToType(t, clientTags(r)...)
				// conversion-gen pairs a type with the first peer that has its name, so the hub version goes first.
				if peer := "k8s:conversion-gen=" + r.TypePackage; r.Version == "" {
					peers = slices.Insert(peers, 0, peer)
				} else if r.Version != v.Name && !slices.Contains(peers, peer) {
					peers = append(peers, peer)
				}
			}
		}
		if v.isSpoke() {
			peers = v.addPayloadPeers(peers)
			addMissing(&pkg.Comments, slices.Compact(peers)...)
		}
	}
	for _, importPath := range g.copiedPackages() {
		for _, t := range g.context.Universe.Package(importPath).Types {
			// Enable deepcopy-gen per type, because a package of shared types may also contain types that cannot be copied.
			if g.reachable[t] && underlying(t).Kind != types.Builtin {
				addMissingToType(t, "k8s:deepcopy-gen=true")
			}
			if !g.reachable[t] && !copyable(t, map[*types.Type]bool{}) {
				addMissingToType(t, "k8s:deepcopy-gen=false")
				continue
			}
			if slices.ContainsFunc(t.Members, func(m types.Member) bool { return m.Embedded && m.Name == "TypeMeta" }) {
				addMissingToType(t, "k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object")
			}
		}
	}
}

// copyable reports whether deepcopy-gen can copy a type. It trusts the types of Kubernetes, whose generated methods are not loaded.
func copyable(t *types.Type, seen map[*types.Type]bool) bool {
	if t == nil || seen[t] || t.Methods["DeepCopy"] != nil || t.Methods["DeepCopyInto"] != nil {
		return true
	}
	seen[t] = true
	switch {
	case t.Kind == types.Interface:
		return t.Methods["DeepCopy"+t.Name.Name] != nil
	case t.Kind == types.Func, t.Kind == types.Chan, t.Name.String() == "time.Time":
		return false
	case strings.HasPrefix(t.Name.Package, "k8s.io/api"):
		return true
	}
	// deepcopy-gen assigns a field that is an array, whatever its elements are.
	blocks := func(m types.Member) bool { return underlying(m.Type).Kind != types.Array && !copyable(m.Type, seen) }
	return copyable(t.Elem, seen) && copyable(t.Underlying, seen) && !slices.ContainsFunc(t.Members, blocks)
}

func clientTags(r declaration.Resource) []string {
	tags := []string{"genclient", "resourceName=" + r.Plural}
	if !r.Namespaced {
		tags = append(tags, "genclient:nonNamespaced")
	}
	verbs := strings.Replace(strings.Join(r.Verbs, ","), "deletecollection", "deleteCollection", 1)
	if r.Has("patch") {
		verbs += ",apply"
	}
	hasStatus := false
	for _, sub := range r.Subresources {
		if sub.Name == "status" {
			hasStatus = true
			continue
		}
		tags = append(tags, "genclient:method=Update"+sub.Title()+",verb=update,subresource="+sub.Name)
	}
	if hasStatus {
		verbs += ",updateStatus,applyStatus"
	} else {
		tags = append(tags, "genclient:noStatus")
	}
	if len(r.Verbs) < len(declaration.AllVerbs()) {
		tags = append(tags, "genclient:onlyVerbs="+verbs)
	}
	if r.Scale != nil {
		tags = append(tags,
			"genclient:method=GetScale,verb=get,subresource=scale,result="+scaleType,
			"genclient:method=UpdateScale,verb=update,subresource=scale,input="+scaleType+",result="+scaleType,
		)
	}
	return tags
}

func addMissing(comments *[]string, tags ...string) {
	*comments = append(*comments, missingTags(*comments, tags)...)
}

func addMissingToType(t *types.Type, tags ...string) {
	t.CommentLines = append(t.CommentLines, missingTags(slices.Concat(t.SecondClosestCommentLines, t.CommentLines), tags)...)
}

// missingTags returns a comment line for each tag that the given comments do not already set.
func missingTags(comments, tags []string) []string {
	var lines []string
	for _, tag := range tags {
		if key, _, _ := strings.Cut(tag, "="); len(tagValues(comments, key)) == 0 {
			lines = append(lines, "+"+tag)
		}
	}
	return lines
}

func tagValues(comments []string, key string) []string {
	var values []string
	for _, line := range comments {
		if name, value, _ := strings.Cut(strings.TrimSpace(line), "="); name == "+"+key {
			value, _, _ = strings.Cut(value, " ") // ignore any text after the value
			values = append(values, strings.Trim(value, `"`))
		}
	}
	return values
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Difference is one mismatch between two responses.
type Difference struct {
	// Path locates the mismatch: "code", "header", "format", "failure", "text", "only stored", or a JSON pointer into the body. If the
	// body has several documents, the pointer is prefixed with the document's index.
	Path         string
	Theirs, Ours string
	// Explanation is the ID of the Explanation that covers this difference, if any.
	Explanation string
}

// Explanation describes a known difference. Each one is listed in explained.yaml and docs/development/parity.md.
type Explanation struct {
	ID string `yaml:"id"`
	// Scenarios and Exchanges are name patterns in which * matches any text. An empty pattern matches every name.
	Scenarios string `yaml:"scenarios"`
	Exchanges string `yaml:"exchanges"`
	// Modes lists the values of Corpus.Mode in which the difference occurs. Empty means all modes.
	Modes []string `yaml:"modes"`
	// Paths are regular expressions, one of which must match the whole Difference.Path.
	Paths []string `yaml:"paths"`
	// Theirs is a regular expression for kube-apiserver's value, and Ours is one for Pinnace's value. They are not anchored. An
	// empty expression matches anything.
	Theirs string `yaml:"theirs"`
	Ours   string `yaml:"ours"`
	// Rewrite, if set, is applied to both values, which must then be equal.
	Rewrite *Rewrite `yaml:"rewrite"`
	// Reason explains the cause of the difference. The Better field describes how the difference affects users.
	Reason string `yaml:"reason"`
	Better string `yaml:"better"`
}

// Rewrite holds a regular expression (From) and its replacement (To), as used by regexp.ReplaceAllString.
type Rewrite struct {
	From string `yaml:"from"`
	To   string `yaml:"to"`
}

func (c *Corpus) loadExplained() error {
	if err := c.read("explained.yaml", &c.Explained); err != nil {
		return err
	}
	var problems []error
	for _, e := range c.Explained {
		if e.ID == "" || e.Reason == "" || e.Better == "" || len(e.Paths) == 0 {
			problems = append(problems, fmt.Errorf("explained.yaml: %q needs id, paths, reason and better", e.ID))
		}
		// Without a rewrite, require a pattern for each server's value. An empty pattern matches anything, so the explanation
		// would hide future changes to that value.
		if e.Rewrite == nil && (e.Theirs == "" || e.Ours == "") {
			problems = append(problems, fmt.Errorf("explained.yaml: %s needs theirs and ours, or rewrite", e.ID))
		}
		patterns := append(slices.Clone(e.Paths), e.Theirs, e.Ours)
		if e.Rewrite != nil {
			patterns = append(patterns, e.Rewrite.From)
		}
		for _, pattern := range patterns {
			if _, err := regexp.Compile(pattern); err != nil {
				problems = append(problems, fmt.Errorf("explained.yaml: %s: %w", e.ID, err))
			}
		}
	}
	return errors.Join(problems...)
}

func (e Explanation) covers(scenario, exchange string, d Difference) bool {
	if !matches(e.Scenarios, scenario) || !matches(e.Exchanges, exchange) {
		return false
	}
	if !slices.ContainsFunc(e.Paths, func(p string) bool { return regexp.MustCompile("^(?:" + p + ")$").MatchString(d.Path) }) {
		return false
	}
	if e.Rewrite != nil {
		from := regexp.MustCompile(e.Rewrite.From)
		if from.ReplaceAllString(d.Theirs, e.Rewrite.To) != from.ReplaceAllString(d.Ours, e.Rewrite.To) {
			return false
		}
	}
	return regexp.MustCompile(e.Theirs).MatchString(d.Theirs) && regexp.MustCompile(e.Ours).MatchString(d.Ours)
}

// matches reports whether name matches pattern, in which * matches any text. An empty pattern matches every name.
func matches(pattern, name string) bool {
	form := strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*")
	return pattern == "" || regexp.MustCompile("^"+form+"$").MatchString(name)
}

// Compare returns the differences between two normalized exchanges, and marks those that an Explanation covers.
func (c *Corpus) Compare(s *Scenario, theirs, ours Exchange) []Difference {
	reference := theirs.Response
	if !theirs.recorded {
		reference = reference.selectParts(ours.only)
	}
	out := compareResponses(reference, ours.Response.selectParts(ours.only))
	for i := range out {
		for _, e := range c.Explained {
			if (len(e.Modes) == 0 || slices.Contains(e.Modes, c.Mode)) && e.covers(s.Name, ours.Name, out[i]) {
				out[i].Explanation = e.ID
				break
			}
		}
	}
	return out
}

// selectParts returns the response with its body reduced to the parts that the JSON pointers select.
func (r Response) selectParts(pointers []string) Response {
	if len(pointers) == 0 || len(r.Documents) == 0 {
		return r
	}
	reduced := &Value{Kind: Object}
	for _, pointer := range pointers {
		part, err := r.Documents[0].Get(pointer)
		if err != nil || part == nil {
			part = Text("<not there>")
		}
		reduced.Members = append(reduced.Members, Member{pointer, part})
	}
	r.Documents = []*Value{reduced}
	return r
}

func compareResponses(theirs, ours Response) []Difference {
	var out []Difference
	note := func(path, theirs, ours string) {
		if theirs != ours {
			out = append(out, Difference{Path: path, Theirs: theirs, Ours: ours})
		}
	}
	note("code", strconv.Itoa(theirs.Code), strconv.Itoa(ours.Code))
	note("failure", theirs.Failure, ours.Failure)
	out = append(out, compareHeaders(theirs.Header, ours.Header)...)
	note("only stored", strconv.FormatBool(theirs.onlyStored), strconv.FormatBool(ours.onlyStored))
	note("format", theirs.Format, ours.Format)
	note("text", theirs.Text, ours.Text)
	for i := range max(len(theirs.Documents), len(ours.Documents)) {
		prefix := ""
		if i > 0 || len(theirs.Documents) > 1 || len(ours.Documents) > 1 {
			prefix = strconv.Itoa(i)
		}
		out = append(out, compareValues(prefix, at(theirs.Documents, i), at(ours.Documents, i))...)
	}
	return out
}

func compareHeaders(theirs, ours []string) []Difference {
	var out []Difference
	for _, name := range append(slices.Clone(comparedHeaders), "Etag") {
		of := func(lines []string) string {
			var found []string
			for _, line := range lines {
				if strings.HasPrefix(line, name+": ") {
					found = append(found, line)
				}
			}
			return strings.Join(found, "\n")
		}
		if a, b := of(theirs), of(ours); a != b {
			out = append(out, Difference{Path: "header " + name, Theirs: a, Ours: b})
		}
	}
	return out
}

func at(list []*Value, i int) *Value {
	if i < len(list) {
		return list[i]
	}
	return nil
}

func compareValues(path string, theirs, ours *Value) []Difference {
	differ := func() []Difference { return []Difference{{Path: path, Theirs: theirs.summary(), Ours: ours.summary()}} }
	switch {
	case theirs == nil || ours == nil || theirs.Kind != ours.Kind:
		return differ()
	case theirs.Kind == Scalar:
		if theirs.Text == ours.Text {
			return nil
		}
		return differ()
	case theirs.Kind == List:
		var out []Difference
		for i := range max(len(theirs.Items), len(ours.Items)) {
			out = append(out, compareValues(path+"/"+strconv.Itoa(i), at(theirs.Items, i), at(ours.Items, i))...)
		}
		return out
	}
	return compareObjects(path, theirs, ours)
}

func compareObjects(path string, theirs, ours *Value) []Difference {
	var out []Difference
	if slices.Equal(theirs.keys(), ours.keys()) {
		// Compare the fields by position instead of by name, because an object may contain the same key twice.
		for i, m := range theirs.Members {
			out = append(out, compareValues(path+"/"+escapeKey(m.Key), m.Value, ours.Members[i].Value)...)
		}
		return out
	}
	for _, m := range theirs.Members {
		out = append(out, compareValues(path+"/"+escapeKey(m.Key), m.Value, ours.Field(m.Key))...)
	}
	for _, m := range ours.Members {
		if theirs.Field(m.Key) == nil {
			out = append(out, compareValues(path+"/"+escapeKey(m.Key), nil, m.Value)...)
		}
	}
	// When comparing the field order, consider only the fields that both objects have.
	if a, b := theirs.keysIn(ours), ours.keysIn(theirs); !slices.Equal(a, b) {
		out = append(out, Difference{Path: path + " (order of fields)", Theirs: strings.Join(a, " "), Ours: strings.Join(b, " ")})
	}
	return out
}

func (v *Value) keys() []string {
	var out []string
	for _, m := range v.Members {
		out = append(out, m.Key)
	}
	return out
}

func (v *Value) keysIn(other *Value) []string {
	return slices.DeleteFunc(v.keys(), func(key string) bool { return other.Field(key) == nil })
}

func (v *Value) summary() string {
	if v == nil {
		return "<not there>"
	}
	return v.Format()
}

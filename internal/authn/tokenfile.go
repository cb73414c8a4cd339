// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

var (
	// skippedLine matches an empty row, a comment, and the line in which a spreadsheet declares its separator.
	skippedLine   = regexp.MustCompile(`^([,;\s"]*$|"?\s*(#|;|//(\s|$)|sep=.$))`)
	otherComment  = regexp.MustCompile(`^(//|/\*|--|<!--)`)
	roundedNumber = regexp.MustCompile(`^\d[.,]\d+E\+\d+$`)
	placeholder   = regexp.MustCompile(`^(<[\w-]+>|\$\{\w+\}|\$\(\w+\)|\$[A-Z_]+|\{\{.+\}\}|[-=*_.?]+)$`)
	title         = regexp.MustCompile(`^(\p{Lu}[\pL ._()-]*)?$`)
	tokenHeading  = regexp.MustCompile(`(?i)^((bearer|api|auth|access|static)[ _-]?)?(tokens?|password|secret|key|column1)$`)
	otherHeading  = regexp.MustCompile(`(?i)^(user[ _-]?)?(users?|name|login|e-?mail|u{0,2}id|groups?|roles?|column\d|group1,group2.*)$`)
)

// The columns of kube-apiserver's token file. The last is optional.
const (
	tokenColumn = iota
	nameColumn
	uidColumn
	groupsColumn
)

// parseTokens returns the users by token, and an error for the first invalid line. Even then, it returns the users of
// the valid lines. A line that can be read in two ways is invalid, because a guess would decide who logs in.
func parseTokens(content []byte) (users map[string]*user.DefaultInfo, firstErr error) {
	text, err := userfile.Text(content)
	if err != nil {
		return nil, err
	}
	p := tokenParser{users: map[string]*user.DefaultInfo{}}
	// Each line is parsed separately, so that an unclosed quote cannot extend into the next line.
	for i, line := range strings.Split(text, "\n") {
		if err := p.parseLine(trim(line)); err != nil && firstErr == nil {
			firstErr = fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	return p.users, firstErr
}

type tokenParser struct {
	// separator is that of the first row.
	separator rune
	users     map[string]*user.DefaultInfo
}

func (p *tokenParser) parseLine(line string) error {
	if skippedLine.MatchString(line) {
		return nil
	}
	if strings.ContainsRune(line, utf8.RuneError) {
		return errors.New("found a character in another encoding, such as Windows-1252; save the file as UTF-8")
	}
	if p.separator == 0 {
		p.separator = separatorOf(line)
	}
	r, err := splitRow(line, cmp.Or(p.separator, ','))
	if err != nil {
		return err
	}
	if r.isHeader() || (len(p.users) == 0 && r.isTitle()) {
		if slices.IndexFunc(r.values, tokenHeading.MatchString) > tokenColumn {
			return errors.New("the header has the token in another column than the first; the order must be token, user name, user uid, groups")
		}
		return nil
	}
	if err := cmp.Or(r.checkSeparator(), r.checkToken(), r.checkValues()); err != nil {
		return err
	}
	token, info := r.values[tokenColumn], r.user()
	if earlier := p.users[token]; earlier != nil && !sameUser(earlier, info) {
		delete(p.users, token)
		return errors.New("an earlier line has the same token; remove one of them")
	}
	p.users[token] = info
	return nil
}

// separatorOf returns the first separator that splits a line into enough columns, or 0.
func separatorOf(line string) rune {
	for _, separator := range ",;\t" {
		if _, err := splitRow(line, separator); err == nil {
			return separator
		}
	}
	return 0
}

// row is a line with at least four columns, of which the last may be empty.
type row struct {
	line   string
	values []string
	// unquoted is like values, but is empty for each column in double quotes, whose meaning is not in doubt.
	unquoted []string
}

func splitRow(line string, separator rune) (row, error) {
	reader := csv.NewReader(strings.NewReader(line))
	reader.Comma = separator
	reader.TrimLeadingSpace = separator != '\t' // trimming tabs would drop empty columns
	values, err := reader.Read()
	if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
		return row{}, fmt.Errorf("column %d: %w", syntax.Column, syntax.Err)
	}
	if len(values) < groupsColumn {
		return row{}, fmt.Errorf("must have at least 3 columns (token, user name, user uid), found %d", len(values))
	}
	columns := max(len(values), groupsColumn+1)
	r := row{line: line, values: make([]string, columns), unquoted: make([]string, columns)}
	for i, value := range values {
		r.values[i] = trim(value)
		if _, start := reader.FieldPos(i); value != "" && line[start-1] != '"' {
			r.unquoted[i] = r.values[i]
		}
	}
	return r, nil
}

// isHeader requires three column names, because "token,user,1" is a plausible test credential.
func (r row) isHeader() bool {
	isHeading := func(value string) bool { return tokenHeading.MatchString(value) || otherHeading.MatchString(value) }
	headings := slices.DeleteFunc(slices.Clone(r.values), func(value string) bool { return !isHeading(value) })
	return isHeading(r.values[0]) && len(headings) >= 3 && slices.ContainsFunc(headings, tokenHeading.MatchString)
}

// isTitle recognizes a header with other column names than the known ones: it has one of those, and only capitalized words.
func (r row) isTitle() bool {
	hasHeading := slices.ContainsFunc(r.values, tokenHeading.MatchString) || otherHeading.MatchString(r.values[uidColumn])
	return hasHeading && !slices.ContainsFunc(r.values, func(value string) bool { return !title.MatchString(value) })
}

// checkSeparator rejects a line such as "t;ann;1;a,b,c", where the wrong separator makes several columns one token.
func (r row) checkSeparator() error {
	for _, other := range ",;\t|" {
		if _, err := splitRow(r.line, other); err == nil && strings.ContainsRune(r.unquoted[tokenColumn], other) {
			return fmt.Errorf("ambiguous column separator %q: use one separator, and put the token and the groups in double quotes", other)
		}
	}
	return nil
}

func (r row) checkToken() error {
	switch token, unquoted := r.values[tokenColumn], r.unquoted[tokenColumn]; {
	case token == "", r.values[nameColumn] == "":
		return errors.New(`the token and the user name must not be empty; to disable a line, start it with "#"`)
	case placeholder.MatchString(token):
		return errors.New("the token is a placeholder")
	case strings.ContainsFunc(token, unicode.IsSpace):
		return errors.New("the token contains a space")
	case roundedNumber.MatchString(token):
		return errors.New("the token is a number that a spreadsheet has rounded")
	case otherComment.MatchString(unquoted):
		return errors.New(`start a comment with "#", or put the token in double quotes`)
	}
	return nil
}

func (r row) checkValues() error {
	hasComment := func(value string) bool { return strings.Contains(value, "#") || strings.Contains(value, " //") }
	hasOtherQuotes := func(value string) bool { return strings.IndexAny(value, "'“„‘") == 0 }
	uid, groups := r.values[uidColumn], r.values[groupsColumn]
	switch {
	case strings.ContainsFunc(strings.Join(r.values, ""), unicode.IsControl):
		return errors.New("a value contains a control character")
	case slices.ContainsFunc(r.unquoted[uidColumn:], hasComment):
		return errors.New("move the comment to a line of its own, or put the value in double quotes")
	case slices.ContainsFunc(r.unquoted, hasOtherQuotes):
		return errors.New(`found single or typographic quotes; use "`)
	case strings.Join(r.values[groupsColumn+1:], "") != "":
		return errors.New(`found more than 4 columns; write several groups as "group1,group2", in double quotes`)
	case strings.ContainsAny(r.unquoted[groupsColumn], ";|"):
		return errors.New(`found ";" or "|" in the groups; write them as "group1,group2", in double quotes`)
	case groups == "" && (uid == user.SystemPrivilegedGroup || (strings.Contains(uid, ",") && !strings.Contains(uid, "="))):
		return errors.New("the third column is the UID; groups belong in the fourth")
	}
	return nil
}

func (r row) user() *user.DefaultInfo {
	info := &user.DefaultInfo{Name: r.values[nameColumn], UID: r.values[uidColumn]}
	for group := range strings.SplitSeq(r.values[groupsColumn], ",") {
		if group = trim(group); group != "" {
			info.Groups = append(info.Groups, group)
		}
	}
	return info
}

func sameUser(a, b *user.DefaultInfo) bool {
	return a.Name == b.Name && a.UID == b.UID && slices.Equal(a.Groups, b.Groups)
}

func trim(s string) string {
	return strings.TrimFunc(s, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

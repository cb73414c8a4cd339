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
	skippedLine  = regexp.MustCompile(`^([,;\s"]*$|"?\s*(#|;|//(\s|$)|sep=.?$))`)
	otherComment = regexp.MustCompile(`^(//|/\*|--|<!--)`)
	// changedCell matches a rounded number or a formula's error in any language, as a value or at the start of a line. Excel takes
	// a token that starts with "-", "+" or "=" for a formula.
	changedCell    = regexp.MustCompile(`^"?(\d([.,]\d+)?E\+\d+|#[¿¡]?\p{Lu}+(/0)?[?!]|#N/A)"?([,;\t]|$)`)
	emptyFirstCell = regexp.MustCompile(`^;[^;\s][^;]*;`)
	// listType matches what Export-Csv writes for a property that holds several values.
	listType    = regexp.MustCompile(`^System\.(\w+\[\]$|Collections\.)`)
	placeholder = regexp.MustCompile(`^(<[\w-]+>|\$\{\w+\}|\$\(\w+\)|\$[A-Z_]+|\{\{.+\}\}|[-=*_.?]+)$`)
	words       = regexp.MustCompile(`^[\pL ._()-]*$`)
)

// The columns of kube-apiserver's token file. The last is optional.
const (
	tokenColumn = iota
	nameColumn
	uidColumn
	groupsColumn
)

// These match the names of each column in a header, without case and punctuation.
var (
	tokenHeading  = regexp.MustCompile(`^(bearer|api|auth|access|static)?(tokens?|password|secret|key|(column|h)1)$`)
	nameHeading   = regexp.MustCompile(`^(user)?(users?|name|login|email|(column|h)2)$`)
	uidHeading    = regexp.MustCompile(`^(user)?(u{0,2}id|(column|h)3)$`)
	groupsHeading = regexp.MustCompile(`^(user)?(groups?|roles?|(group\d)+|(column|h)4)$`)
)

// parseTokens returns the users by token, and an error for the first invalid line. Even then, it returns the users of
// the valid lines. A line that can be read in two ways is invalid, because a guess would decide who logs in.
func parseTokens(content []byte) (users map[string]*user.DefaultInfo, firstErr error) {
	text, err := userfile.Text(content)
	if err != nil {
		return nil, err
	}
	// Each line is parsed separately, so that an unclosed quote cannot extend into the next line.
	lines := strings.Split(text, "\n")
	isASCII := !slices.ContainsFunc(content, func(b byte) bool { return b > unicode.MaxASCII })
	p := tokenParser{separator: fileSeparator(lines), isASCII: isASCII, users: map[string]*user.DefaultInfo{}}
	for i, line := range lines {
		if err := p.parseLine(line); err != nil && firstErr == nil {
			firstErr = fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	return p.users, firstErr
}

type tokenParser struct {
	separator rune
	// isASCII means that the file's other characters may have become "?", as by default with Export-Csv in Windows PowerShell.
	isASCII bool
	users   map[string]*user.DefaultInfo
}

func (p *tokenParser) parseLine(line string) error {
	if p.skips(line) {
		return nil
	}
	if strings.ContainsRune(line, utf8.RuneError) {
		return errors.New("found a character in another encoding, such as Windows-1252; save the file as UTF-8")
	}
	r, err := splitRow(line, cmp.Or(p.separator, separatorOf(line), ','))
	if err != nil {
		return err
	}
	if r.isHeader() {
		return nil
	}
	if err := cmp.Or(r.checkNotHeader(), r.checkSeparator(), r.checkToken(), r.checkValues()); err != nil {
		return err
	}
	if p.isASCII && strings.Contains(strings.Join(r.values[nameColumn:], ""), "?") {
		return errors.New(`found "?", which may replace a lost character; check the value, and save the file as UTF-8 with a byte order mark`)
	}
	token, info := r.values[tokenColumn], r.user()
	if earlier := p.users[token]; earlier != nil && !sameUser(earlier, info) {
		delete(p.users, token)
		return errors.New("an earlier line has the same token; remove one of them")
	}
	p.users[token] = info
	return nil
}

// skips is false for a row that only looks like a comment, because its token is empty or a formula's error.
func (p *tokenParser) skips(line string) bool {
	lostToken := (p.separator == ';' && emptyFirstCell.MatchString(line)) || (changedCell.MatchString(line) && separatorOf(line) != 0)
	return skippedLine.MatchString(trim(line)) && !lostToken
}

// fileSeparator returns the separator of the first row, or 0.
func fileSeparator(lines []string) rune {
	for _, line := range lines {
		if separator := separatorOf(line); separator != 0 && !skippedLine.MatchString(trim(line)) {
			return separator
		}
	}
	return 0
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
	line      string
	separator rune
	values    []string
	// unquoted is like values, but is empty for each column in double quotes, whose meaning is not in doubt.
	unquoted []string
}

func splitRow(line string, separator rune) (row, error) {
	// Trimming a tab that is a separator would drop an empty column.
	line = strings.TrimFunc(line, func(r rune) bool { return r != separator && isBlank(r) })
	reader := csv.NewReader(strings.NewReader(line))
	reader.Comma, reader.TrimLeadingSpace = separator, separator != '\t'
	values, err := reader.Read()
	if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
		return row{}, fmt.Errorf("position %d: %w; double quotes must enclose a whole value, within one line", syntax.Column, syntax.Err)
	}
	if len(values) < groupsColumn {
		return row{}, fmt.Errorf(`must have at least 3 columns (token, user name, user uid), found %d with the separator %q; start a comment with "#"`,
			len(values), separator)
	}
	columns := max(len(values), groupsColumn+1)
	r := row{line: line, separator: separator, values: make([]string, columns), unquoted: make([]string, columns)}
	for i, value := range values {
		r.values[i] = trim(value)
		if _, start := reader.FieldPos(i); value != "" && line[start-1] != '"' {
			r.unquoted[i] = r.values[i]
		}
	}
	return r, nil
}

// columnNamed returns the column that a header means by a name, or -1.
func columnNamed(name string) int {
	name = strings.NewReplacer(" ", "", "_", "", "-", "", ",", "").Replace(strings.ToLower(name))
	headings := []*regexp.Regexp{tokenColumn: tokenHeading, nameColumn: nameHeading, uidColumn: uidHeading, groupsColumn: groupsHeading}
	return slices.IndexFunc(headings, func(heading *regexp.Regexp) bool { return heading.MatchString(name) })
}

// isHeader requires three column names, because "token,user,1" is a plausible test credential.
func (r row) isHeader() bool {
	for column, name := range r.values[:groupsColumn+1] {
		if columnNamed(name) != column && (column != groupsColumn || name != "") {
			return false
		}
	}
	return true
}

// checkNotHeader rejects what may be a header with other names or another order. Its first name would become a token.
func (r row) checkNotHeader() error {
	known, capitalized := 0, true
	for _, value := range r.values {
		if columnNamed(value) >= 0 {
			known++
		}
		capitalized = capitalized && strings.IndexFunc(value, unicode.IsLower) != 0
	}
	token, name, uid := r.values[tokenColumn], r.values[nameColumn], r.values[uidColumn]
	mayBeNames := !slices.Contains(r.values[:groupsColumn], "") && name != uid && words.MatchString(strings.Join(r.values, ""))
	namesAColumn := strings.EqualFold(token, "token") || columnNamed(uid) == uidColumn
	if known >= 3 || (mayBeNames && (known >= 2 || capitalized || namesAColumn)) {
		return errors.New(`looks like a header, but is not token,user,uid,groups: put the columns in that order, ` +
			`and start the line with "#"; if it is a user, choose a random token`)
	}
	return nil
}

// checkSeparator rejects a line such as "t;ann;1;a,b,c", where the wrong separator makes several columns one token.
func (r row) checkSeparator() error {
	for _, other := range ",;\t|" {
		if _, err := splitRow(r.line, other); err == nil && strings.ContainsRune(r.unquoted[tokenColumn], other) {
			return fmt.Errorf("ambiguous column separator %q: use one separator, and add a header or put the token and the groups in double quotes", other)
		}
	}
	return nil
}

func (r row) checkToken() error {
	switch token, unquoted := r.values[tokenColumn], r.unquoted[tokenColumn]; {
	case token == "", r.values[nameColumn] == "":
		return errors.New(`the token and the user name must not be empty; to skip a line, start it with "#"`)
	case placeholder.MatchString(token):
		return errors.New("the token is a placeholder")
	case strings.ContainsFunc(token, unicode.IsSpace):
		return errors.New("the token contains a space")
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
	case slices.ContainsFunc(r.values, changedCell.MatchString):
		return errors.New("a spreadsheet has rounded a number or saved the error of a formula; format the column as text, and enter the value again")
	case slices.ContainsFunc(r.unquoted[uidColumn:], hasComment):
		return errors.New("move the comment to a line of its own, or put the value in double quotes")
	case slices.ContainsFunc(r.unquoted, hasOtherQuotes):
		return errors.New(`found single or typographic quotes; use "`)
	case strings.Join(r.values[groupsColumn+1:], "") != "":
		return errors.New(`found more than 4 columns; write several groups as "group1,group2", in double quotes`)
	case r.mayListGroupsWithoutCommas():
		return errors.New(`found ";" or "|" in the groups; write them as "group1,group2", in double quotes, or one such name as "a|b,"`)
	case slices.ContainsFunc(r.values, listType.MatchString):
		return errors.New(`PowerShell has saved the type of a list instead of its values; convert the list with -join ","`)
	case groups == "" && (uid == user.SystemPrivilegedGroup || (strings.Contains(uid, ",") && !strings.Contains(uid, "="))):
		return errors.New("the third column is the UID; groups belong in the fourth")
	}
	return nil
}

// mayListGroupsWithoutCommas trusts quotes only if the user has chosen them. Programs quote every cell, or each that has the separator.
func (r row) mayListGroupsWithoutCommas() bool {
	groups := r.unquoted[groupsColumn]
	if all := r.values[groupsColumn]; !strings.Contains(all, ",") && (r.unquoted[nameColumn] == "" || strings.ContainsRune(all, r.separator)) {
		groups = all
	}
	return strings.ContainsAny(groups, ";|")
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

func trim(s string) string { return strings.TrimFunc(s, isBlank) }

func isBlank(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// The columns of kube-apiserver's token file. The last is optional.
const (
	tokenColumn = iota
	nameColumn
	uidColumn
	groupsColumn
)

var (
	// skippedLine matches an empty row, a comment, and the line in which a spreadsheet declares its separator.
	skippedLine    = regexp.MustCompile(`^([,;\s"]*$|"?\s*(#|;|//(\s|$)|sep=.?$))`)
	emptyFirstCell = regexp.MustCompile(`^;[^;\s][^;]*;`)
	// replacedValue matches a rounded number, a formula's error in any language, and what Export-Csv writes for a list.
	replacedValue = regexp.MustCompile(`^(\d([.,]\d+)?E\+\d+|#[¿¡]?\p{Lu}+(/0)?[?!]|#N/A|System\.(\w+\[\]|Collections\..*))$`)
	// placeholder matches the start of a variable, a name in punctuation such as __TOKEN__, and punctuation alone.
	placeholder = regexp.MustCompile(`^([$%{<]|(__\w+__|[@\[(]+[\w.-]+[@\])]+|[\pP\pS]+)$)`)
	variable    = regexp.MustCompile(`\$([{(]|[A-Z][A-Z0-9_]{3})`)
	firstWord   = regexp.MustCompile(`^\pL\p{Ll}{2,}[-_ ]`)
	// columnName has a group for each column, which matches its names in lowercase and without punctuation.
	columnName = regexp.MustCompile(`^(?:((?:bearer|api|auth|access|static)?(?:tokens?|password|secret|key)|column1|h1)|` +
		`((?:user)?(?:users?|name|login|email)|column2|h2)|((?:user)?u{0,2}id|column3|h3)|((?:user)?(?:groups?|roles?|(?:group\d)+)|column4|h4))$`)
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
	p := tokenParser{buffer: bufio.NewReader(nil), users: make(map[string]*user.DefaultInfo, len(lines))}
	p.isASCII = !slices.ContainsFunc(content, func(b byte) bool { return b > unicode.MaxASCII })
	for _, line := range lines {
		if p.separator == 0 && !p.skips(line) {
			p.separator = p.separatorOf(line)
		}
	}
	for i, line := range lines {
		if err := p.parseLine(line); err != nil && firstErr == nil {
			firstErr = fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	return p.users, firstErr
}

type tokenParser struct {
	buffer    *bufio.Reader
	separator rune
	// isASCII means that the file's other characters may have become "?", as by default with Export-Csv in Windows PowerShell.
	isASCII  bool
	sawFirst bool
	users    map[string]*user.DefaultInfo
}

// row has at least four values, of which the last may be empty. unquoted is like values, but is empty for each value in double
// quotes, whose meaning is not in doubt.
type row struct{ values, unquoted []string }

func (p *tokenParser) parseLine(line string) error {
	if p.skips(line) {
		return nil
	}
	r, err := p.split(line, cmp.Or(p.separator, ','))
	if err != nil {
		return err
	}
	isFirst := !p.sawFirst
	p.sawFirst = true
	if isHeader, err := r.checkHeader(isFirst); isHeader || err != nil {
		return err
	}
	if err := cmp.Or(p.checkToken(line, r), p.checkValues(r)); err != nil {
		return err
	}
	token, info := r.values[tokenColumn], &user.DefaultInfo{Name: r.values[nameColumn], UID: r.values[uidColumn]}
	for group := range strings.SplitSeq(r.values[groupsColumn], ",") {
		if group = trim(group); group != "" {
			info.Groups = append(info.Groups, group)
		}
	}
	if earlier := p.users[token]; earlier != nil && !sameUser(earlier, info) {
		delete(p.users, token)
		return errors.New("an earlier line has the same token; remove one of them")
	}
	p.users[token] = info
	return nil
}

// skips is false for a row that only looks like a comment, because its token is empty or a formula's error.
func (p *tokenParser) skips(line string) bool {
	if !skippedLine.MatchString(trim(line)) {
		return false
	}
	r, err := p.split(line, cmp.Or(p.separatorOf(line), ','))
	hasEmptyToken := p.separator == ';' && emptyFirstCell.MatchString(line)
	return !hasEmptyToken && (err != nil || !replacedValue.MatchString(r.values[tokenColumn]))
}

// separatorOf returns the first separator that splits a line into enough columns, or 0.
func (p *tokenParser) separatorOf(line string) rune {
	for _, separator := range ",;\t" {
		if _, err := p.split(line, separator); err == nil {
			return separator
		}
	}
	return 0
}

func (p *tokenParser) split(line string, separator rune) (row, error) {
	// Trimming a tab that is a separator would drop an empty column.
	line = strings.TrimFunc(line, func(r rune) bool { return r != separator && isBlank(r) })
	p.buffer.Reset(strings.NewReader(line))
	reader := csv.NewReader(p.buffer)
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
	r := row{values: make([]string, columns), unquoted: make([]string, columns)}
	for i, value := range values {
		r.values[i] = trim(value)
		if _, start := reader.FieldPos(i); value != "" && line[start-1] != '"' {
			r.unquoted[i] = r.values[i]
		}
	}
	return r, nil
}

// checkHeader recognizes the standard header, and rejects what may be another one, whose first name would become a token.
func (r row) checkHeader(isFirst bool) (isHeader bool, err error) {
	token, uid := r.values[tokenColumn], r.values[uidColumn]
	if looksRandom(token) {
		return false, nil
	}
	known, isStandard, isWords, isCapitalized := 0, true, r.values[nameColumn] != uid, true
	for column, value := range r.values {
		named := columnNamed(value)
		if named >= 0 {
			known++
		}
		isStandard = isStandard && (named == column || (column >= groupsColumn && value == ""))
		// A spreadsheet numbers the columns that have no names.
		word := cmp.Or(strings.TrimSuffix(value, strconv.Itoa(column+1)), value)
		isWords = isWords && !strings.ContainsAny(word, "0123456789:@")
		isCapitalized = isCapitalized && strings.IndexFunc(value, unicode.IsLower) != 0
	}
	namesColumns := known >= 2 || strings.EqualFold(token, "token") || columnNamed(uid) == uidColumn
	// A token such as "admin-token" is common in test setups, and unusual as the name of a column.
	mayBeTitle := isFirst && (!strings.Contains(token, "-") || columnNamed(token) >= 0)
	if !isStandard && (known >= 3 || (isWords && (mayBeTitle || isCapitalized || namesColumns))) {
		return false, errors.New(`looks like a header, but is not token,user,uid,groups: put the columns in that order, and remove the line; ` +
			`if it is a user, add that header above it, or choose a random token`)
	}
	return isStandard, nil
}

// looksRandom is true for a token that is too long for the name of a column, and has no word.
func looksRandom(token string) bool {
	isLong := len(token) >= 32 || (len(token) >= 16 && strings.ContainsAny(token, "0123456789"))
	return isLong && !firstWord.MatchString(token) && !strings.Contains(strings.ToLower(token), "token")
}

// columnNamed returns the column that a header means by a name, or -1.
func columnNamed(name string) int {
	name = strings.Join(strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return strings.ContainsRune(" _-,", r) }), "")
	if match := columnName.FindStringSubmatch(name); match != nil {
		return slices.Index(match[1:], name)
	}
	return -1
}

func (p *tokenParser) checkToken(line string, r row) error {
	token, name, unquoted := r.values[tokenColumn], r.values[nameColumn], r.unquoted[tokenColumn]
	// In a line such as "t;ann;1;a,b,c", the wrong separator makes several columns one token.
	for _, other := range ",;\t|" {
		if strings.ContainsRune(unquoted, other) && strings.Count(line, string(other)) >= uidColumn {
			return fmt.Errorf("ambiguous column separator %q: use one separator, and add a header or put the token and the groups in double quotes", other)
		}
	}
	switch {
	case token == "", name == "":
		return errors.New(`the token and the user name must not be empty; to skip a line, start it with "#"`)
	case placeholder.MatchString(token), variable.MatchString(token), strings.Contains(token, "{{"):
		return errors.New("the token is or contains a placeholder; replace it with a random token of letters and digits")
	case len(token) < 16 && len(name) >= 32 && looksRandom(name) && !strings.ContainsAny(name, "@:.| "):
		return errors.New("the user name looks random, and the token does not; the token belongs in the first column")
	case strings.ContainsFunc(token, unicode.IsSpace):
		return errors.New("the token contains a space")
	case strings.HasPrefix(unquoted, "//"), strings.HasPrefix(unquoted, "/*"), strings.HasPrefix(unquoted, "--"):
		return errors.New(`start a comment with "#", or put the token in double quotes`)
	}
	return nil
}

func (p *tokenParser) checkValues(r row) error {
	hasComment := func(value string) bool { return strings.Contains(value, "#") || strings.Contains(value, " //") }
	hasOtherQuotes := func(value string) bool { return strings.IndexAny(value, "'“„‘") == 0 }
	all, uid, groups := strings.Join(r.values, ""), r.values[uidColumn], r.values[groupsColumn]
	// Quotes count only if the user has chosen them. Programs quote every value, or each that has the separator.
	choseQuotes := r.unquoted[groupsColumn] == "" && (strings.Contains(groups, ",") || (r.unquoted[nameColumn] != "" && !strings.ContainsRune(groups, p.separator)))
	switch {
	case strings.ContainsRune(all, utf8.RuneError):
		return errors.New("found a character in another encoding, such as Windows-1252; save the file as UTF-8")
	case strings.ContainsFunc(all, unicode.IsControl):
		return errors.New("a value contains a control character")
	case slices.ContainsFunc(r.values, replacedValue.MatchString):
		return errors.New(`a value was replaced by a rounded number, a formula's error or the type of a list; in a spreadsheet, ` +
			`format the column as text and enter the value again; in PowerShell, use -join ","`)
	case p.isASCII && strings.Contains(all[len(r.values[tokenColumn]):], "?"):
		return errors.New(`found "?", which may replace a lost character; check the value, and save the file as UTF-8 with a byte order mark`)
	case slices.ContainsFunc(r.unquoted[uidColumn:], hasComment):
		return errors.New("move the comment to a line of its own, or put the value in double quotes")
	case slices.ContainsFunc(r.unquoted, hasOtherQuotes):
		return errors.New(`found single or typographic quotes; use "`)
	case strings.Join(r.values[groupsColumn+1:], "") != "":
		return errors.New(`found more than 4 columns; write several groups as "group1,group2", in double quotes`)
	case strings.ContainsAny(groups, ";|") && !choseQuotes:
		return errors.New(`found ";" or "|" in the groups; write them as "group1,group2", in double quotes, or one such name as "a|b,"`)
	case groups == "" && (uid == user.SystemPrivilegedGroup || (strings.Contains(uid, ",") && !strings.Contains(uid, "="))):
		return errors.New("the third column is the UID; groups belong in the fourth")
	}
	return nil
}

func sameUser(a, b *user.DefaultInfo) bool {
	return a.Name == b.Name && a.UID == b.UID && slices.Equal(a.Groups, b.Groups)
}

func trim(s string) string { return strings.TrimFunc(s, isBlank) }

func isBlank(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }

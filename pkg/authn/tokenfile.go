// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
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
	commentLine = regexp.MustCompile(`^"?\s*(#|;|//|/\*|<!--|-- |sep=,$)`)
	// paddedBase64 matches a line that starts with a padded base64 token. Such a token can begin with "//" and must not be
	// mistaken for a comment. A token that was commented out with "//" does not match, because its length is no longer a multiple
	// of four.
	paddedBase64 = regexp.MustCompile(`^"?([A-Za-z0-9+/]{4}){4,}[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]="?,`)
	// trailingComment captures the text before an unquoted trailing comment. The "#" in "team #1" does not start a comment.
	trailingComment = regexp.MustCompile(`^((?:[^"]|"[^"]*")*?)\s+(#(\D|$)|//(\s|$))`)
	// possibleComment matches a "--" or "#" that could either start a comment or be part of a token or name.
	possibleComment = regexp.MustCompile(`^--\w|^[^",]*,(?:[^"]|"[^"]*")*#`)
	// otherSeparator captures a semicolon, a tab or else a bar that comes before the first comma, outside of quotes.
	otherSeparator = regexp.MustCompile(`^(?:"[^"]*"|[^",;\t])+([;\t])|^[^",|]+(\|)`)
	// plausibleName matches a user name or UID. It has a comma only as in "cn=ann,o=example".
	plausibleName = regexp.MustCompile(`^([\pL\pM\pN _.@:/\\+='’()[\]{}#&|-]|,\pL+=)*\$?$`)
	roundedNumber = regexp.MustCompile(`^\d[.,]\d+E\+\d+$`)
	title         = regexp.MustCompile(`^(\p{Lu}[\pL ._()-]*)?$`)
	placeholder   = regexp.MustCompile(`^(<[\w-]+>|\$\{\w+\}|\$\(\w+\)|\$[A-Z_]+|\{\{.+\}\}|[-=*_.?]+)$`)
	tokenHeading  = regexp.MustCompile(`(?i)^((bearer|api|auth|access|static)[ _-]?)?(tokens?|password|secret|key|column1)$`)
	otherHeading  = regexp.MustCompile(`(?i)^(user[ _-]?)?(users?|name|login|e-?mail|u{0,2}id|groups?|roles?|column\d|group1,group2.*)$`)
)

// tokenParser reads kube-apiserver's token file format: token,user,uid[,"group,group"].
//
// Unlike kube-apiserver, it trims spaces and skips lines that are clearly not credentials, such as comments and headers. It never
// reads groups from a column that kube-apiserver ignores.
type tokenParser struct {
	line     int
	users    map[string]*user.DefaultInfo
	warnings userfile.Warnings
}

func parseTokens(content []byte) (map[string]*user.DefaultInfo, userfile.Warnings, error) {
	text, err := userfile.Text(content)
	if err != nil {
		return nil, nil, err
	}
	p := tokenParser{users: map[string]*user.DefaultInfo{}}
	// Each line is parsed separately, so that an unclosed quote cannot extend into the next line.
	for line := range strings.Lines(text) {
		p.line++
		if err := p.parseLine(trim(line)); err != nil {
			return nil, nil, fmt.Errorf("line %d: %w", p.line, err)
		}
	}
	if len(p.users) == 0 {
		p.warnings = append(p.warnings, "file contains no tokens")
	}
	return p.users, p.warnings, nil
}

func (p *tokenParser) warn(message string) { p.warnings.Addf(p.line, "%s", message) }

func (p *tokenParser) parseLine(line string) error {
	if strings.Trim(line, ", \t\"") == "" {
		return nil
	}
	if commentLine.MatchString(line) && !paddedBase64.MatchString(line) {
		if strings.Count(line, ",") >= 2 {
			p.warn("skipping a comment that kube-apiserver would accept as a credential")
		}
		return nil
	}
	if match := trailingComment.FindStringSubmatch(line); match != nil {
		line = match[1]
		p.warn("ignoring a trailing comment; if it is part of a name, put the column in double quotes")
	}
	if possibleComment.MatchString(line) {
		p.warn(`reading "#" or "--" as part of a value; if that is intended, put the column in double quotes`)
	}
	fields, err := splitFields(line)
	if err != nil {
		return err
	}
	if strings.ContainsAny(fields[0], ";|") && line[0] != '"' {
		p.warn(`reading ";" or "|" as part of the token, and not as a column separator; if that is intended, put the token in double quotes`)
	}
	header := isHeader(fields) || (len(p.users) == 0 && isTitleRow(fields))
	switch token := fields[0]; {
	case header && slices.IndexFunc(fields, tokenHeading.MatchString) > 0:
		return errors.New("the header has the token in another column than the first; the order must be token, user name, user uid, groups")
	case header:
		p.warn("skipping a header row")
	case token == "", fields[1] == "":
		p.warn("skipping a line with an empty token or user name")
	case placeholder.MatchString(token), strings.ContainsFunc(token, unicode.IsSpace):
		p.warn("skipping a line whose token is a placeholder or contains spaces")
	default:
		p.add(fields)
	}
	return nil
}

// splitFields splits a line at commas, or at the semicolons or tabs that spreadsheets export. A line that is
// plausible both ways is an error, because the wrong way would make a part of it a token.
func splitFields(line string) ([]string, error) {
	byComma, commaErr := splitAt(line, ',')
	match := otherSeparator.FindStringSubmatch(line)
	if match == nil {
		return byComma, commaErr
	}
	separator := match[1] + match[2]
	count := strings.Count(line, separator)
	// A token can contain a separator or two. With three, the commas may be those of a list of groups.
	isPadding := commaErr == nil && !strings.Contains(byComma[0], separator)
	isInToken := count < 2 || (count == 2 && commaErr == nil)
	if isPadding || isInToken {
		return byComma, commaErr
	}
	fields, err := splitAt(line, rune(separator[0]))
	// No token contains a tab.
	if commaErr == nil && separator != "\t" && (err != nil || !isPlausibleUser(fields[1], fields[2])) {
		return byComma, nil
	}
	endsInBareList := len(fields) == 3 && strings.Contains(fields[2], ",") && !strings.HasSuffix(line, `"`)
	if commaErr == nil || endsInBareList || separator == "|" {
		return nil, fmt.Errorf("ambiguous column separator %q: "+
			"separate the columns with commas, and put a value that contains a separator in double quotes", separator)
	}
	return fields, err
}

func isPlausibleUser(name, uid string) bool {
	name = strings.ReplaceAll(name, ", ", " ") // as in "Doe, Ann"
	return name != "" && plausibleName.MatchString(name) && plausibleName.MatchString(uid)
}

func splitAt(line string, separator rune) ([]string, error) {
	reader := csv.NewReader(strings.NewReader(line))
	reader.Comma = separator
	reader.TrimLeadingSpace = separator != '\t' // trimming tabs would drop empty columns
	fields, err := reader.Read()
	if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
		return nil, fmt.Errorf("column %d: %w", syntax.Column, syntax.Err)
	}
	if len(fields) < 3 {
		return nil, fmt.Errorf("must have at least 3 columns (token, user name, user uid), found %d", len(fields))
	}
	for i := range fields {
		fields[i] = trim(fields[i])
	}
	return fields, nil
}

func (p *tokenParser) add(fields []string) {
	token, info := fields[0], &user.DefaultInfo{Name: fields[1], UID: fields[2]}
	if len(fields) > 3 {
		for group := range strings.SplitSeq(fields[3], ",") {
			if group = trim(group); group != "" {
				info.Groups = append(info.Groups, group)
			}
		}
		if strings.Join(fields[4:], "") != "" {
			p.warn(`ignoring columns after the fourth; write several groups as "group1,group2", in double quotes`)
		}
		if strings.ContainsAny(fields[3], ";|") {
			p.warn(`reading ";" or "|" as part of a group name; write several groups as "group1,group2"`)
		}
	} else if strings.Contains(info.UID, ",") || info.UID == user.SystemPrivilegedGroup {
		p.warn("reading the third column as the UID; groups belong in the fourth")
	}
	if slices.ContainsFunc(fields, func(field string) bool { return strings.IndexAny(field, "'“„‘") == 0 }) {
		p.warn(`reading single or typographic quotes as part of a value; use "`)
	}
	if roundedNumber.MatchString(token) {
		p.warn("the token looks like a number that a spreadsheet has rounded")
	}
	if !utf8.ValidString(strings.Join(fields, ",")) {
		p.warn("a value is not valid UTF-8 and will match no role binding; save the file as UTF-8")
	}
	if p.users[token] != nil {
		p.warn("duplicate token; this line replaces the earlier one")
	}
	p.users[token] = info
}

// isHeader reports whether a row is a header. At least three of its fields must look like column names. Two are not enough,
// because "token,user,1" is a plausible test credential.
func isHeader(fields []string) bool {
	headings := 0
	for _, field := range fields {
		if tokenHeading.MatchString(field) || otherHeading.MatchString(field) {
			headings++
		} else if headings == 0 {
			return false
		}
	}
	return headings >= 3 && slices.ContainsFunc(fields, tokenHeading.MatchString)
}

// isTitleRow recognizes a header with other column names than the known ones: it has one of those, and only capitalized words.
func isTitleRow(fields []string) bool {
	hasHeading := slices.ContainsFunc(fields, tokenHeading.MatchString) || otherHeading.MatchString(fields[2])
	return hasHeading && !slices.ContainsFunc(fields, func(field string) bool { return !title.MatchString(field) })
}

func trim(s string) string {
	return strings.TrimFunc(s, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

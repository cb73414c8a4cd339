// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn_test

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/authn"
)

func TestTokenFileForms(t *testing.T) {
	t.Parallel()
	const (
		ann    = "ann uid=1" + authenticated
		annOps = "ann uid=1 groups=ops,system:authenticated"
	)
	for name, test := range map[string]struct{ content, token, want, warning string }{
		"BOM":                  {"\ufeffs3c,ann,1\r\n", "s3c", ann, ""},
		"UTF-16":               {"\xff\xfe" + strings.Join(strings.Split("s3c,ann,1", ""), "\x00") + "\x00", "s3c", ann, ""},
		"semicolons":           {"s3c;ann;1;ops", "s3c", annOps, ""},
		"bars in token":        {"s|3|c;ann;1;ops", "s|3|c", annOps, "line 1: "},
		"tabs around commas":   {"s3c\t,ann\t,1\t,ops", "s3c", annOps, ""},
		"separator in token":   {"s;3;c,ann,1", "s;3;c", ann, "line 1: "},
		"generated password":   {"k;3$x;Q9!;m,ann,1", "k;3$x;Q9!;m", ann, "line 1: "},
		"adjacent separators":  {"s;;3;c,ann,1", "s;;3;c", ann, "line 1: "},
		"before quoted groups": {`s;3;c;d,ann,1,"ops"`, "s;3;c;d", annOps, "line 1: "},
		"bars in each column":  {"1|Zx9fQ2,auth0|5f7c,auth0|5f7c", "1|Zx9fQ2", "auth0|5f7c uid=auth0|5f7c" + authenticated, "line 1: "},
		"bars and spaces":      {"1|Zx9, a|5f, a|5f", "1|Zx9", "a|5f uid=a|5f" + authenticated, "line 1: "},
		"two bars in a name":   {"1|Zx9,saml|corp|ann,1", "1|Zx9", "saml|corp|ann uid=1" + authenticated, "line 1: "},
		"quoted separators":    {`"s|3|c",ann,1`, "s|3|c", ann, ""},
		"tabs":                 {"s3c\tann\t1\tops", "s3c", annOps, ""},
		"empty file":           {"", "s3c", invalid, "no tokens"},
		"spaces":               {"s3c , ann, 1, ops ", "s3c", annOps, ""},
		"spaces in groups":     {`s3c,ann,1, "dev, ops" `, "s3c", "ann uid=1 groups=dev,ops,system:authenticated", ""},
		"empty cells and rows": {" \n,,,\ns3c,ann,1,,\n", "s3c", ann, ""},
		"comment":              {"# the \"ops\" team\ns3c,ann,1", "s3c", ann, ""},
		"hash in a name":       {"s3c#,ann,1,team #1", "s3c#", "ann uid=1 groups=team #1,system:authenticated", "line 1: "},
		"quoted hash":          {`s3c#,ann,1,"team #1"`, "s3c#", "ann uid=1 groups=team #1,system:authenticated", ""},
		"leading dashes":       {"--s3c,ann,1", "--s3c", ann, "line 1: "},
		"base64 token":         {"//s3cAAAAAAAAAAAAAAAAA==,ann,1", "//s3cAAAAAAAAAAAAAAAAA==", ann, ""},
		"token named token":    {"token,ann,1", "token", ann, ""},
		"commented out":        {"\n#s3c,ann,1,system:masters", "#s3c", invalid, "line 2: "},
		"commented in quotes":  {`"#s3c","ann","1"`, "#s3c", invalid, "line 1: "},
		"slashes":              {"//s3c,ann,1", "//s3c", invalid, "line 1: "},
		"semicolon":            {";s3c,ann,1", ";s3c", invalid, "line 1: "},
		"header":               {"Token,User Name,UID,Groups", "Token", invalid, "line 1: "},
		"other header":         {"Token,Owner,Employee ID,Teams", "Token", invalid, "line 1: "},
		"translated header":    {"Jeton;Utilisateur;UID;Groupes", "Jeton", invalid, "line 1: "},
		"rounded number":       {"1.2E+15,ann,1", "1.2E+15", ann, "line 1: "},
		"ruler":                {"---,---,---", "---", invalid, "line 1: "},
		"title":                {"Staff,,,", "Staff", invalid, "line 1: "},
		"placeholder":          {"${TOKEN},ann,1", "${TOKEN}", invalid, "line 1: "},
		"trailing comment":     {"s3c,ann,1 # was,system:masters", "s3c", ann, "line 1: "},
		"unquoted groups":      {"s3c,ann,1,ops,dev", "s3c", annOps, "line 1: "},
		"duplicate":            {"s3c,bob,2\ns3c,ann,1", "s3c", ann, "line 2: "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "tokens.csv")
			write(t, path, test.content)
			var log string
			ctx := klog.NewContext(t.Context(), funcr.New(func(_, args string) { log += args }, funcr.Options{}))
			a, err := authn.New(ctx, authn.Config{TokenFile: path})
			require.NoError(t, err)
			defer a.Close()
			if got := describeUserOrError(a, request(t, "/apis", test.token)); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
			if (log == "") != (test.warning == "") || !strings.Contains(log, test.warning) || strings.Contains(log, "s3c") {
				t.Errorf("log is %q, want %q and no token", log, test.warning)
			}
		})
	}
}

func TestTokenFileSeparators(t *testing.T) {
	t.Parallel()
	check := func(line string) error {
		path := filepath.Join(t.TempDir(), "tokens.csv")
		write(t, path, line)
		return authn.CheckTokenFile(path)
	}
	for _, separator := range []string{";", "\t", "|"} {
		for _, start := range []string{
			"t;builder;ci.builder", "t;ann+ci@example.com;1", "t;o'neil;ü", "t;ci/ann;urn:a", "t;Doe, Ann;1", "t;cn=ann,o=a;",
			"t;renovate[bot];{12-ab}", "t;HOST$;1", "t;ann#EXT#@example.com;1",
		} {
			ambiguous := strings.ReplaceAll(start+";dev,ops,qa", ";", separator)
			if err := check(ambiguous); err == nil || !strings.Contains(err.Error(), strconv.Quote(separator)) {
				t.Errorf("%q: got %v, want an error that names the separator", ambiguous, err)
			}
			quoted := strings.ReplaceAll(start+`;"dev,ops,qa"`, ";", separator)
			if err := check(quoted); (err != nil) != (separator == "|") {
				t.Errorf("%q: %v", quoted, err)
			}
		}
	}
}

func TestTokenFileErrors(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"t,ann", "t;ann;a,b", "t|u;ann;1;a,b,c", "User,Token,UID,Groups\nann,t,1,ops", "t;ann;1;a,b,c", "t\tann\t1\ta,b,c", "t,ann,1,\"ops\nu,bob,2,dev\""} {
		path := filepath.Join(t.TempDir(), "tokens.csv")
		write(t, path, "\n"+line)
		if err := authn.CheckTokenFile(path); err == nil || !strings.Contains(err.Error(), "line 2: ") {
			t.Errorf("%q: got %v, want an error about line 2", line, err)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	ann    = "ann uid=1" + authenticated
	annOps = "ann uid=1 groups=ops,system:authenticated"
)

func TestTokenFileForms(t *testing.T) {
	t.Parallel()
	const hex = "0123456789abcdef0123456789abcdef"
	const letters = "qWzXcVbNmLkJhGfDsAeRtYuIoPaSdFgH"
	const annBoth = "ann uid=1 groups=dev,ops,system:authenticated"
	for name, test := range map[string]struct{ content, token, want string }{
		"BOM":                        {"\ufeffs3c,ann,1\r\n", "s3c", ann},
		"UTF-16":                     {"\xff\xfe" + strings.Join(strings.Split("s3c,ann,1", ""), "\x00") + "\x00", "s3c", ann},
		"accents":                    {"s3c,Zoë,1", "s3c", "Zoë uid=1" + authenticated},
		"semicolons":                 {"s3c;ann;1;ops", "s3c", annOps},
		"semicolons and groups":      {`s3c;ann;1;"dev,ops"`, "s3c", annBoth},
		"spreadsheet export":         {"sep=;\nToken;User;UID;Groups\ns3c;ann;1;dev,ops", "s3c", annBoth},
		"tabs":                       {"s3c\tann\t1\tops", "s3c", annOps},
		"tabs around commas":         {"s3c\t,ann\t,1\t,ops", "s3c", annOps},
		"one bar in a token":         {"1|Zx9,ann,1", "1|Zx9", ann},
		"bars in names":              {"s3c,auth0|5f,auth0|5f", "s3c", "auth0|5f uid=auth0|5f" + authenticated},
		"quoted separators":          {`"s;3;c|d|e",ann,1`, "s;3;c|d|e", ann},
		"empty file":                 {"", "s3c", invalid},
		"empty UID":                  {"s3c,ann,", "s3c", "ann" + authenticated},
		"spaces":                     {"s3c , ann, 1, ops ", "s3c", annOps},
		"spaces in groups":           {`s3c,ann,1, "dev, ops" `, "s3c", annBoth},
		"empty cells and rows":       {" \n,,,\ns3c,ann,1,,\n", "s3c", ann},
		"comments":                   {"# the \"ops\" team\n; Zo\xeb\n// one, two, three\ns3c,ann,1", "s3c", ann},
		"hash in a name":             {"s3c#,ann#EXT#,1", "s3c#", "ann#EXT# uid=1" + authenticated},
		"quoted hash":                {`s3c,ann,1, "team #1"`, "s3c", "ann uid=1 groups=team #1,system:authenticated"},
		"quoted slashes":             {`"//s3c==",ann,1`, "//s3c==", ann},
		"token named token":          {"token,ann,1", "token", ann},
		"repeated line":              {"s3c,ann,1\ns3c,ann,1", "s3c", ann},
		"commented out":              {"\n#s3c,ann,1,system:masters", "#s3c", invalid},
		"commented in quotes":        {`"#s3c","ann","1"`, "#s3c", invalid},
		"semicolon":                  {";s3c,ann,1", ";s3c", invalid},
		"header":                     {"Token,User Name,UID,Groups", "Token", invalid},
		"header of the manual":       {`token,user,uid,"group1,group2,group3"`, "token", invalid},
		"header with synonyms":       {"access_key,user_email,user_uid", "access_key", invalid},
		"comments and semicolons":    {"#WARNING!\n; two; three\n;;;\ns3c;ann;1", "s3c", ann},
		"bar in a quoted group":      {`s3c,ann,1,"auth0|ops"`, "s3c", "ann uid=1 groups=auth0|ops,system:authenticated"},
		"bar in an exported group":   {`"s3c","ann","1","auth0|ops,"`, "s3c", "ann uid=1 groups=auth0|ops,system:authenticated"},
		"PowerShell's header":        {"H1,H2,H3,H4", "H1", invalid},
		"question mark in a token":   {"s3c?,ann,1", "s3c?", ann},
		"question mark and BOM":      {"\ufeffs3c,who?,1", "s3c", "who? uid=1" + authenticated},
		"Export-Csv":                 {"#TYPE System.Management.Automation.PSCustomObject\r\n\"token\",\"user\",\"uid\"\r\n\"s3c\",\"ann\",\"1\"\r\n", "s3c", ann},
		"header and 3 groups":        {"Token;User;UID;Groups\ns3c;ann;1;a,b,c", "s3c", "ann uid=1 groups=a,b,c,system:authenticated"},
		"tabs and no UID":            {"s3c\tann\t\t\r\n", "s3c", "ann" + authenticated},
		"indented":                   {"\ts3c,ann,1\t", "s3c", ann},
		"words in a later line":      {"s3c,bob,2\nsecret,ann,ann-id", "secret", "ann uid=ann-id" + authenticated},
		"hex token and column names": {hex + `,user,uid,"group1,group2"`, hex, "user uid=uid groups=group1,group2,system:authenticated"},
		"short random token":         {"3f9a1c0b7d2e4f68,user,uid,group", "3f9a1c0b7d2e4f68", "user uid=uid groups=group,system:authenticated"},
		"random letters":             {letters + ",Ann,Admin", letters, "Ann uid=Admin" + authenticated},
		"underscores at both ends":   {"_Zq9xW4kLm2Qp7Rt_,ann,1", "_Zq9xW4kLm2Qp7Rt_", ann},
		"random token and name":      {letters + "," + hex + ",1", letters, hex + " uid=1" + authenticated},
		"base64 token":               {"+Zq/xW==,ann,1", "+Zq/xW==", ann},
		"dollar inside a token":      {"s3$c%,ann,1", "s3$c%", ann},
		"words with a hyphen":        {"ann-token,ann,ann-id", "ann-token", "ann uid=ann-id" + authenticated},
		"name as UID":                {"token,ann,ann", "token", "ann uid=ann" + authenticated},
		"word as token":              {"token,user,uid\nsecret,ann,ann-id", "secret", "ann uid=ann-id" + authenticated},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "tokens.csv")
			write(t, path, test.content)
			a, err := authn.New(t.Context(), authn.Config{TokenFile: path})
			require.NoError(t, err)
			defer a.Close()
			if got := describeUserOrError(a, request(t, "/apis", test.token)); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestTokenFileErrors(t *testing.T) {
	t.Parallel()
	for lines, want := range map[string]string{
		"\ns3c,Zo\xeb,1":                                      "save the file as UTF-8",
		"\ns3c,ann,1,\xe9quipe":                               "save the file as UTF-8",
		"\ns3c,Zo\ufffd,1":                                    "save the file as UTF-8",
		"\ns3c,a\x1bnn,1":                                     "control character",
		"\ns3c,ann":                                           "at least 3 columns",
		"t,bob,2\ns3c;ann;1":                                  "at least 3 columns",
		"\ns3c,ann,1,\"ops\nu,bob,2,dev\"":                    "quoted-field",
		"\ns3c;ann;1;a,b,c":                                   `ambiguous column separator ';'`,
		"t,bob,2\ns3c;Doe, Ann;1;a,b":                         `ambiguous column separator ';'`,
		"\ns3c\tann\t1\ta,b,c":                                `ambiguous column separator '\t'`,
		"\ns3c|ann|1|a,b,c":                                   `ambiguous column separator '|'`,
		"\nUser,Token,UID,Groups\nann,t,1,a":                  "looks like a header",
		"\ntoken,user,groups,uid":                             "looks like a header",
		"\ntoken,owner,employee_id,teams":                     "looks like a header",
		"\nJeton;Utilisateur;Identifiant":                     "looks like a header",
		"\nclient_secret,user,uid":                            "looks like a header",
		"\nToken,user,employee_id":                            "looks like a header",
		"t;bob;2\n;ann;1;ops":                                 "must not be empty",
		"\n;ann;1;ops\nt;bob;2":                               "must not be empty",
		"\n#NÁZEV?;ann;1":                                     "formula",
		"\ns3c;#WERT!;1":                                      "formula",
		"\nSecret,Ann,Admin":                                  "looks like a header",
		"t\tbob\t2\n\tann\t1\tops":                            "must not be empty",
		"\n\tann\t1\tops":                                     "must not be empty",
		"\n#NAME?,ann,1":                                      "formula",
		"\n#¿NOMBRE?;ann;1":                                   "formula",
		"\ns3c,#N/A,1":                                        "formula",
		"\ns3c,ann,#DIV/0!":                                   "formula",
		"\n1E+15,ann,1":                                       "rounded",
		"\ns3c;ann;1,08E+20":                                  "rounded",
		"\ns3c,ann,1,ops,dev":                                 "more than 4 columns",
		"\ns3c;ann;1;\"ops;dev\"":                             `"group1,group2"`,
		"\n" + `"s3c","ann","1","ops|dev"`:                    `"group1,group2"`,
		"\n" + `"s3c","ann","1","System.Object[]"`:            "-join",
		"#TYPE System.Object\n" + `"s3c","Jos?","1"`:          "byte order mark",
		"\ns3c,ann,1,??":                                      "byte order mark",
		"\njeton,nom,uid":                                     "looks like a header",
		"\ns3c,ann,1,ops;dev":                                 `"group1,group2"`,
		"\ns3c;ann;a,b":                                       "groups belong in the fourth",
		"\ns3c,ann,system:masters":                            "groups belong in the fourth",
		"\ns3c,ann,1 # was,system:masters":                    "comment",
		"\ns3c,ann,1,ops // old":                              "comment",
		"\n//s3c,ann,1":                                       "comment",
		"\n--s3c,ann,1":                                       "comment",
		"\n's3c','ann','1'":                                   "quotes",
		"\n1.2E+15,ann,1":                                     "rounded",
		"\n${TOKEN},ann,1":                                    "placeholder",
		"\n$K8S_TOKEN,admin,1,system:masters":                 "placeholder",
		"\n\"$env:TOKEN\",ann,1":                              "placeholder",
		"\n${TOKEN:-x},ann,1":                                 "placeholder",
		"\nadmin-${TOKEN},ann,1":                              "placeholder",
		"\nprefix_$K8S_TOKEN,ann,1":                           "placeholder",
		"\n__KUBE_APISERVER_ADMIN_TOKEN__,ann,1":              "placeholder",
		"\nkubernetes-apiserver-bearer-token,user,uid,groups": "looks like a header",
		"\njeton_2024_01_15,user,uid,groups":                  "looks like a header",
		"\nann,0123456789abcdef0123456789abcdef,1":            "first column",
		"\n%TOKEN%,ann,1":                                     "placeholder",
		"\n{token},ann,1":                                     "placeholder",
		"\n<your token>,ann,1":                                "placeholder",
		"\n__K8S_TOKEN__,ann,1":                               "placeholder",
		"\n@TOKEN@,ann,1":                                     "placeholder",
		"\n[REDACTED],ann,1":                                  "placeholder",
		"\n…,ann,1":                                           "placeholder",
		"\napi-key,owner,staff-number":                        "looks like a header",
		"\njeton,nom,matricule":                               "looks like a header",
		"# users\nschlüssel;benutzer;e-mail;gruppen":          "looks like a header",
		"\nSpalte1;Spalte2;Spalte3;Spalte4":                   "looks like a header",
		"\nk8s_api_bearer_token,user,uid,groups":              "looks like a header",
		"t,bob,2\nJeton,Nom,Matricule":                        "looks like a header",
		"token,user,uid\nUser,Token,UID":                      "looks like a header",
		"\n" + strings.Repeat("\x00", 200):                    "NUL bytes",
		"\ns3c,ann,1,op\x00\x00\x00":                          "NUL bytes",
		"\nREM s3c,ann,1":                                     "contains a space",
		"\n,ann,1":                                            "must not be empty",
		"\ns3c,,1":                                            "must not be empty",
		"s3c,bob,2\ns3c,ann,1":                                "an earlier line",
	} {
		path := filepath.Join(t.TempDir(), "tokens.csv")
		write(t, path, lines)
		err := authn.CheckTokenFile(path)
		if err == nil || !strings.HasPrefix(err.Error(), "line 2: ") || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3c") {
			t.Errorf("%q: got %v, want an error about line 2 with %q, and without the token", lines, err, want)
		}
	}
}

// A reload must take much less than the 15 seconds within which removed access ends. Allocations show that on a busy machine too.
func TestLargeTokenFileIsCheap(t *testing.T) {
	const lines = 10_000
	var content strings.Builder
	for i := range lines {
		fmt.Fprintf(&content, "token%d,user%d,%d,\"dev,ops\"\n", i, i, i)
	}
	path := filepath.Join(t.TempDir(), "tokens.csv")
	write(t, path, content.String())
	allocated := allocatedBytes(func() { require.NoError(t, authn.CheckTokenFile(path)) })
	if perLine := allocated / lines; perLine == 0 || perLine > 3000 {
		t.Errorf("parsing allocated %d bytes for each line, want 1 to 3000", perLine)
	}
}

// allocatedBytes leaves out the pooled state of regular expressions, because the race detector drops pooled objects at random.
func allocatedBytes(run func()) int64 {
	isPooled := func(pc uintptr) bool { return runtime.FuncForPC(pc).Name() == "regexp.(*Regexp).backtrack" }
	records := make([]runtime.MemProfileRecord, 1<<16)
	total := func() (sum int64) {
		runtime.GC() // this publishes the profile
		count, _ := runtime.MemProfile(records, true)
		for _, record := range records[:count] {
			if !slices.ContainsFunc(record.Stack(), isPooled) {
				sum += record.AllocBytes
			}
		}
		return sum
	}
	defer func(rate int) { runtime.MemProfileRate = rate }(runtime.MemProfileRate)
	runtime.MemProfileRate = 1
	before := total()
	run()
	return total() - before
}

func TestUnusableTokenFileEndsAccess(t *testing.T) {
	t.Parallel()
	require.Long(t)
	const original = "stays,ann,1\nleaves,bob,2\ndemoted,carol,3,ops\n"
	path := filepath.Join(t.TempDir(), "tokens.csv")
	write(t, path, original)
	a := newAuthenticator(t, authn.Config{TokenFile: path})
	await := func(want string) {
		t.Helper()
		require.Poll(t, func() string {
			var valid []string
			for _, token := range []string{"stays", "leaves", "demoted", "new"} {
				if describeUserOrError(a, request(t, "/apis", token)) != invalid {
					valid = append(valid, token)
				}
			}
			if got := strings.Join(valid, " "); got != want {
				return "the valid tokens are [" + got + "], want [" + want + "]"
			}
			return ""
		})
	}

	write(t, path, "half a line\nstays,ann,1\ndemoted,carol,3\nnew,dora,4\n")
	await("stays")
	write(t, path, original)
	await("stays leaves demoted")
	require.NoError(t, os.Remove(path))
	await("")
	write(t, path, original)
	await("stays leaves demoted")
}

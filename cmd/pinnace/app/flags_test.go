// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	cliflag "k8s.io/component-base/cli/flag"
)

type parsed struct {
	Name   string
	Number int
	Names  []string
	On     bool
	Level  int
}

func testFlagSets(values *parsed) cliflag.NamedFlagSets {
	var sets cliflag.NamedFlagSets
	first := sets.FlagSet("first")
	first.StringVar(&values.Name, "name", "", "a name")
	first.IntVar(&values.Number, "number", 0, "a number")
	first.StringSliceVar(&values.Names, "names", nil, "names")
	second := sets.FlagSet("second")
	second.BoolVar(&values.On, "on", false, "on or off")
	second.IntVarP(&values.Level, "level", "v", 0, "a level")
	return sets
}

func TestParse(t *testing.T) {
	t.Parallel()
	const badNumber = `invalid argument "x" for "--number" flag: strconv.ParseInt: parsing "x": invalid syntax`
	tests := map[string]struct {
		args []string
		want parsed
		help bool
		errs []string
	}{
		"nothing": {},
		"flags of both sections": {
			args: []string{"--name=a", "--number", "7", "--names=a,b", "--names=c", "--on", "-v", "4"},
			want: parsed{Name: "a", Number: 7, Names: []string{"a", "b", "c"}, On: true, Level: 4},
		},
		"help":                                  {args: []string{"--help"}, help: true},
		"help shorthand":                        {args: []string{"-h"}, help: true},
		"help with invalid flags":               {args: []string{"--odd", "-h", "--number=x"}, help: true, errs: []string{"unknown flag --odd", badNumber}},
		"help as the value of a flag":           {args: []string{"--name", "--help"}, want: parsed{Name: "--help"}},
		"help after --":                         {args: []string{"--", "--help"}, errs: []string{`unexpected arguments: ["--help"]`}},
		"an argument":                           {args: []string{"now"}, errs: []string{`unexpected arguments: ["now"]`}},
		"arguments between flags":               {args: []string{"now", "--on", "then"}, want: parsed{On: true}, errs: []string{`unexpected arguments: ["now" "then"]`}},
		"an argument and a bad value":           {args: []string{"now", "--number=x"}, errs: []string{badNumber, `unexpected arguments: ["now"]`}},
		"an unknown flag":                       {args: []string{"--odd"}, errs: []string{"unknown flag --odd"}},
		"an unknown flag with a value":          {args: []string{"--odd=1", "--name=a"}, want: parsed{Name: "a"}, errs: []string{"unknown flag --odd"}},
		"an unknown flag with a separate value": {args: []string{"--odd", "1", "--name=a"}, want: parsed{Name: "a"}, errs: []string{"unknown flag --odd"}},
		"an unknown flag twice":                 {args: []string{"--odd", "--odd=2"}, errs: []string{"unknown flag --odd"}},
		"several unknown flags":                 {args: []string{"--odd", "--on", "--even"}, want: parsed{On: true}, errs: []string{"unknown flag --odd", "unknown flag --even"}},
		"an unknown shorthand":                  {args: []string{"-x", "--name=a"}, want: parsed{Name: "a"}, errs: []string{"unknown flag -x"}},
		"an unknown shorthand twice":            {args: []string{"-x", "-x"}, errs: []string{"unknown flag -x", "unknown flag -x"}},
		"an unknown shorthand with a value":     {args: []string{"-x=1", "1"}, errs: []string{"unknown flag -x=1"}},
		"an unknown shorthand after a known one": {
			args: []string{"-hx"}, help: true, errs: []string{"unknown flag -x"},
		},
		"a non-ASCII shorthand":     {args: []string{"-é"}, errs: []string{"unknown flag -é"}},
		"a long flag with one dash": {args: []string{"-name=a"}, errs: []string{"unknown flag -name=a; did you mean --name?"}},
		"a flag without a name":     {args: []string{"--=1", "---on", "--name=a"}, want: parsed{Name: "a"}, errs: []string{"bad flag syntax: --=1", "bad flag syntax: ---on"}},
		"a bad value":               {args: []string{"--number=x", "--name=a"}, want: parsed{Name: "a"}, errs: []string{badNumber}},
		"several bad values": {
			args: []string{"--number=x", "--on=perhaps"},
			errs: []string{badNumber, `invalid argument "perhaps" for "--on" flag: strconv.ParseBool: parsing "perhaps": invalid syntax`},
		},
		"a flag without its value":      {args: []string{"--on", "--name"}, want: parsed{On: true}, errs: []string{"flag needs an argument: --name"}},
		"a shorthand without its value": {args: []string{"-v"}, errs: []string{"flag needs an argument: 'v' in -v"}},
		"everything at once": {
			args: []string{"-x", "--=1", "--odd", "1", "--number=x", "--even=2", "--name"},
			errs: []string{"unknown flag -x", "bad flag syntax: --=1", "unknown flag --odd", "unknown flag --even", "flag needs an argument: --name", badNumber},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := strings.Join(test.args, " ")
			var got parsed
			help, err := parseFlags(testFlagSets(&got), test.args)
			if help != test.help {
				t.Errorf("help is %t, want %t", help, test.help)
			}
			var errs []string
			if err != nil {
				errs = strings.Split(err.Error(), "\n")
			}
			if diff := cmp.Diff(test.errs, errs); diff != "" {
				t.Errorf("errors (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("values (-want +got):\n%s", diff)
			}
			if after := strings.Join(test.args, " "); after != before {
				t.Errorf("the arguments were changed: %s", after)
			}
		})
	}
}

// parseFlags must terminate on any input, and fail exactly when pflag does.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"", "--on", "-x -x", "--=", "--- --odd 1", "-é", "-vx --name", "--number=x now", "-h=", "- --", "-x -xx -vxx"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, line string) {
		if len(line) > 200 {
			t.Skip("longer than a realistic command line")
		}
		args := strings.Split(line, " ")
		_, err := parseFlags(testFlagSets(&parsed{}), args)
		// pflag stops at the first error.
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		flags.BoolP("help", "h", false, "")
		sets := testFlagSets(&parsed{})
		for _, name := range sets.Order {
			flags.AddFlagSet(sets.FlagSets[name])
		}
		pflagErr := flags.Parse(args)
		if wrong := pflagErr != nil || flags.NArg() > 0; wrong != (err != nil) {
			t.Errorf("error is %v; pflag returns %v and the arguments %q", err, pflagErr, flags.Args())
		}
	})
}

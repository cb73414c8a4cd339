// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

func TestSetupOpensNothingWithoutServing(t *testing.T) {
	t.Parallel()
	o := Options{Name: "fleet", Setup: func(flags *pflag.FlagSet) OpenFunc {
		flags.Int("berths", 3, "Berths for a pinnace. Each is dry.")
		return func(context.Context, *dependency.Set) error {
			t.Error("the dependencies were opened")
			return errors.New("unexpected")
		}
	}}
	const usage = `--berths int +Berths for a pinnace\. Each is dry\. \(default 3\)`
	for args, want := range map[string]string{
		"standalone --help":     usage,
		"aggregated --help-all": usage,
		"standalone --berths=x": `invalid argument "x" for "--berths"`,
		"standalone --berth=1":  `did you mean.*--berths`,
		"version":               `fleet`,
	} {
		var out output
		Run(t.Context(), strings.Fields(args), &out, &out, o)
		checkOutput(t, args, out.String(), want)
	}
}

func TestSetupFlagClashes(t *testing.T) {
	t.Parallel()
	var out output
	code := Run(t.Context(), []string{"--help"}, &out, &out, Options{Name: "fleet", Setup: func(flags *pflag.FlagSet) OpenFunc {
		for _, name := range []string{"controllers", "help", "kubeconfig"} {
			flags.String(name, "", "")
		}
		flags.BoolP("volume", "v", false, "")
		return nil
	}})
	if code != exitFailure {
		t.Errorf("exit code is %d, want %d", code, exitFailure)
	}
	checkOutput(t, "output", out.String(), `(?s)flag --controllers is built in.*--help is built in.*--kubeconfig is built in.*shorthand -v is built in`)
}

func TestStorageFlagsFollowTheKinds(t *testing.T) {
	t.Parallel()
	run := func(change func(*resource.Resource), args string) string {
		group := registry.Groups()[0]
		group.Resources = group.Resources[:1]
		change(&group.Resources[0])
		var out output
		Run(t.Context(), strings.Fields(args), &out, &out, Options{Name: "fleet", OmitBuiltinAPIs: true, Groups: []registry.Group{group}})
		return out.String()
	}
	computed := func(r *resource.Resource) { r.Computed = true }
	help := run(computed, "aggregated --help-all")
	checkOutput(t, "help", help, "stores nothing")
	for _, unwanted := range []string{"Storage flags", "--data-dir", "--etcd-servers", "--event-ttl"} {
		if strings.Contains(help, unwanted) {
			t.Errorf("the help of a server that stores nothing has %q", unwanted)
		}
	}
	checkOutput(t, "standalone help", run(computed, "standalone --help"), "--etcd-servers")
	checkOutput(t, "backup", run(computed, "backup file --service=a/b"), "fleet stores nothing in aggregated mode")
	checkOutput(t, "transient help", run(func(r *resource.Resource) { r.Transient = true }, "aggregated --help-all"), "--event-ttl")
}

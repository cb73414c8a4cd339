// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"io"
	"regexp"
	"strings"
	"testing"

	"example.com/fleet/pkg/generated/clientset/versioned"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func runFleet(t *testing.T, args ...string) (output string, exitCode int) {
	var out strings.Builder
	exitCode = app.Run(t.Context(), args, &out, &out, serverOptions())
	return out.String(), exitCode
}

func TestCommandLine(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", "/data")
	for line, want := range map[string]string{
		"--help":                `^An API server for ships\n\nUsage:\n  fleet `,
		"--version":             `^fleet version v0.1.0\n$`,
		"version":               `^fleet +v0.1.0\npinnace `,
		"standalone --help":     `default "/data/fleet"`,
		"standalone --help-all": `(?s)ship-controller.*ClosedPorts`,
		"aggregated --help":     `(?s)default "fleet-system/fleet".*default "fleet-serving"`,
		"backup --help":         `\$FLEET_DATA_DIR`,
		"doctor --help":         `(?s)default "fleet-system/fleet".*default "fleet-serving"`,
	} {
		got, code := runFleet(t, strings.Fields(line)...)
		if code != 0 || !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("fleet %s: want a match of %q, got exit code %d and:\n%s", line, want, code, got)
		}
		if leftover := regexp.MustCompile(`(?i).*(pinnace|signers|\bdaemonset).*`).FindString(got); leftover != "" && line != "version" {
			t.Errorf("fleet %s prints %q", line, leftover)
		}
	}
}

type loopbackPlugin struct {
	*admission.Handler
	config *rest.Config
}

func (p *loopbackPlugin) SetLoopbackClientConfig(config *rest.Config) { p.config = config }

func TestServerOptions(t *testing.T) {
	t.Parallel()
	plugin, o := &loopbackPlugin{Handler: admission.NewHandler()}, serverOptions()
	o.Version = "v0.1.0+dirty"
	o.AdmissionPlugins = append(o.AdmissionPlugins, app.AdmissionPlugin{Name: "Loopback", New: func(io.Reader) (admission.Interface, error) { return plugin, nil }})
	o.Controllers = append(o.Controllers, app.Controller{Name: "disabled", Run: func(context.Context, *rest.Config) error {
		t.Error("a disabled controller ran")
		return nil
	}})
	s := newTestServer(t, &envtest.Environment{Extension: o, Args: []string{"--controllers=*,-disabled", "--disable-admission-plugins=ClosedPorts"}})

	for _, gv := range []string{"apps/v1", "certificates.k8s.io/v1"} {
		if _, err := s.kube.Discovery().ServerResourcesForGroupVersion(gv); !apierrors.IsNotFound(err) {
			t.Errorf("discovering %s: got %v, want NotFound", gv, err)
		}
	}
	info, err := s.kube.Discovery().ServerVersion()
	noError(t, err)
	if _, err := version.ParseSemantic(info.GitVersion); err != nil || !strings.HasSuffix(info.GitVersion, ".fleet-v0.1.0.dirty") {
		t.Errorf("got version %s (%v), want a semantic version that ends with fleet's", info.GitVersion, err)
	}

	s.apply(t, "v1", "vega", "Atlantis")
	s.waitForReconcile(t, "vega")

	// Use the loopback config with a generated client. This must work although Ships have no protobuf encoding.
	ships := versioned.NewForConfigOrDie(plugin.config).FleetV1().Ships("default")
	ship, err := ships.Get(t.Context(), "vega", metav1.GetOptions{})
	noError(t, err)
	ship.Status.Position = "Skagen"
	ship, err = ships.UpdateStatus(t.Context(), ship, metav1.UpdateOptions{})
	noError(t, err)
	checkEqual(t, "position", "Skagen", ship.Status.Position)
}

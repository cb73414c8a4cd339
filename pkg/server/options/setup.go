// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/spf13/pflag"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

// SetupSection is the section in which AddFlags puts the flags of Extension.Setup.
const SetupSection = "Server"

// OpenFunc opens the dependencies of a custom server and adds them to deps. It is called once when a server starts, after the flags
// are parsed. ctx is for the work of opening: it can be canceled while the server still runs. If OpenFunc returns an error, the
// server does not start.
type OpenFunc func(ctx context.Context, deps *dependency.Set) error

// AdmissionPluginWith returns an admission plugin whose constructor takes the dependency of type T. To pass several values, provide
// a struct.
func AdmissionPluginWith[T any](name string, newPlugin func(T) (admission.Interface, error)) AdmissionPlugin {
	plugin := AdmissionPlugin{Name: name}
	if newPlugin != nil {
		plugin.bind = func(deps *dependency.Set) (admission.Interface, error) {
			value, err := dependency.Get[T](deps)
			if err != nil {
				return nil, err
			}
			return newPlugin(value)
		}
	}
	return plugin
}

// ControllerWith returns a controller whose function also takes the dependency of type T. To pass several values, provide a struct.
func ControllerWith[T any](name string, run func(context.Context, *rest.Config, T) error) Controller {
	controller := Controller{Name: name}
	if run != nil {
		controller.bind = func(deps *dependency.Set) (func(context.Context, *rest.Config) error, error) {
			value, err := dependency.Get[T](deps)
			return func(ctx context.Context, config *rest.Config) error { return run(ctx, config, value) }, err
		}
	}
	return controller
}

// Bind returns the function that runs the controller, or an error if deps lacks its dependency.
func (c Controller) Bind(deps *dependency.Set) (func(context.Context, *rest.Config) error, error) {
	if c.Run != nil {
		return c.Run, nil
	}
	return c.bind(deps)
}

// setup is the result of Extension.Setup for one Options.
type setup struct {
	flags *pflag.FlagSet
	open  OpenFunc
	// opened is for the admission plugins, whose factories are registered before the dependencies exist.
	opened atomic.Pointer[dependency.Set]
}

func (s *setup) factory(plugin AdmissionPlugin) admission.Factory {
	if plugin.New != nil {
		return plugin.New
	}
	return func(io.Reader) (admission.Interface, error) { return plugin.bind(s.opened.Load()) }
}

// runSetup calls Extension.Setup, and rejects a flag that is built in. It checks both modes, because a binary has both.
func (o *Options) runSetup() error {
	if o.extension.Setup == nil {
		return nil
	}
	own := pflag.NewFlagSet(SetupSection, pflag.ContinueOnError)
	o.setup.flags, o.setup.open = own, o.extension.Setup(own)

	builtin := pflag.NewFlagSet("", pflag.ContinueOnError)
	builtin.BoolP("help", "h", false, "")
	builtin.Bool("help-all", false, "")
	for _, newOptions := range []func() (*Options, error){NewStandalone, NewAggregated} {
		mode, err := newOptions()
		if err != nil {
			return err
		}
		mode.extension = o.extension
		var sets cliflag.NamedFlagSets
		mode.addBuiltinFlags(&sets)
		for _, flags := range sets.FlagSets {
			builtin.AddFlagSet(flags)
		}
	}
	var errs []error
	own.VisitAll(func(flag *pflag.Flag) {
		if builtin.Lookup(flag.Name) != nil {
			errs = append(errs, fmt.Errorf("flag --%s is built in; give the flag in Setup another name", flag.Name))
		} else if other := builtin.ShorthandLookup(flag.Shorthand); other != nil {
			errs = append(errs, fmt.Errorf("shorthand -%s is built in; give the flag --%s in Setup another one", flag.Shorthand, flag.Name))
		}
	})
	return errors.Join(errs...)
}

// OpenDependencies calls the function that Extension.Setup returned, with a Set that has host. server.NewConfig calls it,
// and the server closes the result. On error, it closes what was opened.
func (c CompletedOptions) OpenDependencies(ctx context.Context, host dependency.Host) (*dependency.Set, error) {
	deps := &dependency.Set{}
	dependency.Provide(deps, host)
	if c.setup == nil {
		return deps, nil
	}
	if c.setup.open != nil {
		if err := errors.Join(c.setup.open(ctx, deps), deps.Err()); err != nil {
			return nil, errors.Join(fmt.Errorf("opening dependencies: %w", err), deps.Close())
		}
	}
	c.setup.opened.Store(deps)
	return deps, nil
}

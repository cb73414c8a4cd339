// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/csr/cleaner"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	core "github.com/pinnace-io/pinnace/internal/server"
	pinnaceadmission "github.com/pinnace-io/pinnace/pkg/admission"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

// Extension describes an API server that is built on Pinnace. The zero value is Pinnace itself. See
// docs/extending/custom-server.md.
type Extension struct {
	// Name is the name of the command, a DNS label such as "fleet". It determines the default data directory, and the
	// default Service and serving Secret in aggregated mode.
	Name string
	// Version is the version of the server. If it is empty, the command uses the version of the main Go module.
	Version string
	// Description is the first line of the command's help.
	Description string

	// Groups are the out-of-tree API groups to serve.
	Groups []registry.Group
	// OmitBuiltinAPIs leaves out the certificates.k8s.io, pki.pinnace.dev and apps groups and their controllers. The groups that standalone
	// mode needs, such as the core group and RBAC, remain.
	OmitBuiltinAPIs bool
	// AdmissionPlugins are enabled by default. They run in order, after the built-in plugins and before the cluster's
	// admission policies and webhooks.
	AdmissionPlugins []AdmissionPlugin
	// Controllers run in the server process, on one replica at a time.
	Controllers []Controller
	// Setup defines the server's own flags, and returns the function that opens its dependencies. Either part is optional. Setup
	// is called for each Options, also when the command only prints help, so it must do nothing else.
	Setup func(flags *pflag.FlagSet) OpenFunc
	// MaxRequestBytes, if set, replaces the limit of 3 MiB for request bodies and for the objects in an author's store.
	// It does not raise the limit of etcd.
	MaxRequestBytes int64
	// TestKinds, if set, are served by the stand-ins of the setup-envtest command. Other commands never serve them.
	TestKinds TestKinds
}

// AdmissionPlugin is an out-of-tree admission plugin. It receives objects in the hub version.
type AdmissionPlugin struct {
	// Name identifies the plugin in --disable-admission-plugins and in metrics.
	Name string
	// New creates the plugin. To receive dependencies, the plugin can implement WantsLoopbackClientConfig and the
	// interfaces in k8s.io/apiserver/pkg/admission/initializer.
	New admission.Factory

	// bind replaces New in a plugin from AdmissionPluginWith.
	bind func(*dependency.Set) (admission.Interface, error)
}

// WantsLoopbackClientConfig is implemented by admission plugins that read the server's own API.
type WantsLoopbackClientConfig interface {
	// SetLoopbackClientConfig is called once, before the server accepts requests.
	SetLoopbackClientConfig(*rest.Config)
}

// Controller is an out-of-tree controller.
type Controller struct {
	// Name is a DNS label that identifies the controller in --controllers, in logs and in its user agent.
	Name string
	// Run runs the controller until ctx is done. config has full access to this server. Run is called again after it
	// returns an error and in each leadership term, so it must create its own informers and queues.
	Run func(ctx context.Context, config *rest.Config) error

	// bind replaces Run in a controller from ControllerWith.
	bind func(*dependency.Set) (func(context.Context, *rest.Config) error, error)
}

// AllGroups returns the enabled built-in API groups, followed by e.Groups.
func (e Extension) AllGroups() []registry.Group {
	builtin := slices.DeleteFunc(builtingroups.Standalone(), func(group registry.Group) bool { return e.OmitBuiltinAPIs && !group.StandaloneOnly })
	return append(builtin, e.Groups...)
}

// StoresNothing reports whether the server needs no etcd in aggregated mode, because all of its resources are computed or are
// reviews. A group that lists no Resources is assumed to store some.
func (e Extension) StoresNothing() bool {
	return !slices.ContainsFunc(e.AllGroups(), core.Stores)
}

// usesEventTTL reports whether one of e.Groups has a transient kind without a TTL of its own.
func (e Extension) usesEventTTL() bool {
	return slices.ContainsFunc(e.Groups, func(group registry.Group) bool {
		return slices.ContainsFunc(group.Resources, func(r resource.Resource) bool { return r.Transient && r.TTL == 0 })
	})
}

// Extend applies an Extension to options that were created by NewStandalone or NewAggregated. Call it once, before AddFlags or
// Parse.
func (o *Options) Extend(e Extension) error {
	if err := e.validate(); err != nil {
		return err
	}
	o.extension, o.setup = e, &setup{}
	o.ServerRun.MaxRequestBodyBytes = cmp.Or(e.MaxRequestBytes, o.ServerRun.MaxRequestBodyBytes)
	if e.Name != "" {
		o.DataDir = defaultDataDir(e.Name)
		if o.Cluster != nil {
			o.Cluster.Service, o.Cluster.ServingSecret = e.Name+"-system/"+e.Name, e.Name+"-serving"
		}
	}
	for i, plugin := range e.AdmissionPlugins {
		o.Admission.Plugins.Register(plugin.Name, o.setup.factory(plugin))
		o.Admission.RecommendedPluginOrder = slices.Insert(o.Admission.RecommendedPluginOrder, len(pinnaceadmission.Order())+i, plugin.Name)
	}
	return o.runSetup()
}

// maxNameLength ensures that the default namespace, <name>-system, is a valid DNS label.
const maxNameLength = validation.DNS1035LabelMaxLength - len("-system")

func (e Extension) validate() error {
	var errs []error
	if e.Name != "" && (len(e.Name) > maxNameLength || len(validation.IsDNS1035Label(e.Name)) > 0) {
		errs = append(errs, fmt.Errorf("server name %q must be a lowercase DNS label of at most %d characters, such as fleet", e.Name, maxNameLength))
	}
	if e.MaxRequestBytes < 0 {
		errs = append(errs, errors.New("MaxRequestBytes must not be negative"))
	}
	if e.OmitBuiltinAPIs && len(e.Groups) == 0 {
		errs = append(errs, errors.New("OmitBuiltinAPIs requires at least one group in Groups"))
	}
	for _, group := range e.Groups {
		if group.Install == nil || group.Storage == nil {
			errs = append(errs, fmt.Errorf("group %q must have an Install and a Storage function", group.Name))
		}
	}
	plugins := sets.New(pinnaceadmission.ClusterOrder()...)
	for _, plugin := range e.AdmissionPlugins {
		switch {
		case plugin.Name == "" || (plugin.New == nil && plugin.bind == nil):
			errs = append(errs, fmt.Errorf("admission plugin %q must have a Name and a New function", plugin.Name))
		case plugins.Has(plugin.Name):
			errs = append(errs, fmt.Errorf("admission plugin name %q is already in use", plugin.Name))
		}
		plugins.Insert(plugin.Name)
	}
	controllers := sets.New(knownControllers()...)
	for _, controller := range e.Controllers {
		switch invalid := validation.IsDNS1123Label(controller.Name); {
		case len(invalid) > 0:
			errs = append(errs, fmt.Errorf("controller name %q: %s", controller.Name, strings.Join(invalid, "; ")))
		case controller.Run == nil && controller.bind == nil:
			errs = append(errs, fmt.Errorf("controller %q must have a Run function", controller.Name))
		case controllers.Has(canonicalName(controller.Name)):
			errs = append(errs, fmt.Errorf("controller name %q is already in use", controller.Name))
		}
		controllers.Insert(controller.Name)
	}
	return errors.Join(errs...)
}

// omitsController reports whether a built-in controller is unavailable because OmitBuiltinAPIs removes its API group.
func (e Extension) omitsController(name string) bool {
	return e.OmitBuiltinAPIs && (name == approver.Name || name == cleaner.Name || name == signer.Name)
}

func (e Extension) controllerNames() []string {
	names := slices.DeleteFunc(knownControllers(), e.omitsController)
	for _, controller := range e.Controllers {
		names = append(names, controller.Name)
	}
	return names
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/component-base/term"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// minWrapWidth is the minimum terminal width at which doctor wraps its findings into columns.
const minWrapWidth = 80

type doctorFlags struct {
	kubeconfig, context, service, secret, suffix, output string
	timeout                                              time.Duration
	server                                               *doctor.Server
	findService                                          bool
}

func newDoctor(o Options) *cobra.Command {
	flags := doctorFlags{server: &doctor.Server{Name: o.Name, Groups: o.AllGroups(), HasControllers: len(o.Controllers) > 0}}
	// The error can be ignored here, because the server commands report it.
	if defaults, err := customDefaults(options.NewAggregated, o); err == nil {
		flags.service, flags.secret = defaults.Cluster.Service, defaults.Cluster.ServingSecret
	}
	command := &cobra.Command{
		Use:   "doctor",
		Short: "Diagnose an aggregated installation, or the CAs of any server",
		Long: `Diagnose an aggregated installation and suggest fixes. It changes nothing.
For a standalone server, it checks only the CAs and the state of grants.
With the kubeconfig of the cluster in which one runs, it checks pod logins.

Each check reports ok, warning, problem, or skipped if it could not run. Users
other than cluster administrators need these permissions:

    list    apiservices.apiregistration.k8s.io, pods, CSRs, backup Jobs,
            namespaces, FlowSchemas, admission policies and their bindings,
            PodCertificateRequests, ClusterTrustBundles, StatefulSets,
            NetworkPolicies, and {Program}'s resources, with any native copies
    get     {Program}'s Service, Secrets and ConfigMaps, the backup CronJob
            and its PersistentVolumeClaim, pods/proxy, namespaces, nodes, those
            copies, the EndpointSlice default/kubernetes, and the ConfigMap
            kube-system/extension-apiserver-authentication
    create  subjectaccessreviews.authorization.k8s.io

The exit status is 0 if there are no problems, 1 if there are, and 2 for an
invalid command line.`,
		Example: "  {program} doctor --kubeconfig=cluster.kubeconfig",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			flags.findService = !cmd.Flags().Changed("service")
			return flags.run(cmd.Context(), cmd.OutOrStdout())
		},
	}
	set := command.Flags()
	set.StringVar(&flags.kubeconfig, "kubeconfig", "",
		"Kubeconfig of the cluster. Defaults to $KUBECONFIG or ~/.kube/config.")
	markPaths(set, "kubeconfig")
	set.StringVar(&flags.context, "context", "", "The kubeconfig context to use.")
	set.StringVar(&flags.service, "service", flags.service,
		"The server's --service, as namespace/name. If it is not set, the namespace is detected from the APIServices.")
	set.StringVar(&flags.secret, "serving-secret", flags.secret,
		"The server's --serving-secret.")
	set.StringVar(&flags.suffix, "api-group-suffix", "",
		"The server's --api-group-suffix. By default it is detected from the APIServices that reference the Service.")
	set.StringVarP(&flags.output, "output", "o", "", "Output format: json. Defaults to text.")
	durationFlag(set, &flags.timeout, "timeout", 10*time.Second, "Timeout for each check.")
	return command
}

func (f doctorFlags) run(ctx context.Context, out io.Writer) error {
	config, err := f.config()
	if err != nil {
		return usageError{err}
	}
	cluster, err := f.restConfig(ctx)
	if clientcmd.IsEmptyConfig(err) {
		err = errors.New("no kubeconfig with a current context found: set --kubeconfig or $KUBECONFIG")
	}
	if err != nil {
		return usageError{err}
	}
	clients, err := doctor.NewClients(cluster)
	if err != nil {
		return usageError{fmt.Errorf("--kubeconfig: %w", err)}
	}
	report := doctor.Examine(ctx, clients, config)
	if err := ctx.Err(); err != nil {
		return err
	}
	return f.printReport(out, report)
}

// restConfig loads the file named by --kubeconfig. If the flag is not set, it loads the files that kubectl would use.
func (f doctorFlags) restConfig(ctx context.Context) (*rest.Config, error) {
	file, err := loadClusterKubeconfig(ctx, f.kubeconfig, f.context)
	if err != nil {
		return nil, err
	}
	return file.RESTConfig()
}

func (f doctorFlags) config() (doctor.Config, error) {
	service, err := parseService(f.service)
	errs := []error{err}
	if f.output != "" && f.output != "json" {
		errs = append(errs, fmt.Errorf("--output %q is not supported: use json, or omit it for text", f.output))
	}
	if f.timeout <= 0 {
		errs = append(errs, fmt.Errorf("--timeout %s must be greater than 0", f.timeout))
	}
	return doctor.Config{
		Service: service, ServingSecret: f.secret, GroupSuffix: f.suffix, Timeout: f.timeout,
		Server: f.server, FindService: f.findService,
	}, errors.Join(errs...)
}

// printReport prints the report. It returns an error if the report lists any problems.
func (f doctorFlags) printReport(out io.Writer, report doctor.Report) error {
	if f.output == "json" {
		if err := printJSON(out, report); err != nil {
			return err
		}
	} else {
		width, _, err := term.TerminalSize(out)
		if err != nil || width < minWrapWidth {
			width = 0
		}
		report.Print(out, width)
		_, _ = fmt.Fprintln(out)
	}
	summary := []string{counted(report.Problems, "problem")}
	if report.Warnings > 0 {
		summary = append(summary, counted(report.Warnings, "warning"))
	}
	if report.Skipped > 0 {
		summary = append(summary, counted(report.Skipped, "check")+" skipped")
	}
	if report.Problems > 0 {
		return errors.New(strings.Join(summary, ", "))
	}
	if f.output == "" {
		_, _ = fmt.Fprintln(out, strings.Join(summary, ", "))
	}
	return nil
}

func counted(n int, what string) string {
	switch n {
	case 0:
		return "no " + what + "s"
	case 1:
		return "1 " + what
	default:
		return fmt.Sprintf("%d %ss", n, what)
	}
}

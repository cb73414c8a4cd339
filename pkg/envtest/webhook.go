// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// WebhookInstallOptions selects the admission webhooks that Start installs, and tells the test where to serve them and the
// conversion webhooks. The fields are those of controller-runtime's envtest.
type WebhookInstallOptions struct {
	// Paths are files, or directories of .yaml, .yml and .json files. Subdirectories are not read, and other kinds are skipped.
	Paths []string
	// MutatingWebhooks and ValidatingWebhooks are installed in addition to those in Paths. Start sets them to copies of all installed
	// configurations, in which each Service reference is replaced by a URL with the local host and port.
	MutatingWebhooks   []*admissionv1.MutatingWebhookConfiguration
	ValidatingWebhooks []*admissionv1.ValidatingWebhookConfiguration
	// IgnoreSchemeConvertible gives every CRD a conversion webhook, even if its types are not in the scheme.
	IgnoreSchemeConvertible bool
	// IgnoreErrorIfPathMissing makes a path that does not exist a warning, instead of an error.
	IgnoreErrorIfPathMissing bool

	// LocalServingHost and LocalServingPort are the address on which the test must serve the webhooks. Start sets them to 127.0.0.1
	// and a free port, unless they are set.
	LocalServingHost string
	LocalServingPort int
	// LocalServingHostExternalName, if set, replaces LocalServingHost in the webhooks' URLs.
	LocalServingHostExternalName string
	// LocalServingCertDir is set by Start to a temporary directory with tls.crt and tls.key, which Stop removes.
	LocalServingCertDir string
	// LocalServingCAData is set by Start to the PEM certificate of the CA that issued tls.crt.
	LocalServingCAData []byte

	// MaxTime limits the wait for the webhooks to take effect. By default, only StartTimeout applies.
	MaxTime time.Duration
	// PollInterval is the time between checks during that wait. It defaults to 5 ms.
	PollInterval time.Duration
}

func (o *WebhookInstallOptions) prepareServing() (err error) {
	o.LocalServingHost = cmp.Or(o.LocalServingHost, "127.0.0.1")
	if o.LocalServingPort == 0 {
		o.LocalServingPort, err = reservePort(o.LocalServingHost)
	}
	return err
}

// reservePort returns a free port. It leaves a connection to the port in TIME_WAIT, so that for a minute Linux does not assign the
// port to a parallel test. A Go listener can still bind it, because it sets SO_REUSEADDR.
func reservePort(host string) (int, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return 0, err
	}
	defer listener.Close()
	address := listener.Addr().(*net.TCPAddr)
	client, err := net.Dial("tcp", net.JoinHostPort(host, strconv.Itoa(address.Port)))
	if err != nil {
		return 0, err
	}
	defer client.Close()
	accepted, err := listener.Accept()
	if err != nil {
		return 0, err
	}
	return address.Port, accepted.Close()
}

const webhookCertLifetime = 7 * 24 * time.Hour

// writeCertificate returns the directory that it created, even on error.
func (o *WebhookInstallOptions) writeCertificate() (dir string, err error) {
	now := time.Now()
	config := servercerts.CertificateConfig{Name: "envtest-webhook-ca", NotBefore: now.Add(-time.Hour), NotAfter: now.Add(webhookCertLifetime)}
	ca, err := servercerts.NewCA(config)
	if err != nil {
		return "", err
	}
	config.Name = "localhost"
	config.Names = []string{"localhost", "127.0.0.1", "::1", o.LocalServingHost, cmp.Or(o.LocalServingHostExternalName, "localhost")}
	slices.Sort(config.Names)
	config.Names = slices.Compact(config.Names)
	serving, err := ca.IssueServing(config)
	if err != nil {
		return "", err
	}
	if dir, err = os.MkdirTemp("", "pinnace-envtest-webhook-"); err != nil {
		return "", err
	}
	o.LocalServingCertDir, o.LocalServingCAData = dir, ca.CertPEM
	return dir, errors.Join(
		os.WriteFile(filepath.Join(dir, "tls.crt"), serving.CertPEM, 0o600),
		os.WriteFile(filepath.Join(dir, "tls.key"), serving.KeyPEM, 0o600),
	)
}

func (o *WebhookInstallOptions) url(path string) *string {
	host := cmp.Or(o.LocalServingHostExternalName, o.LocalServingHost)
	return new("https://" + net.JoinHostPort(host, strconv.Itoa(o.LocalServingPort)) + "/" + strings.TrimPrefix(path, "/"))
}

// load sets MutatingWebhooks and ValidatingWebhooks to copies of all configurations to install.
func (o *WebhookInstallOptions) load(ctx context.Context) error {
	if slices.Contains(o.MutatingWebhooks, nil) || slices.Contains(o.ValidatingWebhooks, nil) {
		return errors.New("MutatingWebhooks or ValidatingWebhooks contains nil")
	}
	const mutatingKind = "MutatingWebhookConfiguration"
	manifests, err := manifestReader{
		version: admissionv1.SchemeGroupVersion, kinds: []string{mutatingKind, "ValidatingWebhookConfiguration"},
		ignoreMissing: o.IgnoreErrorIfPathMissing,
	}.read(ctx, o.Paths)
	if err != nil {
		return err
	}
	mutating, validating := slices.Clone(o.MutatingWebhooks), slices.Clone(o.ValidatingWebhooks)
	for _, m := range manifests {
		mutator, validator := &admissionv1.MutatingWebhookConfiguration{}, &admissionv1.ValidatingWebhookConfiguration{}
		if m.Kind == mutatingKind {
			err = m.decode(mutator)
		} else {
			err = m.decode(validator)
		}
		switch {
		case err != nil:
			return err
		case len(mutator.Webhooks) > 0:
			mutating = append(mutating, mutator)
		case len(validator.Webhooks) > 0:
			validating = append(validating, validator)
		default: // it would replace the configuration that it patches
			klog.FromContext(ctx).Error(nil, "Skipping a configuration without webhooks, such as a kustomize patch", "source", m.source)
		}
	}
	o.MutatingWebhooks, o.ValidatingWebhooks = nil, nil
	for _, configuration := range lastOfEachName(ctx, mutating) {
		configuration = configuration.DeepCopy()
		for i := range configuration.Webhooks {
			o.redirect(&configuration.Webhooks[i].ClientConfig)
		}
		o.MutatingWebhooks = append(o.MutatingWebhooks, configuration)
	}
	for _, configuration := range lastOfEachName(ctx, validating) {
		configuration = configuration.DeepCopy()
		for i := range configuration.Webhooks {
			o.redirect(&configuration.Webhooks[i].ClientConfig)
		}
		o.ValidatingWebhooks = append(o.ValidatingWebhooks, configuration)
	}
	return nil
}

// redirect points a Service reference at the test. A webhook with a URL keeps it, and trusts the local CA in addition to its own.
func (o *WebhookInstallOptions) redirect(config *admissionv1.WebhookClientConfig) {
	if config.Service != nil {
		*config = admissionv1.WebhookClientConfig{URL: o.url(ptr.Deref(config.Service.Path, ""))}
	}
	config.CABundle = slices.Concat(o.LocalServingCAData, config.CABundle)
}

// install creates or updates the configurations, and waits until admission uses them. The validating ones come first, because a
// mutating webhook that is not being served yet could reject the probe before it reaches validation.
func (o *WebhookInstallOptions) install(ctx context.Context, config *rest.Config) error {
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	probe := o.probeWebhook()
	err = installWebhooks(ctx, o, client, client.AdmissionregistrationV1().ValidatingWebhookConfigurations(), o.ValidatingWebhooks,
		&admissionv1.ValidatingWebhookConfiguration{Name: probe.Name, Webhooks: []admissionv1.ValidatingWebhook{probe}})
	if err != nil {
		return err
	}
	name := probePrefix + "mutating.envtest.pinnace.dev"
	return installWebhooks(ctx, o, client, client.AdmissionregistrationV1().MutatingWebhookConfigurations(), o.MutatingWebhooks,
		&admissionv1.MutatingWebhookConfiguration{Name: name, Webhooks: []admissionv1.MutatingWebhook{{
			Name: name, ClientConfig: probe.ClientConfig, Rules: probe.Rules, ObjectSelector: probe.ObjectSelector,
			SideEffects: probe.SideEffects, AdmissionReviewVersions: probe.AdmissionReviewVersions,
		}}})
}

const (
	// probePrefix makes the probe the first webhook, because configurations are sorted by name.
	probePrefix = "0-"
	probeLabel  = "envtest.pinnace.dev/probe"
)

// probeWebhook returns a webhook that rejects Leases with probeLabel. Its CA bundle is invalid, so it fails without a connection.
func (o *WebhookInstallOptions) probeWebhook() admissionv1.ValidatingWebhook {
	return admissionv1.ValidatingWebhook{
		Name:         probePrefix + "validating.envtest.pinnace.dev",
		ClientConfig: admissionv1.WebhookClientConfig{URL: o.url(""), CABundle: []byte("invalid")},
		Rules: []admissionv1.RuleWithOperations{{
			Operations: []admissionv1.OperationType{admissionv1.Create},
			APIGroups:  []string{coordinationv1.GroupName}, APIVersions: []string{"v1"}, Resources: []string{"leases"},
		}},
		ObjectSelector: &metav1.LabelSelector{MatchLabels: map[string]string{probeLabel: ""}},
		SideEffects:    new(admissionv1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
	}
}

// installWebhooks stores the configurations of one kind, and then a temporary probe. Admission watches them in order, so they are
// all in effect once the probe rejects a request.
func installWebhooks[T metav1.Object](ctx context.Context, o *WebhookInstallOptions, all kubernetes.Interface, client objectClient[T], configurations []T, probe T) error {
	if len(configurations) == 0 {
		return nil
	}
	for _, configuration := range append(slices.Clip(configurations), probe) {
		if err := createOrUpdate(ctx, client, configuration); err != nil {
			return fmt.Errorf("installing webhook configuration %q: %w", configuration.GetName(), err)
		}
	}
	lease := &coordinationv1.Lease{Name: "envtest-probe", Labels: map[string]string{probeLabel: ""}}
	err := poll(ctx, o.PollInterval, o.MaxTime, func(ctx context.Context) (string, error) {
		_, err := all.CoordinationV1().Leases(metav1.NamespaceDefault).Create(ctx, lease, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		switch {
		case err == nil || ctx.Err() != nil:
			return "the webhooks to take effect, which needs the webhook admission plugins", nil
		case strings.Contains(err.Error(), probe.GetName()):
			return "", nil
		}
		return fmt.Sprintf("the webhooks to take effect (last response: %v)", err), nil
	})
	if err != nil {
		return err
	}
	return client.Delete(ctx, probe.GetName(), metav1.DeleteOptions{})
}

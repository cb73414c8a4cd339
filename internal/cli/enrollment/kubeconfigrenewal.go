// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
)

// KubeconfigRenewal renews the client certificate in a kubeconfig, and refreshes the server's roots in it. If the certificate does
// not renew itself, it logs in with the kubeconfig to request the new one.
type KubeconfigRenewal struct {
	// Renewal holds the options and the schedule. Its Files, Key, Extras and Locate must not be set.
	Renewal Renewal
	Path    string
	// Context selects the user and the cluster. The default is the current context.
	Context string
}

// kubeconfigTarget is the target for a kubeconfig.
type kubeconfigTarget struct {
	*renewer
	context string
	config  *rest.Config
}

func (k *KubeconfigRenewal) newTarget() *kubeconfigTarget {
	return &kubeconfigTarget{renewer: &renewer{Renewal: k.Renewal, kubeconfig: k.Path}, context: k.Context}
}

// Run renews the certificate if it is due.
func (k *KubeconfigRenewal) Run(ctx context.Context) (Result, error) {
	t := k.newTarget()
	defer k.Renewal.remember(t.renewer)
	return t.run(ctx, t)
}

// Watch is like Renewal.Watch.
func (k *KubeconfigRenewal) Watch(ctx context.Context, onChange func(Result)) error {
	t := k.newTarget()
	return t.watch(ctx, t, onChange)
}

func (k *kubeconfigTarget) readFiles(context.Context) (state renewalState, _ error) {
	if userfile.IsPipe(k.kubeconfig) {
		return state, fmt.Errorf("%s is not a regular file", k.kubeconfig)
	}
	file, err := kubeconfig.LoadWithOverrides(&clientcmd.ConfigOverrides{CurrentContext: k.context}, k.kubeconfig)
	if err != nil {
		return state, err
	}
	user := file.Config.AuthInfos[file.Context().AuthInfo]
	switch {
	case user == nil:
		return state, fmt.Errorf("%s has no user for the context %q: set --context", k.kubeconfig, cmp.Or(k.context, file.Config.CurrentContext))
	case user.ClientCertificate != "":
		return state, fmt.Errorf("%s refers to the certificate %s: renew that with \"%s certificate renew\"", k.kubeconfig, user.ClientCertificate, k.Program)
	case len(user.ClientCertificateData) == 0:
		return state, fmt.Errorf("user %q in %s has no client certificate", file.Context().AuthInfo, k.kubeconfig)
	}
	// Files locates only the hidden files with the state, which is separate for each user in the kubeconfig.
	k.Files = certfiles.Set(k.kubeconfig + "." + objectName(file.Context().AuthInfo))
	if k.config, err = file.RESTConfig(); err != nil {
		return state, fmt.Errorf("%s: %w", k.kubeconfig, err)
	}
	state.key = &loadedKey{path: k.kubeconfig}
	if user.ClientKey != "" {
		state.key.private, err = certfiles.ReadKey(user.ClientKey)
	} else {
		state.key.private, _, err = userfile.PrivateKey(user.ClientKeyData)
	}
	if err == nil {
		state.chain, _, err = userfile.Certificates(user.ClientCertificateData)
	}
	if err != nil {
		return state, fmt.Errorf("%s: %w", k.kubeconfig, err)
	}
	// Fail now if the certificate could not be replaced later.
	content, err := userfile.ReadCredential(k.kubeconfig)
	if err == nil {
		_, err = k.replaceData(content, k.config.CertData, k.config.CertData)
	}
	return state, cmp.Or(err, certfiles.CanEdit(k.kubeconfig))
}

func (k *kubeconfigTarget) readServer(ctx context.Context, state *renewalState) error {
	r := k.renewer
	login := func(ctx context.Context) (*caclient.Client, error) { return caclient.New(ctx, k.config, "", r.Report) }
	if r.ViaCSR {
		state.login = login
	}
	signer, err := r.connectWithKey(ctx, k.config, state.key.private, state)
	// Do not log in after any other error. That would hide the error, and the new certificate might not renew itself.
	switch {
	case err == nil:
		r.Signer = signer
	case errors.Is(err, errNoGrant), hasNoRecord(err),
		apierrors.IsUnauthorized(err) && caclient.RejectionReason(err) == "":
		var loginErr error
		if state.client, loginErr = login(ctx); apierrors.IsUnauthorized(loginErr) {
			return errors.Join(loginErr, r.adviseEnrollment(err, "kubeconfig enroll"))
		} else if loginErr != nil {
			return loginErr
		}
		r.Signer = loginSigner(ctx, state.client, state.chain[0])
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w\nif the server's CA has changed, put its new root in %s; if the old key is gone, enroll again", err, k.kubeconfig)
	default:
		return r.adviseEnrollment(err, "kubeconfig enroll")
	}
	return r.readSigner(ctx, state)
}

// loginSigner returns the signer in a certificate's record, or else the usual signer for logins.
func loginSigner(ctx context.Context, client *caclient.Client, certificate *x509.Certificate) string {
	for _, group := range client.Groups() {
		if record, err := group.Record(ctx, certificate); err == nil {
			return record.Spec.SignerName
		}
	}
	return certificatesv1.KubeAPIServerClientSignerName
}

func (k *kubeconfigTarget) update(ctx, renewalCtx context.Context, state renewalState) (result Result, err error) {
	r, old := k.renewer, state.chain[0]
	result = Result{SignerName: r.Signer, SelfRenewal: state.group.HasNoLogin()}
	result.describeKubeconfig(k.kubeconfig, old, r.renewBefore(old))
	if result.CAUpdated, err = k.updateRoots(ctx, state); err != nil {
		return result, err
	} else if result.CAUpdated {
		result.CAFile = k.kubeconfig
	}
	if !r.isDue(state, nil) {
		return result, nil
	}
	r.reloadBeforeApproval(state, nil)
	request, err := state.key.sign(templateOf(old, state.group.HasNoLogin()))
	if err != nil {
		return result, err
	}
	got, err := r.issueRenewal(renewalCtx, &state, order{name: old.Subject.CommonName, request: request, usages: usagesOf(old), previousCert: old})
	if apierrors.IsForbidden(err) && !state.group.HasNoLogin() {
		return result, fmt.Errorf("%w\nthe certificate does not renew itself, so its user needs permission to request certificates", err)
	} else if err != nil {
		return result, err
	}
	if err := k.replace(ctx, k.config.CertData, userfile.EncodeCertificates(got.chain...)); err != nil {
		return result, err
	}
	r.saveIssued(ctx, r.Files, got, request)
	r.Force, result.Issued, result.CSR, result.SelfRenewal = false, true, got.csr, got.selfRenewal
	result.describeKubeconfig(k.kubeconfig, got.chain[0], r.renewBefore(got.chain[0]))
	return result, nil
}

// updateRoots replaces the embedded roots with the current ones of a standalone server, and reports whether they changed.
func (k *kubeconfigTarget) updateRoots(ctx context.Context, state renewalState) (bool, error) {
	stored, err := caclient.AddressOf(k.config)
	if err != nil || state.client.InCluster || state.unchanged {
		return false, nil
	}
	current, err := state.client.Refresh(ctx, stored)
	roots, changed := mergeRoots(stored.Roots, current.Roots)
	switch {
	case err != nil:
		k.warnOnce("%v", err)
	case !changed:
	case k.config.CAFile != "":
		k.warnOnce("the server's roots have changed, but %s is not updated: embed it with \"kubectl config view --flatten\"", k.config.CAFile)
	default:
		err = k.replace(ctx, k.config.CAData, userfile.EncodeCertificates(roots...))
		return err == nil, err
	}
	return false, nil
}

// mergeRoots returns the server's current roots, and those of the stored roots that belong to other CAs. Both arguments are PEM.
func mergeRoots(storedPEM, currentPEM string) (roots []*x509.Certificate, changed bool) {
	stored, _, _ := userfile.TrustBundle([]byte(storedPEM))
	current, _, _ := userfile.TrustBundle([]byte(currentPEM))
	roots = slices.DeleteFunc(slices.Clone(stored), func(root *x509.Certificate) bool { return isOtherGeneration(root, current) })
	changed = len(roots) < len(stored)
	for _, root := range current {
		if !slices.ContainsFunc(roots, root.Equal) {
			roots, changed = append(roots, root), true
		}
	}
	return roots, changed
}

func (k *kubeconfigTarget) replace(ctx context.Context, old, replacement []byte) error {
	return certfiles.Edit(ctx, k.kubeconfig, func(content []byte) ([]byte, error) { return k.replaceData(content, old, replacement) })
}

var base64Text = regexp.MustCompile(`[A-Za-z0-9+/=]+`)

// replaceData replaces embedded data in the text of the kubeconfig. Unlike encoding it again, that keeps its comments and its format.
func (k *kubeconfigTarget) replaceData(content, old, replacement []byte) ([]byte, error) {
	text, err := userfile.Text(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", k.kubeconfig, err)
	}
	encoded, found := base64.StdEncoding.EncodeToString(old), false
	text = base64Text.ReplaceAllStringFunc(text, func(word string) string {
		if word != encoded {
			return word
		}
		found = true
		return base64.StdEncoding.EncodeToString(replacement)
	})
	if !found {
		return nil, fmt.Errorf("%s has changed, or its certificates are not each on one line: rewrite it with \"kubectl config view --flatten\"", k.kubeconfig)
	}
	return []byte(text), nil
}

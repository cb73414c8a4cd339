// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// "pinnace standalone" refuses each of these files, but a suite that passes on kube-apiserver must run without edits.
func TestFilesThatKubeAPIServerAccepts(t *testing.T) {
	env, g := newEnvironment(t)
	const header = "apiVersion: apiserver.config.k8s.io/v1\nkind: "
	dir := t.TempDir()
	for flag, content := range map[string]string{
		"token-auth-file":               "token,user,uid\n$TOKEN,ann,ann-id\n",
		"audit-policy-file":             "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None, resource: [], verbs: ['*']}]",
		"encryption-provider-config":    header + "EncryptionConfiguration\nresources: [{resources: [secret], providers: [identity: {}]}]",
		"admission-control-config-file": header + "AdmissionConfiguration\nplugins: [name: Unknown]",
		"authentication-config":         header + "AuthenticationConfiguration\nanonymous: {enabled: true, conditions: [path: /healthz, path: /readyz, path: /api*]}",
	} {
		g.Expect(os.WriteFile(filepath.Join(dir, flag), []byte(content), 0o600)).To(Succeed())
		env.ControlPlane.APIServer.Configure().Set(flag, filepath.Join(dir, flag))
	}
	start(g, env)
	for token, want := range map[string]string{"token": "user", "$TOKEN": "ann"} {
		config := rest.AnonymousClientConfig(env.Config)
		config.BearerToken = token
		reviews := kubernetes.NewForConfigOrDie(config).AuthenticationV1().SelfSubjectReviews()
		review, err := reviews.Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(review.Status.UserInfo.Username).To(Equal(want))
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

// TakeoverControllers is the kube-controller-manager flag for a cluster in which Pinnace serves certificates.k8s.io/v1. It
// disables the ClusterTrustBundle publisher, which would make kube-controller-manager exit if it starts while that API is
// unavailable.
const TakeoverControllers = "--controllers=*,bootstrapsigner,tokencleaner,-kube-apiserver-serving-clustertrustbundle-publisher-controller"

// HostArgs returns the kube-apiserver authorization flags that kubeadm uses, followed by the extra flags.
func HostArgs(extra ...string) []string {
	return withArgs(extra, "--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction")
}

// KubeadmArgs is like HostArgs, but also has kubeadm's other settings that an extension API server can notice. kubeadm does not forward
// UIDs, and keeps the ServiceAccount admission plugin.
func KubeadmArgs(extra ...string) []string {
	return withArgs(extra, HostArgs("--requestheader-uid-headers=", "--disable-admission-plugins=", "--allow-privileged=true",
		"--enable-bootstrap-token-auth=true")...)
}

// TakeoverArgs is like HostArgs, but turns off certificates.k8s.io/v1 so that Pinnace can serve it. It also disables the
// PodCertificateRequest feature gate. Otherwise the Node authorizer would wait for that API, and kube-apiserver would never
// become ready.
func TakeoverArgs(extra ...string) []string {
	return append(HostArgs(extra...), "--runtime-config=certificates.k8s.io/v1=false", "--feature-gates=PodCertificateRequest=false")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

// TakeoverControllers is the kube-controller-manager flag that a takeover requires. The disabled controller makes the process
// exit at startup while certificates.k8s.io/v1 is unavailable.
const TakeoverControllers = "--controllers=*,bootstrapsigner,tokencleaner,-kube-apiserver-serving-clustertrustbundle-publisher-controller"

// HostArgs returns extra, after the flags with which kubeadm configures authorization in kube-apiserver.
func HostArgs(extra ...string) []string {
	return withArgs(extra, "--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction")
}

// TakeoverArgs returns HostArgs for a kube-apiserver that leaves certificates.k8s.io/v1 to Pinnace. Unless the feature gate is
// off, the Node authorizer waits for PodCertificateRequests and the server never becomes ready.
func TakeoverArgs(extra ...string) []string {
	return append(HostArgs(extra...), "--runtime-config=certificates.k8s.io/v1=false", "--feature-gates=PodCertificateRequest=false")
}

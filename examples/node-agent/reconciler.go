// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/x509/pkix"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const signerName = "pinnace.dev/serving"

// reconciler creates the objects of each NodeAgent. It never deletes any: they have the NodeAgent as their owner, so the garbage
// collector does.
type reconciler struct{ client.Client }

func newManager(config *rest.Config, options ctrl.Options) (_ ctrl.Manager, err error) {
	if options.Scheme, err = newScheme(); err != nil {
		return nil, err
	}
	manager, err := ctrl.NewManager(config, options)
	if err != nil {
		return nil, err
	}
	return manager, ctrl.NewControllerManagedBy(manager).For(&NodeAgent{}).
		Owns(&appsv1.DaemonSet{}).Owns(&corev1.ServiceAccount{}).Owns(&corev1.Secret{}).Owns(&certificatesv1.CertificateSigningRequest{}).
		Complete(reconciler{manager.GetClient()})
}

// Reconcile implements reconcile.Reconciler.
func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	agent := &NodeAgent{}
	if err := r.Get(ctx, request.NamespacedName, agent); err != nil || agent.DeletionTimestamp != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if err := r.ensure(ctx, agent, &corev1.ServiceAccount{ObjectMeta: childMeta(agent)}, func() error { return nil }); err != nil {
		return ctrl.Result{}, err
	}
	state, err := r.ensureCertificate(ctx, agent)
	if err != nil {
		return ctrl.Result{}, err
	}
	if err := r.ensureDaemonSet(ctx, agent); err != nil || agent.Status.Certificate == state {
		return ctrl.Result{}, err
	}
	agent.Status.Certificate = state
	return ctrl.Result{}, r.Status().Update(ctx, agent)
}

func childMeta(agent *NodeAgent) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: agent.Spec.Namespace, Name: agent.Name}
}

// ensure creates or updates an object that the agent owns. It does not adopt an object, which would be deleted with the agent.
func (r reconciler) ensure(ctx context.Context, agent *NodeAgent, object client.Object, mutate func() error) error {
	_, err := ctrl.CreateOrUpdate(ctx, r.Client, object, func() error {
		if object.GetUID() != "" && !metav1.IsControlledBy(object, agent) {
			return fmt.Errorf("%T %s exists and does not belong to this NodeAgent", object, object.GetName())
		}
		if err := mutate(); err != nil {
			return err
		}
		return ctrl.SetControllerReference(agent, object, r.Scheme())
	})
	return err
}

func (r reconciler) ensureDaemonSet(ctx context.Context, agent *NodeAgent) error {
	set := &appsv1.DaemonSet{ObjectMeta: childMeta(agent)}
	return r.ensure(ctx, agent, set, func() error {
		if set.UID == "" {
			labels := map[string]string{"example.com/node-agent": agent.Name}
			set.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
			set.Spec.Template = corev1.PodTemplateSpec{Labels: labels, Spec: corev1.PodSpec{
				ServiceAccountName: agent.Name,
				Containers:         []corev1.Container{{Name: "agent", VolumeMounts: []corev1.VolumeMount{{Name: "tls", MountPath: "/etc/tls"}}}},
				Volumes:            []corev1.Volume{{Name: "tls", Secret: &corev1.SecretVolumeSource{SecretName: agent.Name}}},
			}}
		}
		set.Spec.Template.Spec.Containers[0].Image = agent.Spec.Image
		set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{
			MaxUnavailable: new(intstr.FromInt32(agent.Spec.MaxUnavailable)), MaxSurge: new(intstr.FromInt32(0)),
		}
		return nil
	})
}

// ensureCertificate keeps a key in a Secret, requests a certificate for it, and adds that to the Secret. It returns the state.
func (r reconciler) ensureCertificate(ctx context.Context, agent *NodeAgent) (string, error) {
	secret := &corev1.Secret{ObjectMeta: childMeta(agent), Type: corev1.SecretTypeTLS}
	err := r.ensure(ctx, agent, secret, func() error {
		if len(secret.Data[corev1.TLSPrivateKeyKey]) > 0 {
			return nil
		}
		key, err := keyutil.MakeEllipticPrivateKeyPEM()
		secret.Data = map[string][]byte{corev1.TLSPrivateKeyKey: key, corev1.TLSCertKey: {}}
		return err
	})
	if err != nil || len(secret.Data[corev1.TLSCertKey]) > 0 {
		return "Issued", err
	}

	// The name contains the Secret's UID, so that a new key never gets the certificate of an old one.
	csr := &certificatesv1.CertificateSigningRequest{Name: agent.Name + "-" + string(secret.UID)}
	err = r.ensure(ctx, agent, csr, func() error {
		if csr.UID != "" {
			return nil
		}
		key, err := keyutil.ParsePrivateKeyPEM(secret.Data[corev1.TLSPrivateKeyKey])
		if err != nil {
			return err
		}
		host := agent.Name + "." + agent.Spec.Namespace + ".svc"
		csr.Spec.SignerName, csr.Spec.Usages = signerName, []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth}
		csr.Spec.Request, err = cert.MakeCSR(key, &pkix.Name{}, []string{host}, nil)
		return err
	})
	if err != nil {
		return "", err
	}
	if len(csr.Status.Certificate) > 0 {
		secret.Data[corev1.TLSCertKey] = csr.Status.Certificate
		return "Issued", r.Update(ctx, secret)
	}
	for _, condition := range csr.Status.Conditions {
		if condition.Type == certificatesv1.CertificateDenied || condition.Type == certificatesv1.CertificateFailed {
			return string(condition.Type), nil
		}
	}
	return "Pending", nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

// blockedEgress reports if NetworkPolicies keep a standalone server from an address of kube-apiserver.
func (insp *inspection) blockedEgress(ctx context.Context, server serverPod) ([]Finding, error) {
	policies, err := insp.Kube.NetworkingV1().NetworkPolicies(insp.Service.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	var isolated bool
	var rules []networkingv1.NetworkPolicyEgressRule
	for _, policy := range policies.Items {
		selector, err := metav1.LabelSelectorAsSelector(&policy.Spec.PodSelector)
		if err != nil {
			return nil, err
		}
		if selector.Matches(labels.Set(server.Labels)) && slices.Contains(policy.Spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
			isolated, rules = true, append(rules, policy.Spec.Egress...)
		}
	}
	if !isolated {
		return nil, nil
	}
	endpoints, err := insp.Kube.DiscoveryV1().EndpointSlices(metav1.NamespaceDefault).Get(ctx, "kubernetes", metav1.GetOptions{})
	if err != nil || len(endpoints.Ports) == 0 {
		return nil, err
	}
	port := ptr.Deref(endpoints.Ports[0].Port, 0)
	var blocked []string
	for _, endpoint := range endpoints.Endpoints {
		address, err := netip.ParseAddr(endpoint.Addresses[0])
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(rules, func(r networkingv1.NetworkPolicyEgressRule) bool {
			return allowsPort(r, port) && mayAllowAddress(r, address)
		}) {
			blocked = append(blocked, netip.AddrPortFrom(address, uint16(port)).String())
		}
	}
	if len(blocked) == 0 {
		return nil, nil
	}
	return []Finding{{
		Status:  Problem,
		Message: fmt.Sprintf("no NetworkPolicy lets the server reach kube-apiserver at %s: where they are enforced, pods' tokens get 401", summarizeNames(blocked)),
		Remedy:  "allow that connection in the chart's networkPolicy.egress, or in your overlay",
	}}, nil
}

func allowsPort(rule networkingv1.NetworkPolicyEgressRule, port int32) bool {
	return len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, func(p networkingv1.NetworkPolicyPort) bool {
		if ptr.Deref(p.Protocol, corev1.ProtocolTCP) != corev1.ProtocolTCP {
			return false
		}
		return p.Port == nil || p.Port.Type == intstr.String || (p.Port.IntVal <= port && port <= ptr.Deref(p.EndPort, p.Port.IntVal))
	})
}

// mayAllowAddress counts a selector as a match, because kube-apiserver can be a pod.
func mayAllowAddress(rule networkingv1.NetworkPolicyEgressRule, address netip.Addr) bool {
	contains := func(cidr string) bool {
		prefix, err := netip.ParsePrefix(cidr)
		return err == nil && prefix.Contains(address)
	}
	return len(rule.To) == 0 || slices.ContainsFunc(rule.To, func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.IPBlock == nil || (contains(peer.IPBlock.CIDR) && !slices.ContainsFunc(peer.IPBlock.Except, contains))
	})
}

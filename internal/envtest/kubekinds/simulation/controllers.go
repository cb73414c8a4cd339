// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/cel/openapi/resolver"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	appsinformers "k8s.io/client-go/informers/apps/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	schedulinginformers "k8s.io/client-go/informers/scheduling/v1beta1"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/scale"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/component-base/featuregate"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/certificates/rootcacertpublisher"
	"k8s.io/kubernetes/pkg/controller/cronjob"
	"k8s.io/kubernetes/pkg/controller/daemon"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/disruption"
	"k8s.io/kubernetes/pkg/controller/endpoint"
	"k8s.io/kubernetes/pkg/controller/endpointslice"
	"k8s.io/kubernetes/pkg/controller/endpointslicemirroring"
	"k8s.io/kubernetes/pkg/controller/job"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/replication"
	"k8s.io/kubernetes/pkg/controller/resourceclaim"
	"k8s.io/kubernetes/pkg/controller/scheduling/podgroupprotection"
	"k8s.io/kubernetes/pkg/controller/serviceaccount"
	"k8s.io/kubernetes/pkg/controller/servicecidrs"
	"k8s.io/kubernetes/pkg/controller/statefulset"
	"k8s.io/kubernetes/pkg/controller/tainteviction"
	"k8s.io/kubernetes/pkg/controller/ttlafterfinished"
	"k8s.io/kubernetes/pkg/controller/validatingadmissionpolicystatus"
	"k8s.io/kubernetes/pkg/controller/volume/ephemeral"
	"k8s.io/kubernetes/pkg/controller/volume/persistentvolume"
	"k8s.io/kubernetes/pkg/controller/volume/pvcprotection"
	"k8s.io/kubernetes/pkg/controller/volume/pvprotection"
	"k8s.io/kubernetes/pkg/controller/volume/vacprotection"
	"k8s.io/kubernetes/pkg/features"
)

// The startup of a cluster depends on whether these controllers run.
const (
	serviceAccountController = "serviceaccount-controller"
	provisionerController    = "volume-provisioner"
)

type controller interface {
	Run(ctx context.Context, workers int)
}

// runFunc is a controller that chooses its own number of workers.
type runFunc func(context.Context)

func (f runFunc) Run(ctx context.Context, _ int) { f(ctx) }

// idle replaces a controller that has nothing to do in this cluster.
type idle struct{}

func (idle) Run(context.Context, int) {}

// parts is what controllers are built from.
type parts struct {
	Cluster
	factory informers.SharedInformerFactory
}

func (p parts) core() coreinformers.Interface { return p.factory.Core().V1() }
func (p parts) apps() appsinformers.Interface { return p.factory.Apps().V1() }

type constructor func(context.Context, parts) (controller, error)

// constructors is keyed by the names in --controllers, which are kube-controller-manager's where it has one.
type constructors map[string]constructor

func build(ctx context.Context, p parts, all constructors) (built []controller, _ error) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		c, err := all[name](ctx, p)
		if err != nil {
			return nil, fmt.Errorf("creating %s: %w", name, err)
		}
		built = append(built, c)
	}
	return built, nil
}

// ClusterControllers returns the names of the controllers of a Cluster.
func ClusterControllers() []string { return slices.Sorted(maps.Keys(clusterControllers())) }

func workloadControllers() constructors {
	return constructors{
		"daemonset-controller": func(ctx context.Context, p parts) (controller, error) {
			return daemon.NewDaemonSetsController(ctx, p.apps().DaemonSets(), p.apps().ControllerRevisions(), p.core().Pods(), p.core().Nodes(),
				p.Client, flowcontrol.NewBackOff(time.Second, 15*time.Minute))
		},
		"deployment-controller": func(ctx context.Context, p parts) (controller, error) {
			return deployment.NewDeploymentController(ctx, p.apps().Deployments(), p.apps().ReplicaSets(), p.core().Pods(), p.Client)
		},
		"replicaset-controller": func(ctx context.Context, p parts) (controller, error) {
			// For every server but the first in a process, this would log that its metrics are already registered.
			ctx = klog.NewContext(ctx, klog.Logger{})
			return replicaset.NewReplicaSetController(ctx, p.apps().ReplicaSets(), p.core().Pods(), p.Client, replicaset.BurstReplicas), nil
		},
		"statefulset-controller": func(ctx context.Context, p parts) (controller, error) {
			return statefulset.NewStatefulSetController(ctx, p.core().Pods(), p.apps().StatefulSets(), p.core().PersistentVolumeClaims(),
				p.apps().ControllerRevisions(), p.Client), nil
		},
		"job-controller": func(ctx context.Context, p parts) (controller, error) {
			var workloads schedulinginformers.WorkloadInformer
			var podGroups schedulinginformers.PodGroupInformer
			if utilfeature.DefaultFeatureGate.Enabled(features.WorkloadWithJob) {
				workloads, podGroups = p.factory.Scheduling().V1beta1().Workloads(), p.factory.Scheduling().V1beta1().PodGroups()
			}
			return job.NewController(ctx, p.Client, p.core().Pods(), p.factory.Batch().V1().Jobs(), workloads, podGroups)
		},
		"disruption-controller": func(ctx context.Context, p parts) (controller, error) {
			discovery := p.Client.Discovery()
			mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(discovery))
			scales := scale.New(discovery.RESTClient(), mapper, dynamic.LegacyAPIPathResolverFunc, scale.NewDiscoveryScaleKindResolver(discovery))
			return disruption.NewDisruptionController(ctx, p.core().Pods(), p.factory.Policy().V1().PodDisruptionBudgets(),
				p.core().ReplicationControllers(), p.apps().ReplicaSets(), p.apps().Deployments(), p.apps().StatefulSets(),
				p.Client, mapper, scales, discovery), nil
		},
		"persistentvolumeclaim-protection-controller": func(ctx context.Context, p parts) (controller, error) {
			return pvcprotection.NewPVCProtectionController(klog.FromContext(ctx), p.core().PersistentVolumeClaims(), p.core().Pods(), p.Client)
		},
	}
}

func clusterControllers() constructors {
	all := constructors{
		"scheduler":                 newScheduler,
		"kubelet":                   newKubelet,
		"apiservice-availability":   newAPIServiceController,
		"node-lifecycle-controller": newNodeLifecycle,
		"resourcequota-controller":  newQuotaController,
		"service-lb-controller":     newLoadBalancers,
		provisionerController:       newProvisioner,
		"cronjob-controller": func(ctx context.Context, p parts) (controller, error) {
			return cronjob.NewControllerV2(ctx, p.factory.Batch().V1().Jobs(), p.factory.Batch().V1().CronJobs(), p.Client)
		},
		"ttl-after-finished-controller": func(ctx context.Context, p parts) (controller, error) {
			return ttlafterfinished.New(ctx, p.factory.Batch().V1().Jobs(), p.Client), nil
		},
		"replicationcontroller-controller": func(ctx context.Context, p parts) (controller, error) {
			return replication.NewReplicationManager(ctx, p.core().Pods(), p.core().ReplicationControllers(), p.Client, replication.BurstReplicas), nil
		},
		"taint-eviction-controller": func(ctx context.Context, p parts) (controller, error) {
			c, err := tainteviction.New(ctx, p.Client, p.core().Pods(), p.core().Nodes(), "taint-eviction-controller")
			return runFunc(c.Run), err
		},
		serviceAccountController: func(ctx context.Context, p parts) (controller, error) {
			return serviceaccount.NewServiceAccountsController(klog.FromContext(ctx), p.core().ServiceAccounts(), p.core().Namespaces(), p.Client,
				serviceaccount.DefaultServiceAccountsControllerOptions())
		},
		"root-ca-certificate-publisher-controller": func(_ context.Context, p parts) (controller, error) {
			return rootcacertpublisher.NewPublisher(p.core().ConfigMaps(), p.core().Namespaces(), p.Client, p.RootCA)
		},
		"endpoints-controller": func(ctx context.Context, p parts) (controller, error) {
			return endpoint.NewEndpointController(ctx, p.core().Pods(), p.core().Services(), p.core().Endpoints(), p.Client, 0), nil
		},
		"endpointslice-controller": func(ctx context.Context, p parts) (controller, error) {
			const endpointsPerSlice = 100
			return endpointslice.NewController(ctx, p.core().Pods(), p.core().Services(), p.core().Nodes(),
				p.factory.Discovery().V1().EndpointSlices(), endpointsPerSlice, p.Client, 0), nil
		},
		"persistentvolume-binder-controller": func(ctx context.Context, p parts) (controller, error) {
			c, err := persistentvolume.NewController(ctx, persistentvolume.ControllerParameters{
				KubeClient: p.Client, SyncPeriod: retryPeriod, EnableDynamicProvisioning: true,
				VolumeInformer: p.core().PersistentVolumes(), ClaimInformer: p.core().PersistentVolumeClaims(),
				ClassInformer: p.factory.Storage().V1().StorageClasses(), PodInformer: p.core().Pods(), NodeInformer: p.core().Nodes(),
			})
			return runFunc(c.Run), err
		},
		"persistentvolume-protection-controller": func(ctx context.Context, p parts) (controller, error) {
			return pvprotection.NewPVProtectionController(klog.FromContext(ctx), p.core().PersistentVolumes(), p.Client)
		},
		"ephemeral-volume-controller": func(ctx context.Context, p parts) (controller, error) {
			return ephemeral.NewController(ctx, p.Client, p.core().Pods(), p.core().PersistentVolumeClaims())
		},
	}
	maps.Copy(all, workloadControllers())
	maps.Copy(all, supportingControllers())
	maps.Copy(all, gatedControllers())
	return all
}

// supportingControllers complete objects that workloads rely on.
func supportingControllers() constructors {
	return constructors{
		"horizontal-pod-autoscaler-controller": newAutoscaler,
		"serviceaccount-token-controller": func(ctx context.Context, p parts) (controller, error) {
			return serviceaccount.NewTokensController(klog.FromContext(ctx), p.core().ServiceAccounts(), p.core().Secrets(), p.Client,
				serviceaccount.TokensControllerOptions{TokenGenerator: p.SecretTokens, RootCA: p.RootCA})
		},
		"endpointslice-mirroring-controller": func(ctx context.Context, p parts) (controller, error) {
			const endpointsPerSubset = 1000
			return endpointslicemirroring.NewController(ctx, p.core().Endpoints(), p.factory.Discovery().V1().EndpointSlices(),
				p.core().Services(), endpointsPerSubset, p.Client, 0), nil
		},
		"service-cidr-controller": func(ctx context.Context, p parts) (controller, error) {
			networking := p.factory.Networking().V1()
			return servicecidrs.NewController(ctx, networking.ServiceCIDRs(), networking.IPAddresses(), p.Client), nil
		},
		"validatingadmissionpolicy-status-controller": func(_ context.Context, p parts) (controller, error) {
			// All schemas come from the server, so they cost nothing until there is a policy.
			checker := &validating.TypeChecker{
				SchemaResolver: &resolver.ClientDiscoveryResolver{Discovery: p.Client.Discovery()},
				RestMapper:     restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(p.Client.Discovery())),
			}
			return validatingadmissionpolicystatus.NewController(p.factory.Admissionregistration().V1().ValidatingAdmissionPolicies(),
				p.Client.AdmissionregistrationV1().ValidatingAdmissionPolicies(), checker)
		},
	}
}

// gatedControllers act on kinds that a feature gate can turn off.
func gatedControllers() constructors {
	return constructors{
		"resourceclaim-controller": ifEnabled(features.DynamicResourceAllocation, func(ctx context.Context, p parts) (controller, error) {
			resources := p.factory.Resource().V1()
			return resourceclaim.NewController(klog.FromContext(ctx), p.Client, p.core().Pods(),
				p.factory.Scheduling().V1beta1().PodGroups(), resources.ResourceClaims(), resources.ResourceClaimTemplates())
		}),
		"volumeattributesclass-protection-controller": ifEnabled(features.VolumeAttributesClass,
			func(ctx context.Context, p parts) (controller, error) {
				return vacprotection.NewVACProtectionController(klog.FromContext(ctx), p.Client, p.core().PersistentVolumeClaims(),
					p.core().PersistentVolumes(), p.factory.Storage().V1().VolumeAttributesClasses())
			}),
		"podgroup-protection-controller": ifEnabled(features.GenericWorkload, func(ctx context.Context, p parts) (controller, error) {
			return podgroupprotection.NewPodGroupProtectionController(klog.FromContext(ctx),
				p.factory.Scheduling().V1beta1().PodGroups(), p.core().Pods(), p.Client)
		}),
	}
}

func ifEnabled(gate featuregate.Feature, construct constructor) constructor {
	return func(ctx context.Context, p parts) (controller, error) {
		if !utilfeature.DefaultFeatureGate.Enabled(gate) {
			return idle{}, nil
		}
		return construct(ctx, p)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fuzz

import (
	"strconv"
	"strings"
)

// choice holds the valid and invalid values for a field, as JSON.
type choice struct{ valid, invalid []string }

type values struct {
	// choices holds the candidate values. Each key is "Type.field", a type name, or a field name.
	choices map[string]choice
	// unions holds the types in which exactly one field must be set.
	unions map[string]bool
	// common lists the union members to pick more often.
	common map[string][]string
	// required holds the fields that the Go types mark as optional but that validation requires. forbidden holds the fields that are
	// set only to make an object invalid.
	required, forbidden map[string]bool
}

func newValues() *values {
	v := &values{choices: map[string]choice{}, common: map[string][]string{
		"VolumeSource":     {"emptyDir", "hostPath", "configMap", "secret", "projected", "downwardAPI", "csi", "ephemeral", "persistentVolumeClaim"},
		"EnvVarSource":     {"fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef"},
		"LifecycleHandler": {"exec", "httpGet"},
	}}
	v.unions = set("VolumeSource ProbeHandler LifecycleHandler EnvVarSource VolumeProjection EnvFromSource")
	v.required = set(`PodTemplateSpec.spec PodSpec.containers Container.image SecretVolumeSource.secretName ConfigMapVolumeSource.name EmptyDirVolumeSource.medium LocalObjectReference.name
		ConfigMapKeySelector.name SecretKeySelector.name ConfigMapEnvSource.name SecretEnvSource.name SecretProjection.name ConfigMapProjection.name
		ProjectedVolumeSource.sources DownwardAPIVolumeSource.items ImageVolumeSource.reference EphemeralVolumeSource.volumeClaimTemplate
		PersistentVolumeClaimSpec.accessModes PersistentVolumeClaimSpec.resources FCVolumeSource.targetWWNs FCVolumeSource.lun
		HTTPGetAction.path ExecAction.command SleepAction.seconds HostAlias.hostnames SeccompProfile.type FlockerVolumeSource.datasetName
		ISCSIVolumeSource.iqn ScaleIOVolumeSource.volumeName StorageOSVolumeSource.volumeName StorageOSVolumeSource.volumeNamespace
		PodAffinityTerm.labelSelector PreferredSchedulingTerm.preference PodDNSConfigOption.name AppArmorProfile.type SELinuxOptions.level`)
	v.forbidden = set(`PodSpec.ephemeralContainers PodSpec.activeDeadlineSeconds PodSpec.os PodSpec.hostnameOverride PodSpec.resourceClaims
		PodSpec.evictionResponders PodSpec.schedulingGroup Container.volumeDevices Container.restartPolicy Container.restartPolicyRules ResourceRequirements.claims
		LifecycleHandler.tcpSocket SecurityContext.windowsOptions PodSecurityContext.windowsOptions VolumeMount.subPathExpr Lifecycle.stopSignal
		EnvVarSource.fileKeyRef Probe.terminationGracePeriodSeconds ObjectMeta.creationTimestamp ObjectMeta.deletionTimestamp ObjectMeta.managedFields
		ObjectMeta.ownerReferences ObjectMeta.deletionGracePeriodSeconds VolumeMount.recursiveReadOnly VolumeMount.mountPropagation
		VolumeProjection.podCertificate EnvVar.valueFrom PersistentVolumeClaimSpec.dataSourceRef PersistentVolumeClaimSpec.volumeName
		PodSpec.resources PodSpec.hostUsers PodSpec.setHostnameAsFQDN PodSpec.hostNetwork EnvFromSource.prefix
		PodAffinityTerm.mismatchLabelKeys SecurityContext.privileged`)
	v.addEnums()
	v.addFields()
	v.addStructs()
	return v
}

func set(names string) map[string]bool {
	out := map[string]bool{}
	for name := range strings.FieldsSeq(names) {
		out[name] = true
	}
	return out
}

// addStrings registers space-separated string values for the given fields. The values after "|" are the invalid ones.
func (v *values) addStrings(places, words string) {
	valid, invalid, _ := strings.Cut(words, "|")
	var c choice
	for word := range strings.FieldsSeq(valid) {
		c.valid = append(c.valid, strconv.Quote(word))
	}
	for word := range strings.FieldsSeq(invalid) {
		if word == "''" {
			word = ""
		}
		c.invalid = append(c.invalid, strconv.Quote(word))
	}
	v.put(places, c)
}

// addNumbers is like addStrings, but does not quote the values.
func (v *values) addNumbers(places, numbers string) {
	valid, invalid, _ := strings.Cut(numbers, "|")
	v.put(places, choice{strings.Fields(valid), strings.Fields(invalid)})
}

// addJSON registers JSON values, one per line. A line with only "|" separates the valid values from the invalid ones.
func (v *values) addJSON(places, lines string) {
	valid, invalid, _ := strings.Cut(lines, "|\n")
	v.put(places, choice{nonEmpty(valid), nonEmpty(invalid)})
}

func nonEmpty(lines string) []string {
	var out []string
	for line := range strings.Lines(lines) {
		if line = strings.TrimSpace(line); line != "" {
			out = append(out, line)
		}
	}
	return out
}

func (v *values) put(places string, c choice) {
	for place := range strings.FieldsSeq(places) {
		v.choices[place] = c
	}
}

func (v *values) addEnums() {
	v.addStrings("RestartPolicy", "Always | OnFailure Never always ''")
	v.addStrings("DNSPolicy", "ClusterFirst Default ClusterFirstWithHostNet | None None Bad ''")
	v.addStrings("PullPolicy", "Always IfNotPresent Never | Sometimes ''")
	v.addStrings("Protocol", "TCP UDP SCTP | tcp ICMP ''")
	v.addStrings("URIScheme", "HTTP HTTPS | http ftp ''")
	v.addStrings("TaintEffect", "NoSchedule PreferNoSchedule NoExecute | Never ''")
	v.addStrings("TolerationOperator", "Exists | Equal Lt Gt In ''")
	v.addStrings("UnsatisfiableConstraintAction", "DoNotSchedule ScheduleAnyway | Maybe ''")
	v.addStrings("NodeInclusionPolicy", "Honor Ignore | Obey ''")
	v.addStrings("PodFSGroupChangePolicy", "Always OnRootMismatch | Never ''")
	v.addStrings("SupplementalGroupsPolicy", "Merge Strict | Bad ''")
	v.addStrings("PodSELinuxChangePolicy", "MountOption Recursive | Bad ''")
	v.addStrings("ProcMountType", "Default | Unmasked Bad ''")
	v.addStrings("MountPropagationMode", "None HostToContainer | Bidirectional Bad ''")
	v.addStrings("RecursiveReadOnlyMode", "Disabled | IfPossible Enabled Bad ''")
	v.addStrings("HostPathType", "DirectoryOrCreate Directory FileOrCreate File Socket CharDevice BlockDevice | Folder")
	v.addStrings("StorageMedium", "Memory HugePages HugePages-2Mi | Disk HugePages-x")
	v.addStrings("TerminationMessagePolicy", "File FallbackToLogsOnError | Bad ''")
	v.addStrings("PreemptionPolicy", "Never PreemptLowerPriority | Bad ''")
	v.addStrings("OSName", "linux | windows bsd ''")
	v.addStrings("ResourceResizeRestartPolicy", "NotRequired RestartContainer | Bad ''")
	v.addStrings("ContainerRestartPolicy", "Always | Never OnFailure Bad ''")
	v.addStrings("ContainerRestartRuleAction", "Restart | RestartAllContainers Bad ''")
	v.addStrings("ContainerRestartRuleOnExitCodesOperator", "In NotIn | Bad ''")
	v.addStrings("AzureDataDiskCachingMode", "None ReadOnly ReadWrite | Bad ''")
	v.addStrings("AzureDataDiskKind", "Shared Dedicated Managed | Bad ''")
	v.addStrings("PersistentVolumeAccessMode", "ReadWriteOnce ReadOnlyMany ReadWriteMany | ReadWriteOncePod Bad ''")
	v.addStrings("PersistentVolumeMode", "Filesystem Block | Bad ''")
	v.addStrings("Capability", "NET_ADMIN ALL CAP_KILL SYS_TIME | all net_admin ''")
	v.addStrings("GRPCProbeMode", "Plaintext TLS | tls ''")
	v.addStrings("Signal", "SIGTERM SIGUSR1 | TERM ''")
	v.addStrings("DaemonSetUpdateStrategyType", "RollingUpdate OnDelete | Recreate ''")
	v.addStrings("PodConditionType", "example.com/ready Ready | a/b/c ''")
}

func (v *values) addFields() {
	v.addStrings("name", "a b c d1 x-y | A_b '' -x x- a.b a/b ünï "+strings.Repeat("n", 64)+" "+strings.Repeat("n", 254))
	v.addStrings("EnvVar.name", "A B PATH x.y a-b | '' 1A A=B ü")
	v.addStrings("EnvVar.value", "a $(B) $$(B) true")
	v.addStrings("ContainerPort.name", "http dns a1 | HTTP a_b 123 '' toolong-toolong-1 -a")
	v.addStrings("Container.image", "img:1 img img:latest example.com/a/b:2 img@sha256:0000 | '' UP:1")
	v.addStrings("Container.terminationMessagePath", "/dev/x /a")
	v.addStrings("hostIP ip HostAlias.ip", "10.1.2.3 fd00::1 127.0.0.1 | 010.1.2.3 ::ffff:1.2.3.4 host '' 300.1.1.1")
	v.addStrings("HTTPGetAction.host TCPSocketAction.host", "localhost 10.1.2.3 | a_b")
	v.addStrings("VolumeMount.mountPath VolumeDevice.devicePath", "/a /b /c /d/e | '' a a:b /")
	v.addStrings("VolumeMount.subPath VolumeMount.subPathExpr", "a a/b $(A) | /a .. a/../b")
	v.addStrings("VolumeMount.name", "a b c | '' zz")
	v.addStrings("path", "a b/c ..d | /a .. a/../b ''")
	v.addStrings("HTTPGetAction.path HostPathVolumeSource.path NFSVolumeSource.path CephFSVolumeSource.path", "/a /b / | a '' /a/../b")
	v.addStrings("hostname subdomain", "a b1 | A a.b a_b "+strings.Repeat("n", 64))
	v.addStrings("nodeName serviceAccountName serviceAccount schedulerName runtimeClassName priorityClassName", "a a.b node-1 | A a_b -a")
	v.addStrings("PodSpec.hostnameOverride", "a a.b | A a..b "+strings.Repeat("n", 65))
	v.addStrings("topologyKey", "zone kubernetes.io/hostname | '' a/b/c -a")
	v.addStrings("ResourceName", "cpu memory | ephemeral-storage example.com/gpu hugepages-2Mi storage pods Cpu a/b/c ''")
	v.addStrings("ContainerResizePolicy.resourceName", "cpu memory | storage")
	v.addStrings("ResourceFieldSelector.resource", "limits.cpu limits.memory requests.cpu requests.ephemeral-storage limits.hugepages-2Mi | cpu limits.x ''")
	v.addStrings("ObjectFieldSelector.fieldPath", "metadata.name metadata.namespace metadata.uid metadata.labels['a'] metadata.annotations['b/c']"+
		" | spec.nodeName status.podIP metadata.labels spec.x '' metadata.labels[a]")
	v.addStrings("ObjectFieldSelector.apiVersion", "v1 | v2 ''")
	v.addStrings("Sysctl.name", "net.a kernel.shm_x net/a | A..b kernel- ''")
	v.addStrings("nameservers", "10.1.2.3 fd00::1 | host ''")
	v.addStrings("searches", "a.b a.b. _x.y | A. -a")
	v.addStrings("driver", "a.example.com | '' a_b -a")
	v.addStrings("runAsUserName", `a NT\b | ''`)
	v.addStrings("signerName", "example.com/a | a A/b ''")
	v.addStrings("audience", "a https://a")
	v.addStrings("iqn initiatorName", "iqn.2001-04.com.example:a | iqn a ''")
	v.addStrings("targetPortal portals", "10.1.2.3:3260 | ''")
	v.addStrings("finalizers", "example.com/a | a -")
	v.addStrings("generateName", "a- | A_")
	v.addStrings("SELinuxOptions.level", "s0 | ''")
	v.addStrings("appArmorProfile localhostProfile", "a/b c | /a ../a ''")
	v.addNumbers("containerPort hostPort", "80 443 8080 65535 | 0 -1 65536 2147483648 \"80\" 1.5")
	v.addNumbers("GRPCAction.port", "80 | 0 -1 65536")
	v.addNumbers("defaultMode mode", "420 256 0 511 | 512 -1 1023")
	v.addNumbers("terminationGracePeriodSeconds", "0 1 30 3600 | -1")
	v.addNumbers("initialDelaySeconds timeoutSeconds periodSeconds failureThreshold", "0 1 5 300 | -1 2147483648")
	v.addNumbers("successThreshold", "1 0 | 2 -1")
	v.addNumbers("runAsUser runAsGroup fsGroup supplementalGroups", "0 1 1000 2147483647 | -1 2147483648")
	v.addNumbers("weight", "1 50 100 | 0 -1 101")
	v.addNumbers("maxSkew", "1 2 | 0 -1")
	v.addNumbers("minDomains", "1 3 | 0 -1")
	v.addNumbers("lun", "0 1 255 | 256 -1")
	v.addNumbers("expirationSeconds", "600 3600 | 599 4294967297 -1")
	v.addNumbers("SleepAction.seconds", "1 5 | 0 -1 100000")
	v.addNumbers("minReadySeconds revisionHistoryLimit", "0 1 10 | -1 2147483648")
	v.addNumbers("priority", "0 1 100 | 2147483648 -2147483649")
	v.addNumbers("tolerationSeconds", "0 5 -1")
	v.addNumbers("user defaultUser", "0 1000 | -1")
}

// addStructs registers whole objects for types whose fields must be consistent with each other.
func (v *values) addStructs() {
	v.addJSON("Quantity", `"1"
"100m"
"1Gi"
"1e3"
0.5
2
".5"
"0"
"1500u"
"1.50"
|
"-1"
""
"1 Gi"
"1x"
"1e1000"
true
"10000000000000000000000"
`)
	v.addJSON("IntOrString", `80
"http"
8080
|
0
-1
65536
"HTTP"
""
"80"
"10%"
`)
	v.addJSON("RollingUpdateDaemonSet", `{}
{"maxUnavailable":1}
{"maxUnavailable":"10%"}
{"maxSurge":1,"maxUnavailable":0}
{"maxSurge":"25%","maxUnavailable":0}
|
{"maxSurge":1}
{"maxUnavailable":0}
{"maxUnavailable":"101%"}
{"maxUnavailable":"x"}
{"maxSurge":-1,"maxUnavailable":"0%"}
`)
	v.addJSON("Toleration", `{"operator":"Exists"}
{"key":"a","operator":"Exists","effect":"NoSchedule"}
{"key":"a","value":"b","effect":"NoExecute","tolerationSeconds":5}
{"key":"a/b","operator":"Equal","value":"c"}
|
{"value":"a"}
{"key":"a","operator":"Exists","value":"b"}
{"key":"a","operator":"Gt","value":"5"}
{"key":"a","effect":"NoSchedule","tolerationSeconds":5}
`)
	v.addJSON("NodeSelectorRequirement", `{"key":"a","operator":"Exists"}
{"key":"kubernetes.io/os","operator":"In","values":["linux"]}
{"key":"beta.kubernetes.io/arch","operator":"NotIn","values":["arm"]}
{"key":"n","operator":"Gt","values":["3"]}
{"key":"metadata.name","operator":"In","values":["node-1"]}
|
{"key":"a","operator":"In"}
{"key":"a","operator":"Gt","values":["x","y"]}
{"key":"a b","operator":"Exists","values":["c"]}
{"key":"a","operator":"in","values":["-"]}
`)
	v.addJSON("NodeSelectorTerm", `{"matchExpressions":[{"key":"a","operator":"Exists"}]}
{"matchFields":[{"key":"metadata.name","operator":"In","values":["n1"]}]}
{}
|
{"matchFields":[{"key":"spec.x","operator":"In","values":["n1"]}]}
{"matchFields":[{"key":"metadata.name","operator":"Exists"}]}
`)
	v.addJSON("LabelSelector", `{}
{"matchLabels":{"app":"x"}}
{"matchExpressions":[{"key":"a","operator":"In","values":["b"]}]}
|
{"matchLabels":{"a b":"c"}}
{"matchLabels":{"a":"-"}}
{"matchExpressions":[{"key":"a","operator":"In"}]}
{"matchExpressions":[{"key":"a","operator":"Bad"}]}
`)
	v.addJSON("SeccompProfile", `{"type":"RuntimeDefault"}
{"type":"Unconfined"}
{"type":"Localhost","localhostProfile":"a/b.json"}
|
{"type":"Localhost"}
{"type":"RuntimeDefault","localhostProfile":"a"}
{"type":"Localhost","localhostProfile":"../a"}
{"type":""}
`)
	v.addJSON("AppArmorProfile", `{"type":"RuntimeDefault"}
{"type":"Unconfined"}
{"type":"Localhost","localhostProfile":"a"}
|
{"type":"Localhost"}
{"type":"Localhost","localhostProfile":" a"}
{"type":"Unconfined","localhostProfile":"a"}
`)
	v.addMoreStructs()
}

func (v *values) addMoreStructs() {
	v.addJSON("ResourceRequirements", `{}
{"requests":{"cpu":"100m"}}
{"limits":{"cpu":1,"memory":"1Gi"}}
{"limits":{"cpu":"1"},"requests":{"cpu":0.25,"memory":"1.5Gi"}}
{"limits":{"example.com/gpu":1}}
{"limits":{"ephemeral-storage":"100m"}}
{"limits":{"hugepages-2Mi":"4Mi","memory":"1Gi"}}
|
{"limits":{"cpu":"1"},"requests":{"cpu":"2"}}
{"requests":{"example.com/gpu":1}}
{"limits":{"example.com/gpu":"500m"}}
{"limits":{"hugepages-2Mi":"3Mi"}}
{"limits":{"a":"1"}}
{"requests":{"memory":"-1"}}
{"claims":[{"name":"a"}]}
`)
	v.addJSON("VolumeResourceRequirements", `{"requests":{"storage":"1Gi"}}
{"requests":{"storage":"1Gi"},"limits":{"storage":"2Gi"}}
|
{}
{"requests":{"storage":"0"}}
{"requests":{"cpu":"1"}}
`)
	v.addJSON("TypedLocalObjectReference TypedObjectReference", `{"kind":"PersistentVolumeClaim","name":"a"}
{"apiGroup":"snapshot.storage.k8s.io","kind":"VolumeSnapshot","name":"a"}
|
{"kind":"Pod","name":"a"}
{"kind":"","name":""}
`)
	v.addJSON("ClusterTrustBundleProjection", `{"name":"a","path":"p"}
{"signerName":"example.com/a","labelSelector":{},"path":"p"}
|
{"path":"p"}
{"name":"a","signerName":"example.com/a","path":"p"}
{"name":"a","path":"../p"}
`)
	v.addJSON("PodCertificateProjection", `{"signerName":"example.com/a","keyType":"ED25519","credentialBundlePath":"p"}
|
{"signerName":"example.com/a","keyType":"DSA","credentialBundlePath":"p"}
{"signerName":"a","keyType":"ED25519","keyPath":"p"}
`)
	v.addJSON("DownwardAPIVolumeFile", `{"path":"a","fieldRef":{"fieldPath":"metadata.labels"}}
{"path":"b","fieldRef":{"fieldPath":"metadata.name"},"mode":256}
{"path":"c","resourceFieldRef":{"containerName":"a","resource":"limits.cpu","divisor":"1m"}}
|
{"path":"c","resourceFieldRef":{"resource":"limits.cpu"}}
{"path":"d","fieldRef":{"fieldPath":"spec.nodeName"}}
{"path":"../e","fieldRef":{"fieldPath":"metadata.uid"}}
{"path":"f"}
`)
	v.addJSON("PodDNSConfig", `{"nameservers":["10.1.2.3"],"searches":["a.b"],"options":[{"name":"ndots","value":"2"}]}
{"options":[{"name":"edns0"}]}
{}
|
{"nameservers":["1.1.1.1","1.1.1.2","1.1.1.3","1.1.1.4"]}
{"nameservers":["x"],"searches":["-"],"options":[{"name":""}]}
`)
	v.addJSON("TopologySpreadConstraint", `{"maxSkew":1,"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule","labelSelector":{}}
{"maxSkew":2,"topologyKey":"a","whenUnsatisfiable":"ScheduleAnyway","nodeAffinityPolicy":"Ignore","nodeTaintsPolicy":"Honor"}
{"maxSkew":1,"minDomains":2,"topologyKey":"b","whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"app":"x"}},"matchLabelKeys":["k"]}
|
{"maxSkew":1,"minDomains":2,"topologyKey":"zone","whenUnsatisfiable":"ScheduleAnyway"}
{"maxSkew":1,"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"app":"x"}},"matchLabelKeys":["app"]}
`)
	v.addJSON("DaemonSetUpdateStrategy", `{"type":"OnDelete"}
{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":"50%"}}
{"rollingUpdate":{"maxUnavailable":2}}
{}
|
{"type":"OnDelete","rollingUpdate":{"maxUnavailable":0}}
{"type":"Bad"}
`)
	v.addJSON("ObjectMeta", `{}
{"annotations":{"a":"b"}}
{"annotations":{"seccomp.security.alpha.kubernetes.io/pod":"runtime/default"}}
{"annotations":{"container.seccomp.security.alpha.kubernetes.io/a":"localhost/x"}}
{"annotations":{"scheduler.alpha.kubernetes.io/critical-pod":""}}
{"name":"p","namespace":"q","generateName":"r-"}
|
{"annotations":{"a b":"c"}}
{"annotations":{"container.apparmor.security.beta.kubernetes.io/a":"unconfined"}}
{"annotations":{"container.apparmor.security.beta.kubernetes.io/zz":"bad"}}
{"annotations":{"kubernetes.io/config.mirror":"x"}}
{"finalizers":["a"]}
{"ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"","uid":""}]}
`)
	v.addJSON("Time", `null
"2020-01-02T03:04:05Z"
|
"yesterday"
`)
	v.addStrings("PodSpec.nodeSelector[key]", "a kubernetes.io/os beta.kubernetes.io/os | -a a/b/c")
	v.addStrings("PodSpec.nodeSelector[value]", "linux a | - a_")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/apis/flowcontrol/bootstrap"
	"k8s.io/apiserver/pkg/authentication/user"
)

const (
	listsLevel      = "lists"
	adminListsLevel = "admin-lists"

	// With 4 of 128 queues per user, the chance that two users share all their queues is one in ten million.
	queues   = 128
	handSize = 4
	// queueLength lets one user have 1,000 requests waiting in each priority level.
	queueLength = 250

	// unlimited is a special seat count. It assigns requests to the exempt priority level.
	unlimited = 0
	// maxSeats caps the seats of a priority level, so that its concurrency shares fit in an int32.
	maxSeats = 1 << 24
)

// policy is a complete API Priority and Fairness configuration, in which one concurrency share equals one seat.
type policy struct {
	schemas flowcontrolv1.FlowSchemaList
	levels  flowcontrolv1.PriorityLevelConfigurationList
	// seats is the total number of seats in all priority levels.
	seats int
}

// newPolicy returns the built-in configuration. The first matching flow schema applies.
//
// kube-apiserver divides its seats among cluster components, which a standalone server does not have. This policy
// divides the seats by verb, so that --max-requests-inflight limits reads and --max-mutating-requests-inflight limits
// writes. It also lets only a few large LISTs run at once, because each holds a copy of its collection in memory.
func newPolicy(reads, writes int, limitAdminLists bool) *policy {
	lists, watches := unlimited, unlimited
	if reads != unlimited {
		lists, watches = max(reads/10, 1), max(reads/4, 1)
		reads = max(reads-lists, 1)
	}
	everyone, admins := group(flowcontrolv1.NameAll), group(user.SystemPrivilegedGroup)
	loopback := flowcontrolv1.Subject{Kind: flowcontrolv1.SubjectKindUser, User: &flowcontrolv1.UserSubject{Name: user.APIServerUser}}

	p := &policy{}
	p.addLevel(flowcontrolv1.PriorityLevelConfigurationNameExempt, bootstrap.MandatoryPriorityLevelConfigurationExempt.Spec)
	p.add("loopback", unlimited, requests(loopback, flowcontrolv1.VerbAll))
	if limitAdminLists {
		p.add(adminListsLevel, lists, requests(admins, "list"))
	}
	p.add(flowcontrolv1.FlowSchemaNameExempt, unlimited, requests(admins, flowcontrolv1.VerbAll))
	p.add("probes", unlimited, bootstrap.SuggestedFlowSchemaProbes.Spec.Rules...)
	p.add(listsLevel, lists, requests(everyone, "list"))
	p.add("watches", watches, requests(everyone, "watch"))
	p.add("reads", reads, requests(everyone, "get"))
	p.add("writes", writes, requests(everyone, flowcontrolv1.VerbAll))
	// The schemas above match every request, but the upstream controller requires a catch-all level.
	p.add(flowcontrolv1.PriorityLevelConfigurationNameCatchAll, 1)
	return p
}

// add appends a flow schema and a priority level with the same name. If the seat count is unlimited, the schema uses the existing
// exempt level instead.
func (p *policy) add(name string, seats int, rules ...flowcontrolv1.PolicyRulesWithSubjects) {
	level := flowcontrolv1.PriorityLevelConfigurationNameExempt
	if seats != unlimited {
		level = name
		p.addLevel(name, flowcontrolv1.PriorityLevelConfigurationSpec{
			Type: flowcontrolv1.PriorityLevelEnablementLimited,
			// LendablePercent is unset in every priority level, so no level can borrow seats from another.
			Limited: &flowcontrolv1.LimitedPriorityLevelConfiguration{
				NominalConcurrencyShares: new(int32(min(seats, maxSeats))),
				LimitResponse: flowcontrolv1.LimitResponse{
					Type:    flowcontrolv1.LimitResponseTypeQueue,
					Queuing: &flowcontrolv1.QueuingConfiguration{Queues: queues, HandSize: handSize, QueueLengthLimit: queueLength},
				},
			},
		})
	}
	p.schemas.Items = append(p.schemas.Items, flowcontrolv1.FlowSchema{
		ObjectMeta: objectMeta(name),
		Spec: flowcontrolv1.FlowSchemaSpec{
			PriorityLevelConfiguration: flowcontrolv1.PriorityLevelConfigurationReference{Name: level},
			MatchingPrecedence:         int32(len(p.schemas.Items) + 1),
			DistinguisherMethod:        &flowcontrolv1.FlowDistinguisherMethod{Type: flowcontrolv1.FlowDistinguisherMethodByUserType},
			Rules:                      rules,
		},
	})
}

func (p *policy) addLevel(name string, spec flowcontrolv1.PriorityLevelConfigurationSpec) {
	p.levels.Items = append(p.levels.Items, flowcontrolv1.PriorityLevelConfiguration{ObjectMeta: objectMeta(name), Spec: spec})
	if spec.Limited != nil {
		p.seats += int(*spec.Limited.NominalConcurrencyShares)
	}
}

// objectMeta sets the UID to the name, so that response headers are readable. The API Priority and Fairness headers identify the
// flow schema and priority level only by UID, and this server has no API for looking up those UIDs.
func objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, UID: types.UID(name)}
}

func group(name string) flowcontrolv1.Subject {
	return flowcontrolv1.Subject{Kind: flowcontrolv1.SubjectKindGroup, Group: &flowcontrolv1.GroupSubject{Name: name}}
}

// requests returns a rule that matches the given subject and verb, for all resources and non-resource URLs.
func requests(subject flowcontrolv1.Subject, verb string) flowcontrolv1.PolicyRulesWithSubjects {
	verbs, all := []string{verb}, []string{"*"}
	return flowcontrolv1.PolicyRulesWithSubjects{
		Subjects:         []flowcontrolv1.Subject{subject},
		ResourceRules:    []flowcontrolv1.ResourcePolicyRule{{Verbs: verbs, APIGroups: all, Resources: all, Namespaces: all, ClusterScope: true}},
		NonResourceRules: []flowcontrolv1.NonResourcePolicyRule{{Verbs: verbs, NonResourceURLs: all}},
	}
}

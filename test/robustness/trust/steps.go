// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

// step runs commands or injects a fault, and records the acknowledged results in the model. It returns an error if a command had
// the wrong result. The checks run after every step, including steps that another step calls.
type step struct {
	name string
	run  func(*run) error
	// external is set if the step needs external etcd and two replicas.
	external bool
	// embedded is set if the step needs archives that have the database.
	embedded bool
}

func steps() []step {
	return []step{
		// Steps defined in certificates.go.
		{name: "issue", run: issue},
		{name: "renew", run: renew},
		{name: "revoke", run: revoke},
		{name: "revoke by number", run: revokeByNumber},
		{name: "revoke a key", run: revokeKey},
		{name: "reuse a compromised key", run: reuseKey},
		{name: "revoke the administrator", run: revokeAdmin},
		// Steps defined in issuances.go, tokens.go and renewals.go.
		{name: "issue during a rotation", run: issueDuringRotation},
		{name: "enroll", run: enroll},
		{name: "share a token", run: shareToken},
		{name: "self-renew", run: selfRenew},
		{name: "revoke during renewals", run: revokeDuringRenewals},
		{name: "expire", run: expire},
		// Steps defined in acme.go.
		{name: "order with ACME", run: orderWithACME},
		// Steps defined in grants.go.
		{name: "revoke a creator", run: revokeCreator},
		{name: "outlast a rotation", run: outlastRotation},

		// Steps defined in thief.go and webhooks.go.
		{name: "steal a key", run: stealKey},
		{name: "steal a token", run: stealToken},
		{name: "steal a key among many records", run: stealKeyAmongRecords, external: true},
		{name: "steal a key that is enrolled again", run: stealReusedKey},
		{name: "steal the admin key", run: stealAdminKey},
		// Steps defined in authorities.go.
		{name: "publish a new root", run: publishRoot},
		{name: "rotate", run: rotate},
		{name: "retire", run: retire},
		{name: "replace one CA", run: replaceOne},
		{name: "replace all CAs", run: replaceAll},
		{name: "provide a CA", run: provideCA},
		// Steps defined in intermediates.go.
		{name: "rotate an intermediate in a device", run: rotateIntermediate},
		// Steps defined in backups.go and snapshots.go.
		{name: "back up", run: backUp},
		{name: "restore and rotate", run: restoreAndRotate},
		{name: "restore the oldest backup", run: restoreOldest},
		{name: "restore a snapshot", run: restoreSnapshot},
		// Steps defined in losses.go.
		{name: "lose the database", run: loseDatabase},
		{name: "lose the keys", run: loseKeys},
		// Steps defined in resumes.go.
		{name: "remove a role", run: removeRole},
		{name: "restore two backups in order", run: func(r *run) error { return restoreTwice(r, 0, 1) }, embedded: true},
		{name: "restore two backups in reverse", run: func(r *run) error { return restoreTwice(r, 1, 0) }, embedded: true},
		// Steps defined in faults.go and replies.go.
		{name: "kill", run: kill},
		{name: "kill while issuing", run: killWhileIssuing},
		{name: "pause", run: pause, external: true},
		{name: "fill the database", run: fillDatabase},
		{name: "partition", run: partition, external: true},
		{name: "lose replies", run: loseReplies, external: true},
		{name: "elect an etcd leader", run: killEtcdLeader, external: true},
		{name: "store an unreadable revocation", run: storeUnreadable, external: true},
	}
}

// anyReplica returns a replica that can reach etcd.
func (r *run) anyReplica() *replica { return pick(r, filter(r.replicas, (*replica).connected)...) }

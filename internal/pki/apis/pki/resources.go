// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// IssuedCertificate records a certificate that was issued for a CSR.
//
// +pinnace:resource=issuedcertificates
// +pinnace:scope=Cluster
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:status
// +pinnace:selectableField=spec.serialNumber
// +pinnace:selectableField=spec.signerName
// +pinnace:selectableField=spec.requester
// +pinnace:fieldLabel=IssuedCertificateLabel
// +pinnace:garbageCollection=Unsupported
// +pinnace:columns
type IssuedCertificate = v1alpha1.IssuedCertificate

var _ = storagetraits.Declare[*IssuedCertificate](storagetraits.Traits{
	NoWatchCache:   true, // they are too numerous to keep in memory
	NoCountPolling: true, // their index reports the number, without blocking etcd
	Essential:      func(w storagetraits.Write) bool { return w.Subresource == "status" },
})

// CertificateRevocation revokes a certificate. Only its metadata can be updated. The patch verb is served because kubectl create
// inspects the OpenAPI patch operation to find out whether the server supports field validation.
//
// +pinnace:resource=certificaterevocations
// +pinnace:scope=Cluster
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:garbageCollection=Unsupported
// +pinnace:hook=Delete
// +pinnace:printColumn=Subject,path=status.subject
// +pinnace:printColumn=Authority,path=status.authority
// +pinnace:printColumn=Reason,path=spec.reason
// +pinnace:printColumn=Revoked-By,path=status.revokedBy
type CertificateRevocation = v1alpha1.CertificateRevocation

var _ = storagetraits.Declare[*CertificateRevocation](storagetraits.Traits{
	NoWatchCache: true, // they are cached separately, because a watch cache stops working if one object is unreadable
	Essential:    func(w storagetraits.Write) bool { return w.Old == nil },
})

// CertificateAuthority represents one of the server's CAs.
//
// +pinnace:resource=certificateauthorities
// +pinnace:scope=Cluster
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:generation
// +pinnace:status
// +pinnace:garbageCollection=Unsupported
// +pinnace:columns
type CertificateAuthority = v1alpha1.CertificateAuthority

// A full database must not stop a rotation.
var _ = storagetraits.Declare[*CertificateAuthority](storagetraits.Traits{Essential: func(storagetraits.Write) bool { return true }})

// CertificateIssuance returns a certificate in its response.
//
// +pinnace:resource=certificateissuances
// +pinnace:scope=Cluster
// +pinnace:review
type CertificateIssuance = v1alpha1.CertificateIssuance

// EnrollmentToken lets a machine without credentials get one certificate.
//
// +pinnace:resource=enrollmenttokens
// +pinnace:scope=Cluster
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:garbageCollection=Unsupported
// +pinnace:columns
type EnrollmentToken = v1alpha1.EnrollmentToken

// Each list computes status.grant.
var _ = storagetraits.Declare[*EnrollmentToken](storagetraits.Traits{NoListCache: true})

// ACMECredential lets an ACME client create an account.
//
// +pinnace:resource=acmecredentials
// +pinnace:scope=Cluster
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:garbageCollection=Unsupported
// +pinnace:printColumn=Signer,path=spec.signerName
// +pinnace:printColumn=Creator,path=status.creator.username
// +pinnace:printColumn=State,path=status.grant.state
// +pinnace:printColumn=Reason,path=status.grant.reason
type ACMECredential = v1alpha1.ACMECredential

// Each list computes status.grant.
var _ = storagetraits.Declare[*ACMECredential](storagetraits.Traits{NoListCache: true})

// ACMEAccount is the account of an ACME client.
//
// +pinnace:resource=acmeaccounts
// +pinnace:scope=Cluster
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:garbageCollection=Unsupported
// +pinnace:selectableField=spec.thumbprint
// +pinnace:selectableField=spec.credentialName
// +pinnace:printColumn=Credential,path=spec.credentialName
// +pinnace:printColumn=Deactivated,path=spec.deactivated
type ACMEAccount = v1alpha1.ACMEAccount

var _ = storagetraits.Declare[*ACMEAccount](storagetraits.Traits{Essential: onlyDeactivates})

// onlyDeactivates allows some growth for the entry in managedFields. An account can be deactivated only once.
func onlyDeactivates(w storagetraits.Write) bool {
	const maxGrowth = 4 << 10
	account := w.Object.(*ACMEAccount)
	old, isUpdate := w.Old.(*ACMEAccount)
	return isUpdate && account.Spec.Deactivated && !old.Spec.Deactivated && memory.SizeOf(account) <= memory.SizeOf(old)+maxGrowth
}

// ACMEOrder is an account's request for one certificate.
//
// +pinnace:resource=acmeorders
// +pinnace:scope=Cluster
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:garbageCollection=Unsupported
// +pinnace:transient=1h
// +pinnace:selectableField=spec.accountName
// +pinnace:printColumn=Account,path=spec.accountName
// +pinnace:printColumn=Serial,path=status.serialNumber
type ACMEOrder = v1alpha1.ACMEOrder

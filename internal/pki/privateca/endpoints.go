// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"errors"
	"fmt"
	"reflect"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	tokenstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/enrollmenttoken/storage"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

// extendEndpoints adds issuance, recording, revocation, CRLs and enrollment to the storage of a group, which is given by
// its native name. These features cannot be part of a strategy, because they perform I/O.
func (s *services) extendEndpoints(group string, storage map[string]rest.Storage, config *genericapiserver.Config) error {
	switch group {
	case certificatesv1.GroupName:
		s.checker.Bundles, _ = storage["clustertrustbundles"].(rest.Lister)
		return extend(storage, "certificatesigningrequests/status", func(status certificatesigningrequest.StatusEndpoint) rest.Storage {
			recorder := s.recorder()
			recorder.Records.API = &s.csrRecords
			return certificatesigningrequest.CountIssued(certrecords.WithRecording(status, recorder))
		})
	case pkiv1alpha1.GroupName:
		return s.extendPKI(storage, config)
	}
	return nil
}

// extend replaces an endpoint, if it is served. It fails if a custom server has changed the endpoint's type, because
// that would serve the resource without its guards.
func extend[T rest.Storage](storage map[string]rest.Storage, name string, with func(T) rest.Storage) error {
	endpoint, ok := storage[name].(T)
	if ok {
		storage[name] = with(endpoint)
	} else if storage[name] != nil {
		return fmt.Errorf("the storage of %s is a %T, to which its checks cannot be added; it must be a %s", name, storage[name], reflect.TypeFor[T]())
	}
	return nil
}

func (s *services) extendPKI(storage map[string]rest.Storage, config *genericapiserver.Config) error {
	core := s.core
	records, hasRecords := storage[etcdkeys.Records].(rest.Creater)
	authorities, hasAuthorities := storage[etcdkeys.Authorities].(rest.Getter)
	if !hasRecords || !hasAuthorities || storage[etcdkeys.Revocations] == nil {
		return fmt.Errorf("%s needs the storage of %s, %s and %s", s.groups.pki.Group, etcdkeys.Records, etcdkeys.Authorities, etcdkeys.Revocations)
	}
	for resource, open := range map[string]func(revocation.Etcd, generic.RESTOptions){
		etcdkeys.Revocations: s.revocations.Open, etcdkeys.Records: s.index.Open,
	} {
		options, err := config.RESTOptionsGetter.GetRESTOptions(schema.GroupResource{Group: s.groups.pki.Group, Resource: resource}, storage[resource].New())
		if err != nil {
			return err
		}
		open(core.Backend, options)
	}
	tables := &certrecords.Tables{CAs: s.catalog.Certificates, Clock: core.Settings.Clock}
	for _, name := range []string{etcdkeys.Records, etcdkeys.Records + "/status"} {
		if storage[name] != nil {
			storage[name] = tables.Endpoint(storage[name])
		}
	}
	err := extend(storage, etcdkeys.Records, func(records certrecords.TableEndpoint) rest.Storage {
		return certrecords.WithLookups(records, s.index.Lookup)
	})
	if err != nil {
		return err
	}
	s.authorities = authorities
	s.checker.Authorities, _ = authorities.(rest.Lister)
	storage[etcdkeys.Authorities+"/crl"] = s.crls.Subresource(s.groups.pki.Group)
	for name, subresource := range s.intermediates.Subresources() {
		storage[etcdkeys.Authorities+"/"+name] = subresource
	}

	issuances := issuance.Config{
		Group: s.groups.pki.Group, CSRGroup: s.groups.csr.Group, Authorizer: config.Authorization.Authorizer,
		Admission: issuance.Admission{Chain: config.AdmissionControl, Objects: &admission.RuntimeObjectInterfaces{
			ObjectCreater: core.Scheme, ObjectTyper: core.Scheme, ObjectDefaulter: core.Scheme, ObjectConvertor: core.Scheme.Convertor,
			EquivalentResourceMapper: config.EquivalentResourceRegistry,
		}},
		Signers: s.signers, Authorities: authorities, SingleReplica: core.Settings.Embedded(), Recorder: s.recorder(), RecordStore: records,
	}
	if config.AuditBackend == nil { // only a request gives a record its own audit event
		s.csrRecords.direct = &issuances
	}
	tokens := grants.RefuseTokens
	if s.enrollment != nil {
		issuances.Grants = s.enrollment
		getter, _ := records.(rest.Getter)
		tokens = func(generated *tokenstorage.REST) rest.Storage {
			return s.enrollment.Endpoint(generated, authorities, getter, config)
		}
	}
	revocations := revocation.Config{
		Group: s.groups.pki.Group, CSRGroup: s.groups.csr.Group, Catalog: s.catalog, Records: s.records, Mirror: s.revocations, Index: s.index,
		ClientCA: core.ExtraCA, Authorizer: config.Authorization.Authorizer, Clock: core.Settings.Clock,
		GrantsLogins: s.grantsLogins, StoppedBy: s.grants.StoppedBy, LastRestore: s.hold.Latest,
	}
	if err := extend(storage, "certificateissuances", issuances.Endpoint); err != nil {
		return err
	}
	return errors.Join(
		extend(storage, etcdkeys.Revocations, revocations.Endpoint),
		extend(storage, "enrollmenttokens", tokens),
		s.extendACME(storage, storage["certificateissuances"], config),
	)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// HelperCommand is the subcommand that runs a Helper.
const HelperCommand = "backup-helper"

// The actions of a Helper. They are a protocol between a user's binary and the installed one, which may be of another version.
const (
	actionWait     = "wait"
	actionBackUp   = "backup"
	actionSchedule = "scheduled-backup"
	actionList     = "list"
	actionRead     = "read"
	actionCheck    = "check"
	actionBegin    = "begin"
	actionCancel   = "cancel"
	actionRestore  = "restore"
	actionFinish   = "finish"
)

const etcdTimeout = time.Minute

// Helper runs one action of a backup or restore, in a pod that has the server's volumes.
type Helper struct {
	// Groups are the API groups of the server, and DefaultService is its default for --service.
	Groups         []registry.Group
	DefaultService string
	// Dir holds the scheduled backups. Keep is how many of them to keep.
	Dir  string
	Keep int
	// Input is the parameter of the action: the name of a scheduled backup, or a backup.ClusterRestore in JSON.
	Input string

	Stdin    io.Reader
	Stdout   io.Writer
	Progress backup.Progress
}

// checkResult is the output of actionCheck.
type checkResult struct {
	backup.Changes
	// GeneratedCAs and Projection tell which Secrets the installation uses.
	GeneratedCAs []string
	// ProvidedCAs are the configured CAs that come from files.
	ProvidedCAs []string
	Projection  bool
	// PKIGroup and TrustBundleGroup are the names under which the installation serves those groups.
	PKIGroup, TrustBundleGroup string
}

// Run performs an action. serverArgs is the server's command line.
func (h Helper) Run(ctx context.Context, action string, serverArgs []string) (err error) {
	switch action {
	case actionWait:
		<-ctx.Done()
		return nil
	case actionList:
		return backup.ListScheduled(h.Dir, h.Stdout)
	case actionRead:
		return h.read()
	}
	server, err := parseServerArgs(serverArgs, h.DefaultService)
	if err != nil {
		return err
	}
	external, err := etcd.Connect(ctx, server.etcd)
	if err != nil {
		return err
	}
	defer func() { _ = external.Close(ctx) }() // every write has been acknowledged
	waitCtx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	if err := etcd.WaitReady(waitCtx, external); err != nil {
		return err
	}
	database := backup.Database{KV: external.KV(), Prefix: server.etcd.Prefix, GroupSuffix: server.groupSuffix, Groups: h.Groups}
	source := backup.ClusterSource{Database: database, Service: server.service, ReadSecrets: server.readSecrets}
	switch action {
	case actionBackUp:
		return source.Write(ctx, h.Stdout)
	case actionSchedule:
		return source.WriteScheduled(ctx, h.Dir, h.Keep, time.Now(), h.Progress)
	case actionCheck:
		return h.check(ctx, server, database, external)
	}
	return h.restore(ctx, action, database)
}

func (h Helper) read() error {
	file, err := os.OpenInRoot(h.Dir, h.Input)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("there is no scheduled backup %q; --list-scheduled shows the names", h.Input)
	} else if err != nil {
		return fmt.Errorf("%w; --list-scheduled shows the names", err)
	}
	defer func() { _ = file.Close() }() // read-only
	_, err = io.Copy(h.Stdout, file)
	return err
}

// check fails if the archive on standard input cannot be restored.
func (h Helper) check(ctx context.Context, server serverFlags, database backup.Database, external *etcd.External) (err error) {
	result := checkResult{
		Projection:       server.daemonSetNamespaces != "",
		PKIGroup:         kubegroups.WithSuffix(pkiv1alpha1.GroupName, server.groupSuffix),
		TrustBundleGroup: kubegroups.WithSuffix(nativeTrustBundleGroup, server.groupSuffix),
	}
	if result.GeneratedCAs, result.ProvidedCAs, err = server.authorities(); err != nil {
		return err
	}
	var r backup.ClusterRestore
	if err := json.Unmarshal([]byte(h.Input), &r); err != nil {
		return fmt.Errorf("invalid --input: %w", err)
	}
	if result.Changes, err = database.Compare(ctx, h.Stdin, r); err != nil {
		return err
	}
	if len(result.EncryptionKeys) > 0 && server.encryptionConfig == "" {
		return fmt.Errorf("the backup is encrypted with %s, but the server has no --encryption-provider-config", strings.Join(result.EncryptionKeys, ", "))
	}
	quota, err := external.Quota(ctx)
	if err != nil {
		return err
	}
	usage, err := external.Monitors()[0].Monitor(ctx)
	if err != nil {
		return err
	}
	// etcd's pages can be half empty.
	if need := 2 * result.Bytes; quota > 0 && usage.Size+need > quota {
		return fmt.Errorf("etcd uses %d of %d MiB, and the restore needs up to %d MiB more: defragment etcd, or increase its --quota-backend-bytes",
			usage.Size>>20, quota>>20, need>>20+1)
	}
	return json.NewEncoder(h.Stdout).Encode(result)
}

func (h Helper) restore(ctx context.Context, action string, database backup.Database) error {
	var r backup.ClusterRestore
	if err := json.Unmarshal([]byte(h.Input), &r); err == nil && r.ID != "" {
		switch action {
		case actionBegin:
			return database.BeginRestore(ctx, r.ID)
		case actionCancel:
			return database.CancelRestore(ctx, r.ID)
		case actionFinish:
			return database.FinishRestore(ctx, r.ID)
		case actionRestore:
			changes, err := database.Restore(ctx, h.Stdin, r, h.Progress)
			if err != nil {
				return err
			}
			return json.NewEncoder(h.Stdout).Encode(changes)
		}
	}
	return fmt.Errorf("unknown action %q, or invalid --input: use the version of the command that is installed in the cluster", action)
}

// serverFlags are the flags that locate a server's data.
type serverFlags struct {
	etcd                                                 etcd.ExternalConfig
	service, groupSuffix, kubeconfig                     string
	signersConfig, daemonSetNamespaces, encryptionConfig string
}

// variableReference matches what the kubelet expands in a container's arguments. It does not expand those of an exec request.
var variableReference = regexp.MustCompile(`\$\$|\$\([^)]+\)`)

func expandVariable(reference string) string {
	if reference == "$$" {
		return "$"
	}
	if value, found := os.LookupEnv(reference[2 : len(reference)-1]); found {
		return value
	}
	return reference
}

func parseServerArgs(args []string, defaultService string) (s serverFlags, _ error) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.StringSliceVar(&s.etcd.Endpoints, "etcd-servers", nil, "")
	flags.StringVar(&s.etcd.Prefix, "etcd-prefix", etcd.DefaultPrefix, "")
	flags.StringVar(&s.service, "service", defaultService, "")
	for name, value := range map[string]*string{
		"etcd-cafile": &s.etcd.CAFile, "etcd-certfile": &s.etcd.CertFile, "etcd-keyfile": &s.etcd.KeyFile,
		"api-group-suffix": &s.groupSuffix, "kubeconfig": &s.kubeconfig, "signers-config": &s.signersConfig,
		"daemonset-namespaces": &s.daemonSetNamespaces, "encryption-provider-config": &s.encryptionConfig,
	} {
		flags.StringVar(value, name, "", "")
	}
	var expanded []string
	for _, arg := range args {
		expanded = append(expanded, variableReference.ReplaceAllStringFunc(arg, expandVariable))
	}
	if err := flags.Parse(expanded); err != nil {
		return s, fmt.Errorf("the server's flags: %w", err)
	}
	if len(s.etcd.Endpoints) == 0 {
		return s, errors.New("the server has no --etcd-servers: for embedded etcd, run the command in the server's pod, without --service")
	}
	return s, nil
}

// authorities returns the names of the configured CAs. Generated ones have a Secret, and provided ones may have.
func (s serverFlags) authorities() (generated, provided []string, _ error) {
	if s.signersConfig == "" {
		return nil, nil, nil
	}
	content, err := userfile.Read(s.signersConfig)
	if err != nil {
		return nil, nil, err
	}
	config, err := signers.Read(content)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", s.signersConfig, err)
	}
	for _, authority := range config.Authorities {
		if authority.CertificateFile == "" {
			generated = append(generated, authority.Name)
		} else {
			provided = append(provided, authority.Name)
		}
	}
	return generated, provided, nil
}

func (s serverFlags) readSecrets(ctx context.Context) (map[string][]byte, error) {
	authorities, provided, err := s.authorities()
	if err != nil {
		return nil, err
	}
	var config *rest.Config
	if s.kubeconfig == "" {
		config, err = rest.InClusterConfig()
	} else {
		config, err = clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	}
	if err != nil {
		return nil, err
	}
	config.QPS, config.Timeout = -1, time.Minute
	client, err := corev1client.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	namespace, service, _ := strings.Cut(s.service, "/")
	for _, authority := range provided {
		_, err := client.Secrets(namespace).Get(ctx, casecrets.Name(service, authority), metav1.GetOptions{})
		if !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) { // the server keeps no copy in these cases
			authorities = append(authorities, authority)
		}
	}
	return encodeSecrets(ctx, client.Secrets(namespace), service, authorities, s.daemonSetNamespaces != "")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"

	"k8s.io/apimachinery/pkg/util/wait"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/server/options/encryptionconfig"
	encryptionmetrics "k8s.io/apiserver/pkg/server/options/encryptionconfig/metrics"
)

// applyEncryption loads the encryption configuration, because that is the only way to get the KMS health checks. It does nothing
// if automatic reload is enabled. In that case k8s.io/apiserver loads the file and sets config.ResourceTransformers to a value
// that implements the KMS health check.
func applyEncryption(o genericoptions.EtcdOptions, config *genericapiserver.Config) (err error) {
	if o.EncryptionProviderConfigFilepath == "" || o.EncryptionProviderConfigAutomaticReload {
		return nil
	}
	// Keep the connections to the KMS plugins open until the server has drained its requests.
	ctx, cancel := context.WithCancel(wait.ContextForChannel(config.DrainedNotify()))
	defer func() {
		if err != nil {
			cancel()
		}
	}()
	loaded, err := encryptionconfig.LoadEncryptionConfig(ctx, o.EncryptionProviderConfigFilepath, false, config.APIServerID)
	if err != nil {
		return err
	}
	encryptionmetrics.RecordEncryptionConfigLastConfigInfo(config.APIServerID, loaded.EncryptionFileContentHash)
	config.ResourceTransformers = encryptionconfig.StaticTransformers(loaded.Transformers)
	addEncryptionChecks(config, loaded.HealthChecks...)
	return nil
}

// addEncryptionChecks adds checks to /healthz and /readyz but not /livez, because a restart does not fix a KMS plugin.
func addEncryptionChecks(config *genericapiserver.Config, checks ...healthz.HealthChecker) {
	config.HealthzChecks = append(config.HealthzChecks, checks...)
	config.ReadyzChecks = append(config.ReadyzChecks, checks...)
}

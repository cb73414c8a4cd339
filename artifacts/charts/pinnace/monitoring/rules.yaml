# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Prometheus alerts for jobs whose name starts with "pinnace". Use one job for all replicas that share an etcd. "critical" means
# that clients are failing or soon will; a "warning" can wait for working hours. See docs/operations/monitoring.md.
groups:
- name: pinnace
  rules:
  # A restart takes less than two minutes.
  - alert: PinnaceDown
    expr: up{job=~"pinnace.*"} == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: Prometheus cannot scrape {{ $labels.instance }} ({{ $labels.job }}).
      description: >-
        Check /readyz and the server log. If the server is healthy, read the scrape error on the Prometheus targets page: 401
        means an expired or invalid credential, and 403 a missing role. See docs/operations/monitoring.md#scrape.

  # With service discovery, a removed target has no "up" series, so PinnaceDown cannot fire.
  - alert: PinnaceMissing
    expr: absent(up{job=~"pinnace.*"})
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Prometheus has no Pinnace targets.
      description: >-
        Start the servers or fix the scrape configuration. The job name must start with "pinnace". See
        docs/operations/monitoring.md#scrape.

  # Signing takes milliseconds, and leader failover 13 s. The age comes from a timestamp that the approver writes, so "for" keeps
  # an incorrect timestamp from firing the alert at once.
  - alert: PinnaceNotSigning
    expr: max by (job, signer) (pinnace_certificate_requests_oldest_age_seconds{job=~"pinnace.*", state="unissued", signer!="other"}) > 180
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: A CSR for {{ $labels.signer }} was approved {{ $value | humanizeDuration }} ago and has no certificate ({{ $labels.job }}).
      description: >-
        Find the CSR that is Approved but not Issued with "kubectl get csr", or pcsr in a cluster, and describe it for its Events. An
        expired CA must be replaced. If there is no Event, check the server log for leader election and etcd errors. See
        docs/operations/troubleshooting.md#csr-events.

  # External signing can be a manual process, so allow an hour.
  - alert: PinnaceNobodySigns
    expr: max by (job) (pinnace_certificate_requests_oldest_age_seconds{job=~"pinnace.*", state="unissued", signer="other"}) > 3600
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: A CSR for an unconfigured signer was approved {{ $value | humanizeDuration }} ago and has no certificate ({{ $labels.job }}).
      description: >-
        Find it with "kubectl get csr", or pcsr in a cluster. If Pinnace should sign it, add the signer to --signers-config. If an external signer
        should, check that it is running. If the signer name is wrong, delete the CSR. See
        docs/operations/troubleshooting.md#csr-events.

  # Occasional rejections are normal. More than ten in 15 minutes suggest a retry loop or a wrong rule.
  - alert: PinnaceRequestsFail
    expr: sum by (job, signer, reason) (increase(pinnace_certificate_signing_failures_total{job=~"pinnace.*"}[15m])) > 10
    labels: {severity: warning}
    annotations:
      summary: Signing for {{ $labels.signer }} failed {{ printf "%.0f" $value }} times in 15 minutes with reason {{ $labels.reason }} ({{ $labels.job }}).
      description: >-
        The reason Error is a server-side failure that is retried; check the server log. Any other reason means that the signer
        rejects the CSRs. "kubectl get csr", or pcsr in a cluster, shows the requester, and the Failed condition names the rule. Fix the client or the
        rule. See docs/operations/troubleshooting.md#csr-events.

  # Distributing a new CA to all clients can take weeks. Aggregated mode rotates its CA 243 days before expiry, so there this
  # alert means that rotation has failed.
  - alert: PinnaceAuthorityEnds
    expr: |
      min by (job, authority) (
        pinnace_certificate_authority_expiration_timestamp_seconds{job=~"pinnace.*"}
        or label_replace(pinnace_serving_certificate_expiration_timestamp_seconds{job=~"pinnace.*", kind="ca"}, "authority", "pinnace", "", "")
      ) - time() < 90 * 86400
    labels: {severity: warning}
    annotations:
      summary: The CA {{ $labels.authority }} expires in {{ $value | humanizeDuration }} ({{ $labels.job }}).
      description: >-
        Rotate it, or give an intermediate a new certificate with "pinnace ca csr". Until then, new certificates are shortened so that
        they expire with the current CA. See docs/operations/ca-rotation.md.

  # The server tests an idle key every 30 s, and an unavailable one every 2 s.
  - alert: PinnaceKeyUnavailable
    expr: min by (job, instance, authority) (pinnace_external_key_available{job=~"pinnace.*"}) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: A key of the CA {{ $labels.authority }} cannot sign on {{ $labels.instance }} ({{ $labels.job }}).
      description: >-
        The key is in a device, and its program fails or does not finish. The server log has the program's error. Requests are
        retried, but the CA's CRL cannot be renewed. See docs/operations/intermediates.md#when-the-device-is-unavailable.

  - alert: PinnaceGrantsSuspended
    expr: >-
      max by (job) (pinnace_renewal_hold{job=~"pinnace.*"}) > 0
      or max by (job) (pinnace_grants{job=~"pinnace.*", state="Suspended"}) > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Some machines or ACME clients of {{ $labels.job }} cannot renew their certificates.
      description: >-
        They are suspended until an administrator resumes them. "pinnace doctor" names them and the cause.
        See docs/operations/ca-recovery.md#resume.

  - alert: PinnaceListenerUnhealthy
    expr: min by (job, instance, listener) (pinnace_listener_healthy{job=~"pinnace.*"}) == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: The {{ $labels.listener }} listener of {{ $labels.instance }} ({{ $labels.job }}) is unhealthy.
      description: >-
        The ACME listener cannot get its next certificate, or the CRL listener cannot confirm the revocations.
        "pinnace doctor" and the server log have the cause.

  # Pinnace renews 122 days before expiry (30 in aggregated mode), and external tools typically 30. With a week left, renewal has
  # failed but there is time to do it manually. This is also the final alert for a CA.
  - alert: PinnaceCertificateEnds
    expr: |
      min by (job, instance, certificate) (
        label_replace(pinnace_serving_certificate_expiration_timestamp_seconds{job=~"pinnace.*", kind!="next-ca"}, "certificate", "$1", "kind", "(.*)")
        or label_replace(pinnace_certificate_authority_expiration_timestamp_seconds{job=~"pinnace.*"}, "certificate", "CA $1", "authority", "(.*)")
      ) - time() < 7 * 86400
    labels: {severity: critical}
    annotations:
      summary: The certificate "{{ $labels.certificate }}" of {{ $labels.instance }} ({{ $labels.job }}) expires in {{ $value | humanizeDuration }}.
      description: >-
        Clients cannot connect once "serving" expires. If you use --tls-cert-file, replace that file. Otherwise automatic renewal
        has failed; check the server log. "admin" is the certificate in admin.kubeconfig. See
        docs/reference/authentication.md#certificates-and-tls, or for a CA docs/operations/ca-rotation.md.

  # Failover takes at most 13 s. A standalone server with embedded etcd has no election and no such metric.
  - alert: PinnaceWithoutLeader
    expr: max by (job, name) (leader_election_master_status{job=~"pinnace.*"}) == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: No replica of {{ $labels.job }} holds the Lease {{ $labels.name }}, so its controllers have stopped.
      description: >-
        "kubectl get leases --all-namespaces" shows the last leader. The server logs show why the Lease cannot
        be acquired; usually etcd is slow or rejects writes. See docs/operations/standalone.md#high-availability.

  # At 100% (87% or less with external etcd), issuance stops. The database file shrinks only when it is defragmented. This alert
  # cannot fire if an external etcd does not report its quota, as with 3.5 and 3.6.
  - alert: PinnaceStorageFull
    expr: max by (job) (apiserver_storage_size_bytes{job=~"pinnace.*"} / pinnace_storage_quota_bytes{job=~"pinnace.*"}) > 0.8
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The database of {{ $labels.job }} is at {{ $value | humanizePercentage }} of its quota.
      description: >-
        Check apiserver_resource_objects for the most numerous resources. Delete unneeded objects or shorten CSR retention; etcd
        reuses the space. Alternatively, raise --etcd-quota-bytes (default 8 GiB) or the quota of your external etcd. See
        docs/operations/troubleshooting.md#the-database-is-full.

  # A member restarts or rejoins in less than five minutes. Embedded etcd has no such metric.
  - alert: PinnaceEtcdDegraded
    expr: max by (job, server) (pinnace_etcd_endpoint_up{job=~"pinnace.*"}) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The etcd member {{ $labels.server }} of {{ $labels.job }} is unreachable or has no leader.
      description: >-
        Restore the member before another one fails and etcd loses its quorum. For the bundled etcd, "pinnace doctor" gives the
        cause. See docs/operations/etcd.md.

  # At 100%, the server refuses new objects and issuance stops. The ratio is 0 without a memory limit.
  - alert: PinnaceMemoryFull
    expr: pinnace_memory_usage_ratio{job=~"pinnace.*"} > 0.8
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the memory at which it refuses new objects.'
      description: >-
        Check apiserver_resource_objects, apiserver_resource_size_estimate_bytes and apiserver_longrunning_requests. Delete
        unneeded objects, stop the client that opens too many watches, or raise the memory limit. See
        docs/operations/capacity.md#memory.

  # A single error leaves the 5-minute window before "for" elapses. Health checks are excluded because they fail during startup.
  - alert: PinnaceErrors
    expr: |
      sum by (job) (rate(apiserver_request_total{job=~"pinnace.*", code=~"5..", subresource!~"/(livez|readyz|healthz).*"}[5m]))
      / sum by (job) (rate(apiserver_request_total{job=~"pinnace.*"}[5m])) > 0.01
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The API error rate of {{ $labels.job }} is {{ $value | humanizePercentage }}.
      description: >-
        The dashboard shows errors by verb and status code. For 500, check the server log. 503 and 504 usually mean that etcd is
        unavailable or slow. See docs/operations/troubleshooting.md#requests-fail.

  # A watch cache that cannot load retries every second. Meanwhile controllers see no changes, so the CSR metrics look healthy.
  - alert: PinnaceStorageUnreadable
    expr: max by (job, resource) (increase(apiserver_watch_cache_initialization_errors_total{job=~"pinnace.*"}[3m])) > 10
    for: 4m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.job }} cannot read {{ $labels.resource }} from etcd, so their watches and controllers have stopped.'
      description: >-
        Search the server log for "ListAndWatch error". If it says "corrupt object", it names the key that cannot be decoded or
        decrypted. Otherwise check etcd. See docs/operations/troubleshooting.md#a-stored-object-is-corrupt.

  - alert: PinnaceRevocationsUnavailable
    expr: pinnace_revocations_current{job=~"pinnace.*"} == 0 or pinnace_revocations_unreadable{job=~"pinnace.*"} > 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.instance }} cannot confirm or read its certificate revocations.'
      description: >-
        The server log names the cause. Without etcd, the replica signs no CRL and, in standalone mode, accepts no client
        certificate. See docs/operations/revocation.md#replicas-and-outages.

  - alert: PinnaceCASuspended
    expr: max by (job, authority) (pinnace_certificate_authority_suspended{job=~"pinnace.*"}) > 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: The CA {{ $labels.authority }} signs nothing and has no CRL ({{ $labels.job }}).
      description: >-
        Its key or its database is lost. "pinnace ca list" names the cause and the ways out. See
        docs/operations/ca-recovery.md#lost-keys-or-a-lost-database.

  # Without a schedule, this expects a daily "pinnace backup" once there has been one. "for" allows for the first backup and a retry.
  # A new CronJob gets time for its first run, and one that is missing or unreadable counts as overdue.
  - alert: PinnaceBackupOverdue
    expr: |
      time() - pinnace_backup_last_success_timestamp_seconds{job=~"pinnace.*"} > 1.5 * (pinnace_backup_interval_seconds{job=~"pinnace.*"} > 0)
        unless time() - pinnace_backup_cronjob_created_timestamp_seconds{job=~"pinnace.*"} < 1.5 * pinnace_backup_interval_seconds{job=~"pinnace.*"}
      or time() - (pinnace_backup_cronjob_created_timestamp_seconds{job=~"pinnace.*"} == 0)
      or time() - (pinnace_backup_last_success_timestamp_seconds{job=~"pinnace.*"} > 0) > 36 * 3600
        and pinnace_backup_interval_seconds{job=~"pinnace.*"} == 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: >-
        {{ $labels.instance }} ({{ $labels.job }})
        {{ if gt $value 1e9 }}has no known backup{{ else }}was last backed up {{ $value | humanizeDuration }} ago{{ end }}.
      description: >-
        With --backup-dir, search the server log for "Scheduled backup failed". With the chart's CronJob, run "pinnace doctor".
        Otherwise check the job that runs "pinnace backup". See docs/operations/backup-restore.md#schedule-backups.

  # A failing signer retries at least once a minute. A single error leaves the window before "for" elapses.
  - alert: PinnacePodCertificatesFail
    expr: sum by (job, signer) (increase(pinnace_pod_certificate_attempts_total{job=~"pinnace.*", result="error"}[3m])) > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.signer }} cannot issue pod certificates ({{ $labels.job }}).'
      description: >-
        Pods that request one cannot start or renew it. Check the leader's log for a missing permission, a missing host API or an
        expired CA. See docs/reference/pod-certificates.md.

  # Only the leader counts pods, so the range bridges a change of leader. A renewal begins halfway through a certificate's lifetime.
  - alert: PinnacePodCertificateDenied
    expr: max by (job, signer) (max_over_time(pinnace_pods_without_certificate{job=~"pinnace.*", state="denied"}[2m])) > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.signer }} has denied {{ $value }} pods a certificate or its renewal ({{ $labels.job }}).'
      description: >-
        They cannot start, or run only until their certificates expire. "pinnace doctor" names them and the cause. Fix that, and then
        delete the pods, because the kubelet does not ask again. See docs/operations/troubleshooting.md#pods-without-a-certificate.

  # The range also bridges the moment in which the kubelet replaces a request that kube-controller-manager has deleted.
  - alert: PinnacePodCertificateWaiting
    expr: max by (job, signer) (max_over_time(pinnace_pods_without_certificate{job=~"pinnace.*", state="waiting"}[2m])) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $value }} pods wait for a certificate or its renewal from signer {{ $labels.signer }} ({{ $labels.job }}).'
      description: >-
        "pinnace doctor" names them. The signer "other" is any that Pinnace does not serve for pods: correct signerName in the
        volume, or add the signer. See docs/operations/troubleshooting.md#pods-without-a-certificate.

  # "for" allows for related files that change one after the other.
  - alert: PinnaceReloadFailed
    expr: pinnace_file_reload_failed{job=~"pinnace.*"} > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.instance }} ({{ $labels.job }}) cannot reload {{ $labels.file }}.'
      description: >-
        The change has not taken effect, and a restart may fail. Search the server log for "Failed to reload file" or "The changed
        files of a CA are unusable", and correct the file. See docs/operations/troubleshooting.md#a-configuration-change-has-no-effect.

  # Only the leader has this series, so the range bridges a change of leader.
  - alert: PinnaceDaemonSetNotProjected
    expr: max by (job, namespace, exported_namespace, reason) (max_over_time(pinnace_daemonset_projection_problems{job=~"pinnace.*"}[2m])) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      # A scrape that sets the label namespace renames the metric's own.
      summary: 'DaemonSets in {{ or $labels.exported_namespace $labels.namespace }} report {{ $labels.reason }} ({{ $labels.job }}).'
      description: >-
        Their pods may not match their manifests. "pinnace doctor" names them.
        See docs/operations/daemonsets.md#find-out-why-a-daemonset-is-not-projected.

# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Checks that each alert fires at its threshold and no earlier: promtool test rules artifacts/monitoring/rules_test.yaml
rule_files: [../charts/pinnace/monitoring/rules.yaml]
evaluation_interval: 30s

tests:
# None of this should fire: an unrelated job that is down, CSRs awaiting approval, a few rejections, no leader election.
- name: a healthy server
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x120'}
  - {series: 'up{job="other", instance="b"}', values: '0x120'}
  - {series: 'pinnace_certificate_requests_oldest_age_seconds{job="pinnace", instance="a", signer="example.com/web", state="pending"}', values: '0+30x120'}
  - {series: 'pinnace_certificate_requests_oldest_age_seconds{job="pinnace", instance="a", signer="example.com/web", state="unissued"}', values: '0x60 1 0x59'}
  - {series: 'pinnace_certificate_requests_oldest_age_seconds{job="pinnace", instance="a", signer="other", state="unissued"}', values: '0+29x120'}
  - {series: 'pinnace_certificate_signing_failures_total{job="pinnace", instance="a", signer="example.com/web", reason="SignerValidationFailure"}', values: '0x70 0+1x8 8x40'}
  - {series: 'pinnace_certificate_authority_expiration_timestamp_seconds{job="pinnace", instance="a", authority="web"}', values: '7790000x120'}
  - {series: 'pinnace_serving_certificate_expiration_timestamp_seconds{job="pinnace", instance="a", kind="ca"}', values: '7790000x120'}
  - {series: 'pinnace_serving_certificate_expiration_timestamp_seconds{job="pinnace", instance="a", kind="serving"}', values: '610000x120'}
  - {series: 'apiserver_storage_size_bytes{job="pinnace", instance="a", storage_cluster_id="etcd-0"}', values: '790x120'}
  - {series: 'pinnace_storage_quota_bytes{job="pinnace", instance="a", storage_cluster_id="etcd-0"}', values: '1000x120'}
  - {series: 'pinnace_memory_usage_ratio{job="pinnace", instance="a"}', values: '0.79x76 1.2x4 0.79x40'}
  - {series: 'apiserver_request_total{job="pinnace", instance="a", code="200", verb="GET", subresource=""}', values: '0+10x120'}
  - {series: 'apiserver_request_total{job="pinnace", instance="a", code="500", verb="GET", subresource=""}', values: '0x60 1x60'}
  - {series: 'apiserver_request_total{job="pinnace", instance="a", code="504", verb="PUT", subresource=""}', values: '0+0.05x120'}
  - {series: 'apiserver_request_total{job="pinnace", instance="a", code="500", verb="GET", subresource="/readyz"}', values: '0+10x120'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - {eval_time: 60m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: one server is down, and then gone
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x4 0x10 stale _x40'}
  promql_expr_test:
  - {eval_time: 4m, expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})', exp_samples: []}
  - eval_time: 5m
    expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceDown", instance="a"}', value: 1}]
  - {eval_time: 10m, expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})', exp_samples: []}
  - eval_time: 13m
    expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceMissing"}', value: 1}]

- name: approved CSRs get no certificate
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x200'}
  - {series: 'pinnace_certificate_requests_oldest_age_seconds{job="pinnace", instance="a", signer="example.com/web", state="unissued"}', values: '0+30x200'}
  - {series: 'pinnace_certificate_requests_oldest_age_seconds{job="pinnace", instance="b", signer="example.com/web", state="unissued"}', values: '0+30x200'}
  - {series: 'pinnace_certificate_requests_oldest_age_seconds{job="pinnace", instance="a", signer="other", state="unissued"}', values: '0+30x200'}
  promql_expr_test:
  - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 6m
    expr: count by (alertname, signer) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceNotSigning", signer="example.com/web"}', value: 1}]
  - eval_time: 63m
    expr: count by (alertname, signer) (ALERTS{alertstate="firing"})
    exp_samples:
    - {labels: '{alertname="PinnaceNotSigning", signer="example.com/web"}', value: 1}
    - {labels: '{alertname="PinnaceNobodySigns"}', value: 1}
  alert_rule_test:
  - eval_time: 6m
    alertname: PinnaceNotSigning
    exp_alerts:
    - exp_labels: {severity: critical, job: pinnace, signer: example.com/web}
      exp_annotations:
        summary: A CSR for example.com/web was approved 6m 0s ago and has no certificate (pinnace).
        description: >-
          Find the CSR that is Approved but not Issued with "kubectl get csr", or pcsr in a cluster, and describe it for its Events. An
          expired CA must be replaced. If there is no Event, check the server log for leader election and etcd errors. See
          docs/operations/troubleshooting.md#csr-events.

# Failures are summed across a leader change.
- name: many CSRs fail
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x200'}
  - {series: 'pinnace_certificate_signing_failures_total{job="pinnace", instance="a", signer="example.com/web", reason="Error"}', values: '0x10 0+1x6 6x180'}
  - {series: 'pinnace_certificate_signing_failures_total{job="pinnace", instance="b", signer="example.com/web", reason="Error"}', values: '0x16 0+1x6 6x180'}
  promql_expr_test:
  - {eval_time: 8m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 13m
    expr: count by (alertname, signer, reason) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceRequestsFail", signer="example.com/web", reason="Error"}', value: 1}]
  - {eval_time: 60m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: a device is unplugged twice
  interval: 1m
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x10'}
  - {series: 'pinnace_external_key_available{job="pinnace", instance="a", authority="web", key="01"}', values: '1 0 1 1 0x6'}
  promql_expr_test:
  - {eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 7m
    expr: count by (alertname, authority) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceKeyUnavailable", authority="web"}', value: 1}]

- name: grants are suspended, and a listener fails
  interval: 1m
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x10'}
  - {series: 'pinnace_renewal_hold{job="pinnace", instance="a"}', values: '1x10'}
  - {series: 'pinnace_grants{job="pinnace-2", instance="a", state="Suspended"}', values: '3x10'}
  - {series: 'pinnace_grants{job="pinnace-3", instance="a", state="Withdrawn"}', values: '3x10'}
  - {series: 'pinnace_listener_healthy{job="pinnace", instance="a", listener="acme"}', values: '0x10'}
  promql_expr_test:
  - {eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 7m
    expr: count by (alertname) (ALERTS{alertstate="firing"})
    exp_samples:
    - {labels: '{alertname="PinnaceGrantsSuspended"}', value: 2}
    - {labels: '{alertname="PinnaceListenerUnhealthy"}', value: 1}

# Test time starts at 0, so an expiry of 89 * 86400 is 89 days away.
- name: certificates expire
  interval: 1m
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x10'}
  - {series: 'pinnace_certificate_authority_expiration_timestamp_seconds{job="pinnace", instance="a", authority="web"}', values: '7689600x10'}
  - {series: 'pinnace_certificate_authority_expiration_timestamp_seconds{job="pinnace", instance="a", authority="pinnace"}', values: '518400x10'}
  - {series: 'pinnace_serving_certificate_expiration_timestamp_seconds{job="pinnace", instance="a", kind="ca"}', values: '518400x10'}
  - {series: 'pinnace_serving_certificate_expiration_timestamp_seconds{job="pinnace", instance="a", kind="next-ca"}', values: '518400x10'}
  - {series: 'pinnace_serving_certificate_expiration_timestamp_seconds{job="pinnace", instance="a", kind="serving"}', values: '518400x10'}
  promql_expr_test:
  - eval_time: 5m
    expr: count by (alertname, authority, certificate) (ALERTS{alertstate="firing"})
    exp_samples:
    - {labels: '{alertname="PinnaceAuthorityEnds", authority="web"}', value: 1}
    - {labels: '{alertname="PinnaceAuthorityEnds", authority="pinnace"}', value: 1}
    - {labels: '{alertname="PinnaceCertificateEnds", certificate="CA pinnace"}', value: 1}
    - {labels: '{alertname="PinnaceCertificateEnds", certificate="ca"}', value: 1}
    - {labels: '{alertname="PinnaceCertificateEnds", certificate="serving"}', value: 1}

- name: the first failover succeeds and the second does not
  interval: 15s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x80'}
  - {series: 'leader_election_master_status{job="pinnace", instance="a", name="pinnace-certificates"}', values: '1x10 stale _x70'}
  - {series: 'leader_election_master_status{job="pinnace", instance="b", name="pinnace-certificates"}', values: '0x13 1x20 0x46'}
  promql_expr_test:
  - {eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 10m
    expr: count by (alertname) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceWithoutLeader"}', value: 1}]

- name: etcd fills up and requests fail
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x100'}
  - {series: 'apiserver_storage_size_bytes{job="pinnace", instance="a", storage_cluster_id="etcd-0"}', values: '700x10 900x90'}
  - {series: 'pinnace_storage_quota_bytes{job="pinnace", instance="a", storage_cluster_id="etcd-0"}', values: '1000x100'}
  - {series: 'apiserver_request_total{job="pinnace", instance="a", code="201", verb="POST", subresource=""}', values: '0+10x100'}
  - {series: 'apiserver_request_total{job="pinnace", instance="a", code="500", verb="POST", subresource=""}', values: '0x10 0+1x89'}
  promql_expr_test:
  - {eval_time: 15m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 17m
    expr: count by (alertname) (ALERTS{alertstate="firing"})
    exp_samples:
    - {labels: '{alertname="PinnaceStorageFull"}', value: 1}
    - {labels: '{alertname="PinnaceErrors"}', value: 1}

- name: revocations are outdated or unreadable
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x30'}
  - {series: 'pinnace_revocations_current{job="pinnace", instance="a"}', values: '1x9 0x20'}
  - {series: 'pinnace_revocations_unreadable{job="pinnace", instance="b"}', values: '0x9 1x20'}
  promql_expr_test:
  - {eval_time: 6m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 8m
    expr: count by (alertname) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceRevocationsUnavailable"}', value: 2}]

- name: a CA is suspended
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x30'}
  - {series: 'pinnace_certificate_authority_suspended{job="pinnace", instance="a", authority="web"}', values: '0x9 1x20'}
  - {series: 'pinnace_certificate_authority_suspended{job="pinnace", instance="a", authority="pods"}', values: '0x30'}
  promql_expr_test:
  - {eval_time: 6m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 8m
    expr: count by (alertname, authority) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceCASuspended", authority="web"}', value: 1}]

- name: memory fills up
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x30'}
  - {series: 'pinnace_memory_usage_ratio{job="pinnace", instance="a"}', values: '0.5x9 0.85x20'}
  promql_expr_test:
  - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 11m
    expr: count by (alertname) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceMemoryFull"}', value: 1}]

- name: lasting errors fire, and brief ones do not
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x40'}
  - {series: 'apiserver_watch_cache_initialization_errors_total{job="pinnace", instance="a", resource="certificatesigningrequests"}', values: '_x2 1+28x38'}
  - {series: 'apiserver_watch_cache_initialization_errors_total{job="pinnace", instance="a", resource="daemonsets"}', values: '_x2 1 20x37'}
  - {series: 'pinnace_pod_certificate_attempts_total{job="pinnace", instance="a", signer="example.com/broken", result="error"}', values: '0+0.5x40'}
  - {series: 'pinnace_pod_certificate_attempts_total{job="pinnace", instance="a", signer="example.com/pods", result="error"}', values: '0 1x39'}
  - {series: 'pinnace_pod_certificate_attempts_total{job="pinnace", instance="a", signer="example.com/pods", result="denied"}', values: '0+1x40'}
  promql_expr_test:
  - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 6m
    expr: count by (alertname, resource, signer) (ALERTS{alertstate="firing"})
    exp_samples:
    - {labels: '{alertname="PinnaceStorageUnreadable", resource="certificatesigningrequests"}', value: 1}
    - {labels: '{alertname="PinnacePodCertificatesFail", signer="example.com/broken"}', value: 1}

- name: an etcd member is lost, another restarts, and one replica cannot reach the third
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x20'}
  - {series: 'pinnace_etcd_endpoint_up{job="pinnace", instance="a", server="lost"}', values: '1 0x19'}
  - {series: 'pinnace_etcd_endpoint_up{job="pinnace", instance="b", server="lost"}', values: '1 0x19'}
  - {series: 'pinnace_etcd_endpoint_up{job="pinnace", instance="a", server="restarted"}', values: '0x8 1x11'}
  - {series: 'pinnace_etcd_endpoint_up{job="pinnace", instance="a", server="healthy"}', values: '0x20'}
  - {series: 'pinnace_etcd_endpoint_up{job="pinnace", instance="b", server="healthy"}', values: '1x20'}
  promql_expr_test:
  - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 6m
    expr: count by (alertname, server) (ALERTS{alertstate="firing"})
    exp_samples: [{labels: '{alertname="PinnaceEtcdDegraded", server="lost"}', value: 1}]

- name: backups stop
  interval: 4m
  input_series:
  - {series: 'up{job="pinnace", instance="hourly"}', values: '1x560'}
  - {series: 'pinnace_backup_last_success_timestamp_seconds{job="pinnace", instance="hourly"}', values: '0x560'}
  - {series: 'pinnace_backup_interval_seconds{job="pinnace", instance="hourly"}', values: '3600x560'}
  - {series: 'pinnace_backup_last_success_timestamp_seconds{job="pinnace", instance="weekly"}', values: '1x560'}
  - {series: 'pinnace_backup_interval_seconds{job="pinnace", instance="weekly"}', values: '604800x560'}
  - {series: 'pinnace_backup_last_success_timestamp_seconds{job="pinnace", instance="manual"}', values: '1x560'}
  - {series: 'pinnace_backup_interval_seconds{job="pinnace", instance="manual"}', values: '0x560'}
  - {series: 'pinnace_backup_last_success_timestamp_seconds{job="pinnace", instance="unused"}', values: '0x560'}
  - {series: 'pinnace_backup_interval_seconds{job="pinnace", instance="unused"}', values: '0x560'}
  promql_expr_test:
  - {eval_time: 105m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 37h
    expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
    exp_samples:
    - {labels: '{alertname="PinnaceBackupOverdue", instance="hourly"}', value: 1}
    - {labels: '{alertname="PinnaceBackupOverdue", instance="manual"}', value: 1}
  alert_rule_test:
  - eval_time: 106m
    alertname: PinnaceBackupOverdue
    exp_alerts:
    - exp_labels: {job: pinnace, instance: hourly, severity: warning}
      exp_annotations:
        summary: hourly (pinnace) was last backed up 1h 46m 0s ago.
        description: >-
          With --backup-dir, search the server log for "Scheduled backup failed". With the chart's CronJob, run "pinnace doctor".
          Otherwise check the job that runs "pinnace backup". See docs/operations/backup-restore.md#schedule-backups.

- name: a stuck DaemonSet alerts across a change of leader, and a short conflict does not
  interval: 1m
  input_series:
  - {series: 'pinnace_daemonset_projection_problems{job="pinnace", instance="a", namespace="pinnace-system", exported_namespace="agents", reason="CopyFailed"}', values: '1x5 0x20'}
  - {series: 'pinnace_daemonset_projection_problems{job="pinnace", instance="b", namespace="pinnace-system", exported_namespace="agents", reason="CopyFailed"}', values: '0x6 1x8 0x10'}
  - {series: 'pinnace_daemonset_projection_problems{job="pinnace", instance="a", namespace="pinnace-system", exported_namespace="agents", reason="NameConflict"}', values: '1 0x20'}
  alert_rule_test:
  - eval_time: 11m
    alertname: PinnaceDaemonSetNotProjected
    exp_alerts:
    - exp_labels: {job: pinnace, namespace: pinnace-system, exported_namespace: agents, reason: CopyFailed, severity: warning}
      exp_annotations:
        summary: DaemonSets in agents report CopyFailed (pinnace).
        description: >-
          Their pods may not match their manifests. "pinnace doctor" names them.
          See docs/operations/daemonsets.md#find-out-why-a-daemonset-is-not-projected.
  - {eval_time: 20m, alertname: PinnaceDaemonSetNotProjected, exp_alerts: []}

- name: a CronJob that is missing or has never succeeded is overdue, and a new one is not
  interval: 4m
  input_series:
  - {series: 'pinnace_backup_last_success_timestamp_seconds{job="pinnace", instance="new"}', values: '0x40'}
  - {series: 'pinnace_backup_interval_seconds{job="pinnace", instance="new"}', values: '3600x40'}
  - {series: 'pinnace_backup_cronjob_created_timestamp_seconds{job="pinnace", instance="new"}', values: '1800x40'}
  - {series: 'pinnace_backup_last_success_timestamp_seconds{job="pinnace", instance="missing"}', values: '0x40'}
  - {series: 'pinnace_backup_interval_seconds{job="pinnace", instance="missing"}', values: '0x40'}
  - {series: 'pinnace_backup_cronjob_created_timestamp_seconds{job="pinnace", instance="missing"}', values: '0x40'}
  promql_expr_test:
  - eval_time: 130m
    expr: count by (instance) (ALERTS{alertname="PinnaceBackupOverdue", alertstate="firing"})
    exp_samples: [{labels: '{instance="missing"}', value: 1}]
  - eval_time: 140m
    expr: count by (instance) (ALERTS{alertname="PinnaceBackupOverdue", alertstate="firing"})
    exp_samples: [{labels: '{instance="missing"}', value: 1}, {labels: '{instance="new"}', value: 1}]

- name: pods without a certificate and a failed reload fire if they last, also across a change of leader
  interval: 30s
  input_series:
  - {series: 'up{job="pinnace", instance="a"}', values: '1x20'}
  - {series: 'pinnace_pods_without_certificate{job="pinnace", instance="a", signer="example.com/pods", state="denied"}', values: '1x4 stale'}
  - {series: 'pinnace_pods_without_certificate{job="pinnace", instance="b", signer="example.com/pods", state="denied"}', values: '_x7 1x12'}
  - {series: 'pinnace_pods_without_certificate{job="pinnace", instance="a", signer="other", state="waiting"}', values: '2x4 0 0 2x12'}
  - {series: 'pinnace_pods_without_certificate{job="pinnace", instance="a", signer="example.com/pods", state="waiting"}', values: '9 9 0x18'}
  - {series: 'pinnace_file_reload_failed{job="pinnace", instance="a", file="signers.yaml"}', values: '1x20'}
  - {series: 'pinnace_file_reload_failed{job="pinnace", instance="a", file="tls.crt"}', values: '1x4 0x15'}
  promql_expr_test:
  - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 6m
    expr: count by (alertname, signer, file) (ALERTS{alertstate="firing"})
    exp_samples:
    - {labels: '{alertname="PinnacePodCertificateDenied", signer="example.com/pods"}', value: 1}
    - {labels: '{alertname="PinnacePodCertificateWaiting", signer="other"}', value: 1}
    - {labels: '{alertname="PinnaceReloadFailed", file="signers.yaml"}', value: 1}

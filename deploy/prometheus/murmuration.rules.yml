# Alerts for clusters of Murmuration. docs/operation/monitoring.md says what to do about each of them.
groups:
  # Scraped and evaluated every 5 s, it fires within 30 s.
  - name: murmuration-outage
    interval: 5s
    rules:
      - alert: MurmurationNoLeader
        # The last three lines: all replicas have ended within a day, so that none of them says it.
        expr: |
          max by (job, group) (murmuration_group_has_leader) == 0
          or max by (job, group) (last_over_time(murmuration_group_has_leader[1d]))
          unless max by (job, group) (murmuration_group_has_leader)
          and on (job) up
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.job }} has no leader"
          description: "It accepts no writes. A majority of its voters must run and reach each other."

  - name: murmuration
    rules:
      - alert: MurmurationWorkerRunsNowhere
        # The last lines: all nodes that could run it have ended within a day, so that none reports it.
        expr: |
          sum by (job, worker) (murmuration_worker_running) == 0
          or max by (job, worker) (
            last_over_time(murmuration_worker_running[1d]) and on (job, instance) up == 0
          )
          unless sum by (job, worker) (murmuration_worker_running)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Worker {{ $labels.worker }} of {{ $labels.job }} runs on no node"
          description: "The nodes' logs say why it could not start or was stopped."

      - alert: MurmurationSlotsUnplaced
        # A node whose type is refused knows the place of no slot.
        expr: max by (job, type) (murmuration_entity_slots_unplaced and murmuration_entity_type_refused == 0) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} slots of the entities {{ $labels.type }} of {{ $labels.job }} run nowhere"
          description: "Their messages wait, and are then dropped. `murmuration entities` shows the nodes."

      - alert: MurmurationManyClients
        expr: |
          murmuration_clients > 0.8 * murmuration_clients_limit
          or increase(murmuration_clients_refused_total[10m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has little or no room for more clients"
          description: "Raise its heap, its limit of open files, or murmuration.consensus.max-clients."

      - alert: MurmurationZooKeeperNotServing
        expr: murmuration_zookeeper_serving == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes no clients of ZooKeeper"
          description: "`murmuration raft status` at this node says why."

      - alert: MurmurationConsulNotServing
        expr: murmuration_consul_serving == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not serve clients of Consul"
          description: "`murmuration raft status` at this node says why."

      - alert: MurmurationEntityTypeRefused
        expr: murmuration_entity_type_refused > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can neither run nor reach the entities {{ $labels.type }}"
          description: "Other nodes describe the type differently. The log of this node has both descriptions."

      - alert: MurmurationEntityMessagesDropped
        expr: sum by (job, type) (increase(murmuration_entity_messages_dropped_total[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Messages to the entities {{ $labels.type }} of {{ $labels.job }} were dropped"
          description: "The log of the node that dropped them says why."

      - alert: MurmurationStoredMessagesStall
        expr: max by (job, type) (murmuration_entity_stored_late_seconds > 300 or increase(murmuration_entity_stored_set_aside_total[10m]) > 0)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Stored messages for the entities {{ $labels.type }} of {{ $labels.job }} are late or were set aside"
          description: "The log of their node says why."

      - alert: MurmurationLeaderChanges
        expr: max by (job, group) (increase(murmuration_group_leader_changes_total[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.job }} changes its leader again and again"
          description: "Look for slow disks, long pauses and lost packets."

      - alert: MurmurationNextFailureStopsGroup
        expr: |
          max by (job, group) (murmuration_group_failures_tolerated) == 0
          and count by (job, group) (murmuration_group_has_leader) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.job }} stops if one more node fails"
          description: "Start the nodes that are missing, or add others."

      - alert: MurmurationViewsDiffer
        expr: |
          max by (job) (murmuration_members{state="alive"})
          != min by (job) (murmuration_members{state="alive"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nodes of {{ $labels.job }} see different members"
          description: "Some nodes cannot reach others: look for firewalls and broken links."

      - alert: MurmurationLiveNodeAccused
        expr: increase(murmuration_refutations_total[10m]) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is suspected again and again, and lives"
          description: "Its packets are lost or late, or its process pauses."

      - alert: MurmurationClocksDiffer
        expr: max by (job) (murmuration_clock_skew_seconds > murmuration_clock_skew_bound_seconds)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Clocks of {{ $labels.job }} differ by {{ $value | humanizeDuration }}"
          description: "The logs of the nodes say which clock is off. Check the time service of its machine."

      - alert: MurmurationDiskFills
        expr: >-
          murmuration_log_disk_free_bytes < 32 * 1024 * 1024
          or murmuration_log_disk_free_bytes < 4 * murmuration_log_next_snapshot_bytes - murmuration_log_disk_used_bytes
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B free"
          description: "A replica needs three times the size of its state. With less, the store takes no more keys."

      - alert: MurmurationSlowDisk
        expr: |
          histogram_quantile(0.99,
            sum by (job, instance, le) (rate(murmuration_log_sync_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow"
          description: "One write to the log in a hundred takes more than half a second."

      - alert: MurmurationStoreFills
        # The second line is for nodes of earlier releases.
        expr: |
          murmuration_store_used_bytes / (murmuration_store_limit_bytes > 0) > 0.7
          or murmuration_store_live_bytes / murmuration_store_quota_bytes > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.job }} is {{ $value | humanizePercentage }} full"
          description: "When it is full, puts are refused: delete keys, or raise the quota."

      - alert: MurmurationStoreFillsFast
        # The largest replica counts: one that loads its data grows fast, too.
        expr: |
          max by (job) (murmuration_store_used_bytes / (murmuration_store_limit_bytes > 0)) > 0.25
          and predict_linear(
            max by (job) (murmuration_store_used_bytes / (murmuration_store_limit_bytes > 0))[5m:15s], 3600) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.job }} is {{ $value | humanizePercentage }} full, and grows fast"
          description: "At the rate of the last five minutes, it is full within an hour."

      - alert: MurmurationReplicaLags
        expr: murmuration_group_lag_entries > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A replica of group {{ $labels.group }} is {{ $value }} entries behind"
          description: "It has stopped, or is too slow. It will need a whole snapshot."

      - alert: MurmurationBackupIsOld
        expr: |
          time() - max by (job) (murmuration_backup_newest_timestamp_seconds > 0)
            > 2 * max by (job) (murmuration_backup_interval_seconds)
          or max by (job) (increase(murmuration_backups_failed_total[2h])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has no new backup"
          description: "The log of the node that leads says why the last one was not written."

      - alert: MurmurationCertificateExpires
        expr: min by (job, instance) (murmuration_certificate_end_timestamp_seconds) - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "After that, the other nodes refuse it. Make new keys for it."

      - alert: MurmurationArbiterFails
        expr: murmuration_arbiter_works == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its arbiter"
          description: "With a lease, the store pauses if no voter can. `murmuration raft status` at this node says why."

      - alert: MurmurationQueueStalls
        expr: |
          max by (job, queue) (murmuration_queue_dead) > 0
          or max by (job, queue) (murmuration_queue_oldest_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.queue }} of {{ $labels.job }} has dead or old items"
          description: "Dead items failed too often. Old ones wait for a consumer that takes them."

      - alert: MurmurationSubscriberStuck
        expr: max by (job, topic, subscriber) (murmuration_subscriber_stuck) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Subscriber {{ $labels.subscriber }} of topic {{ $labels.topic }} of {{ $labels.job }} is stuck"
          description: "Its listener fails, hangs or runs nowhere. `murmuration topic list` shows its last error."

      - alert: MurmurationSiteCopyOld
        expr: max by (job, site) (murmuration_site_age_seconds - murmuration_site_max_age_seconds) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The copy of site {{ $labels.site }} in {{ $labels.job }} is too old"
          description: "Its instances have left the failover. `murmuration sites` says why."

      - alert: MurmurationSharedStateFull
        expr: max by (job) (murmuration_shared_state_bytes / murmuration_shared_state_limit_bytes) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Shared state of {{ $labels.job }} is more than 80 % full"
          description: "Writes that add to it will be refused. `murmuration shared` lists what it holds."

      - alert: MurmurationJobFails
        expr: |
          max by (job, name) (murmuration_job_failures) > 0
          or max by (job, name) (murmuration_job_overdue_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Scheduled job {{ $labels.name }} of {{ $labels.job }} does not succeed"
          description: "Its last run has failed, or a run is overdue. `murmuration job list` has the last error."

# promtool test rules murmuration.rules.test.yml
# In each test, job "bad" has the trouble and job "good" is as usual.
rule_files: [murmuration.rules.yml]
evaluation_interval: 5s
tests:
  - interval: 1m
    input_series:
      - {series: 'murmuration_group_has_leader{job="bad",instance="a",group="store"}', values: '1x4 0x15'}
      - {series: 'murmuration_group_has_leader{job="bad",instance="b",group="store"}', values: '1x4 0x15'}
      - {series: 'murmuration_group_has_leader{job="good",instance="a",group="store"}', values: '1x20'}
      - {series: 'murmuration_group_has_leader{job="good",instance="b",group="store"}', values: '0x20'}
      # All replicas of "down" have ended. "removed" is no longer scraped.
      - {series: 'murmuration_group_has_leader{job="down",instance="a",group="store"}', values: '1x4 stale'}
      - {series: 'up{job="down",instance="a"}', values: '1x4 0x15'}
      - {series: 'murmuration_group_has_leader{job="removed",instance="a",group="store"}', values: '1x4 stale'}
      - {series: 'up{job="removed",instance="a"}', values: '1x4 stale'}
    alert_rule_test:
      - {eval_time: 5m, alertname: MurmurationNoLeader, exp_alerts: []}
      - eval_time: 7m
        alertname: MurmurationNoLeader
        exp_alerts:
          - exp_labels: {job: bad, group: store, severity: critical}
            exp_annotations:
              summary: Group store of bad has no leader
              description: It accepts no writes. A majority of its voters must run and reach each other.
          - exp_labels: {job: down, group: store, severity: critical}
            exp_annotations:
              summary: Group store of down has no leader
              description: It accepts no writes. A majority of its voters must run and reach each other.

  # A majority is lost after a minute, and noticed after 4 s. An election takes one scrape.
  - interval: 5s
    input_series:
      - {series: 'murmuration_group_has_leader{job="bad",instance="a",group="store"}', values: '1x12 0x20'}
      - {series: 'murmuration_group_has_leader{job="elects",instance="a",group="store"}', values: '1x12 0 1x20'}
    alert_rule_test:
      - {eval_time: 70s, alertname: MurmurationNoLeader, exp_alerts: []}
      - eval_time: 90s
        alertname: MurmurationNoLeader
        exp_alerts:
          - exp_labels: {job: bad, group: store, severity: critical}
            exp_annotations:
              summary: Group store of bad has no leader
              description: It accepts no writes. A majority of its voters must run and reach each other.

  - interval: 1m
    input_series:
      - {series: 'murmuration_queue_dead{job="bad",instance="a",queue="mail"}', values: '0x5 2x20'}
      - {series: 'murmuration_queue_oldest_seconds{job="bad",instance="a",queue="mail"}', values: '0x25'}
      - {series: 'murmuration_queue_dead{job="old",instance="a",queue="mail"}', values: '0x25'}
      - {series: 'murmuration_queue_oldest_seconds{job="old",instance="a",queue="mail"}', values: '0+60x25'}
      - {series: 'murmuration_queue_dead{job="good",instance="a",queue="mail"}', values: '0x25'}
      - {series: 'murmuration_queue_oldest_seconds{job="good",instance="a",queue="mail"}', values: '5x25'}
    alert_rule_test:
      - eval_time: 23m
        alertname: MurmurationQueueStalls
        exp_alerts:
          - exp_labels: {job: bad, queue: mail, severity: warning}
            exp_annotations:
              summary: Queue mail of bad has dead or old items
              description: Dead items failed too often. Old ones wait for a consumer that takes them.
          - exp_labels: {job: old, queue: mail, severity: warning}
            exp_annotations:
              summary: Queue mail of old has dead or old items
              description: Dead items failed too often. Old ones wait for a consumer that takes them.

  # A run of "good" fails, and the next one succeeds. Runs of "late" hang, those of "slow" take ten minutes.
  - interval: 1m
    input_series:
      - {series: 'murmuration_subscriber_stuck{job="bad",instance="a",topic="orders",subscriber="billing"}', values: '0x5 1x20'}
      - {series: 'murmuration_subscriber_stuck{job="good",instance="a",topic="orders",subscriber="billing"}', values: '0x18 1x2 0x5'}
      - {series: 'murmuration_shared_state_bytes{job="bad",instance="a"}', values: '90x25'}
      - {series: 'murmuration_shared_state_limit_bytes{job="bad",instance="a"}', values: '100x25'}
      - {series: 'murmuration_shared_state_bytes{job="good",instance="a"}', values: '60x25'}
      - {series: 'murmuration_shared_state_limit_bytes{job="good",instance="a"}', values: '100x25'}
    alert_rule_test:
      - eval_time: 23m
        alertname: MurmurationSubscriberStuck
        exp_alerts:
          - exp_labels: {job: bad, topic: orders, subscriber: billing, severity: warning}
            exp_annotations:
              summary: Subscriber billing of topic orders of bad is stuck
              description: Its listener fails, hangs or runs nowhere. `murmuration topic list` shows its last error.
      - eval_time: 23m
        alertname: MurmurationSharedStateFull
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: Shared state of bad is more than 80 % full
              description: Writes that add to it will be refused. `murmuration shared` lists what it holds.

  - interval: 1m
    input_series:
      - {series: 'murmuration_job_failures{job="bad",instance="a",name="report"}', values: '0x5 1+1x20'}
      - {series: 'murmuration_job_overdue_seconds{job="bad",instance="a",name="report"}', values: '0x25'}
      - {series: 'murmuration_job_failures{job="late",instance="a",name="report"}', values: '0x25'}
      - {series: 'murmuration_job_overdue_seconds{job="late",instance="a",name="report"}', values: '0+60x25'}
      - {series: 'murmuration_job_failures{job="slow",instance="a",name="report"}', values: '0x25'}
      - {series: 'murmuration_job_overdue_seconds{job="slow",instance="a",name="report"}', values: '0+60x10 0+60x15'}
      - {series: 'murmuration_job_failures{job="good",instance="a",name="report"}', values: '0x18 1x2 0x5'}
      - {series: 'murmuration_job_overdue_seconds{job="good",instance="a",name="report"}', values: '0x25'}
    alert_rule_test:
      - eval_time: 23m
        alertname: MurmurationJobFails
        exp_alerts:
          - exp_labels: {job: bad, name: report, severity: warning}
            exp_annotations:
              summary: Scheduled job report of bad does not succeed
              description: Its last run has failed, or a run is overdue. `murmuration job list` has the last error.
          - exp_labels: {job: late, name: report, severity: warning}
            exp_annotations:
              summary: Scheduled job report of late does not succeed
              description: Its last run has failed, or a run is overdue. `murmuration job list` has the last error.

  - interval: 1m
    input_series:
      - {series: 'murmuration_worker_running{job="bad",instance="a",worker="billing"}', values: '0x20'}
      - {series: 'murmuration_worker_running{job="bad",instance="b",worker="billing"}', values: '0x20'}
      - {series: 'murmuration_worker_running{job="good",instance="a",worker="billing"}', values: '0x20'}
      - {series: 'murmuration_worker_running{job="good",instance="b",worker="billing"}', values: '1x20'}
      # The only node that could run the worker of "down" has ended. "good" has no worker "old" any more.
      - {series: 'murmuration_worker_running{job="down",instance="a",worker="billing"}', values: '1x2 stale'}
      - {series: 'up{job="down",instance="a"}', values: '1x2 0x17'}
      - {series: 'up{job="down",instance="b"}', values: '1x20'}
      - {series: 'murmuration_worker_running{job="good",instance="a",worker="old"}', values: '1x2 stale'}
      - {series: 'up{job="good",instance="a"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: MurmurationWorkerRunsNowhere
        exp_alerts:
          - exp_labels: {job: bad, worker: billing, severity: critical}
            exp_annotations:
              summary: Worker billing of bad runs on no node
              description: The nodes' logs say why it could not start or was stopped.
          - exp_labels: {job: down, worker: billing, severity: critical}
            exp_annotations:
              summary: Worker billing of down runs on no node
              description: The nodes' logs say why it could not start or was stopped.

  - interval: 1m
    input_series:
      - {series: 'murmuration_group_leader_changes_total{job="bad",instance="a",group="store"}', values: '0+1x30'}
      - {series: 'murmuration_group_leader_changes_total{job="good",instance="a",group="store"}', values: '0x10 1x20'}
    alert_rule_test:
      - eval_time: 25m
        alertname: MurmurationLeaderChanges
        exp_alerts:
          - exp_labels: {job: bad, group: store, severity: warning}
            exp_annotations:
              summary: Group store of bad changes its leader again and again
              description: Look for slow disks, long pauses and lost packets.

  - interval: 1m
    input_series:
      - {series: 'murmuration_group_failures_tolerated{job="bad",instance="a",group="store"}', values: '0x30'}
      - {series: 'murmuration_group_has_leader{job="bad",instance="a",group="store"}', values: '1x30'}
      - {series: 'murmuration_group_has_leader{job="bad",instance="b",group="store"}', values: '1x30'}
      - {series: 'murmuration_group_failures_tolerated{job="good",instance="a",group="store"}', values: '1x30'}
      - {series: 'murmuration_group_has_leader{job="good",instance="a",group="store"}', values: '1x30'}
      - {series: 'murmuration_group_has_leader{job="good",instance="b",group="store"}', values: '1x30'}
      - {series: 'murmuration_group_failures_tolerated{job="single",instance="a",group="store"}', values: '0x30'}
      - {series: 'murmuration_group_has_leader{job="single",instance="a",group="store"}', values: '1x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: MurmurationNextFailureStopsGroup
        exp_alerts:
          - exp_labels: {job: bad, group: store, severity: warning}
            exp_annotations:
              summary: Group store of bad stops if one more node fails
              description: Start the nodes that are missing, or add others.

  - interval: 1m
    input_series:
      - {series: 'murmuration_members{job="bad",instance="a",state="alive"}', values: '3x20'}
      - {series: 'murmuration_members{job="bad",instance="b",state="alive"}', values: '2x20'}
      - {series: 'murmuration_members{job="good",instance="a",state="alive"}', values: '3x20'}
      - {series: 'murmuration_members{job="good",instance="b",state="alive"}', values: '3x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationViewsDiffer
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: Nodes of bad see different members
              description: "Some nodes cannot reach others: look for firewalls and broken links."

  - interval: 1m
    input_series:
      - {series: 'murmuration_refutations_total{job="bad",instance="a"}', values: '0+1x30'}
      - {series: 'murmuration_refutations_total{job="good",instance="b"}', values: '0x10 2x20'}
    alert_rule_test:
      - eval_time: 20m
        alertname: MurmurationLiveNodeAccused
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a is suspected again and again, and lives
              description: Its packets are lost or late, or its process pauses.

  - interval: 1m
    input_series:
      - {series: 'murmuration_clock_skew_seconds{job="bad",instance="a"}', values: '3x20'}
      - {series: 'murmuration_clock_skew_bound_seconds{job="bad",instance="a"}', values: '0.5x20'}
      - {series: 'murmuration_clock_skew_seconds{job="good",instance="b"}', values: '3x20'}
      - {series: 'murmuration_clock_skew_bound_seconds{job="good",instance="b"}', values: '5x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationClocksDiffer
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: Clocks of bad differ by 3s
              description: The logs of the nodes say which clock is off. Check the time service of its machine.

  - interval: 1m
    input_series:
      - {series: 'murmuration_log_sync_seconds_bucket{job="bad",instance="a",group="store",le="0.536870912"}', values: '0+90x30'}
      - {series: 'murmuration_log_sync_seconds_bucket{job="bad",instance="a",group="store",le="1.073741824"}', values: '0+100x30'}
      - {series: 'murmuration_log_sync_seconds_bucket{job="bad",instance="a",group="store",le="+Inf"}', values: '0+100x30'}
      - {series: 'murmuration_log_sync_seconds_bucket{job="good",instance="b",group="store",le="0.001048576"}', values: '0+100x30'}
      - {series: 'murmuration_log_sync_seconds_bucket{job="good",instance="b",group="store",le="+Inf"}', values: '0+100x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: MurmurationSlowDisk
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The disk of a is slow
              description: One write to the log in a hundred takes more than half a second.

  - interval: 1m
    input_series:
      - {series: 'murmuration_store_live_bytes{job="bad",instance="a"}', values: '90x20'}
      - {series: 'murmuration_store_quota_bytes{job="bad",instance="a"}', values: '100x20'}
      - {series: 'murmuration_store_live_bytes{job="good",instance="a"}', values: '50x20'}
      - {series: 'murmuration_store_quota_bytes{job="good",instance="a"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: MurmurationStoreFills
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The store of bad is 90% full
              description: "When it is full, puts are refused: delete keys, or raise the quota."

  # Small keys take more memory than their size says.
  - interval: 1m
    input_series:
      - {series: 'murmuration_store_live_bytes{job="small",instance="a"}', values: '45x20'}
      - {series: 'murmuration_store_quota_bytes{job="small",instance="a"}', values: '106x20'}
      - {series: 'murmuration_store_used_bytes{job="small",instance="a"}', values: '75x20'}
      - {series: 'murmuration_store_limit_bytes{job="small",instance="a"}', values: '100x20'}
      - {series: 'murmuration_store_used_bytes{job="fast",instance="a"}', values: '0+4x20'}
      - {series: 'murmuration_store_limit_bytes{job="fast",instance="a"}', values: '100x20'}
      - {series: 'murmuration_store_used_bytes{job="good",instance="a"}', values: '50x20'}
      - {series: 'murmuration_store_limit_bytes{job="good",instance="a"}', values: '100x20'}
      - {series: 'murmuration_store_used_bytes{job="good",instance="new"}', values: '0x6 50x13'}
      - {series: 'murmuration_store_limit_bytes{job="good",instance="new"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 9m
        alertname: MurmurationStoreFills
        exp_alerts:
          - exp_labels: {job: small, instance: a, severity: warning}
            exp_annotations:
              summary: The store of small is 75% full
              description: "When it is full, puts are refused: delete keys, or raise the quota."
      - eval_time: 9m
        alertname: MurmurationStoreFillsFast
        exp_alerts:
          - exp_labels: {job: fast, severity: warning}
            exp_annotations:
              summary: The store of fast is 36% full, and grows fast
              description: At the rate of the last five minutes, it is full within an hour.

  - interval: 1m
    input_series:
      - {series: 'murmuration_log_disk_free_bytes{job="bad",instance="a"}', values: '1073741824x20'}
      - {series: 'murmuration_log_disk_used_bytes{job="bad",instance="a"}', values: '2000000000x20'}
      - {series: 'murmuration_log_next_snapshot_bytes{job="bad",instance="a"}', values: '900000000x20'}
      - {series: 'murmuration_log_disk_free_bytes{job="good",instance="a"}', values: '1073741824x20'}
      - {series: 'murmuration_log_disk_used_bytes{job="good",instance="a"}', values: '3000000000x20'}
      - {series: 'murmuration_log_next_snapshot_bytes{job="good",instance="a"}', values: '900000000x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: MurmurationDiskFills
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The disk of a has only 1GiB free
              description: A replica needs three times the size of its state. With less, the store takes no more keys.

  - interval: 1m
    input_series:
      - {series: 'murmuration_group_lag_entries{job="bad",instance="a",group="store"}', values: '20000x20'}
      - {series: 'murmuration_group_lag_entries{job="good",instance="a",group="store"}', values: '3x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationReplicaLags
        exp_alerts:
          - exp_labels: {job: bad, instance: a, group: store, severity: warning}
            exp_annotations:
              summary: A replica of group store is 20000 entries behind
              description: It has stopped, or is too slow. It will need a whole snapshot.

  - interval: 1m
    input_series:
      - {series: 'murmuration_backup_newest_timestamp_seconds{job="bad",instance="a"}', values: '60x200'}
      - {series: 'murmuration_backup_newest_timestamp_seconds{job="bad",instance="b"}', values: '0x200'}
      - {series: 'murmuration_backup_newest_timestamp_seconds{job="good",instance="a"}', values: '60x200'}
      - {series: 'murmuration_backup_newest_timestamp_seconds{job="good",instance="b"}', values: '9000x200'}
      - {series: 'murmuration_backup_newest_timestamp_seconds{job="none",instance="a"}', values: '0x200'}
      - {series: 'murmuration_backups_failed_total{job="failing",instance="a"}', values: '0x100 3x100'}
      - {series: 'murmuration_backup_newest_timestamp_seconds{job="daily",instance="a"}', values: '60x200'}
      - {series: 'murmuration_backup_interval_seconds{job="bad",instance="a"}', values: '3600x200'}
      - {series: 'murmuration_backup_interval_seconds{job="good",instance="a"}', values: '3600x200'}
      - {series: 'murmuration_backup_interval_seconds{job="daily",instance="a"}', values: '86400x200'}
    alert_rule_test:
      - eval_time: 150m
        alertname: MurmurationBackupIsOld
        exp_alerts:
          - exp_labels: {job: bad, severity: warning}
            exp_annotations:
              summary: bad has no new backup
              description: The log of the node that leads says why the last one was not written.
          - exp_labels: {job: failing, severity: warning}
            exp_annotations:
              summary: failing has no new backup
              description: The log of the node that leads says why the last one was not written.

  - interval: 1m
    input_series:
      - {series: 'murmuration_certificate_end_timestamp_seconds{job="bad",instance="a"}', values: '87600x20'}
      - {series: 'murmuration_certificate_end_timestamp_seconds{job="good",instance="a"}', values: '9000000x20'}
    alert_rule_test:
      - eval_time: 20m
        alertname: MurmurationCertificateExpires
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: The certificate of a expires in 1d 0h 0m 0s
              description: After that, the other nodes refuse it. Make new keys for it.

  - interval: 1m
    input_series:
      - {series: 'murmuration_entity_slots_unplaced{job="bad",instance="a",type="cart"}', values: '85x20'}
      - {series: 'murmuration_entity_type_refused{job="bad",instance="a",type="cart"}', values: '0x20'}
      - {series: 'murmuration_entity_slots_unplaced{job="moving",instance="a",type="cart"}', values: '0x8 32x1 0x10'}
      - {series: 'murmuration_entity_type_refused{job="moving",instance="a",type="cart"}', values: '0x20'}
      - {series: 'murmuration_entity_slots_unplaced{job="differs",instance="a",type="cart"}', values: '256x20'}
      - {series: 'murmuration_entity_type_refused{job="differs",instance="a",type="cart"}', values: '1x20'}
      - {series: 'murmuration_entity_messages_dropped_total{job="bad",instance="a",type="cart"}', values: '0x5 7x15'}
      - {series: 'murmuration_entity_messages_dropped_total{job="earlier",instance="a",type="cart"}', values: '7x20'}
      - {series: 'murmuration_entity_stored_late_seconds{job="bad",instance="a",type="cart"}', values: '0+60x20'}
      - {series: 'murmuration_entity_stored_late_seconds{job="busy",instance="a",type="cart"}', values: '20x20'}
      - {series: 'murmuration_entity_stored_set_aside_total{job="bad",instance="a",type="order"}', values: '0x5 1x15'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationStoredMessagesStall
        exp_alerts:
          - exp_labels: {job: bad, type: cart, severity: warning}
            exp_annotations:
              summary: Stored messages for the entities cart of bad are late or were set aside
              description: The log of their node says why.
          - exp_labels: {job: bad, type: order, severity: warning}
            exp_annotations:
              summary: Stored messages for the entities order of bad are late or were set aside
              description: The log of their node says why.
      - eval_time: 10m
        alertname: MurmurationSlotsUnplaced
        exp_alerts:
          - exp_labels: {job: bad, type: cart, severity: critical}
            exp_annotations:
              summary: 85 slots of the entities cart of bad run nowhere
              description: Their messages wait, and are then dropped. `murmuration entities` shows the nodes.
      - eval_time: 10m
        alertname: MurmurationEntityTypeRefused
        exp_alerts:
          - exp_labels: {job: differs, instance: a, type: cart, severity: warning}
            exp_annotations:
              summary: a can neither run nor reach the entities cart
              description: Other nodes describe the type differently. The log of this node has both descriptions.
      - eval_time: 10m
        alertname: MurmurationEntityMessagesDropped
        exp_alerts:
          - exp_labels: {job: bad, type: cart, severity: warning}
            exp_annotations:
              summary: Messages to the entities cart of bad were dropped
              description: The log of the node that dropped them says why.

  - interval: 1m
    input_series:
      - {series: 'murmuration_zookeeper_serving{job="bad",instance="a"}', values: '1x2 0x18'}
      - {series: 'murmuration_zookeeper_serving{job="restarting",instance="a"}', values: '1x8 0x2 1x10'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationZooKeeperNotServing
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a takes no clients of ZooKeeper
              description: "`murmuration raft status` at this node says why."

  - interval: 1m
    input_series:
      - {series: 'murmuration_clients{job="bad",instance="a"}', values: '900x20'}
      - {series: 'murmuration_clients_limit{job="bad",instance="a"}', values: '1024x20'}
      - {series: 'murmuration_clients_refused_total{job="bad",instance="b"}', values: '0+5x20'}
      - {series: 'murmuration_clients{job="good",instance="a"}', values: '500x20'}
      - {series: 'murmuration_clients_limit{job="good",instance="a"}', values: '1024x20'}
      - {series: 'murmuration_clients_refused_total{job="good",instance="a"}', values: '7x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationManyClients
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a has little or no room for more clients
              description: Raise its heap, its limit of open files, or murmuration.consensus.max-clients.
          - exp_labels: {job: bad, instance: b, severity: warning}
            exp_annotations:
              summary: b has little or no room for more clients
              description: Raise its heap, its limit of open files, or murmuration.consensus.max-clients.

  - interval: 1m
    input_series:
      - {series: 'murmuration_consul_serving{job="bad",instance="a"}', values: '1x2 0x18'}
      - {series: 'murmuration_consul_serving{job="restarting",instance="a"}', values: '1x8 0x2 1x10'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationConsulNotServing
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a does not serve clients of Consul
              description: "`murmuration raft status` at this node says why."

  - interval: 1m
    input_series:
      - {series: 'murmuration_site_age_seconds{job="east",instance="a",site="cut"}', values: '3+60x20'}
      - {series: 'murmuration_site_max_age_seconds{job="east",instance="a",site="cut"}', values: '60x20'}
      - {series: 'murmuration_site_age_seconds{job="east",instance="a",site="patient"}', values: '3+60x20'}
      - {series: 'murmuration_site_max_age_seconds{job="east",instance="a",site="patient"}', values: '3600x20'}
      - {series: 'murmuration_site_age_seconds{job="east",instance="a",site="brief"}', values: '3x9 70 3x9'}
      - {series: 'murmuration_site_max_age_seconds{job="east",instance="a",site="brief"}', values: '60x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationSiteCopyOld
        exp_alerts:
          - exp_labels: {job: east, site: cut, severity: warning}
            exp_annotations:
              summary: The copy of site cut in east is too old
              description: Its instances have left the failover. `murmuration sites` says why.

  - interval: 1m
    input_series:
      - {series: 'murmuration_arbiter_works{job="bad",instance="a"}', values: '1x7 0x12'}
      - {series: 'murmuration_arbiter_works{job="brief",instance="a"}', values: '1x9 0 1x9'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MurmurationArbiterFails
        exp_alerts:
          - exp_labels: {job: bad, instance: a, severity: warning}
            exp_annotations:
              summary: a cannot use its arbiter
              description: "With a lease, the store pauses if no voter can. `murmuration raft status` at this node says why."

# Alerts that name a cause. Most faults last from 60 s to 180 s: the alert names the node within a minute, and ends.
rule_files: [../recording.yml, ../alerts.yml]
evaluation_interval: 10s

tests:
  # HedgehogDiskHung names a sync and a read that hang, and a commit that RocksDB holds back only after 60 s.
  - interval: 10s
    input_series:
      - series: 'hedgehog_storage_running_seconds{job="hedgehogdb",node_id="node-1",activity="sync"}'
        values: '0x6 10+10x11 0x9'
      - series: 'hedgehog_storage_running_seconds{job="hedgehogdb",node_id="node-1",activity="write_stall"}'
        values: '0x28'
      - series: 'hedgehog_storage_running_seconds{job="hedgehogdb",node_id="node-2",activity="read"}'
        values: '0x6 10+10x11 0x9'
      - series: 'hedgehog_storage_running_seconds{job="hedgehogdb",node_id="node-3",activity="commit"}'
        values: '0x6 10+10x11 0x9'
      - series: 'hedgehog_storage_running_seconds{job="hedgehogdb",node_id="node-3",activity="write_stall"}'
        values: '0x6 10+10x11 0x9'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogDiskHung",alertstate="firing"})
        eval_time: 110s
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}, {labels: '{node_id="node-2"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogDiskHung",alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{node_id="node-1"}', value: 1}
          - {labels: '{node_id="node-2"}', value: 1}
          - {labels: '{node_id="node-3"}', value: 1}
      - expr: count by (node_id) (ALERTS{alertname="HedgehogDiskHung",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogFsyncSlow names all disks if all sync in 300 ms.
  - interval: 10s
    input_series:
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-1"}'
        values: '0+5x6 39+9x11 143+5x9'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-1"}'
        values: '0+5000x6 30030+30x11 35360+5000x9'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-1"}'
        values: '0x28'
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-2"}'
        values: '0+5x6 39+9x11 143+5x9'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-2"}'
        values: '0+5000x6 30030+30x11 35360+5000x9'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-2"}'
        values: '0x28'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogFsyncSlow",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}, {labels: '{node_id="node-2"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogFsyncSlow",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # In a busy cluster, HedgehogFsyncSlow names a disk at 300 ms, but none at 120 ms.
  - interval: 10s
    input_series:
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-1"}'
        values: '0+3.6x12'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-1"}'
        values: '0+30x12'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-1"}'
        values: '0x12'
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-2"}'
        values: '0+9x12'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-2"}'
        values: '0+30x12'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-2"}'
        values: '0x12'
      - series: 'process_cpu_seconds_total{job="hedgehogdb",node_id="node-2"}'
        values: '0+5x12'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogFsyncSlow",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-2"}', value: 1}]
  # HedgehogFsyncSlow names an outlier at 70 ms, but neither large batches nor a stalled node.
  - interval: 10s
    input_series:
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-1"}'
        values: '0+5x6 32.1+2.1x11 60.2+5x9'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-1"}'
        values: '0+5000x6 30030+30x11 35360+5000x9'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-1"}'
        values: '0x28'
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-2"}'
        values: '0+5x6 39+9x11 143+5x9'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-2"}'
        values: '0+5000x6 30030+30x11 35360+5000x9'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-2"}'
        values: '0x6 170000000+170000000x21'
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-3"}'
        values: '0+5x6 39+9x11 143+5x9'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-3"}'
        values: '0+5000x6 30030+30x11 35360+5000x9'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-3"}'
        values: '0x28'
      - series: 'hedgehog_event_loop_stalled_seconds_total{job="hedgehogdb",node_id="node-3"}'
        values: '0+0x6 9+9x11 108+0x9'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogFsyncSlow",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogFsyncSlow",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogFsyncSlow stays quiet if all disks sync in 70 ms.
  - interval: 10s
    input_series:
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-1"}'
        values: '0+5x6 32.1+2.1x11 60.2+5x9'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-1"}'
        values: '0+5000x6 30030+30x11 35360+5000x9'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-1"}'
        values: '0x28'
      - series: 'hedgehog_storage_fsync_duration_seconds_sum{job="hedgehogdb",node_id="node-2"}'
        values: '0+5x6 32.1+2.1x11 60.2+5x9'
      - series: 'hedgehog_storage_fsync_duration_seconds_count{job="hedgehogdb",node_id="node-2"}'
        values: '0+5000x6 30030+30x11 35360+5000x9'
      - series: 'hedgehog_storage_commit_bytes_total{job="hedgehogdb",node_id="node-2"}'
        values: '0x28'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogFsyncSlow",alertstate="firing"})
        eval_time: 2m
        exp_samples: []
  # HedgehogWritesStalled ignores short delays.
  - interval: 10s
    input_series:
      - series: 'hedgehog_rocksdb_write_stall_seconds_total{job="hedgehogdb",node_id="node-1"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_rocksdb_write_stall_seconds_total{job="hedgehogdb",node_id="node-2"}'
        values: '0+0x6 1+1x11 12+0x9'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogWritesStalled",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogWritesStalled",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogCrashLoop holds while the node is down between two starts. Three orderly restarts or one kill are no loop.
  - interval: 10s
    input_series:
      - series: 'hedgehog_recent_starts{job="hedgehogdb",node_id="node-1",previous="killed"}'
        values: '0x6 1 2 3 4 4 stale 5x15'
      - series: 'process_start_time_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0x6 70 80 90 100 100 stale 130x15'
      - series: 'hedgehog_recent_starts{job="hedgehogdb",node_id="node-2",previous="stopped"}'
        values: '0x6 1 2 3x19'
      - series: 'process_start_time_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '0x6 70 80 90x19'
      - series: 'hedgehog_recent_starts{job="hedgehogdb",node_id="node-3",previous="killed"}'
        values: '0x8 1x19'
      - series: 'process_start_time_seconds{job="hedgehogdb",node_id="node-3"}'
        values: '0x8 90x19'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogCrashLoop",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogCrashLoop",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogNodeStalled names a node that runs for a tenth of the time, but not node-3, which works.
  - interval: 10s
    input_series:
      - series: 'hedgehog_event_loop_stalled_seconds_total{job="hedgehogdb",node_id="node-3"}'
        values: '0+5x28'
      - series: 'process_cpu_seconds_total{job="hedgehogdb",node_id="node-3"}'
        values: '0+9x28'
      - series: 'hedgehog_event_loop_stalled_seconds_total{job="hedgehogdb",node_id="node-1"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_event_loop_stalled_seconds_total{job="hedgehogdb",node_id="node-2"}'
        values: '0+0x6 0.5+0.5x11 6+0x9'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogNodeStalled",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogNodeStalled",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogCPUStarved needs waits that are noticed. node-3 is merely busy, and the limit of node-4 does no harm.
  - interval: 10s
    input_series:
      - series: 'hedgehog_cpu_wait_seconds_total{job="hedgehogdb",node_id="node-1",cause="throttled"}'
        values: '0+0x6 8+8x11 96+0x9'
      - series: 'hedgehog_event_loop_stalled_seconds_total{job="hedgehogdb",node_id="node-1"}'
        values: '0+0x6 8+8x11 96+0x9'
      - series: 'hedgehog_cpu_wait_seconds_total{job="hedgehogdb",node_id="node-2",cause="run_queue"}'
        values: '0+0x6 8+8x11 96+0x9'
      - series: 'process_cpu_seconds_total{job="hedgehogdb",node_id="node-2"}'
        values: '0+1x28'
      - series: 'hedgehog_client_requests_total{job="hedgehogdb",node_id="node-2",outcome="slow"}'
        values: '0+0x6 50+50x11 600+0x9'
      - series: 'hedgehog_cpu_wait_seconds_total{job="hedgehogdb",node_id="node-3",cause="run_queue"}'
        values: '0+0x6 5+5x11 60+0x9'
      - series: 'process_cpu_seconds_total{job="hedgehogdb",node_id="node-3"}'
        values: '0+5x28'
      - series: 'hedgehog_event_loop_stalled_seconds_total{job="hedgehogdb",node_id="node-3"}'
        values: '0+0x6 8+8x11 96+0x9'
      - series: 'hedgehog_cpu_wait_seconds_total{job="hedgehogdb",node_id="node-4",cause="throttled"}'
        values: '0+0x6 8+8x11 96+0x9'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogCPUStarved",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}, {labels: '{node_id="node-2"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogCPUStarved",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogMemoryShort ignores a page cache that fills the cgroup.
  - interval: 10s
    input_series:
      - series: 'hedgehog_system_pressure_seconds_total{job="hedgehogdb",node_id="node-1",resource="memory"}'
        values: '0+0x6 6+6x11 72+0x9'
      - series: 'hedgehog_memory_events_total{job="hedgehogdb",node_id="node-2",event="oom_kill"}'
        values: '0x8 1x19'
      - series: 'hedgehog_memory_events_total{job="hedgehogdb",node_id="node-3",event="high"}'
        values: '0+0x6 99+99x11 1188+0x9'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogMemoryShort",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}, {labels: '{node_id="node-2"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogMemoryShort",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogLinkLossy ignores a few retransmissions on an idle link, and a small share on a busy one.
  - interval: 10s
    input_series:
      - series: 'hedgehog_peer_tcp_segments_total{job="hedgehogdb",node_id="node-1",target_node="node-2",kind="sent"}'
        values: '0+9000x6 54200+200x11 65400+9000x9'
      - series: >-
          hedgehog_peer_tcp_segments_total{job="hedgehogdb",node_id="node-1",target_node="node-2",kind="retransmitted"}
        values: '0+0x6 40+40x11 480+0x9'
      - series: 'hedgehog_peer_tcp_segments_total{job="hedgehogdb",node_id="node-1",target_node="node-3",kind="sent"}'
        values: '0+10x28'
      - series: >-
          hedgehog_peer_tcp_segments_total{job="hedgehogdb",node_id="node-1",target_node="node-3",kind="retransmitted"}
        values: '0+0x6 1+1x11 12+0x9'
      - series: 'hedgehog_peer_tcp_segments_total{job="hedgehogdb",node_id="node-1",target_node="node-4",kind="sent"}'
        values: '0+9000x28'
      - series: >-
          hedgehog_peer_tcp_segments_total{job="hedgehogdb",node_id="node-1",target_node="node-4",kind="retransmitted"}
        values: '0+0x6 40+40x11 480+0x9'
    promql_expr_test:
      - expr: count by (target_node) (ALERTS{alertname="HedgehogLinkLossy",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{target_node="node-2"}', value: 1}]
      - expr: count by (target_node) (ALERTS{alertname="HedgehogLinkLossy",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogMemberSlow names the member that both others find slow.
  - interval: 10s
    input_series:
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-1",target_node="node-2",phase="read"}'
        values: '0x28'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-1",target_node="node-3",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-2",target_node="node-1",phase="read"}'
        values: '0x28'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-2",target_node="node-3",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-3",target_node="node-1",phase="read"}'
        values: '0x28'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-3",target_node="node-2",phase="read"}'
        values: '0x28'
    promql_expr_test:
      - expr: count by (target_node) (ALERTS{alertname="HedgehogMemberSlow",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{target_node="node-3"}', value: 1}]
      - expr: count by (target_node) (ALERTS{alertname="HedgehogMemberSlow",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogMemberSlow blames no member for one link.
  - interval: 10s
    input_series:
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-1",target_node="node-2",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-1",target_node="node-3",phase="read"}'
        values: '0x28'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-2",target_node="node-1",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-2",target_node="node-3",phase="read"}'
        values: '0x28'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-3",target_node="node-1",phase="read"}'
        values: '0x28'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-3",target_node="node-2",phase="read"}'
        values: '0x28'
    promql_expr_test:
      - expr: count by (target_node) (ALERTS{alertname="HedgehogMemberSlow",alertstate="firing"})
        eval_time: 2m
        exp_samples: []
  # HedgehogMemberSlow blames no member if all are slow alike.
  - interval: 10s
    input_series:
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-1",target_node="node-2",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-1",target_node="node-3",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-2",target_node="node-1",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-2",target_node="node-3",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-3",target_node="node-1",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
      - series: 'hedgehog_peer_slow_seconds_total{job="hedgehogdb",node_id="node-3",target_node="node-2",phase="read"}'
        values: '0+0x6 9+9x11 108+0x9'
    promql_expr_test:
      - expr: count by (target_node) (ALERTS{alertname="HedgehogMemberSlow",alertstate="firing"})
        eval_time: 2m
        exp_samples: []
  # HedgehogClientsRefused ignores two refusals, which are a mistake of one person.
  - interval: 10s
    input_series:
      - series: 'hedgehog_access_refused_total{job="hedgehogdb",node_id="node-1",reason="unknown_token"}'
        values: '0+0x6 10+10x11 120+0x9'
      - series: 'hedgehog_access_refused_total{job="hedgehogdb",node_id="node-2",reason="no_token"}'
        values: '0x6 1 2x20'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogClientsRefused",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogClientsRefused",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogSettingsDiffer names only the minority. A setting that the others lack is no difference.
  - interval: 10s
    input_series:
      - series: 'hedgehog_setting_info{job="hedgehogdb",node_id="node-1",setting="max-item-bytes",value="1024"}'
        values: '1x18 stale'
      - series: 'hedgehog_setting_info{job="hedgehogdb",node_id="node-1",setting="max-item-bytes",value="4096"}'
        values: '_x19 1x9'
      - series: 'hedgehog_setting_info{job="hedgehogdb",node_id="node-2",setting="max-item-bytes",value="4096"}'
        values: '1x28'
      - series: 'hedgehog_setting_info{job="hedgehogdb",node_id="node-3",setting="max-item-bytes",value="4096"}'
        values: '1x28'
      - series: 'hedgehog_setting_info{job="hedgehogdb",node_id="node-3",setting="sync",value="always"}'
        values: '1x28'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogSettingsDiffer",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogSettingsDiffer",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogStreamReaderBehind reports a consumer that has stopped.
  - interval: 10s
    input_series:
      - series: 'hedgehog_stream_reader_lag_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '0x6 10+10x11 0x9'
      - series: 'hedgehog_stream_reader_lag_seconds{job="hedgehogdb",node_id="node-2"}'
        values: '5x28'
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="HedgehogStreamReaderBehind",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{node_id="node-1"}', value: 1}]
      - expr: count by (node_id) (ALERTS{alertname="HedgehogStreamReaderBehind",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogTriggerBlocked ends when the handler succeeds.
  - interval: 10s
    input_series:
      - series: 'hedgehog_trigger_retries{job="hedgehogdb",node_id="node-1",trigger="orders/mailer"}'
        values: '5x18 0x9'
    promql_expr_test:
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerBlocked",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{trigger="orders/mailer"}', value: 1}]
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerBlocked",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # A trigger counts as blocked while no node can read its state.
  - interval: 10s
    input_series:
      - series: 'hedgehog_trigger_unknown{job="hedgehogdb",node_id="node-1",trigger="orders/mailer"}'
        values: '1x28'
      - series: 'hedgehog_trigger_unknown{job="hedgehogdb",node_id="node-2",trigger="orders/mailer"}'
        values: '1x18 0x9'
    promql_expr_test:
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerBlocked",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{trigger="orders/mailer"}', value: 1}]
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerBlocked",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogTriggerLoop ends with the loop.
  - interval: 10s
    input_series:
      - series: 'hedgehog_trigger_loop_rounds{job="hedgehogdb",node_id="node-1",trigger="orders/mailer"}'
        values: '16x18 0x9'
    promql_expr_test:
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerLoop",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{trigger="orders/mailer"}', value: 1}]
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerLoop",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # HedgehogTriggerGaveUp ends when the batches are resent.
  - interval: 10s
    input_series:
      - series: 'hedgehog_trigger_saved_batches{job="hedgehogdb",node_id="node-1",trigger="orders/mailer"}'
        values: '1x18 0x9'
    promql_expr_test:
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerGaveUp",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{trigger="orders/mailer"}', value: 1}]
      - expr: count by (trigger) (ALERTS{alertname="HedgehogTriggerGaveUp",alertstate="firing"})
        eval_time: 250s
        exp_samples: []
  # The count of a stopped trigger may be out of date.
  - interval: 10s
    input_series:
      - series: 'hedgehog_trigger_saved_batches{job="hedgehogdb",node_id="node-1",trigger="orders/mailer"}'
        values: '1x18'
      - series: 'hedgehog_trigger_stopped{job="hedgehogdb",node_id="node-1",trigger="orders/mailer"}'
        values: '1x18'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{trigger="orders/mailer",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{alertname="HedgehogTriggerBlocked"}', value: 1}]
  # HedgehogStreamRecordsAtRisk ends when the consumer is less than 12 hours behind.
  - interval: 10s
    input_series:
      - series: 'hedgehog_stream_reader_lag_seconds{job="hedgehogdb",node_id="node-1"}'
        values: '43200x18 3600x9'
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="HedgehogStreamRecordsAtRisk",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{job="hedgehogdb"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="HedgehogStreamRecordsAtRisk",alertstate="firing"})
        eval_time: 250s
        exp_samples: []

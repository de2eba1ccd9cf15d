package io.dure.console.metrics;

import io.dure.base.NodeId;
import io.dure.console.node.Events;
import io.dure.console.node.LocalNode;
import io.dure.console.node.NodeMetrics;
import io.dure.http.Page;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.memory.MemoryUse;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.Degraded;
import io.dure.operations.ClusterClient;
import io.dure.operations.GroupLag;
import io.dure.operations.GroupReader;
import io.dure.operations.MirrorLookup;
import io.dure.operations.NodeView;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.BackupAdminRequest.DescribeBackup;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.CompactionBacklog;
import io.dure.rpc.RegistryStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves {@code /metrics}, the metrics of this broker in the Prometheus text format. They are
 * computed on request. The number of series is independent of partitions, and grows with the number
 * of topics and groups only up to a limit. See docs/reference/metrics.md for the list.
 */
public final class MetricsPage implements Page {
  private static final int MAX_GROUPS = 200;

  /** The time limit for computing group lag. The remaining groups are omitted. */
  private static final long GROUP_LAG_TIMEOUT_MS = 3_000;

  private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB$");

  private final LocalNode nodeView;
  private final Events events;
  private final GroupLag lag;

  public MetricsPage(LocalNode nodeView, Events events, GroupLag lag) {
    this.nodeView = nodeView;

    this.events = events;
    this.lag = lag;
  }

  @Override
  public Response handle(Query query) throws IOException {
    return new Response(200, PrometheusTextFormatWriter.CONTENT_TYPE, text());
  }

  public byte[] text() throws IOException {
    var page = new Series(nodeView.image().teams());
    requests(page, nodeView.metrics());
    page.throttled(
        "dure_throttled_seconds",
        "Time that a client was throttled by a quota, summed across its connections",
        nodeView.throttled());
    ClientMetrics.add(page, nodeView);
    page.gauge(
        "dure_ready",
        "1 if this broker is serving clients, otherwise 0",
        nodeView.waitsFor().isEmpty() ? 1 : 0);
    memory(page, nodeView.memory());
    // A withdrawn broker has outdated metadata, and its event loops and disk may not respond.
    if (!nodeView.isWithdrawn()) {
      partitions(page, nodeView.image());
      metadata(page);
      links(page, nodeView.links());
      List<LocalNode.LocalReplica> replicas = nodeView.replicas();
      machine(page, replicas);
      TopicMetrics.add(page, nodeView.image(), replicas, nodeView.traffic());
      TeamMetrics.add(page, nodeView);
      BackupMetrics.addTiers(page, nodeView);
      nodeView.registry().ifPresent(it -> registry(page, it));
      groups(page);
      controller(page);
    }
    var bytes = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(bytes, page.all());
    return bytes.toByteArray();
  }

  private static void requests(Series page, NodeMetrics nodeMetrics) {
    page.histograms(
        "dure_request_seconds",
        "Request latency by request type; fetch latency includes the wait for records",
        "kind",
        nodeMetrics.requests());
    page.counter(
        "dure_records_appended", "Records appended for producers as leader", nodeMetrics.records());
    page.counter(
        "dure_appended_bytes",
        "Bytes of record batches appended for producers as leader",
        nodeMetrics.recordBytes());
    page.counter(
        "dure_fetched_bytes",
        "Bytes of record batches fetched by consumers and share consumers",
        nodeMetrics.readBytes());
    page.counter(
        "dure_appends_refused", "Producer batches that were rejected", nodeMetrics.rejected());
    page.counter(
        "dure_scrub_read_bytes",
        "Bytes read and verified by the scrubber",
        nodeMetrics.scrub().readBytes());
    page.counter(
        "dure_scrub_damages",
        "Corrupt log ranges found by the scrubber",
        nodeMetrics.scrub().damages());
    page.counter(
        "dure_scrub_mended",
        "Corrupt log ranges repaired from another replica",
        nodeMetrics.scrub().repaired());
    compaction(page, nodeMetrics.compaction());
    page.histogram(
        "dure_commit_seconds",
        "Time from an append until it is committed by a majority",
        nodeMetrics.commits());
    page.histogram("dure_flush_seconds", "Time taken to flush to disk", nodeMetrics.flushes());
    page.gauge(
        "dure_direct_logs",
        "Logs that are written without the page cache",
        nodeMetrics.directLogs());
    page.gauge(
        "dure_tail_cache_bytes",
        "Memory for the recent records of logs that are written without the page cache",
        nodeMetrics.tailCacheBytes());
    page.gauge(
        "dure_flushes_waiting", "Flushes waiting for a flush thread", nodeMetrics.flushesWaiting());
    page.counter(
        "dure_withdrawals",
        "Withdrawals from the cluster because an event loop or the disk stalled",
        nodeMetrics.withdrawals());
    page.counter(
        "dure_log_lines_dropped",
        "Log lines that were dropped because the log's output was blocked",
        nodeMetrics.droppedLogLines());
    page.gauge("dure_tasks_waiting", "Tasks queued on the event loops", nodeMetrics.tasksWaiting());
    page.gauge(
        "dure_peer_queue_bytes",
        "Bytes queued for sending to other brokers",
        nodeMetrics.peerBytes());
    page.gauge("dure_connections", "Open client connections", nodeMetrics.connections());
    page.counter(
        "dure_connections_rejected",
        "Connections closed because of a connection limit",
        nodeMetrics.rejectedConnections());
    page.counter(
        "dure_connections_delayed",
        "Connections delayed by max.connection.creation.rate",
        nodeMetrics.delayedConnections());
    page.counter("dure_received_bytes", "Bytes received from clients", nodeMetrics.inBytes());
    page.counter("dure_sent_bytes", "Bytes sent to clients", nodeMetrics.outBytes());
  }

  private void partitions(Series page, ClusterImage image) {
    NodeId self = nodeView.self();
    long led = 0;
    long followed = 0;
    long offline = 0;
    long behind = 0;
    long notPreferred = 0;
    int alone = 0;
    // Without a controller, no broker is fenced, so the image still shows offline ones as healthy.
    boolean hasController = nodeView.quorum().flatMap(NodeView.Quorum::leader).isPresent();
    Predicate<NodeId> isOnline = node -> hasController || nodeView.reachable(node);
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        boolean leads = partition.leader().filter(self::equals).isPresent();
        led += leads ? 1 : 0;
        followed += !leads && partition.hasMember(self) ? 1 : 0;
        // Every broker reports all offline partitions, because the broker that should lead them may
        // be down.
        offline += partition.leader().filter(isOnline).isEmpty() ? 1 : 0;
        boolean isBehind =
            leads
                && !(Events.isHealthy(partition, image)
                    && partition.replicas().stream().allMatch(isOnline));
        behind += isBehind ? 1 : 0;
        alone += leads && partition.soleVoter().isPresent() ? 1 : 0;
        notPreferred += leads && !image.preferredLeader(partition.replicas()).equals(self) ? 1 : 0;
      }
    }
    page.gauge("dure_partitions_led", "Partitions for which this broker is the leader", led);
    page.gauge(
        "dure_partitions_followed", "Partitions for which this broker is a follower", followed);
    page.gauge(
        "dure_partitions_offline",
        "Partitions in the cluster without a leader; without a controller, also those whose leader is unreachable",
        offline);
    page.gauge(
        "dure_partitions_under_replicated",
        "Partitions led by this broker that have an out-of-sync replica",
        behind);
    page.gauge(
        "dure_partitions_on_one_disk",
        "Partitions that this broker leads without the other of their two replicas",
        alone);
    page.gauge(
        "dure_partitions_not_led_by_preferred",
        "Partitions led by this broker whose preferred leader is another broker",
        notPreferred);
    page.counter(
        "dure_leaderships_taken",
        "Number of times this broker became the leader of a partition",
        events.leaderChanges(self));
    page.gauge(
        "dure_brokers_live",
        "Live brokers in the cluster",
        image.brokers().stream().filter(broker -> broker.live()).count());
    page.gauge("dure_brokers", "Registered brokers in the cluster", image.brokers().size());
  }

  private void controller(Series page) {
    if (nodeView.quorum().filter(NodeView.Quorum::controllerHere).isPresent()) {
      MirrorLookup.reports(nodeView, Optional.empty()).ifPresent(it -> MirrorMetrics.add(page, it));
      nodeView
          .request(nodeView.self(), new DescribeBackup())
          .ifPresent(it -> BackupMetrics.add(page, it));
      nodeView
          .request(nodeView.self(), new DescribeBalance())
          .map(BalanceReport::outlook)
          .ifPresent(it -> BalanceMetrics.add(page, it));
    }
  }

  private void metadata(Series page) {
    nodeView
        .quorum()
        .ifPresent(quorum -> {
          page.gauge(
              "dure_controller",
              "1 if this broker is the active controller, otherwise 0",
              quorum.controllerHere() ? 1 : 0);
          page.gauge(
              "dure_metadata_epoch", "Current leader epoch of the metadata log", quorum.epoch());
          page.gauge(
              "dure_metadata_lag",
              "Committed metadata records that this broker has not applied yet",
              Math.max(0, quorum.committed() - nodeView.image().endOffset()));
        });
  }

  private void machine(Series page, List<LocalNode.LocalReplica> replicas) {
    LocalNode.Disk disk = nodeView.disk();
    page.gauge(
        "dure_disk_total_bytes",
        "Size of the volume that contains the data directory",
        disk.totalBytes());
    page.gauge(
        "dure_disk_free_bytes",
        "Free space on the volume that contains the data directory",
        disk.usableBytes());
    page.gauge(
        "dure_disk_low",
        "1 if this broker rejects produce requests because disk space is low, otherwise 0",
        disk.low() ? 1 : 0);
    nodeView
        .certificateExpiryMs()
        .ifPresent(endsMs ->
            page.gauge(
                "dure_certificate_expires_seconds",
                "Time until this broker's certificate expires; negative if it has expired",
                (endsMs - nodeView.wallMs()) / 1e3));
    page.gauge(
        "dure_replicas_failed",
        "Replicas on this broker that are offline or incomplete after a disk failure",
        nodeView.failures().size());
    Series.Labelled degraded =
        page.labelled(
            "dure_degraded",
            "1 while a component of this broker does not work, otherwise 0",
            "component");
    List<String> failing = nodeView.degraded().stream().map(Degraded::component).toList();
    for (Degraded.Component it : Degraded.Component.values()) {
      degraded.set(it.label(), failing.contains(it.label()) ? 1 : 0);
    }
    page.gauge(
        "dure_logs_bytes",
        "Total size of the replicas on this broker",
        replicas.stream().mapToLong(LocalNode.LocalReplica::sizeBytes).sum());
    Runtime jvm = Runtime.getRuntime();
    page.gauge("dure_jvm_heap_bytes", "Used JVM heap", jvm.totalMemory() - jvm.freeMemory());
    page.gauge("dure_jvm_heap_max_bytes", "Maximum JVM heap size", jvm.maxMemory());
    page.gauge("dure_process_resident_bytes", "Resident memory of the process", residentBytes());
    double gcSeconds = 0;
    long collections = 0;
    for (GarbageCollectorMXBean each : ManagementFactory.getGarbageCollectorMXBeans()) {
      gcSeconds += each.getCollectionTime() / 1e3;
      collections += each.getCollectionCount();
    }
    page.counter("dure_jvm_gc_seconds", "Time spent in garbage collection", gcSeconds);
    page.counter("dure_jvm_gc_collections", "Number of garbage collections", collections);
  }

  private static void links(Series page, LocalNode.Links links) {
    page.links(
        "dure_peer_connected",
        "1 if messages to (out) or from (in) another broker arrive, otherwise 0",
        links.peers());
    page.counter(
        "dure_peer_timeouts",
        "Connections to other brokers that were replaced because no data arrived",
        links.timeouts());
  }

  private static void compaction(Series page, CompactionBacklog backlog) {
    page.gauge(
        "dure_compaction_backlog_bytes",
        "Uncompacted bytes of the logs for which a compaction is due or running",
        backlog.dirtyBytes());
    page.gauge(
        "dure_compaction_delay_seconds",
        "Longest time for which the compaction of a log has been due",
        backlog.delayMs() / 1e3);
    page.gauge(
        "dure_compaction_blocked_logs",
        "Logs that cannot be compacted for lack of disk space or after a disk error",
        backlog.withoutSpace() + backlog.failed());
  }

  private static void registry(Series page, RegistryStatus registry) {
    page.gauge(
        "dure_registry_subjects", "Subjects, including soft-deleted ones", registry.subjects());
    page.gauge(
        "dure_registry_versions",
        "Versions of all subjects, including soft-deleted ones",
        registry.versions());
    page.gauge(
        "dure_registry_skipped_records",
        "Records of _schemas that the registry ignores",
        (double) registry.skippedRecords());
  }

  private static void memory(Series page, List<MemoryUse> budgets) {
    var limits = page.labelled("dure_memory_limit_bytes", "Size limit of a memory budget", "share");
    var used =
        page.labelled("dure_memory_used_bytes", "Estimated usage of a memory budget", "share");
    Map<String, Long> rejections = new HashMap<>();
    Map<String, Long> evictions = new HashMap<>();
    for (MemoryUse use : budgets) {
      String label = use.budget().label();
      limits.set(label, (double) use.limitBytes());
      used.set(label, (double) use.usedBytes());
      rejections.put(label, use.rejections());
      evictions.put(label, use.evictions());
    }
    page.counters(
        "dure_memory_rejections",
        "Requests rejected because a memory budget was full",
        "share",
        rejections);
    page.counters(
        "dure_memory_evictions",
        "Entries or connections evicted because a memory budget was full",
        "share",
        evictions);
  }

  /**
   * Returns the resident memory, or 0 on systems without Linux's /proc. Avoids statm, which counts
   * pages of varying size.
   */
  private static long residentBytes() {
    try {
      Matcher line =
          RESIDENT.matcher(
              Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1));
      return line.find() ? Long.parseLong(line.group(1)) * 1024 : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  private void groups(Series page) {
    if (nodeView.quorum().isEmpty()) {
      return;
    }
    List<GroupReader.Group> here =
        lag.reader().list(List.of(nodeView.self())).groups().stream()
            .filter(it -> it.coordinator().equals(nodeView.self()))
            .toList();
    page.gauge("dure_groups", "Groups coordinated by this broker", here.size());
    var sums =
        page.labelled(
            "dure_group_lag_records",
            "Total lag of a group in records, reported by its coordinator",
            "group");
    var most =
        page.labelled(
            "dure_group_lag_records_max",
            "Maximum partition lag of a group in records, reported by its coordinator",
            "group");
    var seconds =
        page.labelled(
            "dure_group_lag_seconds",
            "Age of a group's oldest unconsumed record, reported by its coordinator",
            "group");
    var deleted =
        page.labelled(
            "dure_group_deleted_records",
            "Records after a group's committed offsets that have been deleted, and are not in its lag",
            "group");
    var byTopic = new TopicLags();
    long untilMs = nodeView.wallMs() + GROUP_LAG_TIMEOUT_MS;
    for (GroupReader.Group group :
        here.stream().filter(it -> !it.isShare()).limit(MAX_GROUPS).toList()) {
      if (nodeView.wallMs() > untilMs) {
        break; // an unresponsive broker must not fail the whole scrape
      }
      List<GroupLag.Lag> lags;
      try {
        lags = lag.of(group);
        byTopic.addGroup(group.id(), lags, lag.uncommitted(group));
      } catch (ClusterClient.Rejected e) {
        continue; // the coordinator has moved, or the group was deleted
      }
      // A series cannot say "at least", so it is omitted while a leader does not respond.
      if (!lags.isEmpty() && lags.stream().allMatch(each -> each.records() >= 0)) {
        sums.set(group.id(), lags.stream().mapToLong(GroupLag.Lag::records).sum());
        most.set(group.id(), lags.stream().mapToLong(GroupLag.Lag::records).max().orElse(0));
        deleted.set(group.id(), lags.stream().mapToLong(GroupLag.Lag::deleted).sum());
        lags.stream()
            .mapToDouble(GroupLag.Lag::seconds)
            .filter(each -> each >= 0)
            .max()
            .ifPresent(oldest -> seconds.set(group.id(), oldest));
      }
    }
    QueueMetrics.add(
        page,
        lag.reader(),
        here.stream().filter(GroupReader.Group::isShare).limit(MAX_GROUPS).toList(),
        byTopic,
        () -> nodeView.wallMs() <= untilMs);
    byTopic.addTo(page);
  }
}

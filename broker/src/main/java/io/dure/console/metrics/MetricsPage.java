package io.dure.console.metrics;

import io.dure.base.MemoryUse;
import io.dure.base.NodeId;
import io.dure.console.http.Answer;
import io.dure.console.http.Page;
import io.dure.console.http.Query;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.Events;
import io.dure.console.node.GroupLag;
import io.dure.console.node.NodeMetrics;
import io.dure.console.node.NodeView;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves {@code /metrics}: the metrics of this node in the Prometheus text format. They are
 * computed on request. The number of series does not depend on topics and partitions, and grows
 * with groups up to {@value #MAX_GROUPS}. docs/monitoring.md lists them.
 */
public final class MetricsPage implements Page {
  private static final int MAX_GROUPS = 200;

  /** The time limit for computing the groups' lag; groups beyond it are left out. */
  private static final long GROUPS_WITHIN_MS = 3_000;

  private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB$");

  private final NodeView nodeView;
  private final Events events;
  private final GroupLag lag;
  private final ClusterClient clusterClient;

  public MetricsPage(NodeView nodeView, ClusterClient clusterClient, Events events, GroupLag lag) {
    this.nodeView = nodeView;
    this.clusterClient = clusterClient;
    this.events = events;
    this.lag = lag;
  }

  @Override
  public Answer answer(Query query) throws IOException {
    var page = new Series();
    requests(page, nodeView.reading());
    page.throttled(
        "dure_throttled_seconds",
        "How long clients had to wait for their quotas",
        nodeView.throttled());
    partitions(page, nodeView.image());
    metadata(page);
    machine(page);
    memory(page, nodeView.memory());
    groups(page);
    var bytes = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(bytes, page.all());
    return new Answer(200, PrometheusTextFormatWriter.CONTENT_TYPE, bytes.toByteArray());
  }

  private static void requests(Series page, NodeMetrics nodeMetrics) {
    page.histograms(
        "dure_request_seconds",
        "From a client's request to its answer, by kind; a fetch includes its wait for records",
        "kind",
        nodeMetrics.requests());
    page.counter(
        "dure_records_appended", "Records of producers, appended as leader", nodeMetrics.records());
    page.counter(
        "dure_appended_bytes",
        "Batches of producers, appended as leader",
        nodeMetrics.recordBytes());
    page.counter("dure_fetched_bytes", "Batches found for consumers", nodeMetrics.readBytes());
    page.counter(
        "dure_appends_refused", "Producers' batches that were not taken", nodeMetrics.refused());
    page.counter(
        "dure_scrub_read_bytes",
        "Stored bytes that were read again and verified",
        nodeMetrics.scrub().readBytes());
    page.counter(
        "dure_scrub_damages",
        "Stretches of logs that did not read as they were written",
        nodeMetrics.scrub().damages());
    page.counter(
        "dure_scrub_mended",
        "Those of them that were copied from another replica",
        nodeMetrics.scrub().mended());
    page.histogram(
        "dure_commit_seconds", "From an append to its commit by a majority", nodeMetrics.commits());
    page.histogram("dure_flush_seconds", "Waits for the disk", nodeMetrics.flushes());
    page.gauge(
        "dure_flushes_waiting", "Flushes that wait for a thread", nodeMetrics.flushesWaiting());
    page.gauge(
        "dure_tasks_waiting",
        "Tasks posted to the event loops, not yet begun",
        nodeMetrics.tasksWaiting());
    page.gauge(
        "dure_peer_queue_bytes", "Waiting to be sent to other nodes", nodeMetrics.peerBytes());
    page.gauge("dure_connections", "Clients' connections", nodeMetrics.connections());
    page.counter("dure_received_bytes", "Bytes read from clients", nodeMetrics.inBytes());
    page.counter("dure_sent_bytes", "Bytes written to clients", nodeMetrics.outBytes());
  }

  private void partitions(Series page, ClusterImage image) {
    NodeId self = nodeView.self();
    long led = 0;
    long followed = 0;
    long offline = 0;
    long behind = 0;
    long notPreferred = 0;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        boolean leads = partition.leader().filter(self::equals).isPresent();
        boolean first = partition.preferredLeader().equals(self);
        led += leads ? 1 : 0;
        followed += !leads && partition.hasMember(self) ? 1 : 0;
        // Every node reports all partitions without a leader: the one that should lead them may be
        // down.
        offline += partition.leader().isEmpty() ? 1 : 0;
        behind += leads && !Events.isWhole(partition, image) ? 1 : 0;
        notPreferred += leads && !first ? 1 : 0;
      }
    }
    page.gauge("dure_partitions_led", "Partitions led here", led);
    page.gauge("dure_partitions_followed", "Partitions copied here from their leaders", followed);
    page.gauge(
        "dure_partitions_offline",
        "Partitions of the whole cluster without a leader, as this node knows",
        offline);
    page.gauge(
        "dure_partitions_under_replicated",
        "Partitions led here with a replica that is not in sync",
        behind);
    page.gauge(
        "dure_partitions_not_led_by_preferred",
        "Partitions led here whose preferred leader is another broker",
        notPreferred);
    page.gauge(
        "dure_partitions_led_for_others",
        "The same as dure_partitions_not_led_by_preferred, by its older name",
        notPreferred);
    page.counter(
        "dure_leaderships_taken", "Leaderships given to this node", events.leaderChanges(self));
    page.gauge(
        "dure_brokers_live",
        "Brokers counted among the living",
        image.brokers().stream().filter(broker -> broker.live()).count());
    page.gauge("dure_brokers", "Brokers registered", image.brokers().size());
  }

  private void metadata(Series page) {
    page.gauge(
        "dure_ready", "1 while this node serves clients", nodeView.waitsFor().isEmpty() ? 1 : 0);
    nodeView
        .quorum()
        .ifPresent(quorum -> {
          page.gauge(
              "dure_controller",
              "1 while this node's controller is active",
              quorum.controllerHere() ? 1 : 0);
          page.gauge("dure_metadata_epoch", "Elections of the metadata log", quorum.epoch());
          page.gauge(
              "dure_metadata_lag",
              "Committed metadata records that this node has not applied yet",
              Math.max(0, quorum.committed() - nodeView.image().endOffset()));
        });
  }

  private void machine(Series page) {
    NodeView.Disk disk = nodeView.disk();
    page.gauge("dure_disk_total_bytes", "Size of the volume of the data folder", disk.totalBytes());
    page.gauge("dure_disk_free_bytes", "Free on the volume of the data folder", disk.usableBytes());
    page.gauge(
        "dure_disk_low",
        "1 while producers' records are refused here for want of room",
        disk.low() ? 1 : 0);
    nodeView
        .certificateEndsMs()
        .ifPresent(endsMs ->
            page.gauge(
                "dure_certificate_expires_seconds",
                "Until this node's certificate ends; negative after that",
                (endsMs - nodeView.wallMs()) / 1e3));
    page.gauge(
        "dure_replicas_failed",
        "Replicas here that are out of use since the disk failed under them",
        nodeView.failures().size());
    page.gauge(
        "dure_logs_bytes",
        "All replicas here",
        nodeView.copies().stream().mapToLong(NodeView.Copy::sizeBytes).sum());
    Runtime jvm = Runtime.getRuntime();
    page.gauge("dure_jvm_heap_bytes", "Heap in use", jvm.totalMemory() - jvm.freeMemory());
    page.gauge("dure_jvm_heap_max_bytes", "Heap at most", jvm.maxMemory());
    page.gauge("dure_process_resident_bytes", "Resident memory of the process", residentBytes());
    double gcSeconds = 0;
    long collections = 0;
    for (GarbageCollectorMXBean each : ManagementFactory.getGarbageCollectorMXBeans()) {
      gcSeconds += each.getCollectionTime() / 1e3;
      collections += each.getCollectionCount();
    }
    page.counter("dure_jvm_gc_seconds", "Time spent in garbage collections", gcSeconds);
    page.counter("dure_jvm_gc_collections", "Garbage collections", collections);
  }

  private static void memory(Series page, List<MemoryUse> shares) {
    var limits = page.labelled("dure_memory_limit_bytes", "Size of a share of the heap", "share");
    var used =
        page.labelled("dure_memory_used_bytes", "Estimated use of a share of the heap", "share");
    Map<String, Long> rejections = new HashMap<>();
    Map<String, Long> evictions = new HashMap<>();
    for (MemoryUse use : shares) {
      String label = use.share().label();
      limits.set(label, (double) use.limitBytes());
      used.set(label, (double) use.usedBytes());
      rejections.put(label, use.rejections());
      evictions.put(label, use.evictions());
    }
    page.counters(
        "dure_memory_rejections",
        "Requests rejected because a share was full",
        "share",
        rejections);
    page.counters(
        "dure_memory_evictions",
        "Entries or connections dropped because a share was full",
        "share",
        evictions);
  }

  /** Returns 0 on systems without Linux's /proc. statm would count pages, whose size varies. */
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
    List<ClusterClient.Group> here = clusterClient.groups(List.of(nodeView.self()));
    page.gauge("dure_groups", "Groups whose coordinator is here", here.size());
    var sums =
        page.labelled(
            "dure_group_lag_records", "Unread records of a group, at its coordinator", "group");
    var most =
        page.labelled(
            "dure_group_lag_records_max", "The same, of its partition with the most", "group");
    var seconds =
        page.labelled(
            "dure_group_lag_seconds",
            "Age of a group's oldest unread record, at its coordinator",
            "group");
    long untilMs = nodeView.wallMs() + GROUPS_WITHIN_MS;
    for (ClusterClient.Group group : here.subList(0, Math.min(MAX_GROUPS, here.size()))) {
      if (nodeView.wallMs() > untilMs) {
        break; // a live node that does not answer costs some groups' lag, not the page
      }
      List<GroupLag.Lag> lags;
      try {
        lags = lag.of(group);
      } catch (ClusterClient.Refused e) {
        continue; // it has another coordinator now, or was deleted
      }
      List<GroupLag.Lag> known = lags.stream().filter(each -> each.records() >= 0).toList();
      if (!known.isEmpty()) {
        sums.set(group.id(), known.stream().mapToLong(GroupLag.Lag::records).sum());
        most.set(group.id(), known.stream().mapToLong(GroupLag.Lag::records).max().orElse(0));
        known.stream()
            .mapToDouble(GroupLag.Lag::seconds)
            .filter(each -> each >= 0)
            .max()
            .ifPresent(oldest -> seconds.set(group.id(), oldest));
      }
    }
  }
}

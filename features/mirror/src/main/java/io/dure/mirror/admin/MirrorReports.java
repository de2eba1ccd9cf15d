package io.dure.mirror.admin;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.PartitionImage;
import io.dure.model.MirrorPhase;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SyncStatus;
import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Collects the reports of mirrors from the metadata, the partitions' leaders and the coordinator.
 * The parts of a node that does not respond in time are empty. Confined to the calling event loop.
 */
final class MirrorReports {
  /** Shorter than the timeout of the console's requests. */
  private static final long TIMEOUT_MS = 1_500;

  private final Cluster cluster;
  private final ClusterImage image;
  private final Map<PartitionId, CopyProgress> progress = new HashMap<>();
  private final Map<UUID, SyncStatus> findings = new HashMap<>();

  private MirrorReports(Cluster cluster) {
    this.cluster = cluster;
    this.image = cluster.image();
  }

  /** Passes the reports to {@code done} on {@code loop}. An unknown mirror has no report. */
  static void collect(
      Cluster cluster,
      DescribeMirrors request,
      Loop loop,
      Consumer<DescribeMirrors.Response> done) {
    var reports = new MirrorReports(cluster);
    List<MirrorImage> mirrors =
        reports.image.mirrors().all().stream()
            .filter(it -> request.name().stream().allMatch(it.name()::equals))
            .toList();
    var pending =
        new CompletionCounter(() ->
            done.accept(
                new DescribeMirrors.Response(mirrors.stream().map(reports::report).toList())));
    mirrors.forEach(mirror -> reports.query(mirror, loop, pending));
    pending.close();
  }

  private void query(MirrorImage mirror, Loop loop, CompletionCounter pending) {
    List<NodeId> leaders =
        image.mirrors().topicsOf(mirror).stream()
            .filter(topic -> !topic.phase().isWritable())
            .flatMap(topic -> image.topic(topic.id()).stream())
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(partition -> partition.leader().stream())
            .distinct()
            .toList();
    for (NodeId leader : leaders) {
      request(
          leader,
          new MirrorRequest.DescribeCopies(mirror.id()),
          loop,
          pending,
          response -> response.partitions().forEach((id, copy) -> addIfLed(leader, id, copy)));
    }
    cluster
        .controller()
        .ifPresent(controller ->
            request(
                controller,
                new MirrorRequest.DescribeSync(mirror.id()),
                loop,
                pending,
                status -> findings.put(mirror.id(), status)));
  }

  /** A former leader may not know yet that it has been replaced. */
  private void addIfLed(NodeId leader, PartitionId id, CopyProgress copy) {
    if (image.partition(id).flatMap(PartitionImage::leader).equals(Optional.of(leader))) {
      progress.put(id, copy);
    }
  }

  private <R> void request(
      NodeId node,
      MirrorRequest<R> request,
      Loop loop,
      CompletionCounter pending,
      Consumer<R> then) {
    pending.open();
    cluster
        .requests()
        .request(
            node,
            request,
            cluster.nowMs() + TIMEOUT_MS,
            loop,
            response -> {
              response.ifPresent(then);
              pending.close();
            });
  }

  /** Builds the report of a mirror. It omits the topics that were deleted after their switch. */
  private MirrorReport report(MirrorImage mirror) {
    var topics = new ArrayList<MirrorReport.Topic>();
    for (MirroredTopic topic : image.mirrors().topicsOf(mirror)) {
      image
          .topic(topic.id())
          .ifPresent(local ->
              topics.add(
                  new MirrorReport.Topic(
                      local.name(),
                      topic.phase(),
                      local.partitions().stream()
                          .map(it -> partition(it, topic.phase(), mirror))
                          .toList())));
    }
    topics.sort(Comparator.comparing(MirrorReport.Topic::name));
    return new MirrorReport(
        mirror.name(),
        mirror.source().bootstrap(),
        mirror.sourceClusterId(),
        mirror.options(),
        mirror.paused(),
        mirror.activeSwitch().map(MirrorImage.Switch::phase),
        mirror.finished(),
        Optional.ofNullable(findings.get(mirror.id())),
        topics,
        mirror.remaining());
  }

  private MirrorReport.Partition partition(
      PartitionImage partition, MirrorPhase phase, MirrorImage mirror) {
    MirroredPartition state = image.mirrors().partition(partition.id());
    return new MirrorReport.Partition(
        partition.id().index(),
        partition.leader(),
        phase.isWritable() ? Optional.empty() : Optional.ofNullable(progress.get(partition.id())),
        state.stop(),
        phase.isWritable()
            ? state.seal()
            : state.sealIn(mirror.step()).filter(_ -> phase.isSwitching()));
  }
}

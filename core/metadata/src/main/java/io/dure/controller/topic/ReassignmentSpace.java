package io.dure.controller.topic;

import io.dure.base.NodeId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.PartitionScan;
import io.dure.controller.state.Work;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.DiskLimits.Mark;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.text.Bytes;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/**
 * Checks whether the reassignments of one request fit on the disks, together with the copies in
 * progress. All of them run at once, so the space that they free does not count.
 */
final class ReassignmentSpace {
  private final ControllerContext context;
  private final ToLongBiFunction<PartitionImage, NodeId> sizes;
  private final Map<NodeId, Long> copying = new HashMap<>();
  private final Map<NodeId, Long> requested = new HashMap<>();
  private final Map<NodeId, String> shortages = new HashMap<>();

  ReassignmentSpace(ControllerContext context, ToLongBiFunction<PartitionImage, NodeId> sizes) {
    this.context = context;
    this.sizes = sizes;
  }

  /** Returns the job that must complete before {@link #rejection} is called. */
  Job measure(List<Command.Reassignment> requests) {
    return Job.forEach(
            requests,
            request -> {
              context.backlog().spend(Work.LOOKUP);
              partitionOf(request).ifPresent(it -> add(requested, it, added(it, request)));
            })
        .then(() ->
            requested.isEmpty()
                ? Job.none()
                : new PartitionScan(context, (_, it) -> add(copying, it, it.learners())))
        .whenDone(this::compare);
  }

  private Optional<PartitionImage> partitionOf(Command.Reassignment request) {
    return context
        .image()
        .topic(request.topic())
        .map(TopicImage::partitions)
        .filter(all -> request.partition() >= 0 && request.partition() < all.size())
        .map(all -> all.get(request.partition()));
  }

  private List<NodeId> added(PartitionImage partition, Command.Reassignment request) {
    return request.replicas().orElse(List.of()).stream()
        .filter(node -> context.image().isLive(node) && !partition.hasMember(node))
        .distinct()
        .toList();
  }

  private void add(Map<NodeId, Long> sums, PartitionImage partition, List<NodeId> nodes) {
    for (NodeId node : nodes) {
      context.backlog().spend(Work.LOOKUP);
      sums.merge(node, sizes.applyAsLong(partition, node), Long::sum);
    }
  }

  private void compare() {
    DiskLimits disks = context.placement().disks();
    for (NodeId node : requested.keySet()) {
      long room = disks.room(node, Mark.MANUAL);
      long needed = disks.onVolumeOf(node, requested);
      long promised = disks.onVolumeOf(node, copying);
      if (needed + promised > room) {
        shortages.put(
            node,
            "The disk of broker %d has room for %s, but this request would copy %s to it%s. Free space, choose another broker, or move fewer partitions at a time."
                .formatted(
                    node.value(),
                    Bytes.text(Math.max(0, room)),
                    Bytes.text(needed),
                    promised > 0
                        ? ", and copies in progress need up to " + Bytes.text(promised)
                        : ""));
      }
    }
  }

  Optional<CommandResult.Result> rejection(Command.Reassignment request) {
    return partitionOf(request).stream()
        .flatMap(it -> added(it, request).stream())
        .flatMap(node -> Stream.ofNullable(shortages.get(node)))
        .findFirst()
        .map(text -> CommandResult.Result.rejected(WireError.INVALID_REPLICA_ASSIGNMENT, text));
  }
}

package io.dure.controller.mirror;

import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.topic.TopicDeletions;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.PartitionImage;
import io.dure.model.CopyStop;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Resumes the stopped partitions of one mirror, or erases topics so that they are copied again. */
final class MirrorRecoveries {
  private final ControllerContext context;
  private final MirrorImage mirror;

  MirrorRecoveries(ControllerContext context, MirrorImage mirror) {
    this.context = context;
    this.mirror = mirror;
  }

  /** Skips unknown topics, which an earlier attempt of the same change may have erased. */
  CommandResult recover(MirrorChange.Recover change) {
    List<MirroredTopic> topics =
        change.topics().stream()
            .distinct()
            .flatMap(id -> context.image().mirrors().topic(id).stream())
            .toList();
    for (MirroredTopic topic : topics) {
      if (!topic.mirror().equals(mirror.id())) {
        return MirrorResults.notInMirror(mirror);
      }
      if (!topic.phase().isCopying()) {
        return MirrorResults.invalid(
            "Topic '%s' is no longer copied, because it is %s."
                .formatted(
                    topic.name(), topic.phase().isWritable() ? "writable" : "being made writable"));
      }
    }
    return switch (change.recovery()) {
      case RETRY -> resume(topics, false);
      case SKIP_DELETED -> resume(topics, true);
      case RECOPY -> topics.isEmpty() ? MirrorResults.DONE : erase(topics);
    };
  }

  private CommandResult resume(List<MirroredTopic> topics, boolean skipDeleted) {
    ClusterImage image = context.image();
    List<MirrorChange.Problem> problems = new ArrayList<>();
    for (MirroredTopic topic : topics) {
      Optional<CopyStop> remaining = Optional.empty();
      for (PartitionImage partition : image.topic(topic.id()).orElseThrow().partitions()) {
        MirroredPartition state = image.mirrors().partition(partition.id());
        if (state
            .stop()
            .filter(it -> skipDeleted ? !isCuredBySkipping(it) : !isFoundAgain(it))
            .isPresent()) {
          remaining = state.stop();
        } else if (state.stop().isPresent()) {
          context.enqueue(
              new MetadataRecord.MirroredPartitionChanged(
                  partition.id(), state.resumed(skipDeleted)));
        }
      }
      remaining.ifPresent(stop ->
          problems.add(
              new MirrorChange.Problem(
                  topic.name(),
                  "A partition remains stopped, because "
                      + (skipDeleted
                          ? "deleted records are not the cause. "
                          : "it differs, or may differ, from the source. ")
                      + stop.remedy(mirror.name(), topic.name()))));
    }
    return new CommandResult.MirrorChanged(problems);
  }

  /**
   * Copying finds neither a verified difference, nor missed tombstones after a longer retention.
   */
  private static boolean isFoundAgain(CopyStop stop) {
    return stop.cause() != CopyStop.Cause.RECORDS_DIFFER
        && stop.cause() != CopyStop.Cause.COMPACTION_MISSED;
  }

  /** After any other stop, skipping would continue a copy that differs from the source. */
  private static boolean isCuredBySkipping(CopyStop stop) {
    return stop.cause() == CopyStop.Cause.RECORDS_DELETED
        || stop.cause() == CopyStop.Cause.OLD_FORMAT;
  }

  /**
   * Erases the topics in a new step, so that a delayed change cannot create them again with their
   * old IDs. A new step would void the seals of a switch, and a promotion of selected topics would
   * continue without the erased ones, so both are excluded.
   */
  private CommandResult erase(List<MirroredTopic> topics) {
    boolean covered = topics.stream().anyMatch(it -> it.phase().isSwitching());
    if (mirror
        .activeSwitch()
        .filter(it -> !it.phase().isCopying() || (covered && !it.whole()))
        .isPresent()) {
      return MirrorResults.invalid(
          ("Mirror '%s' has a promotion or failover in progress. Wait until it completes, or cancel"
                  + " the promotion: %s mirror promote %1$s --cancel")
              .formatted(mirror.name(), ProgramName.DURE));
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.MirrorChanged(mirror.nextStep(mirror.activeSwitch(), false)));
    for (MirroredTopic topic : topics) {
      Optional<CommandResult.Result> protection =
          TopicDeletions.protection(context.image(), topic.id());
      if (protection.isPresent()) {
        return new CommandResult.Rejected(protection.get());
      }
      records.add(new MetadataRecord.TopicDeleted(topic.id()));
      records.add(new MetadataRecord.MirroredTopicRemoved(topic.id()));
    }
    context.append(records);
    return MirrorResults.DONE;
  }
}

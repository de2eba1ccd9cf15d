package io.dure.controller.mirror;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.CopySeal;
import io.dure.model.MirrorPhase;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Moves the topics of one mirror through the {@linkplain MirrorPhase phases} of a promotion or
 * failover. Each transition is one atomic batch and starts a new step.
 */
final class MirrorSwitches {
  private final ControllerContext context;
  private final MirrorImage mirror;
  private final List<MirroredTopic> topics;

  MirrorSwitches(ControllerContext context, MirrorImage mirror) {
    this.context = context;
    this.mirror = mirror;
    this.topics = context.image().mirrors().topicsOf(mirror);
  }

  CommandResult begin(MirrorChange.BeginSwitch change) {
    Optional<String> invalid = MirrorValidation.ofAccepted(change.accepted());
    if (invalid.isPresent()) {
      return MirrorResults.invalid(invalid.get());
    }
    Optional<Set<TopicId>> named = change.topics().map(Set::copyOf);
    List<MirroredTopic> requested =
        topics.stream().filter(it -> named.map(ids -> ids.contains(it.id())).orElse(true)).toList();
    if (named.filter(ids -> ids.size() != requested.size()).isPresent()) {
      return MirrorResults.notInMirror(mirror);
    }
    Set<TopicId> covered = ids(requested, phase -> !phase.isWritable());
    boolean whole = named.isEmpty();
    boolean complete = whole ? mirror.finished() : covered.isEmpty();
    if (change.step() != mirror.step()) {
      boolean repeated =
          change.step() < mirror.step()
              && (complete ? endedAs(change, requested) : isActive(change, covered));
      return repeated ? MirrorResults.DONE : MirrorResults.stale(mirror);
    }
    if (complete) {
      return MirrorResults.invalid(
          "The requested topics of mirror '%s' are already writable.".formatted(mirror.name()));
    }
    if (isIn(MirrorPhase.FAILING_OVER)) {
      return isActive(change, covered) ? MirrorResults.DONE : failoverInProgress();
    }
    MirrorPhase phase = change.failover() ? MirrorPhase.FAILING_OVER : MirrorPhase.CATCHING_UP;
    var next = new MirrorImage.Switch(phase, whole, change.allowActiveGroups(), change.accepted());
    return move(mirror.nextStep(Optional.of(next), false), covered, phase);
  }

  /** Returns whether the switch in progress is the requested one. */
  private boolean isActive(MirrorChange.BeginSwitch change, Set<TopicId> covered) {
    return mirror
        .activeSwitch()
        .filter(it -> isIn(MirrorPhase.FAILING_OVER) == change.failover())
        .filter(it -> it.whole() == change.topics().isEmpty())
        .filter(it -> change.failover() || it.allowActiveGroups() == change.allowActiveGroups())
        .filter(it -> it.accepted().equals(change.accepted()))
        .filter(_ -> switching().equals(covered))
        .isPresent();
  }

  /** Returns false if a promotion was requested, but a failover has since ended the copy. */
  private boolean endedAs(MirrorChange.BeginSwitch change, List<MirroredTopic> requested) {
    return change.failover()
        || requested.stream()
            .noneMatch(
                it -> it.phase() == MirrorPhase.FAILED_OVER && lastSealed(it) > change.step());
  }

  CommandResult cancel(MirrorChange.CancelPromotion change) {
    if (isIn(MirrorPhase.FAILING_OVER)) {
      return failoverInProgress();
    }
    if (mirror.activeSwitch().isPresent()) {
      return change.step() == mirror.step()
          ? move(mirror.nextStep(Optional.empty(), false), Set.of(), MirrorPhase.FOLLOWING)
          : MirrorResults.stale(mirror);
    }
    boolean completed =
        mirror.finished()
            || topics.stream()
                .anyMatch(it -> it.phase().isWritable() && lastSealed(it) >= change.step());
    if (completed) {
      return MirrorResults.invalid(
          "The topics of mirror '%s' are already writable, which cannot be undone."
              .formatted(mirror.name()));
    }
    return change.step() < mirror.step()
        ? MirrorResults.DONE
        : MirrorResults.invalid(
            "Mirror '%s' has no promotion in progress.".formatted(mirror.name()));
  }

  CommandResult advance(MirrorChange.Advance change) {
    MirrorPhase phase = change.phase();
    if (change.step() != mirror.step()) {
      return isRepeated(change) ? MirrorResults.DONE : MirrorResults.stale(mirror);
    }
    boolean legal =
        switch (phase) {
          case SEALING -> isIn(MirrorPhase.CATCHING_UP);
          case CATCHING_UP, PROMOTED -> isIn(MirrorPhase.SEALING);
          case FAILED_OVER -> isIn(MirrorPhase.FAILING_OVER);
          case FOLLOWING, FAILING_OVER -> false;
        };
    if (!legal) {
      return MirrorResults.invalid(
          "Mirror '%s' cannot advance to %s from its current phase."
              .formatted(mirror.name(), phase));
    }
    MirrorImage.Switch active = mirror.activeSwitch().orElseThrow();
    if (!phase.isWritable()) {
      var next =
          new MirrorImage.Switch(
              phase, active.whole(), active.allowActiveGroups(), active.accepted());
      return move(mirror.nextStep(Optional.of(next), false), switching(), phase);
    }
    MirrorImage next =
        mirror.nextStep(Optional.empty(), active.whole()).leaving(change.remaining());
    return obstacle(phase)
        .map(MirrorResults::invalid)
        .orElseGet(() -> move(next, switching(), phase));
  }

  private boolean isRepeated(MirrorChange.Advance change) {
    if (!change.phase().isWritable()) {
      return change.step() + 1 == mirror.step() && isIn(change.phase());
    }
    return (mirror.finished() && change.step() + 1 == mirror.step())
        || topics.stream()
            .anyMatch(it -> it.phase() == change.phase() && lastSealed(it) == change.step());
  }

  /** Describes the first condition that keeps the topics of the switch from becoming writable. */
  private Optional<String> obstacle(MirrorPhase target) {
    if (target == MirrorPhase.PROMOTED && mirror.paused()) {
      return Optional.of("The mirror is paused.");
    }
    ClusterImage image = context.image();
    for (TopicId id : switching()) {
      TopicImage topic = image.topic(id).orElseThrow();
      for (PartitionImage partition : topic.partitions()) {
        MirroredPartition state = image.mirrors().partition(partition.id());
        int index = partition.id().index();
        if (state.sealIn(mirror.step()).filter(CopySeal::closed).isEmpty()) {
          return Optional.of("Partition %s-%d is not sealed.".formatted(topic.name(), index));
        }
        if (target == MirrorPhase.PROMOTED && state.stop().isPresent()) {
          return Optional.of("Partition %s-%d is stopped.".formatted(topic.name(), index));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the step of the topic's last seal, or -1. A writable topic was switched in it. */
  private long lastSealed(MirroredTopic topic) {
    MirroredPartition first = context.image().mirrors().partition(new PartitionId(topic.id(), 0));
    return first.seal().map(CopySeal::step).orElse(-1L);
  }

  /** Moves the covered topics to the phase. The other read-only topics continue to follow. */
  private CommandResult move(MirrorImage next, Set<TopicId> covered, MirrorPhase phase) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.MirrorChanged(next));
    for (MirroredTopic topic : topics) {
      MirrorPhase target = covered.contains(topic.id()) ? phase : MirrorPhase.FOLLOWING;
      if (!topic.phase().isWritable() && topic.phase() != target) {
        records.add(new MetadataRecord.MirroredTopicChanged(topic.in(target)));
      }
    }
    context.append(records);
    return MirrorResults.DONE;
  }

  private boolean isIn(MirrorPhase phase) {
    return mirror.activeSwitch().filter(it -> it.phase() == phase).isPresent();
  }

  private Set<TopicId> switching() {
    return ids(topics, MirrorPhase::isSwitching);
  }

  private static Set<TopicId> ids(List<MirroredTopic> topics, Predicate<MirrorPhase> filter) {
    return topics.stream()
        .filter(it -> filter.test(it.phase()))
        .map(MirroredTopic::id)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private CommandResult failoverInProgress() {
    return MirrorResults.invalid(
        "Mirror '%s' has a failover in progress, which cannot be canceled or replaced. Wait until it completes."
            .formatted(mirror.name()));
  }
}

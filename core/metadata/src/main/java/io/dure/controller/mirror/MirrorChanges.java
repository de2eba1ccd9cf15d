package io.dure.controller.mirror;

import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.topic.TopicDeletions;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.MirrorsImage;
import io.dure.metadata.ProducerIdRange;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.text.ProgramName;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides every {@link MirrorChange}. Changes are retried and may arrive late, so the repetition of
 * a change that has taken effect succeeds without a record.
 */
public final class MirrorChanges {
  private static final int MAX_MIRRORS = 16;

  private final ControllerContext context;
  private final MirrorsImage mirrors;

  public MirrorChanges(ControllerContext context) {
    this.context = context;
    this.mirrors = context.image().mirrors();
  }

  public CommandResult decide(Command.ChangeMirror command) {
    if (!command.validateOnly()) {
      return decide(command.change());
    } else if (command.change() instanceof MirrorChange.FollowTopics c) {
      return FollowedTopics.validate(context, c.topics());
    }
    return command.change() instanceof MirrorChange.FollowGroup c
        ? FollowedGroup.follow(context, c, true)
        : MirrorResults.invalid("Only topics and the settings of groups can be validated.");
  }

  private CommandResult decide(MirrorChange change) {
    return switch (change) {
      case MirrorChange.Create c -> create(c);
      case MirrorChange.Alter c -> on(c, it -> alter(it, c));
      case MirrorChange.Delete c ->
          mirrors.mirror(c.mirror()).map(it -> delete(it, c)).orElse(MirrorResults.DONE);
      case MirrorChange.Recover c -> on(c, it -> new MirrorRecoveries(context, it).recover(c));
      case MirrorChange.BeginSwitch c -> on(c, it -> new MirrorSwitches(context, it).begin(c));
      case MirrorChange.CancelPromotion c -> on(c, it -> new MirrorSwitches(context, it).cancel(c));
      case MirrorChange.Advance c -> on(c, it -> new MirrorSwitches(context, it).advance(c));
      case MirrorChange.FollowTopics c ->
          inStep(c, c.step(), it -> new FollowedTopics(context, it).follow(c.topics()));
      case MirrorChange.FollowGroup c ->
          inStep(c, c.step(), _ -> FollowedGroup.follow(context, c, false));
      case MirrorChange.FollowAcls c ->
          inStep(c, c.step(), it -> new FollowedAcls(context, it).follow(c));
    };
  }

  private CommandResult on(MirrorChange change, Function<MirrorImage, CommandResult> decide) {
    return mirrors.mirror(change.mirror()).map(decide).orElseGet(MirrorResults::deleted);
  }

  private CommandResult inStep(
      MirrorChange change, long step, Function<MirrorImage, CommandResult> decide) {
    return on(change, it -> it.step() == step ? decide.apply(it) : MirrorResults.stale(it));
  }

  private CommandResult create(MirrorChange.Create change) {
    if (mirrors.mirror(change.mirror()).isPresent()
        || mirrors.retiredIds().contains(change.mirror())) {
      return MirrorResults.DONE;
    }
    Optional<String> invalid =
        MirrorValidation.ofName(change.name())
            .or(() -> MirrorValidation.ofSource(change.source()))
            .or(change.options()::rejection)
            .or(() ->
                MirrorValidation.ofClusters(
                    context.image().clusterIdText(), change.sourceClusterId()));
    if (invalid.isPresent()) {
      return MirrorResults.invalid(invalid.get());
    }
    if (mirrors.mirror(change.name()).isPresent()) {
      return MirrorResults.rejected(
          WireError.DUPLICATE_RESOURCE,
          "Mirror '%s' already exists. Use another name.".formatted(change.name()));
    }
    if (mirrors.all().size() >= MAX_MIRRORS) {
      return MirrorResults.rejected(
          WireError.POLICY_VIOLATION,
          "A cluster can have at most %d mirrors. Delete one first.".formatted(MAX_MIRRORS));
    }
    List<MetadataRecord> records = new ArrayList<>();
    if (mirrors.producerIds().isEmpty()) {
      ProducerIdRange range =
          ProducerIdRange.of(context.image().clusterIdText(), change.sourceClusterId());
      records.add(new MetadataRecord.ProducerIdRangeSet(range));
      records.add(
          new MetadataRecord.ProducerIdsAllocated(
              Math.max(range.start(), context.image().nextProducerId())));
    }
    records.add(
        new MetadataRecord.MirrorChanged(
            new MirrorImage(
                change.name(),
                change.mirror(),
                change.sourceClusterId(),
                change.source(),
                change.options(),
                false,
                0,
                Optional.empty(),
                false,
                List.of())));
    return append(MemoryBudget.Growth.NEW, records);
  }

  private CommandResult alter(MirrorImage mirror, MirrorChange.Alter change) {
    MirrorOptions given = change.options().orElse(mirror.options());
    MirrorOptions options = change.bytesPerSecond().map(given::withRate).orElse(given);
    Optional<String> invalid =
        change.source().flatMap(MirrorValidation::ofSource).or(options::rejection);
    if (invalid.isPresent()) {
      return MirrorResults.invalid(invalid.get());
    }
    // The final check of a promotion has compared only what the old options select.
    if (!given.equals(mirror.options())
        && mirror.activeSwitch().filter(it -> it.phase() == MirrorPhase.SEALING).isPresent()) {
      return MirrorResults.invalid(
          "A promotion is in its final check. Try again shortly, or cancel the promotion.");
    }
    MirrorImage next =
        mirror.with(
            change.source().orElse(mirror.source()),
            options,
            change.paused().orElse(mirror.paused()));
    return next.equals(mirror)
        ? MirrorResults.DONE
        : append(MemoryBudget.Growth.OPERATION, List.of(new MetadataRecord.MirrorChanged(next)));
  }

  private CommandResult append(MemoryBudget.Growth growth, List<MetadataRecord> records) {
    Optional<CommandResult.Result> rejection = context.memoryRejection(growth, records);
    if (rejection.isPresent()) {
      return new CommandResult.Rejected(rejection.get());
    }
    context.append(records);
    return MirrorResults.DONE;
  }

  private CommandResult delete(MirrorImage mirror, MirrorChange.Delete change) {
    List<MirroredTopic> readOnly =
        mirrors.topicsOf(mirror).stream().filter(it -> !it.phase().isWritable()).toList();
    if (!readOnly.isEmpty() && !change.eraseTopics()) {
      return MirrorResults.invalid(
          ("Mirror '%s' has %d read-only topic(s). To keep them, first run: %s mirror promote %1$s."
                  + " To erase them, run: %3$s mirror delete %1$s --erase-topics")
              .formatted(mirror.name(), readOnly.size(), ProgramName.DURE));
    }
    List<MetadataRecord> records = new ArrayList<>();
    for (MirroredTopic topic : readOnly) {
      Optional<CommandResult.Result> protection =
          TopicDeletions.protection(context.image(), topic.id());
      if (protection.isPresent()) {
        return new CommandResult.Rejected(protection.get());
      }
      records.add(new MetadataRecord.TopicDeleted(topic.id()));
    }
    if (change.eraseTopics()) {
      new FollowedAcls(context, mirror).removeUnused();
    }
    records.add(new MetadataRecord.MirrorRemoved(mirror.name()));
    records.add(new MetadataRecord.MirrorIdRetired(mirror.id()));
    context.append(records);
    return MirrorResults.DONE;
  }
}

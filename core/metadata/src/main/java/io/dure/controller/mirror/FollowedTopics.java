package io.dure.controller.mirror;

import io.dure.base.TopicId;
import io.dure.config.TopicKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.TopicNames;
import io.dure.controller.topic.Assignments;
import io.dure.controller.topic.PartitionCreations;
import io.dure.controller.topic.TeamPolicy;
import io.dure.controller.topic.TopicCreations;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
import io.dure.model.MirrorPhase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the topics of one mirror, and keeps their partitions and settings equal to the source's.
 * A topic or setting that is rejected becomes a problem and does not affect the others.
 */
final class FollowedTopics {
  private final ControllerContext context;
  private final MirrorImage mirror;
  private final Map<String, MirroredTopic> byName = new HashMap<>();
  private final List<MirrorChange.Problem> problems = new ArrayList<>();
  private int addedPartitions;

  FollowedTopics(ControllerContext context, MirrorImage mirror) {
    this.context = context;
    this.mirror = mirror;
    context.image().mirrors().topicsOf(mirror).forEach(it -> byName.put(it.name(), it));
  }

  CommandResult follow(List<MirrorChange.FollowedTopic> topics) {
    for (MirrorChange.FollowedTopic source : topics) {
      MirroredTopic known = byName.get(source.name());
      if (known == null) {
        obstacle(source).ifPresentOrElse(why -> report(source, why), () -> create(source));
      } else if (!known.phase().isWritable()) {
        update(known, source);
      } else if (!known.id().equals(source.id())) {
        report(source, "The topic was made writable, and the mirror does not create it again.");
      }
    }
    return new CommandResult.MirrorChanged(problems);
  }

  /** Returns the problems that the names and settings of these topics would have. */
  static CommandResult validate(
      ControllerContext context, List<MirrorChange.FollowedTopic> topics) {
    List<MirrorChange.Problem> problems = new ArrayList<>();
    for (MirrorChange.FollowedTopic source : topics) {
      Optional<TopicImage> copy = context.image().topic(source.id());
      if (copy.isEmpty()) {
        TopicNames.rejection(source.name(), context)
            .flatMap(CommandResult.Result::message)
            .ifPresent(it -> problems.add(new MirrorChange.Problem(source.name(), it)));
      }
      problems.addAll(
          FollowedSettings.of(context, source, copy.map(TopicImage::configs).orElse(Map.of()))
              .problems(source.name()));
    }
    return new CommandResult.MirrorChanged(problems);
  }

  private Optional<String> obstacle(MirrorChange.FollowedTopic source) {
    if (mirror.finished() || !phaseOfNewTopics().isCopying()) {
      return Optional.of("The topic appeared on the source after the mirror stopped copying.");
    }
    if (TopicOwner.isInternal(source.name())) {
      return Optional.of("Internal topics are not copied.");
    }
    if (context.image().topic(source.name()).isPresent()) {
      return Optional.of(
          "A topic with this name already exists in this cluster. Delete it, so that the mirror can create it.");
    }
    if (source.partitions() < 1) {
      return Optional.of("The source reports no partitions for the topic.");
    }
    if (byName.size() >= MirrorImage.MAX_TOPICS) {
      return Optional.of(
          "A mirror can have at most %d topics. Create another mirror for the rest."
              .formatted(MirrorImage.MAX_TOPICS));
    }
    return partitionLimit(source.partitions());
  }

  private Optional<String> partitionLimit(int more) {
    int limit = context.settings().maxPartitionsPerRequest();
    return more > limit - addedPartitions
        ? Optional.of("At most %d partitions can be created at a time.".formatted(limit))
        : Optional.empty();
  }

  private MirrorPhase phaseOfNewTopics() {
    return mirror
        .activeSwitch()
        .filter(MirrorImage.Switch::whole)
        .map(MirrorImage.Switch::phase)
        .orElse(MirrorPhase.FOLLOWING);
  }

  private void create(MirrorChange.FollowedTopic source) {
    FollowedSettings settings = settings(source, Map.of());
    if (settings.rejected().keySet().stream().anyMatch(TopicKeys::isAlwaysCopied)) {
      // This cluster's default might delete or compact records that the source keeps.
      return;
    }
    Map<String, Optional<String>> configs = settings.changes();
    var entry =
        new MirroredTopic(
            source.id(), source.name(), mirror.id(), source.sourceId(), phaseOfNewTopics());
    CommandResult.Result result =
        new TopicCreations(context, new Assignments(context))
            .createWith(
                new Command.NewTopic(
                    source.id(), source.name(), source.partitions(), -1, List.of(), configs),
                new MetadataRecord.MirroredTopicChanged(entry));
    if (result.isDone()) {
      byName.put(entry.name(), entry);
      addedPartitions += source.partitions();
    }
    report(source, result);
  }

  private void update(MirroredTopic known, MirrorChange.FollowedTopic source) {
    if (known.isReplacedBy(source.sourceId())) {
      report(source, "The topic was deleted and created again on the source.");
      return;
    }
    if (known.sourceId().equals(TopicId.ZERO) && !source.sourceId().equals(TopicId.ZERO)) {
      // The source was upgraded to a release with topic IDs.
      var pinned =
          new MirroredTopic(
              known.id(), known.name(), mirror.id(), source.sourceId(), known.phase());
      context.append(List.of(new MetadataRecord.MirroredTopicChanged(pinned)));
      byName.put(pinned.name(), pinned);
    }
    configure(context.image().topic(known.id()).orElseThrow(), source);
    TopicImage topic = context.image().topic(known.id()).orElseThrow();
    if (source.partitions() > topic.partitions().size()) {
      int more = source.partitions() - topic.partitions().size();
      Optional<String> obstacle =
          known.phase().isCopying()
              ? partitionLimit(more)
              : Optional.of(
                  "Partitions were added on the source after the mirror stopped copying.");
      obstacle.ifPresentOrElse(why -> report(source, why), () -> grow(topic, source, more));
    }
  }

  private void grow(TopicImage topic, MirrorChange.FollowedTopic source, int more) {
    CommandResult.Result result =
        new PartitionCreations(context, new Assignments(context)).grow(topic, source.partitions());
    if (result.isDone()) {
      addedPartitions += more;
    }
    report(source, result);
  }

  private void configure(TopicImage topic, MirrorChange.FollowedTopic source) {
    List<MetadataRecord> records = new ArrayList<>();
    settings(source, topic.configs())
        .changes()
        .forEach((key, value) ->
            records.add(new MetadataRecord.TopicConfigured(topic.id(), key, value)));
    new TeamPolicy(context)
        .rejection(topic.name(), records)
        .or(() -> context.memoryRejection(MemoryBudget.Growth.OPERATION, records))
        .ifPresentOrElse(rejection -> report(source, rejection), () -> context.append(records));
  }

  private FollowedSettings settings(
      MirrorChange.FollowedTopic source, Map<String, String> overrides) {
    FollowedSettings settings = FollowedSettings.of(context, source, overrides);
    problems.addAll(settings.problems(source.name()));
    return settings;
  }

  private void report(MirrorChange.FollowedTopic source, CommandResult.Result result) {
    result.message().filter(_ -> !result.isDone()).ifPresent(message -> report(source, message));
  }

  private void report(MirrorChange.FollowedTopic source, String message) {
    problems.add(new MirrorChange.Problem(source.name(), message));
  }
}

package io.dure.controller.topic;

import io.dure.base.TopicId;
import io.dure.config.TopicKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.CommandJob;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.Work;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner.Action;
import io.dure.metadata.TopicSettings;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes topics by name or ID. A topic that one request specifies in both ways is not deleted,
 * because the client may mean two different topics.
 *
 * <p>A topic is retained for {@link DeletedTopics} if its settings allow it. Internal topics are
 * always erased, because the coordinators recreate them immediately.
 */
public final class TopicDeletions {
  private final ControllerContext context;
  private final long wallMs;

  public TopicDeletions(ControllerContext context, long wallMs) {
    this.context = context;
    this.wallMs = wallMs;
  }

  public CommandJob delete(Command.DeleteTopics command) {
    Set<TopicId> ambiguous = specifiedByNameAndId(command);
    List<CommandResult.TopicDeletion> results = new ArrayList<>();
    return new CommandJob(
        Job.nested(command.topics(), ref -> delete(ref, ambiguous, results)),
        () -> new CommandResult.TopicsDeleted(results));
  }

  private Job delete(
      Command.TopicRef ref, Set<TopicId> ambiguous, List<CommandResult.TopicDeletion> results) {
    context.backlog().spend(Work.RESOURCE);
    Optional<TopicImage> topic = topic(ref);
    if (topic.filter(it -> ambiguous.contains(it.id())).isPresent()) {
      results.add(reject(topic.get()));
      return Job.none();
    }
    return topic
        .filter(it -> rejection(context.image(), it).isEmpty())
        .map(it -> SchemaOrigins.before(context, it))
        .orElseGet(Job::none)
        .whenDone(() -> results.add(delete(ref)));
  }

  private Set<TopicId> specifiedByNameAndId(Command.DeleteTopics command) {
    Set<TopicId> byName = new HashSet<>();
    Set<TopicId> byId = new HashSet<>();
    for (Command.TopicRef ref : command.topics()) {
      Set<TopicId> seen = ref instanceof Command.TopicRef.ByName ? byName : byId;
      topic(ref).map(TopicImage::id).ifPresent(seen::add);
    }
    byName.retainAll(byId);
    return byName;
  }

  private Optional<TopicImage> topic(Command.TopicRef ref) {
    return switch (ref) {
      case Command.TopicRef.ByName(String name) -> context.image().topic(name);
      case Command.TopicRef.ById(TopicId id) -> context.image().forClients().topic(id);
    };
  }

  private static CommandResult.TopicDeletion reject(TopicImage topic) {
    return new CommandResult.TopicDeletion(
        Optional.of(topic.name()),
        topic.id(),
        CommandResult.Result.rejected(
            WireError.INVALID_REQUEST,
            "The provided topic name maps to an ID that was already supplied."));
  }

  private CommandResult.TopicDeletion delete(Command.TopicRef ref) {
    return topic(ref).map(this::delete).orElseGet(() -> notFound(ref));
  }

  private static CommandResult.TopicDeletion notFound(Command.TopicRef ref) {
    return switch (ref) {
      case Command.TopicRef.ByName(String name) ->
          new CommandResult.TopicDeletion(
              Optional.of(name),
              TopicId.ZERO,
              CommandResult.Result.rejected(
                  WireError.UNKNOWN_TOPIC_OR_PARTITION,
                  "This server does not host this topic-partition."));
      case Command.TopicRef.ById(TopicId id) ->
          new CommandResult.TopicDeletion(
              Optional.empty(),
              id,
              CommandResult.Result.rejected(
                  WireError.UNKNOWN_TOPIC_ID, "This server does not host this topic ID."));
    };
  }

  /** Returns the rejection if the topic is protected against deletion. */
  public static Optional<CommandResult.Result> protection(ClusterImage image, TopicId id) {
    return image
        .topic(id)
        .filter(topic -> TopicSettings.of(topic).get(TopicKeys.DELETION_PROTECTION))
        .map(topic ->
            CommandResult.Result.rejected(
                WireError.POLICY_VIOLATION,
                "Topic '%s' is protected against deletion. To delete it, first set %s=false."
                    .formatted(topic.name(), TopicKeys.DELETION_PROTECTION.key())));
  }

  /** Returns why a topic cannot be deleted. */
  public static Optional<CommandResult.Result> rejection(ClusterImage image, TopicImage topic) {
    return Action.DELETE
        .rejection(image, topic.id())
        .map(it -> CommandResult.Result.rejected(it.error(), it.reason()))
        .or(() -> protection(image, topic.id()))
        .or(() ->
            SchemaOrigins.rejection(image, topic)
                .map(it -> CommandResult.Result.rejected(WireError.POLICY_VIOLATION, it)));
  }

  private CommandResult.TopicDeletion delete(TopicImage topic) {
    Optional<CommandResult.Result> rejection = rejection(context.image(), topic);
    if (rejection.isPresent()) {
      return new CommandResult.TopicDeletion(
          Optional.of(topic.name()), topic.id(), rejection.get());
    }
    TopicSettings settings = context.effectiveSettings(topic.configs());
    boolean retain = !topic.internal() && settings.get(TopicKeys.RESTORE_WINDOW_MS) > 0;
    context.append(
        List.of(
            retain
                ? new MetadataRecord.TopicRetained(topic.id(), wallMs)
                : new MetadataRecord.TopicDeleted(topic.id())));
    return new CommandResult.TopicDeletion(
        Optional.of(topic.name()), topic.id(), CommandResult.Result.DONE);
  }
}

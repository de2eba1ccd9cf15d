package io.dure.controller.topic;

import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes topics by name or id. A topic that one request names in both ways is not deleted, as the
 * client may mean two topics.
 */
public final class TopicDeletions {
  private final ControllerContext context;

  public TopicDeletions(ControllerContext context) {
    this.context = context;
  }

  public CommandResult.TopicsDeleted delete(Command.DeleteTopics command) {
    Set<TopicId> ambiguous = namedInTwoWays(command);
    return new CommandResult.TopicsDeleted(
        command.topics().stream()
            .map(ref ->
                topic(ref)
                    .filter(topic -> ambiguous.contains(topic.id()))
                    .map(TopicDeletions::refuse)
                    .orElseGet(() -> delete(ref)))
            .toList());
  }

  private Set<TopicId> namedInTwoWays(Command.DeleteTopics command) {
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
      case Command.TopicRef.ById(TopicId id) -> context.image().topic(id);
    };
  }

  private static CommandResult.TopicDeletion refuse(TopicImage topic) {
    return new CommandResult.TopicDeletion(
        Optional.of(topic.name()),
        topic.id(),
        CommandResult.Result.refused(
            WireError.INVALID_REQUEST,
            "The provided topic name maps to an ID that was already supplied."));
  }

  private CommandResult.TopicDeletion delete(Command.TopicRef ref) {
    return topic(ref).map(this::delete).orElseGet(() -> absent(ref));
  }

  private static CommandResult.TopicDeletion absent(Command.TopicRef ref) {
    return switch (ref) {
      case Command.TopicRef.ByName(String name) ->
          new CommandResult.TopicDeletion(
              Optional.of(name),
              TopicId.ZERO,
              CommandResult.Result.refused(
                  WireError.UNKNOWN_TOPIC_OR_PARTITION,
                  "This server does not host this topic-partition."));
      case Command.TopicRef.ById(TopicId id) ->
          new CommandResult.TopicDeletion(
              Optional.empty(),
              id,
              CommandResult.Result.refused(
                  WireError.UNKNOWN_TOPIC_ID, "This server does not host this topic ID."));
    };
  }

  private CommandResult.TopicDeletion delete(TopicImage topic) {
    context.append(List.of(new MetadataRecord.TopicDeleted(topic.id())));
    return new CommandResult.TopicDeletion(
        Optional.of(topic.name()), topic.id(), CommandResult.Result.DONE);
  }
}

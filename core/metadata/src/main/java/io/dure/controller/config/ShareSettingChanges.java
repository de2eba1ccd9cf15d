package io.dure.controller.config;

import io.dure.config.Setting;
import io.dure.config.ShareGroupKeys;
import io.dure.config.TopicKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.TopicNames;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ShareTopics;
import io.dure.security.Author;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks changes to group and broker settings against the topics that share groups use. Only the
 * settings in the request are checked, so that a deleted dead-letter topic does not prevent other
 * changes to its group.
 */
final class ShareSettingChanges {
  private ShareSettingChanges() {}

  /** Returns why the resource cannot have the settings {@code after}; empty if it can. */
  static Optional<CommandResult.Result> rejection(
      ControllerContext context,
      ConfigResource resource,
      Command.Alteration alteration,
      Map<String, String> after) {
    Optional<String> reason =
        switch (resource.kind()) {
          case GROUP ->
              requested(ShareGroupKeys.DEAD_LETTER_TOPIC, alteration, after)
                  .filter(name -> !name.isEmpty())
                  .flatMap(name -> deadLetterProblem(context, name))
                  .or(() -> authorProblem(alteration));
          case BROKER ->
              requested(TopicKeys.CLEANUP_POLICY.synonym().orElseThrow(), alteration, after)
                  .filter(policy -> policy.contains("compact"))
                  .flatMap(_ -> context.shareTopics().defaultCompactionConflict());
          case CLIENT_METRICS -> Optional.empty();
        };
    return reason.map(text -> CommandResult.Result.rejected(WireError.INVALID_CONFIG, text));
  }

  /**
   * Returns the settings with the author of a group's dead letters, which is the client that has
   * last set their topic or enabled copying. Without ACLs, no author is stored.
   */
  static Map<String, String> withAuthor(
      ControllerContext context,
      Command.Alteration alteration,
      Map<String, String> after,
      Optional<Author> author) {
    Map<String, String> result = new LinkedHashMap<>(after);
    String key = ShareGroupKeys.DEAD_LETTER_AUTHOR.key();
    if (ShareGroupKeys.DEAD_LETTER_TOPIC.get(after).isEmpty()) {
      result.remove(key);
    } else if (isRequested(ShareGroupKeys.DEAD_LETTER_TOPIC, alteration)
        || requested(ShareGroupKeys.DEAD_LETTER_COPY, alteration, after).orElse(false)) {
      result.remove(key);
      if (context.settings().authorizer().isPresent()) {
        author.ifPresent(it -> result.put(key, it.toString()));
      }
    }
    return result;
  }

  /** A client that replaces all settings may send back the author that it has read. */
  private static Optional<String> authorProblem(Command.Alteration alteration) {
    return Optional.of(ShareGroupKeys.DEAD_LETTER_AUTHOR)
        .filter(it -> isRequested(it, alteration) && !alteration.replace())
        .map(it ->
            "%s cannot be changed. To become the author, set %s again."
                .formatted(it.key(), ShareGroupKeys.DEAD_LETTER_TOPIC.key()));
  }

  private static <T> Optional<T> requested(
      Setting<T> setting, Command.Alteration alteration, Map<String, String> after) {
    return isRequested(setting, alteration) ? setting.in(after) : Optional.empty();
  }

  private static boolean isRequested(Setting<?> setting, Command.Alteration alteration) {
    return alteration.changes().stream().anyMatch(change -> change.key().equals(setting.key()));
  }

  private static Optional<String> deadLetterProblem(ControllerContext context, String name) {
    ShareTopics topics = context.shareTopics();
    return topics.createsDeadLetterTopic(name)
        ? TopicNames.rejection(name, context)
            .flatMap(CommandResult.Result::message)
            .map(why -> "The dead-letter topic cannot be created. " + why + ". Use another name.")
        : topics.deadLetterSettingProblem(name);
  }
}

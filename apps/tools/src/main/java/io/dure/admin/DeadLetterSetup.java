package io.dure.admin;

import io.dure.config.ShareGroupKeys;
import io.dure.metadata.team.Team;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.AclOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the dead-letter topic of a queue, and states what its author needs.
 *
 * @param prefix the brokers' {@code errors.deadletterqueue.topic.name.prefix}, which may be empty
 */
public record DeadLetterSetup(String prefix) {
  /** For a user that may not read the brokers' settings. */
  public static final DeadLetterSetup DEFAULT = new DeadLetterSetup(Team.DEAD_LETTERS);

  public String defaultTopic(String queue) {
    return (prefix.isEmpty() ? DEFAULT.prefix : prefix) + queue;
  }

  /** Returns why a queue that reads these topics cannot write its dead letters to a topic. */
  public Optional<String> rejection(String topic, Collection<String> read) {
    if (read.contains(topic)) {
      return Optional.of("a queue cannot read its own dead-letter topic; choose another one");
    }
    boolean isValid =
        topic.matches("[a-zA-Z0-9._-]{1,249}")
            && topic.startsWith(prefix)
            && !topic.startsWith("__");
    return isValid
        ? Optional.empty()
        : Optional.of(
            "%s cannot be a dead-letter topic; use --dead-letter-topic, or that key in a file, with a name of letters, digits, '.', '_' and '-' that %s"
                .formatted(
                    topic, prefix.isEmpty() ? "does not start with __" : "starts with " + prefix));
  }

  /** Returns whether a user becomes the author of the dead letters by setting this key. */
  public static boolean setsAuthor(String key) {
    return key.equals(ShareGroupKeys.DEAD_LETTER_TOPIC.key())
        || key.equals(ShareGroupKeys.DEAD_LETTER_COPY.key());
  }

  /** Returns the permissions that the author requires in a queue with these settings and topics. */
  public static List<Item> permissionsOfAuthor(
      Map<String, String> settings, Collection<String> topics) {
    String target = ShareGroupKeys.DEAD_LETTER_TOPIC.get(settings);
    if (target.isEmpty()) {
      return List.of();
    }
    var permissions = new ArrayList<>(List.of(Item.onTopic(AclOperation.WRITE, target)));
    if (ShareGroupKeys.DEAD_LETTER_COPY.get(settings)) {
      topics.forEach(it -> permissions.add(Item.onTopic(AclOperation.READ, it)));
    }
    return permissions;
  }
}

package io.dure.cli.client;

import io.dure.admin.AclText;
import io.dure.admin.Grant;
import io.dure.cli.terminal.CommandException;
import io.dure.metadata.team.Team;
import io.dure.security.AclOperation;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Parses the parts of an ACL in command line syntax: {@code billing}, {@code describe-configs},
 * {@code topic orders*}.
 */
public final class AclSyntax {
  /** The prefix of a user principal. */
  public static final String USER_TYPE = Team.USER_TYPE;

  private AclSyntax() {}

  /**
   * Returns the principal for a user name. A name that already has a type prefix is returned
   * unchanged.
   */
  public static String principal(String user) {
    return Grant.isPrincipal(user) ? user : USER_TYPE + user;
  }

  private static String words(List<? extends Enum<?>> constants) {
    return constants.stream().map(AclText::word).collect(Collectors.joining(", "));
  }

  /** Parses an operation. Fails if the operation is not valid for the resource type. */
  public static AclOperation operation(String word, ResourceType type) {
    if (name(word).equals(AclOperation.ALL.name())) {
      return AclOperation.ALL;
    }
    return type.operations().stream()
        .filter(each -> each.name().equals(name(word)))
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "invalid operation '%s' for resource type %s; valid operations: %s, all"
                    .formatted(word, AclText.word(type), words(type.operations()))));
  }

  public static ResourceType type(String word) {
    return Arrays.stream(ResourceType.values())
        .filter(each -> each.name().equals(name(word)))
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "invalid resource type '%s'; valid types: %s"
                    .formatted(word, words(List.of(ResourceType.values())))));
  }

  private static String name(String word) {
    return word.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** Parses and validates a resource name. A trailing {@code *} makes it a prefixed pattern. */
  public static ResourcePattern pattern(ResourceType type, String name) {
    ResourcePattern pattern = Grant.pattern(type, name);
    if (pattern.name().isEmpty()) {
      throw new CommandException(
          "a " + AclText.word(type) + " name is required; use '*' to match all");
    }
    if (Grant.isInvalidTopic(pattern)) {
      throw new CommandException(
          ("invalid topic name: %s%nSeparate multiple topics with spaces. A trailing * matches"
                  + " all topics with that prefix.")
              .formatted(name));
    }
    return pattern;
  }
}

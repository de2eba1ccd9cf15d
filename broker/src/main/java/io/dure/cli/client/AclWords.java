package io.dure.cli.client;

import io.dure.base.PrintableText;
import io.dure.cli.terminal.CommandException;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * How the command line writes the parts of an access list (ACL), and how it reads them: {@code
 * billing}, {@code describe-configs}, {@code topic orders*}.
 */
public final class AclWords {
  /** Comes before the name of a user in a principal. */
  public static final String USER_TYPE = "User:";

  private static final String ALL = ResourcePattern.ANY_NAME;

  private AclWords() {}

  /**
   * Returns the principal of a user. A word that has a type already, as in Kafka, is one itself.
   */
  public static String principal(String user) {
    return hasType(user) ? user : USER_TYPE + user;
  }

  public static boolean hasType(String user) {
    return user.matches("[A-Z][A-Za-z]*:.+");
  }

  public static String user(String principal) {
    if (principal.equals(Acl.EVERYONE)) {
      return "every user";
    }
    return principal.startsWith(USER_TYPE) ? principal.substring(USER_TYPE.length()) : principal;
  }

  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String words(List<? extends Enum<?>> constants) {
    return constants.stream().map(AclWords::word).collect(Collectors.joining(", "));
  }

  /** Fails if this is no operation on that type of resource. */
  public static AclOperation operation(String word, ResourceType type) {
    if (name(word).equals(AclOperation.ALL.name())) {
      return AclOperation.ALL;
    }
    return type.operations().stream()
        .filter(each -> each.name().equals(name(word)))
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "what a user may do with a %s is %s or all, not %s"
                    .formatted(word(type), words(type.operations()), word)));
  }

  public static ResourceType type(String word) {
    return Arrays.stream(ResourceType.values())
        .filter(each -> each.name().equals(name(word)))
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "there are rights to a %s, and none to a %s"
                    .formatted(words(List.of(ResourceType.values())), word)));
  }

  private static String name(String word) {
    return word.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** Returns what a name stands for: with {@code *} at its end, all names that begin like it. */
  public static ResourcePattern pattern(ResourceType type, String name) {
    if (type == ResourceType.CLUSTER) {
      return ResourcePattern.literal(type, ResourceType.CLUSTER_NAME);
    }
    if (name.equals(ALL)) {
      return ResourcePattern.literal(type, ALL);
    }
    boolean isPrefix = name.endsWith(ALL);
    String letters = isPrefix ? name.substring(0, name.length() - ALL.length()) : name;
    if (letters.isEmpty()) {
      throw new CommandException("a " + word(type) + " needs a name; '*' stands for all");
    }
    if (type == ResourceType.TOPIC && !letters.matches("[a-zA-Z0-9._-]+")) {
      throw new CommandException(
          "no topic can be called %s%nSeveral are separated by spaces; a * at the end of a name stands for all topics that begin so."
              .formatted(name));
    }
    return isPrefix
        ? ResourcePattern.prefixed(type, letters)
        : ResourcePattern.literal(type, letters);
  }

  /** Returns whether the pattern is about one resource alone. */
  public static boolean isOne(ResourcePattern pattern) {
    return pattern.patternType() == PatternType.LITERAL && !pattern.name().equals(ALL);
  }

  public static String resource(ResourcePattern pattern) {
    if (pattern.type() == ResourceType.CLUSTER) {
      return "the cluster";
    }
    String type = word(pattern.type());
    return switch (pattern.patternType()) {
      case LITERAL -> isOne(pattern) ? type + " " + pattern.name() : "every " + type;
      case PREFIXED -> type + " " + pattern.name() + ALL;
    };
  }

  /** Returns a rule as a sentence on one line: {@code billing may read topic orders}. */
  public static String sentence(Acl rule) {
    String deed = word(rule.operation());
    return PrintableText.escape(
        user(rule.principal())
            + switch (rule.permission()) {
              case ALLOW ->
                  " may " + (rule.operation() == AclOperation.ALL ? "do everything with" : deed);
              case DENY ->
                  rule.operation() == AclOperation.ALL
                      ? " may do nothing with"
                      : " may not " + deed;
            }
            + " "
            + resource(rule.resource())
            + (rule.host().equals(Acl.ANY_HOST) ? "" : " from " + rule.host()));
  }
}

package io.dure.metadata.team;

import io.dure.config.TopicKeys;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A team, which owns the topics, groups and transactional IDs that start with its prefix, and the
 * dead-letter topics of that prefix.
 *
 * @param rules the rules that its topics must satisfy; sorted and distinct
 */
public record Team(String name, String prefix, List<TopicRule> rules, Limits limits) {
  public static final String DEAD_LETTERS = "dlq.";
  public static final String USER_TYPE = "User:";
  private static final String SEPARATORS = "._-";
  private static final int MAX_RULES = 50;
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}");
  private static final Pattern PREFIX = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,99}");

  /**
   * The limits of a team. An empty one is unlimited.
   *
   * @param storageBytes for all replicas on the disks, including those of restorable topics
   * @param partitions for the topics that are not deleted
   * @param produceRate bytes per second on each broker, for all members together, like {@code
   *     consumeRate}
   */
  public record Limits(
      Optional<Long> storageBytes,
      Optional<Integer> partitions,
      Optional<Long> produceRate,
      Optional<Long> consumeRate) {
    public static final Limits NONE =
        new Limits(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public boolean hasRates() {
      return produceRate.isPresent() || consumeRate.isPresent();
    }
  }

  public Team {
    rules = rules.stream().distinct().sorted(Comparator.comparing(TopicRule::text)).toList();
  }

  public static String defaultPrefix(String name) {
    return name + ".";
  }

  public List<String> topicPrefixes() {
    return List.of(prefix, DEAD_LETTERS + prefix);
  }

  public boolean ownsTopic(String topic) {
    return topic.startsWith(prefix) || topic.startsWith(DEAD_LETTERS + prefix);
  }

  /** Returns whether the pattern matches only topics of this team. */
  public boolean ownsTopics(ResourcePattern pattern) {
    return pattern.type() == ResourceType.TOPIC && ownsTopic(pattern.name());
  }

  /** Returns whether the pattern matches only topics, groups or transactional IDs of this team. */
  public boolean owns(ResourcePattern pattern) {
    return switch (pattern.type()) {
      case TOPIC, GROUP, TRANSACTIONAL_ID -> ownsTopic(pattern.name());
      case CLUSTER, DELEGATION_TOKEN, USER -> false;
    };
  }

  /** Returns whether the ACL grants a permission on something that is not this team's. */
  public boolean allowsOutside(Acl acl) {
    return acl.permission() == PermissionType.ALLOW && !owns(acl.resource());
  }

  /** Returns whether the ACL allows reading or writing topics of this team, from any host. */
  public boolean canShareWith(Acl acl) {
    return ownsTopics(acl.resource())
        && acl.permission() == PermissionType.ALLOW
        && (acl.operation() == AclOperation.READ || acl.operation() == AclOperation.WRITE)
        && acl.host().equals(Acl.ANY_HOST);
  }

  /** Returns the prefix without its final separator. */
  public String userStem() {
    boolean endsWithSeparator = SEPARATORS.indexOf(prefix.charAt(prefix.length() - 1)) >= 0;
    return endsWithSeparator ? prefix.substring(0, prefix.length() - 1) : prefix;
  }

  /**
   * Returns the team for which the name of a user is reserved: it starts with that team's {@link
   * #userStem} and a separator. The longest stem decides, and among equal ones the exact prefix.
   */
  public static Optional<Team> ofUserName(Collection<Team> teams, String principal) {
    return teams.stream()
        .filter(it -> it.startsUserName(principal))
        .max(
            Comparator.comparingInt((Team it) -> it.userStem().length())
                .thenComparing(it -> principal.startsWith(USER_TYPE + it.prefix))
                .thenComparing(Team::prefix));
  }

  private boolean startsUserName(String principal) {
    String start = USER_TYPE + userStem();
    return principal.startsWith(start)
        && principal.length() > start.length()
        && SEPARATORS.indexOf(principal.charAt(start.length())) >= 0;
  }

  /** Returns the rules that a topic breaks. */
  public List<TopicRule> brokenRules(TopicShape topic) {
    return rules.stream().filter(it -> !it.allows(topic)).toList();
  }

  /**
   * Returns the settings of a new topic. A dead-letter topic is created for its queue, so it gets
   * the value of each rule that its default would break, which is the nearest that is allowed.
   *
   * @param requested valid settings
   * @param shapeOf returns the topic that has the given settings of its own
   */
  public Map<String, String> settingsOfNewTopic(
      Map<String, String> requested, Function<Map<String, String>, TopicShape> shapeOf) {
    var settings = new HashMap<>(requested);
    if (TopicKeys.DEAD_LETTER_QUEUE.get(requested)) {
      for (TopicRule rule : rules) {
        if (rule.isOnSetting()
            && !requested.containsKey(rule.key())
            && !rule.value().contains("compact")
            && !rule.allows(shapeOf.apply(settings))) {
          settings.put(rule.key(), rule.value());
        }
      }
    }
    return settings;
  }

  /**
   * Returns why a topic must not be created or changed like this. A topic that is older than a rule
   * may keep breaking it, as long as the change does not make that worse.
   *
   * @param before empty for a topic that is new to the team
   */
  public Optional<String> rejection(String topic, Optional<TopicShape> before, TopicShape after) {
    List<String> broken =
        brokenRules(after).stream()
            .filter(rule -> before.map(it -> rule.worsens(it, after)).orElse(true))
            .map(rule ->
                "%s, but topic '%s' would have %s"
                    .formatted(rule.text(), topic, rule.actual(after)))
            .toList();
    String remedy =
        before.isEmpty() && after.settings().get(TopicKeys.DEAD_LETTER_QUEUE)
            ? " Create this dead-letter topic with values that satisfy the rules, or declare them under topics in the team's file."
            : "";
    return broken.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Team '%s' requires %s.%s".formatted(name, String.join("; and ", broken), remedy));
  }

  /** Returns why the team cannot have {@code added} more partitions. */
  public Optional<String> partitionRejection(int existing, int added) {
    return limits
        .partitions()
        .filter(limit -> added > 0 && (long) existing + added > limit)
        .map(limit ->
            "Team '%s' has %d partitions, and %d more would exceed its limit of %d."
                .formatted(name, existing, added, limit));
  }

  /** Returns why no cluster can have this team. */
  public Optional<String> validationError() {
    String characters =
        " ASCII letters, digits, '.', '_' and '-', and starts with a letter or a digit.";
    if (!NAME.matcher(name).matches()) {
      return Optional.of("A team's name has up to 64" + characters);
    } else if (!PREFIX.matcher(prefix).matches()) {
      return Optional.of("A team's prefix has up to 100" + characters);
    } else if (overlap(prefix, DEAD_LETTERS)) {
      return Optional.of(
          "The prefix '%s' overlaps '%s', which starts the dead-letter topics of all teams."
              .formatted(prefix, DEAD_LETTERS));
    } else if (rules.size() > MAX_RULES) {
      return Optional.of("A team can have at most %d rules.".formatted(MAX_RULES));
    } else if (Stream.of(
            limits.storageBytes, limits.partitions, limits.produceRate, limits.consumeRate)
        .flatMap(Optional::stream)
        .anyMatch(it -> it.longValue() <= 0)) {
      return Optional.of("A team's limits must be positive.");
    }
    return rules.stream().flatMap(it -> it.validationError().stream()).findFirst();
  }

  /** Returns whether a name could belong to both teams, or collide with one of the other's. */
  public boolean overlaps(Team other) {
    return overlap(prefix, other.prefix);
  }

  /** Topic names that differ only in '.' and '_' cannot both exist. */
  private static boolean overlap(String one, String other) {
    int length = Math.min(one.length(), other.length());
    return one.replace('.', '_').regionMatches(0, other.replace('.', '_'), 0, length);
  }

  /** Returns the definition as the audit log shows it. */
  public String text() {
    List<String> parts = new ArrayList<>(List.of("prefix " + prefix));
    limits.storageBytes.ifPresent(it -> parts.add(it + " bytes of storage"));
    limits.partitions.ifPresent(it -> parts.add(it + " partitions"));
    limits.produceRate.ifPresent(it -> parts.add(it + " produced bytes/s"));
    limits.consumeRate.ifPresent(it -> parts.add(it + " consumed bytes/s"));
    rules.forEach(it -> parts.add(it.text()));
    return "team %s (%s)".formatted(name, String.join(", ", parts));
  }
}

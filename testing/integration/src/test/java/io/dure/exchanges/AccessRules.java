package io.dure.exchanges;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.resource.PatternType;

/**
 * The ACLs in a {@link RequestFile}, one rule per line. A trailing asterisk makes a name a prefix;
 * an asterisk alone matches all users or all names:
 *
 * <pre>
 * allow ann READ,DESCRIBE topic orders
 * deny * ALL group secret* from 127.0.0.1
 * allow ann ALTER cluster
 * allow bob ALL
 * </pre>
 *
 * <p>A rule without a name applies to all resources of the type. A rule without a type applies to
 * all topics, groups, and transactional IDs, and to the cluster.
 */
record AccessRules(List<AclCreation> rules) implements RequestFile.Step {
  private static final Pattern LINE =
      Pattern.compile(
          "(allow|deny)\\s+(\\S+)\\s+([A-Z_,]+)(?:\\s+([a-z-]+)(?:\\s+(\\S+))?)?(?:\\s+from\\s+(\\S+))?");

  private static final List<ResourceType> WITHOUT_RESOURCE =
      List.of(
          ResourceType.TOPIC,
          ResourceType.GROUP,
          ResourceType.TRANSACTIONAL_ID,
          ResourceType.CLUSTER);

  static boolean isRule(String line) {
    return line.matches("(allow|deny)\\s.*");
  }

  /**
   * @throws IllegalArgumentException if the line is not a valid rule
   */
  static AccessRules parse(String line) {
    Matcher rule = LINE.matcher(line.strip());
    if (!rule.matches()) {
      throw new IllegalArgumentException(
          "expected a rule such as 'allow USER READ,WRITE topic NAME', but got: " + line);
    }
    Optional<String> type = Optional.ofNullable(rule.group(4));
    Optional<String> name = Optional.ofNullable(rule.group(5));
    var rules = new ArrayList<AclCreation>();
    for (ResourceType each : type.map(it -> List.of(type(it))).orElse(WITHOUT_RESOURCE)) {
      for (String operation : rule.group(3).split(",")) {
        rules.add(
            creation(each, name)
                .setPrincipal("User:" + rule.group(2))
                .setHost(Optional.ofNullable(rule.group(6)).orElse("*"))
                .setOperation((byte) operation(operation).code())
                .setPermissionType(
                    AclPermissionType.fromString(rule.group(1).toUpperCase(Locale.ROOT)).code()));
      }
    }
    return new AccessRules(rules);
  }

  AccessRules and(AccessRules others) {
    var all = new ArrayList<>(rules);
    all.addAll(others.rules);
    return new AccessRules(all);
  }

  CreateAclsRequestData request() {
    return new CreateAclsRequestData().setCreations(rules);
  }

  /** Returns the users that the rules refer to. */
  List<String> users() {
    return rules.stream()
        .map(rule -> rule.principal().substring("User:".length()))
        .filter(user -> !user.equals("*"))
        .distinct()
        .toList();
  }

  private static AclCreation creation(ResourceType type, Optional<String> name) {
    String pattern = type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : name.orElse("*");
    boolean isPrefix = pattern.length() > 1 && pattern.endsWith("*");
    return new AclCreation()
        .setResourceType((byte) type.code())
        .setResourceName(isPrefix ? pattern.substring(0, pattern.length() - 1) : pattern)
        .setResourcePatternType((isPrefix ? PatternType.PREFIXED : PatternType.LITERAL).code());
  }

  private static ResourceType type(String word) {
    String constant = word.toUpperCase(Locale.ROOT).replace('-', '_');
    return Arrays.stream(ResourceType.values())
        .filter(each -> each.name().equals(constant))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown resource type " + word));
  }

  private static AclOperation operation(String name) {
    return Arrays.stream(AclOperation.values())
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown operation " + name));
  }
}

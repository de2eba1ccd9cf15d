package io.dure.admin;

import io.dure.metadata.team.Team;
import io.dure.rpc.CheckPermissions;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import java.util.Locale;

/** Formats ACLs and their parts as the commands name them. */
public final class AclText {
  private static final String ALL = ResourcePattern.ANY_NAME;

  private AclText() {}

  public static String user(String principal) {
    if (principal.equals(Acl.EVERYONE)) {
      return "all users";
    }
    return principal.startsWith(Team.USER_TYPE)
        ? principal.substring(Team.USER_TYPE.length())
        : principal;
  }

  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns whether the pattern matches exactly one resource. */
  public static boolean matchesSingleResource(ResourcePattern pattern) {
    return pattern.patternType() == PatternType.LITERAL && !pattern.name().equals(ALL);
  }

  public static String resource(ResourcePattern pattern) {
    if (pattern.type() == ResourceType.CLUSTER) {
      return "the cluster";
    }
    String type = word(pattern.type());
    return switch (pattern.patternType()) {
      case LITERAL ->
          matchesSingleResource(pattern) ? type + " " + pattern.name() : "every " + type;
      case PREFIXED -> type + " " + pattern.name() + ALL;
    };
  }

  /** Formats an ACL as a one-line sentence, such as {@code billing may read topic orders}. */
  public static String describe(Acl rule) {
    String deed = word(rule.operation());
    return PrintableText.escape(
        user(rule.principal())
            + switch (rule.permission()) {
              case ALLOW ->
                  " may "
                      + (rule.operation() == AclOperation.ALL ? "perform any operation on" : deed);
              case DENY ->
                  rule.operation() == AclOperation.ALL
                      ? " may not perform any operation on"
                      : " may not " + deed;
            }
            + " "
            + resource(rule.resource())
            + (rule.host().equals(Acl.ANY_HOST) ? "" : " from " + rule.host()));
  }

  /** Returns a text such as {@code READ on topic orders}. */
  public static String describe(CheckPermissions.Item item) {
    return item.operation()
        + " on "
        + (item.type() == ResourceType.CLUSTER
            ? "the cluster"
            : word(item.type()) + " " + item.name());
  }
}

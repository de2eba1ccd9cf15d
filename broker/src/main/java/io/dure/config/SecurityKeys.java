package io.dure.config;

import static io.dure.base.ProgramName.DURE;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.PASSWORD;
import static io.dure.config.ValueType.onlyClass;
import static io.dure.config.ValueType.strings;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The settings of secure clusters and of ACLs. {@link #SUPER_USERS} and {@link #ALLOW_EVERYONE}
 * need {@link #AUTHORIZER}.
 */
public final class SecurityKeys {
  public static final Section KEYS = new Section("Secure clusters and ACLs");

  public static final String STANDARD_AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final ValueType<Set<String>> PRINCIPALS =
      new ValueType<>(
          ValueType.Code.STRING, "User:NAME, with semicolons", SecurityKeys::readPrincipals);

  public static final Setting<Boolean> SECURE =
      KEYS.node("secure", BOOLEAN, "false")
          .text(
              "Creates a secure cluster (--secure) with its own CA, logins and ACLs. A secure node stays secure.");
  public static final Setting<String> JOIN_TOKEN =
      KEYS.node("join.token", PASSWORD)
          .text(
              "What lets this node into a secure cluster (--token): the text that "
                  + DURE
                  + " token prints, or a file that has it. The variable DURE_JOIN_TOKEN works as well.");
  public static final Setting<List<String>> SECURE_HOSTS =
      KEYS.node("secure.hosts", strings("names and addresses, with commas"))
          .text(
              "By what else clients reach this secure node, such as the name of a load"
                  + " balancer: its certificate is good for these, too.");
  public static final Setting<Boolean> AUTHORIZER =
      KEYS.node("authorizer.class.name", onlyClass(STANDARD_AUTHORIZER))
          .text(
              "Enables ACLs. Without an authorizer, all clients have all permissions. Must be the same on every node.");
  public static final Setting<Set<String>> SUPER_USERS =
      KEYS.node("super.users", PRINCIPALS)
          .text(
              "The principals that have all permissions, regardless of ACLs. Must be the same on every node.");
  public static final Setting<Boolean> ALLOW_EVERYONE =
      KEYS.node("allow.everyone.if.no.acl.found", BOOLEAN, "false")
          .text(
              "Allows all users to access resources that have no ACL. Must be the same on every node.");

  private SecurityKeys() {}

  private static Set<String> readPrincipals(String value) throws InvalidValue {
    var principals = new LinkedHashSet<String>();
    for (String principal : value.split(";", -1)) {
      String one = principal.trim();
      if (one.isEmpty()) {
        continue;
      }
      if (one.indexOf(':') < 1 || one.endsWith(":")) {
        throw new InvalidValue(one + " has no type in front, as in User:" + one);
      }
      principals.add(one);
    }
    return principals;
  }
}

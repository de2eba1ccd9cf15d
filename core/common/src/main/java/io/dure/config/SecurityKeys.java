package io.dure.config;

import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.PASSWORD;
import static io.dure.config.ValueType.onlyClass;
import static io.dure.config.ValueType.strings;
import static io.dure.text.ProgramName.DURE;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The settings for secure clusters and ACLs. {@link #SUPER_USERS} and {@link #ALLOW_EVERYONE}
 * require {@link #AUTHORIZER}.
 */
public final class SecurityKeys {
  public static final Section KEYS = new Section("Secure clusters and ACLs");

  public static final String STANDARD_AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final ValueType<Set<String>> PRINCIPALS =
      new ValueType<>(
          ValueType.Code.STRING, "semicolon-separated User:NAME", SecurityKeys::readPrincipals);

  public static final Setting<Boolean> SECURE =
      KEYS.node("secure", BOOLEAN, "false")
          .text(
              "Creates a cluster with its own CA, authentication and ACLs (--secure). This"
                  + " cannot be undone.");
  public static final Setting<String> JOIN_TOKEN =
      KEYS.node("join.token", PASSWORD)
          .text(
              "The token that allows this broker to join a secure cluster (--token): either"
                  + " the output of "
                  + DURE
                  + " token, or a file that contains it. It can also be set with the"
                  + " environment variable DURE_JOIN_TOKEN.");
  public static final Setting<List<String>> SECURE_HOSTS =
      KEYS.node("secure.hosts", strings("comma-separated host names and addresses"))
          .text(
              "Additional names for the broker's certificate in a secure cluster, such as"
                  + " a load balancer's.");
  public static final Setting<Boolean> AUTHORIZER =
      KEYS.node(
              "authorizer.class.name",
              onlyClass(
                  STANDARD_AUTHORIZER,
                  "kafka.security.authorizer.AclAuthorizer",
                  "kafka.security.auth.SimpleAclAuthorizer"))
          .text(
              "Enables ACLs; without it, all clients have all permissions. AclAuthorizer"
                  + " and SimpleAclAuthorizer are aliases. Must be the same on every broker.");
  public static final Setting<Set<String>> SUPER_USERS =
      KEYS.node("super.users", PRINCIPALS)
          .text("The principals with all permissions. Must be the same on every broker.");
  public static final Setting<Boolean> ALLOW_EVERYONE =
      KEYS.node("allow.everyone.if.no.acl.found", BOOLEAN, "false")
          .text(
              "Allows all users to access resources that have no ACL. Must be the same on"
                  + " every broker.");

  private SecurityKeys() {}

  private static Set<String> readPrincipals(String value) throws InvalidValue {
    var principals = new LinkedHashSet<String>();
    for (String principal : value.split(";", -1)) {
      String one = principal.trim();
      if (one.isEmpty()) {
        continue;
      }
      if (one.indexOf(':') < 1 || one.endsWith(":")) {
        throw new InvalidValue(one + " has no principal type; write it as User:" + one);
      }
      principals.add(one);
    }
    return principals;
  }
}

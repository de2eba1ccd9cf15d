package io.dure.cli.client;

import static io.dure.base.ProgramName.DURE;

import io.dure.cli.terminal.CommandWords;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import picocli.CommandLine;

/**
 * The permissions that a command needs for its whole job. The denied request alone does not show
 * them: a producer, for example, is first denied a producer id.
 *
 * @param grants each is what follows {@code acl add USER}; empty if the permissions are not known
 */
public record RequiredAccess(ClusterOptions cluster, List<String> grants) {
  /** A command that knows which permissions it needs. */
  public interface Known {
    RequiredAccess requiredAccess();
  }

  public RequiredAccess {
    grants = List.copyOf(grants);
  }

  public static RequiredAccess of(CommandLine command) {
    if (command.getCommand() instanceof Known known) {
      return known.requiredAccess();
    }
    for (Object mixin : command.getMixins().values()) {
      if (mixin instanceof ClusterOptions cluster) {
        return new RequiredAccess(cluster, List.of());
      }
    }
    return new RequiredAccess(new ClusterOptions(), List.of());
  }

  /** Returns the permission for one operation on each of these resources. */
  public static RequiredAccess to(
      ClusterOptions cluster, AclOperation operation, ResourceType type, List<String> names) {
    String words = AclWords.word(operation) + " " + AclWords.word(type);
    return new RequiredAccess(cluster, names.stream().map(name -> grant(words, name)).toList());
  }

  /** Returns a grant such as {@code --read orders} or {@code create topic orders}. */
  public static String grant(String words, String name) {
    return words + " " + CommandWords.inAcl(name, "NAME");
  }

  /** Returns the lines that say how an administrator grants the permissions. */
  String advice() {
    String user = user();
    String list = "%s acl list --user %s shows the user's rules.".formatted(DURE, user);
    if (grants.isEmpty()) {
      return "The user lacks a permission. An administrator can grant it with %s acl add %s.%n%s"
          .formatted(DURE, user + " OPERATION TYPE NAME", list);
    }
    return "An administrator can grant what this command needs:%n%sA DENY rule takes precedence; %s"
        .formatted(
            grants.stream()
                .map(grant -> "  %s acl add %s %s%n".formatted(DURE, user, grant))
                .collect(Collectors.joining()),
            list);
  }

  /** Returns a placeholder where only the broker knows the user, as for a certificate or token. */
  private String user() {
    String protocol =
        cluster
            .connection()
            .getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
    if (protocol.toUpperCase(Locale.ROOT).equals("PLAINTEXT")) {
      return "ANONYMOUS";
    }
    return cluster
        .loginName()
        .map(name -> AclWords.hasType(name) ? AclWords.USER_TYPE + name : name)
        .map(name -> CommandWords.inAcl(name, "USER"))
        .orElse("USER");
  }
}

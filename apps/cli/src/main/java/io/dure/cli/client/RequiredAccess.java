package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.admin.Grant;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;

/**
 * All permissions that a command requires. They cannot be derived from the denied request alone: a
 * producer, for example, is first denied a producer ID.
 *
 * @param grants the arguments that follow {@code acl add USER}, one entry per permission; empty if
 *     the permissions are unknown
 * @param topics the topics that the command uses, as far as they are known
 */
public record RequiredAccess(ClusterOptions cluster, List<String> grants, List<String> topics) {
  /** A command that declares its required permissions. */
  public interface Known {
    RequiredAccess requiredAccess();
  }

  public RequiredAccess {
    grants = List.copyOf(grants);
    topics = List.copyOf(topics);
  }

  public RequiredAccess(ClusterOptions cluster, List<String> grants) {
    this(cluster, grants, List.of());
  }

  public static RequiredAccess of(CommandLine command) {
    if (command.getCommand() instanceof Known known) {
      return known.requiredAccess();
    }
    ClusterOptions cluster =
        clusterOptions(command.getCommandSpec()).findFirst().orElseGet(ClusterOptions::new);
    return new RequiredAccess(cluster, List.of());
  }

  private static Stream<ClusterOptions> clusterOptions(CommandLine.Model.CommandSpec spec) {
    return spec.userObject() instanceof ClusterOptions found
        ? Stream.of(found)
        : spec.mixins().values().stream().flatMap(RequiredAccess::clusterOptions);
  }

  /** Returns the permissions for one operation on each of the given resources. */
  public static RequiredAccess to(
      ClusterOptions cluster, AclOperation operation, ResourceType type, List<String> names) {
    String words = AclText.word(operation) + " " + AclText.word(type);
    return new RequiredAccess(
        cluster,
        names.stream().map(name -> grant(words, name)).toList(),
        type == ResourceType.TOPIC ? names : List.of());
  }

  /** Returns those of the permissions that the user lacks, or all if that is unknown. */
  public static RequiredAccess missing(ClusterOptions cluster, List<Item> wanted) {
    Collection<Item> lacking = wanted;
    try {
      lacking = OwnPermissions.missing(cluster, wanted).orElse(new LinkedHashSet<>(wanted));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | KafkaException | CommandException _) {
      // The failure that is being explained may concern this request too.
    }
    return new RequiredAccess(
        cluster,
        lacking.stream()
            .map(it ->
                grant(AclText.word(it.operation()) + " " + AclText.word(it.type()), it.name()))
            .toList());
  }

  /** Returns a grant such as {@code --read orders} or {@code create topic orders}. */
  public static String grant(String words, String name) {
    return words + " " + CommandWords.inAcl(name, "NAME");
  }

  /** Returns a hint that explains how an administrator can grant the permissions. */
  String advice() {
    String user = user();
    String list = "%s acl list --user %s shows the user's ACLs.".formatted(DURE, user);
    if (grants.isEmpty()) {
      return ("The user lacks a required permission. An administrator can grant it with %s acl add"
              + " %s.%n%s")
          .formatted(DURE, user + " OPERATION TYPE NAME", list);
    }
    return ("An administrator can grant the required permissions with:%n%sA DENY ACL takes"
            + " precedence; %s")
        .formatted(
            grants.stream()
                .map(grant -> "  %s acl add %s %s%n".formatted(DURE, user, grant))
                .collect(Collectors.joining()),
            list + sharingAdvice(user));
  }

  private String sharingAdvice(String user) {
    try {
      return grants.stream().anyMatch(it -> it.matches("(--(read|write)|(read|write) topic) .*"))
              && FullTeam.seesAny(cluster)
          ? "%nThe owner of another team can share its topics with: %s team share TEAM %s --read TOPIC"
              .formatted(DURE, user)
          : "";
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  /**
   * Returns the user name, or a placeholder if only the broker can determine it, as with a
   * certificate or token.
   */
  public String user() {
    String protocol =
        cluster
            .settings()
            .fromFile()
            .getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
    if (protocol.toUpperCase(Locale.ROOT).equals("PLAINTEXT")) {
      return "ANONYMOUS";
    }
    return cluster
        .settings()
        .loginName()
        .map(name -> Grant.isPrincipal(name) ? AclSyntax.USER_TYPE + name : name)
        .map(name -> CommandWords.inAcl(name, "USER"))
        .orElse("USER");
  }
}

package io.dure.cli.security;

import io.dure.admin.Grant;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.terminal.CommandException;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The arguments that specify the ACLs to add or remove: the principal and the permissions to allow
 * or deny.
 */
final class AclArguments {
  @Parameters(index = "0", paramLabel = "USER", description = "User name, or '*' for all users.")
  String user = "";

  @Parameters(
      index = "1..*",
      paramLabel = "OPERATION TYPE NAME",
      description = "A single permission in Kafka's terms, such as: alter-configs topic orders")
  List<String> explicit = List.of();

  @Mixin PermissionOptions permissions = new PermissionOptions();

  @Option(names = "--deny", description = "Use DENY ACLs, which take precedence over ALLOW ACLs.")
  boolean deny;

  @Option(
      names = "--from",
      paramLabel = "ADDRESS",
      description =
          "Apply only to connections from this IP address or network, such as 10.0.0.0/8.")
  Optional<String> from = Optional.empty();

  String principal() {
    return AclSyntax.principal(user);
  }

  boolean isEmpty() {
    return explicit.isEmpty() && permissions.permissions().isEmpty();
  }

  List<Acl> rules() {
    List<Grant> all = new ArrayList<>(permissions.permissions());
    if (!explicit.isEmpty()) {
      all.add(explicitPermission());
    }
    String host = from.map(AclArguments::address).orElse(Acl.ANY_HOST);
    PermissionType permission = deny ? PermissionType.DENY : PermissionType.ALLOW;
    return all.stream().map(it -> it.acl(principal(), host, permission)).distinct().toList();
  }

  private Grant explicitPermission() {
    boolean isCluster =
        explicit.size() == 2 && AclSyntax.type(explicit.get(1)) == ResourceType.CLUSTER;
    if (explicit.size() != 3 && !isCluster) {
      throw new CommandException(
          "expected OPERATION TYPE NAME, such as: alter-configs topic orders%nGot: %s"
              .formatted(String.join(" ", explicit)));
    }
    ResourceType type = AclSyntax.type(explicit.get(1));
    return new Grant(
        AclSyntax.operation(explicit.getFirst(), type),
        AclSyntax.pattern(type, isCluster ? "" : explicit.get(2)));
  }

  static String address(String text) {
    return Grant.host(text)
        .orElseThrow(() ->
            new CommandException(
                "--from expects an IP address or a network such as 10.0.0.0/8 or fd00::/8 (host"
                    + " names are not supported), but got "
                    + text));
  }
}

package io.dure.cli.security;

import io.dure.cli.client.AclWords;
import io.dure.cli.security.RightsOptions.Right;
import io.dure.cli.terminal.CommandException;
import io.dure.security.Acl;
import io.dure.security.IpNetwork;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name rules to add or remove: whose they are, and what they allow or deny. */
final class AclArguments {
  @Parameters(index = "0", paramLabel = "USER", description = "Whose rights; '*' for every user.")
  String user = "";

  @Parameters(
      index = "1..*",
      paramLabel = "OPERATION TYPE NAME",
      description = "One right by Kafka's names, such as: alter-configs topic orders")
  List<String> exact = List.of();

  @Mixin RightsOptions rights = new RightsOptions();

  @Option(names = "--deny", description = "Rules that deny. They win over all that allow.")
  boolean deny;

  @Option(
      names = "--from",
      paramLabel = "ADDRESS",
      description = "Only for connections from this IP address or network, such as 10.0.0.0/8.")
  Optional<String> from = Optional.empty();

  String principal() {
    return AclWords.principal(user);
  }

  boolean isEmpty() {
    return exact.isEmpty() && rights.rights().isEmpty();
  }

  List<Acl> rules() {
    List<Right> all = new ArrayList<>(rights.rights());
    if (!exact.isEmpty()) {
      all.add(exactRight());
    }
    String host = from.map(AclArguments::address).orElse(Acl.ANY_HOST);
    PermissionType permission = deny ? PermissionType.DENY : PermissionType.ALLOW;
    return all.stream()
        .map(right -> new Acl(right.resource(), principal(), host, right.operation(), permission))
        .distinct()
        .toList();
  }

  private Right exactRight() {
    boolean isCluster = exact.size() == 2 && AclWords.type(exact.get(1)) == ResourceType.CLUSTER;
    if (exact.size() != 3 && !isCluster) {
      throw new CommandException(
          "a right is OPERATION TYPE NAME, such as: alter-configs topic orders%nNot: %s"
              .formatted(String.join(" ", exact)));
    }
    ResourceType type = AclWords.type(exact.get(1));
    return new Right(
        AclWords.operation(exact.getFirst(), type),
        AclWords.pattern(type, isCluster ? "" : exact.get(2)));
  }

  /**
   * Returns a network as it was typed, or an IP address as the brokers write it, because they
   * compare addresses as text.
   */
  static String address(String text) {
    if (IpNetwork.isCidr(text) && IpNetwork.parse(text).isPresent()) {
      return text;
    }
    try {
      return InetAddress.ofLiteral(text).getHostAddress();
    } catch (IllegalArgumentException e) {
      throw new CommandException(
          "--from takes an IP address or a network such as 10.0.0.0/8 or fd00::/8, as brokers compare no names; not "
              + text);
    }
  }
}

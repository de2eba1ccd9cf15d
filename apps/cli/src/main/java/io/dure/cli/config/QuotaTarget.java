package io.dure.cli.config;

import io.dure.cli.terminal.CommandException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Option;

/** The options that select a quota entity, and the entity's display format. */
public final class QuotaTarget {
  /** Selects the default entity, which applies to clients without a specific quota. */
  private static final String ALL = "*";

  @Option(
      names = "--user",
      paramLabel = "USER",
      description = "User name, or '*' for the default user quota.")
  Optional<String> user = Optional.empty();

  @Option(
      names = "--client-id",
      paramLabel = "ID",
      description =
          "Client ID, or '*' for the default. With --user, applies only to that user's clients.")
  Optional<String> clientId = Optional.empty();

  @Option(
      names = "--ip",
      paramLabel = "ADDRESS",
      description = "IP address, or '*' for the default. Valid only with --connections.")
  Optional<String> ip = Optional.empty();

  ClientQuotaEntity entity() {
    Map<String, String> entries = new LinkedHashMap<>();
    put(entries, ClientQuotaEntity.USER, user);
    put(entries, ClientQuotaEntity.CLIENT_ID, clientId);
    put(entries, ClientQuotaEntity.IP, ip);
    if (entries.isEmpty()) {
      throw new CommandException(
          "specify an entity with --user USER, --client-id ID, or --ip ADDRESS");
    }
    return new ClientQuotaEntity(entries);
  }

  /** Kafka represents the default entity with a null name. */
  private static void put(Map<String, String> entries, String type, Optional<String> name) {
    name.ifPresent(given -> entries.put(type, given.equals(ALL) ? null : given));
  }

  /** Describes an entity, such as {@code user billing} or {@code default client-id}. */
  public static String describe(ClientQuotaEntity entity) {
    var describe = new StringBuilder();
    for (String type :
        new String[] {ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP}) {
      if (entity.entries().containsKey(type)) {
        String name = entity.entries().get(type);
        describe.append(describe.isEmpty() ? "" : ", ");
        describe.append(name == null ? "default " + type : type + " " + name);
      }
    }
    return describe.toString();
  }
}

package io.dure.cli.config;

import io.dure.cli.terminal.CommandException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Option;

/** The options that say whom a quota is for, and how that is written. */
final class QuotaTarget {
  /** Stands for all who have no quota of their own. */
  private static final String ALL = "*";

  @Option(
      names = "--user",
      paramLabel = "USER",
      description = "This user; '*' for each one without a quota of its own.")
  Optional<String> user = Optional.empty();

  @Option(
      names = "--client-id",
      paramLabel = "ID",
      description = "Programs with this client id, of the user if one is given; '*' as for users.")
  Optional<String> clientId = Optional.empty();

  @Option(
      names = "--ip",
      paramLabel = "ADDRESS",
      description = "Clients at this IP address; '*' as for users. Only for --connections.")
  Optional<String> ip = Optional.empty();

  ClientQuotaEntity entity() {
    Map<String, String> entries = new LinkedHashMap<>();
    put(entries, ClientQuotaEntity.USER, user);
    put(entries, ClientQuotaEntity.CLIENT_ID, clientId);
    put(entries, ClientQuotaEntity.IP, ip);
    if (entries.isEmpty()) {
      throw new CommandException(
          "say whom the quota is for: --user USER, --client-id ID or --ip IP");
    }
    return new ClientQuotaEntity(entries);
  }

  /** In Kafka the default of a kind has no name. */
  private static void put(Map<String, String> entries, String type, Optional<String> name) {
    name.ifPresent(given -> entries.put(type, given.equals(ALL) ? null : given));
  }

  /** Describes whom a quota is for: {@code user billing}, {@code every other client-id}. */
  static String words(ClientQuotaEntity entity) {
    var words = new StringBuilder();
    for (String type :
        new String[] {ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP}) {
      if (entity.entries().containsKey(type)) {
        String name = entity.entries().get(type);
        words.append(words.isEmpty() ? "" : ", ");
        words.append(name == null ? "every other " + type : type + " " + name);
      }
    }
    return words.toString();
  }
}

package io.dure.cli.security;

import io.dure.security.Authorizer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * The broker settings that allow operations without an ACL. Apache Kafka does not report their
 * values, and Dure reports them only to authorized users.
 *
 * @param superUsers the principals that have all permissions; empty if unknown
 * @param isOpen whether resources without ACLs are open to all users; empty if unknown
 */
public record AuthorizerSettings(Optional<Set<String>> superUsers, Optional<Boolean> isOpen) {
  static final AuthorizerSettings UNKNOWN =
      new AuthorizerSettings(Optional.empty(), Optional.empty());

  static final String SUPER_USERS = "super.users";
  static final String OPEN = "allow.everyone.if.no.acl.found";

  /**
   * Treats unknown settings as unset: there are no super users, and access is denied by default.
   */
  public Authorizer authorizer() {
    return new Authorizer(superUsers.orElse(Set.of()), isOpen.orElse(false));
  }

  public static AuthorizerSettings read(Admin admin)
      throws ExecutionException, InterruptedException {
    Optional<Node> any = admin.describeCluster().nodes().get().stream().findFirst();
    if (any.isEmpty()) {
      return UNKNOWN;
    }
    var broker = new ConfigResource(ConfigResource.Type.BROKER, any.get().idString());
    try {
      return of(
          admin.describeConfigs(List.of(broker)).all().get().values().stream()
              .flatMap(config -> config.entries().stream())
              .collect(Collectors.toMap(ConfigEntry::name, Function.identity())));
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof AuthorizationException) {
        return UNKNOWN;
      }
      throw failure;
    }
  }

  private static AuthorizerSettings of(Map<String, ConfigEntry> settings) {
    return new AuthorizerSettings(
        value(settings, SUPER_USERS)
            .map(text ->
                Arrays.stream(text.split(";"))
                    .map(String::strip)
                    .filter(user -> !user.isEmpty())
                    .collect(Collectors.toSet())),
        value(settings, OPEN).map(text -> Boolean.parseBoolean(text.strip())));
  }

  /**
   * Returns the value of a setting: an empty string if it is not set, or empty if the broker hides
   * it.
   */
  private static Optional<String> value(Map<String, ConfigEntry> settings, String key) {
    ConfigEntry entry = settings.get(key);
    if (entry == null || (entry.value() == null && entry.source() == ConfigSource.DEFAULT_CONFIG)) {
      return Optional.of("");
    }
    return Optional.ofNullable(entry.value());
  }
}

package io.dure.console.records;

import io.dure.admin.BuiltInSchemas;
import io.dure.console.node.ClusterClient;
import io.dure.http.login.ConsoleUser;
import io.dure.rpc.ConsoleRequest.User;
import io.dure.schema.BuiltInRegistry;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.SchemaDecoder;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * Provides the decoder of each user. Unless another registry is configured, it reads the built-in
 * one with that user's permissions, and caches the schemas for that user alone. Thread-safe.
 */
public final class UserDecoders {
  private static final int MAX_USERS = 100;

  private final SchemaDecoder configured;
  private final ClusterClient.Factory clients;
  private final Function<BuiltInRegistry, RegistryDecoder> factory =
      RegistryDecoder.sharingLimits();
  private final SequencedMap<User, SchemaDecoder> decoders = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * @param configured {@link SchemaDecoder#NONE} if no other registry is configured
   */
  public UserDecoders(SchemaDecoder configured, ClusterClient.Factory clients) {
    this.configured = configured;
    this.clients = clients;
  }

  /** Returns how a request to a partition's leader names the user. */
  public static Optional<User> identity(ConsoleUser user) {
    return Optional.of(new User(user.kafkaPrincipal(), user.host()));
  }

  /**
   * @param user if empty, as in the requests of earlier releases, the built-in registry is not read
   */
  public synchronized SchemaDecoder of(Optional<User> user) {
    if (user.isEmpty() || !configured.equals(SchemaDecoder.NONE)) {
      return configured;
    }
    SchemaDecoder decoder = decoders.computeIfAbsent(user.get(), this::create);
    if (decoders.size() > MAX_USERS) {
      decoders.pollFirstEntry();
    }
    return decoder;
  }

  private SchemaDecoder create(User user) {
    ClusterClient client =
        clients.clientOf(Optional.of(new ConsoleUser(user.principal(), user.host(), false)));
    return factory.apply(new BuiltInSchemas(client.registry(), outage -> outage));
  }
}

package io.dure.console.records;

import io.dure.admin.BuiltInSchemas;
import io.dure.base.TopicId;
import io.dure.console.node.UserClients;
import io.dure.http.login.ConsoleUser;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.SchemaOrigin;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient;
import io.dure.rpc.ConsoleRequest.User;
import io.dure.schema.BuiltInRegistry;
import io.dure.schema.RegistryDecoder;
import io.dure.schema.SchemaDecoder;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Provides the decoder of each user. Unless another registry is configured, it reads the built-in
 * one with that user's permissions, and caches the schemas for that user alone. Thread-safe.
 */
public final class UserDecoders {
  private static final int MAX_USERS = 100;

  /**
   * All that the registry's response for an ID depends on.
   *
   * @param registry the topic of the registry, which may be deleted and replaced
   * @param foreignTopic the topic of the records, if it is {@linkplain SchemaOrigin foreign}
   */
  private record Key(User user, Optional<TopicId> registry, Optional<String> foreignTopic) {}

  private final SchemaDecoder configured;
  private final UserClients clients;
  private final Supplier<ClusterImage> image;
  private final Function<BuiltInRegistry, RegistryDecoder> factory =
      RegistryDecoder.sharingLimits();
  private final SequencedMap<Key, SchemaDecoder> decoders = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * @param configured {@link SchemaDecoder#NONE} if no other registry is configured
   */
  public UserDecoders(SchemaDecoder configured, UserClients clients, Supplier<ClusterImage> image) {
    this.image = image;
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
  public SchemaDecoder of(Optional<User> user) {
    return of(user, Optional.empty());
  }

  /** Like {@link #of(Optional)}, for records whose IDs may belong to another registry. */
  public SchemaDecoder of(Optional<User> user, String topic) {
    return of(user, SchemaOrigin.foreign(image.get(), topic).map(_ -> topic));
  }

  private synchronized SchemaDecoder of(Optional<User> user, Optional<String> foreignTopic) {
    if (user.isEmpty() || !configured.equals(SchemaDecoder.NONE)) {
      return configured;
    }
    Optional<TopicId> registry =
        image.get().forClients().topic(RegistryTopic.NAME).map(TopicImage::id);
    SchemaDecoder decoder =
        decoders.computeIfAbsent(new Key(user.get(), registry, foreignTopic), this::create);
    if (decoders.size() > MAX_USERS) {
      decoders.pollFirstEntry();
    }
    return decoder;
  }

  private SchemaDecoder create(Key key) {
    User user = key.user();
    ClusterClient client =
        clients.clientOf(Optional.of(new ConsoleUser(user.principal(), user.host(), false)));
    return factory.apply(
        new BuiltInSchemas(client.registry(), key.foreignTopic(), outage -> outage));
  }
}

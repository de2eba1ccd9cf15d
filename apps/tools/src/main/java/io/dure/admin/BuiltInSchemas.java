package io.dure.admin;

import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import io.dure.schema.BuiltInRegistry;
import io.dure.schema.SchemaId;
import io.dure.schema.SubjectVersions;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.common.errors.AuthorizationException;

/** Looks up the schemas of records in the built-in registry. Thread-safe. */
public final class BuiltInSchemas implements BuiltInRegistry {
  private final RegistryClient client;
  private final Optional<String> topicSubject;
  private final Function<Failed, Lookup> unknownOutage;
  private volatile boolean hasSchemas;

  /**
   * @param unknownOutage decides the result of an outage while the cluster may have no schemas
   */
  public BuiltInSchemas(RegistryClient client, Function<Failed, Lookup> unknownOutage) {
    this(client, Optional.empty(), unknownOutage);
  }

  /**
   * @param topic the topic of the records, whose IDs may belong to another registry
   */
  public BuiltInSchemas(
      RegistryClient client, Optional<String> topic, Function<Failed, Lookup> unknownOutage) {
    this.client = client;
    this.topicSubject = topic.map(it -> it + "-value");
    this.unknownOutage = unknownOutage;
  }

  @Override
  public Optional<Integer> latest(String subject) {
    // A number is usually an ID. Unlike a lookup, a list causes no denial in the broker's log.
    Optional<Entry> latest =
        subject.matches("\\d+(-key|-value)?")
            ? client.subjects(subject, false).filter(it -> it.subject().equals(subject)).findFirst()
            : client.latest(subject);
    return latest.map(Entry::id);
  }

  @Override
  public Lookup schema(SchemaId id) {
    RegistryQuery query =
        id.guid()
            .<RegistryQuery>map(guid -> new RegistryQuery.GetByGuid(guid.toString(), true))
            .orElseGet(() -> new RegistryQuery.GetById(id.number(), topicSubject, true));
    try {
      Optional<Entry> entry = client.find(query, Entry.class);
      hasSchemas = hasSchemas || entry.isPresent() || client.subjects("", true).anyMatch(_ -> true);
      return entry.map(this::withReferences).orElseGet(() -> new Missing(!hasSchemas));
    } catch (AuthorizationException _) {
      return new Denied();
    } catch (RuntimeException e) {
      int code = e instanceof RegistryClient.Failed failed ? failed.code : Failure.TIMEOUT;
      if (code == Failure.STORE_FAILED && !hasSchemas) {
        return new Missing(true); // another registry or a mirror owns the topic
      }
      var failure = new Failed(String.valueOf(e.getMessage()), code >= Failure.STORE_FAILED);
      return hasSchemas || !failure.affectsAll() ? failure : unknownOutage.apply(failure);
    }
  }

  private Lookup withReferences(Entry entry) {
    RegistrySchema schema = entry.schema();
    try {
      return new Found(
          entry.id(), schema.type(), schema.text(), schema.referencedTexts(this::read));
    } catch (IllegalArgumentException e) {
      return new Failed(String.valueOf(e.getMessage()), false);
    }
  }

  private RegistrySchema read(Reference reference) {
    var query = new RegistryQuery.GetVersion(reference.subject(), reference.version(), true, true);
    return client.read(query, Entry.class).schema();
  }

  /**
   * A cluster whose {@code _schemas} is not served has no subjects, and neither has Apache Kafka.
   */
  @Override
  public SubjectVersions versions(String subject) {
    try {
      return SubjectVersions.of(
          client
              .list(RegistryQuery.ListSchemas.versionsOf(subject))
              .takeWhile(it -> it.subject().equals(subject))
              .map(it -> new SubjectVersions.Version(it.id(), UUID.fromString(it.guid())))
              .toList());
    } catch (RegistryClient.Failed e) {
      if (e.code != Failure.STORE_FAILED) {
        throw e;
      }
      return SubjectVersions.NONE;
    }
  }
}

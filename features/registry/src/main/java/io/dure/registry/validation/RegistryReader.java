package io.dure.registry.validation;

import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryQuery.ListSchemas;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import io.dure.schema.BuiltInRegistry;
import io.dure.schema.RegisteredSchema;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import io.dure.schema.SubjectVersions.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads what the checks need from the registry, without blocking. A result fails with {@link
 * Unavailable} if the registry does not respond, and with an {@link IllegalArgumentException} if a
 * schema is unusable. Thread-safe.
 *
 * @param registry sends a query with all permissions, and calls back on any thread
 * @param parsing runs work that may take long
 */
record RegistryReader(
    BiConsumer<RegistryQuery, Consumer<RegistryResponse>> registry, Executor parsing) {
  /** The registry has not answered a query. */
  static final class Unavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unavailable(String reason) {
      super(reason, null, false, false);
    }
  }

  /** Interrupts the walk over the references at one that has not been read yet. */
  private static final class Unread extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient Reference reference;

    Unread(Reference reference) {
      super(null, null, false, false);
      this.reference = reference;
    }
  }

  /** Returns the exception with which a result has failed. */
  static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  <R extends RegistryResponse> CompletableFuture<R> read(RegistryQuery query, Class<R> type) {
    var result = new CompletableFuture<R>();
    registry.accept(
        query,
        response -> {
          if (response instanceof Failure failure) {
            result.completeExceptionally(
                failure.code() >= Failure.STORE_FAILED
                    ? new Unavailable(failure.message())
                    : new IllegalArgumentException(failure.message()));
          } else {
            result.complete(type.cast(response));
          }
        });
    return result;
  }

  CompletableFuture<SubjectVersions> versions(String topic, RecordPart part) {
    return versions(
        ListSchemas.versionsOf(SubjectVersions.subjectOf(topic, part)), new ArrayList<>());
  }

  private CompletableFuture<SubjectVersions> versions(ListSchemas query, List<Version> found) {
    String subject = query.subjectPrefix();
    return read(query, RegistryResponse.Page.class)
        .thenCompose(page -> {
          page.entries().stream()
              .filter(it -> it.subject().equals(subject))
              .forEach(it -> found.add(new Version(it.id(), UUID.fromString(it.guid()))));
          return page.next()
              .filter(it -> it.subject().equals(subject))
              .map(it -> versions(query.after(it), found))
              .orElseGet(() -> CompletableFuture.completedFuture(SubjectVersions.of(found)));
        });
  }

  /**
   * An ID can mean another schema after the registry's topic has been replaced, but a GUID cannot.
   */
  CompletableFuture<RegisteredSchema> schema(Version version) {
    return read(new RegistryQuery.GetByGuid(version.guid().toString(), true), Entry.class)
        .thenCompose(it -> parse(it.id(), it.schema()));
  }

  CompletableFuture<RegisteredSchema> parse(int id, RegistrySchema schema) {
    return referencedTexts(schema, new HashMap<>())
        .thenApplyAsync(
            texts ->
                RegisteredSchema.parse(
                    new BuiltInRegistry.Found(id, schema.type(), schema.text(), texts)),
            parsing);
  }

  private CompletableFuture<SequencedMap<String, String>> referencedTexts(
      RegistrySchema schema, Map<Reference, RegistrySchema> known) {
    try {
      return CompletableFuture.completedFuture(
          schema.referencedTexts(
              it -> Optional.ofNullable(known.get(it)).orElseThrow(() -> new Unread(it))));
    } catch (Unread unread) {
      Reference next = unread.reference;
      return read(
              new RegistryQuery.GetVersion(next.subject(), next.version(), true, true), Entry.class)
          .thenCompose(entry -> {
            known.put(next, entry.schema());
            return referencedTexts(schema, known);
          });
    } catch (IllegalArgumentException tooMany) {
      return CompletableFuture.failedFuture(tooMany);
    }
  }
}

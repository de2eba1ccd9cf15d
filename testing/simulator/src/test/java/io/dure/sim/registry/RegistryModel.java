package io.dure.sim.registry;

import io.dure.base.StepException;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.rpc.RegistrySchema;
import io.dure.runtime.loop.Async;
import io.dure.sim.Violation;
import io.dure.sim.broker.Connections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Sends the registry's requests, and checks the responses against its invariants. One instance can
 * follow the applications from cluster to cluster. A step fails if the registry is unavailable.
 */
public final class RegistryModel {
  private final Map<Integer, String> meanings = new TreeMap<>();

  /** The subjects in which each ID was confirmed. */
  private final Map<Integer, Set<String>> confirmed = new HashMap<>();

  private final Map<RegistryResponse.SubjectVersion, Integer> versions = new HashMap<>();
  private final Set<String> deleted = new HashSet<>();

  /** Returns a schema that differs from those of other numbers, and is compatible with them. */
  public static RegistrySchema schema(long number) {
    return new RegistrySchema(
        "AVRO",
        "{\"type\":\"record\",\"name\":\"R\",\"doc\":\"%d\",\"fields\":[]}".formatted(number),
        List.of());
  }

  /** Registers a {@link #schema}, and returns its ID. */
  public Async<Integer> register(Connections client, String subject, RegistrySchema schema) {
    return call(client, new RegistryRequest.RegisterSchema(subject, schema))
        .map(response -> {
          Violation.require(
              response instanceof RegistryResponse.Registered,
              "a compatible schema is registered",
              response::toString);
          RegistryResponse.Entry entry = ((RegistryResponse.Registered) response).entry();
          observe(entry.id(), schema);
          confirmed.computeIfAbsent(entry.id(), _ -> new HashSet<>()).add(subject);
          var version = new RegistryResponse.SubjectVersion(subject, entry.version());
          Violation.require(
              versions.merge(version, entry.id(), (first, _) -> first) == entry.id()
                  || deleted.contains(subject),
              "a version has one ID",
              entry::toString);
          return entry.id();
        });
  }

  /** Returns the schema of an ID, or empty if the registry does not have it. */
  public Async<Optional<RegistrySchema>> read(Connections client, int id) {
    return Async.defer(() -> {
      boolean wasConfirmed = mustExist(id);
      var query = new RegistryQuery.GetById(id, Optional.empty(), false);
      return call(client, new RegistryRequest.ReadRegistry(query))
          .map(response -> {
            if (response instanceof RegistryResponse.Entry entry) {
              observe(id, entry.schema());
              return Optional.of(entry.schema());
            }
            Violation.require(
                !(wasConfirmed && mustExist(id)),
                "a registered ID is found through every broker",
                response::toString);
            return Optional.empty();
          });
    });
  }

  /** Deletes a subject, first softly and then permanently. */
  public Async<Async.Unit> delete(Connections client, String subject) {
    return Async.defer(() -> {
      deleted.add(subject);
      return call(client, new RegistryRequest.DeleteSchemas(subject, Optional.empty(), false))
          .then(
              _ -> call(client, new RegistryRequest.DeleteSchemas(subject, Optional.empty(), true)))
          .accept(_ -> {});
    });
  }

  /** Allows IDs to be lost, as in a restore or a failover. They still must not change meaning. */
  public void allowLoss(IntPredicate ids) {
    confirmed.keySet().removeIf(ids::test);
    versions.values().removeIf(ids::test);
  }

  /** Returns all IDs that a client has seen, in ascending order. */
  public List<Integer> ids() {
    return List.copyOf(meanings.keySet());
  }

  private boolean mustExist(int id) {
    return !deleted.containsAll(confirmed.getOrDefault(id, Set.of()));
  }

  private void observe(int id, RegistrySchema schema) {
    String first = meanings.merge(id, schema.text(), (known, _) -> known);
    Violation.require(
        first.equals(schema.text()),
        "an ID never means two schemas",
        () -> "%d was %s, and is now %s".formatted(id, first, schema.text()));
  }

  private static Async<RegistryResponse> call(
      Connections client, RegistryRequest<RegistryResponse> request) {
    return Async.defer(() -> client.call(request))
        .map(response -> {
          if (response instanceof Failure failure && failure.status() == 500) {
            throw new StepException(failure.message());
          }
          return response;
        });
  }
}

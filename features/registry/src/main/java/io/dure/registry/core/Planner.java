package io.dure.registry.core;

import io.dure.memory.MemoryBudget;
import io.dure.registry.core.RegistryRecord.Counter;
import io.dure.registry.core.RegistryRecord.RecordKey;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryRequest.ReadRegistry;
import io.dure.rpc.RegistryResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides a request without changing the state, and protects the IDs that have been used.
 *
 * <p>A log whose {@link Counter} is missing or names another topic is a copy, and may lack its end.
 * Running producers have cached the IDs that were assigned there. New IDs therefore skip a range,
 * so that the lost IDs stay unknown instead of meaning other schemas. The range depends on the
 * topic, so that every leader skips the same IDs, but two copies do not. In a cluster that has
 * copied other topics, an empty log counts as a copy that lacks everything.
 */
public final class Planner {
  private static final int MIN_SKIPPED_IDS = 100_000;

  private final RegistryState state;
  private final String topicId;
  private final boolean hasCopies;
  private final Parser parser;

  Planner(RegistryState state, String topicId, boolean hasCopies, MemoryBudget parsing) {
    this.hasCopies = hasCopies;
    this.state = state;
    this.topicId = topicId;
    this.parser = new Parser(parsing);
  }

  /** Answers a request that {@linkplain Requests#adds adds} nothing while there is no topic. */
  public static RegistryResponse answerWhileEmpty(
      RegistryRequest<?> request, MemoryBudget parsing) {
    var empty = new RegistryState(MemoryBudget.unlimited());
    return new Planner(empty, "", false, parsing).plan(request, _ -> true).response();
  }

  Plan plan(RegistryRequest<?> request, Predicate<String> mayDescribe) {
    var queries = new Queries(state, mayDescribe);
    var registrations = new Registrations(state, queries, parser, highestId());
    var changes = new Changes(state, queries);
    try {
      return withCounter(
          switch (request) {
            case ReadRegistry(RegistryQuery.FindSchema it) -> new Plan(registrations.find(it));
            case ReadRegistry(RegistryQuery.TestSchema it) -> new Plan(registrations.test(it));
            case ReadRegistry(RegistryQuery it) -> new Plan(queries.answer(it));
            case RegistryRequest.RegisterSchema it -> registrations.register(it);
            case RegistryRequest.DeleteSchemas it -> changes.delete(it);
            case RegistryRequest.AlterRegistryConfig it -> changes.alterConfig(it);
            case RegistryRequest.AlterRegistryMode it -> changes.alterMode(it);
          });
    } catch (Rejection e) {
      return new Plan(e.failure());
    } finally {
      parser.release();
    }
  }

  private boolean isOwnLog() {
    return state.topicId().equals(Optional.of(topicId));
  }

  private long highestId() {
    boolean isCopy =
        !isOwnLog() && (hasCopies || state.highestId() > 0 || state.topicId().isPresent());
    return state.highestId()
        + (isCopy ? MIN_SKIPPED_IDS + Math.floorMod(topicId.hashCode(), MIN_SKIPPED_IDS) : 0);
  }

  /** The counter comes first, because a large change may be committed only in part. */
  private Plan withCounter(Plan plan) {
    if (plan.records().isEmpty()) {
      return plan;
    }
    List<RegistryRecord> records = new ArrayList<>(state.missingTombstones());
    records.addAll(plan.records());
    if (!isOwnLog() || records.stream().anyMatch(it -> it.value().isEmpty())) {
      records.addFirst(RegistryRecord.of(RecordKey.COUNTER, new Counter(highestId(), topicId)));
    }
    return new Plan(plan.response(), records, plan.warnings());
  }
}

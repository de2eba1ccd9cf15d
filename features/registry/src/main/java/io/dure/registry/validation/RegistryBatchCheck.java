package io.dure.registry.validation;

import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.RecordPolicy;
import io.dure.contract.RecordRule;
import io.dure.contract.TopicContract;
import io.dure.schema.RegisteredSchema;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import io.dure.schema.SubjectVersions.Version;
import io.dure.schema.budget.WorkBudget;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Checks one batch with what this broker has cached. A run ends at the first thing that is missing,
 * and is repeated when that has been loaded. Used by one thread at a time.
 *
 * <p>A cached subject suffices to accept an ID. Only a lookup that began after the batch's arrival
 * can reject one. While the registry is unavailable, a batch that needs it does not wait.
 */
final class RegistryBatchCheck implements RecordChecks.BatchCheck, TopicContract.Schemas {
  /** The memory for checking one record, and that for the schemas of one batch. */
  private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 16;

  /** Ends a run. */
  private static final class Interrupted extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient RecordChecks.Result result;

    Interrupted(RecordChecks.Result result) {
      super(null, null, false, false);
      this.result = result;
    }
  }

  private final RegistryChecks checks;
  private final TopicSubjects subjects;
  private final String topic;
  private final RecordPolicy policy;
  private final int partition;
  private final long arrivalMs;
  private final long currentLookup;

  /** The batch keeps its schemas, which a full cache could evict between two runs. */
  private final Map<UUID, CompletableFuture<RegisteredSchema>> schemas = new HashMap<>(2);

  private TopicSubjects.Known known;
  private Consumer<Runnable> missing = Runnable::run;

  RegistryBatchCheck(
      RegistryChecks checks,
      TopicSubjects subjects,
      String topic,
      RecordPolicy policy,
      int partition,
      long nowMs) {
    this.checks = checks;
    this.subjects = subjects;
    this.topic = topic;
    this.policy = policy;
    this.partition = partition;
    this.arrivalMs = nowMs;
    this.currentLookup = subjects.onBatch();
    this.known = subjects.known();
  }

  @Override
  public RecordChecks.Result run(ByteBuffer batch, long recordBytes) {
    known = subjects.known();
    var findings = new BatchFindings(policy, partition);
    try {
      Optional<RecordRule> rule =
          Optional.of(policy.rule()).filter(it -> !it.isEmpty()).map(checks.cache()::rule);
      var budget = WorkBudget.of(TopicContract.maxSteps(recordBytes), MAX_HEAP_BYTES);
      return findings.check(batch, new TopicContract(topic, this, rule), budget);
    } catch (Interrupted e) {
      // With warnings alone, the registry's failures must not fail writes.
      return e.result instanceof RecordChecks.Unavailable && !policy.mayReject()
          ? RecordChecks.Checked.VALID
          : e.result;
    } catch (IllegalArgumentException unusable) {
      return findings.failed(String.valueOf(unusable.getMessage()));
    }
  }

  @Override
  public void load(Runnable then) {
    missing.accept(then);
  }

  @Override
  public SubjectVersions versions(RecordPart part) {
    if (known.versions().isEmpty() || isOld()) {
      long next = known.lookup() + 1;
      throw interruption(then -> subjects.await(next, then));
    }
    return Objects.requireNonNull(known.versions().get().get(part));
  }

  @Override
  public Optional<Version> find(RecordPart part, SchemaId id) {
    Optional<Version> version = versions(part).find(id);
    if (version.isEmpty()
        && id.isConfluent()
        && (known.lookup() < currentLookup || known.failure().isPresent())) {
      throw interruption(then -> subjects.await(currentLookup, then));
    }
    return version;
  }

  private boolean isOld() {
    return arrivalMs - known.startMs() > TopicSubjects.MAX_AGE_MS;
  }

  private Interrupted interruption(Consumer<Runnable> load) {
    missing = load;
    return known
        .failure()
        .filter(_ -> !isOld())
        .map(this::unavailable)
        .orElseGet(() -> new Interrupted(new RecordChecks.Incomplete()));
  }

  private Interrupted unavailable(String reason) {
    return new Interrupted(
        new RecordChecks.Unavailable(
            "The records of %s cannot be validated now, because the schema registry is unavailable. %s"
                .formatted(topic, reason)));
  }

  @Override
  public RegisteredSchema parsed(Version version) {
    CompletableFuture<RegisteredSchema> schema = schemas.get(version.guid());
    if (schema == null) {
      long schemaBytes =
          schemas.values().stream()
              .filter(it -> it.state() == Future.State.SUCCESS)
              .mapToLong(it -> it.resultNow().heapBytes())
              .sum();
      if (schemaBytes > MAX_HEAP_BYTES) {
        throw new IllegalArgumentException("the batch has too many schemas; send smaller batches");
      }
      schema = checks.schema(version);
      schemas.put(version.guid(), schema);
    }
    CompletableFuture<RegisteredSchema> loading = schema;
    if (!loading.isDone()) {
      throw interruption(then -> {
        var _ = loading.whenComplete((_, _) -> then.run());
      });
    }
    if (loading.isCompletedExceptionally()) {
      Throwable cause = loading.exceptionNow();
      String reason = String.valueOf(cause.getMessage());
      throw cause instanceof IllegalArgumentException
          ? new IllegalArgumentException("schema " + version.id() + " cannot be used: " + reason)
          : unavailable(reason);
    }
    return loading.resultNow();
  }
}

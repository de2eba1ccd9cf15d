package io.dure.registry.validation;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.RecordPolicy;
import io.dure.config.TopicKeys;
import io.dure.contract.RecordRule;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistrySchema;
import io.dure.schema.RegisteredSchema;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.schema.SubjectVersions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Checks records and rules against the subjects of their topics, and new versions of a subject
 * against its topic's rule. Thread-safe.
 */
public final class RegistryChecks implements RecordChecks.Provider {
  private final Cluster cluster;
  private final RegistryReader reader;
  private final CompiledCache cache = new CompiledCache(Runtime.getRuntime().maxMemory() / 32);

  /** The topics with a policy that have received records. */
  private final Map<String, TopicSubjects> topics = new ConcurrentHashMap<>();

  private final Map<UUID, CompletableFuture<RegisteredSchema>> loading = new ConcurrentHashMap<>();

  /**
   * @param registry sends a query with all permissions, and calls back on any thread
   * @param blocking runs work that may take long
   */
  public RegistryChecks(
      Cluster cluster,
      BiConsumer<RegistryQuery, Consumer<RegistryResponse>> registry,
      Executor blocking) {
    this.cluster = cluster;
    this.reader = new RegistryReader(registry, blocking);
  }

  /** Forgets the topics that have been deleted. */
  public void onImage() {
    ClusterImage image = cluster.image();
    topics.keySet().removeIf(it -> image.topic(it).isEmpty());
  }

  @Override
  public RecordChecks.BatchCheck begin(String topic, RecordPolicy policy, int partition) {
    TopicSubjects subjects =
        topics.computeIfAbsent(topic, _ -> new TopicSubjects(topic, reader, cluster::nowMs));
    return new RegistryBatchCheck(this, subjects, topic, policy, partition, cluster.nowMs());
  }

  CompiledCache cache() {
    return cache;
  }

  /** Returns a parsed schema. The batches that need it at the same time share one lookup. */
  CompletableFuture<RegisteredSchema> schema(SubjectVersions.Version version) {
    UUID guid = version.guid();
    Optional<RegisteredSchema> cached = cache.schema(guid);
    if (cached.isPresent()) {
      return CompletableFuture.completedFuture(cached.get());
    }
    var result = new CompletableFuture<RegisteredSchema>();
    CompletableFuture<RegisteredSchema> earlier = loading.putIfAbsent(guid, result);
    if (earlier != null) {
      return earlier;
    }
    var _ =
        reader
            .schema(version)
            .whenComplete((schema, failure) -> {
              if (failure == null) {
                cache.put(guid, schema);
              }
              loading.remove(guid);
              var _ =
                  failure == null ? result.complete(schema) : result.completeExceptionally(failure);
            });
    return result;
  }

  @Override
  public void checkRule(
      String topic, String text, boolean withSchemas, Consumer<Optional<String>> done) {
    CompletableFuture<RecordRule> compiled =
        CompletableFuture.supplyAsync(() -> cache.rule(text.strip()), reader.parsing());
    CompletableFuture<Optional<String>> problem = compiled.thenApply(_ -> Optional.empty());
    for (RecordPart part : withSchemas ? List.of(RecordPart.values()) : List.<RecordPart>of()) {
      problem =
          problem.thenCompose(earlier ->
              earlier.isPresent()
                  ? CompletableFuture.completedFuture(earlier)
                  : unknownField(topic, part, compiled.resultNow()));
    }
    var _ = problem.exceptionally(it -> Optional.of(describe(it))).thenAccept(done);
  }

  private CompletableFuture<Optional<String>> unknownField(
      String topic, RecordPart part, RecordRule rule) {
    return reader
        .versions(topic, part)
        .thenCompose(versions ->
            versions
                .find(versions.latestId())
                .map(latest ->
                    schema(latest)
                        .thenApplyAsync(
                            it -> rule.unknownField(part, it.types(), false), reader.parsing()))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())))
        .thenApply(field ->
            field.map(it ->
                "the latest version of %s has no field %s"
                    .formatted(SubjectVersions.subjectOf(topic, part), it)));
  }

  private static String describe(Throwable failure) {
    Throwable cause = RegistryReader.causeOf(failure);
    String reason = String.valueOf(cause.getMessage()).replaceFirst("\\.$", "");
    return cause instanceof RegistryReader.Unavailable
        ? "it cannot be checked against the topic's schema now. " + reason
        : reason;
  }

  /**
   * Passes the reason why a new version would break the rule of its topic, if any, to {@code done}
   * on any thread. The registry itself reports a schema that is unusable.
   */
  public void checkVersion(String subject, RegistrySchema schema, Consumer<Optional<String>> done) {
    String topic = RegistryRequest.topicOf(subject);
    Optional<String> text =
        cluster
            .image()
            .topic(topic)
            .filter(_ -> !topic.equals(subject))
            .map(it -> TopicKeys.RECORD_RULE.get(it.configs()).strip())
            .filter(it -> !it.isEmpty());
    if (text.isEmpty()) {
      done.accept(Optional.empty());
      return;
    }
    RecordPart part = subject.endsWith("-key") ? RecordPart.KEY : RecordPart.VALUE;
    // Serializers register an existing version again whenever they start.
    var existing = new RegistryQuery.FindSchema(subject, schema, false, false, false);
    var _ =
        reader
            .read(existing, RegistryResponse.Entry.class)
            .thenApply(_ -> Optional.<String>empty())
            .exceptionallyCompose(_ ->
                reader
                    .parse(0, schema)
                    .thenApply(it -> cache.rule(text.get()).unknownField(part, it.types(), true)))
            .exceptionally(_ -> Optional.empty())
            .thenAccept(field ->
                done.accept(
                    field.map(it ->
                        "The schema has no field %s, which the record.rule of topic %s needs: %s. Change the rule first, or test the field with has()."
                            .formatted(it, topic, text.get()))));
  }
}

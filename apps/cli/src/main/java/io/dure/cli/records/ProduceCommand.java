package io.dure.cli.records;

import static io.dure.text.Json.object;

import io.dure.admin.KeyPlacement;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.FullTeam;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.RestoringTopics;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.config.TopicKeys;
import io.dure.contract.TopicContract;
import io.dure.schema.TopicEncoder;
import io.dure.text.Json;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code dure produce}: writes the records of {@link ProduceInput} to a topic. Exits when all
 * records are acknowledged, or after the first failure. A separate thread reads and sends, because
 * it may block on the input; the main thread handles the results in input order.
 */
@Command(
    name = "produce",
    mixinStandardHelpOptions = true,
    description = "Write records to a topic from standard input, -m options or files.")
public final class ProduceCommand implements Callable<Integer>, RequiredAccess.Known {
  /**
   * The maximum number of records with unhandled results. Bounds memory use if the input is faster
   * than the cluster.
   */
  private static final int MAX_PENDING = 10_000;

  /**
   * The additional wait beyond the delivery timeout, which lets the producer report the timeout
   * itself.
   */
  private static final int TIMEOUT_MARGIN_MS = 1_000;

  @Mixin ClusterOptions cluster = new ClusterOptions();
  @Mixin ProduceInputOptions input = new ProduceInputOptions();
  @Mixin ProducePartitionOptions partitions = new ProducePartitionOptions();
  @Mixin ProduceDelayOptions delay = new ProduceDelayOptions();
  @Mixin ProduceSettings producerSettings = new ProduceSettings();
  @Mixin RegistryOption registry = new RegistryOption();

  @Parameters(paramLabel = "TOPIC", description = "Topic to write to.")
  String topic = "";

  @Option(names = "--create", description = "Create the topic if it does not exist.")
  boolean create;

  /**
   * A record that was passed to the producer.
   *
   * @param number the position in the input, starting at 1
   * @param result the record's position in each partition to which it was written
   */
  private record Sent(
      long number,
      ProduceRecord.@Nullable Line line,
      CompletableFuture<List<RecordMetadata>> result) {}

  /** The records in input order, followed by an empty {@link Optional} at the end of the input. */
  private final BlockingQueue<Optional<Sent>> pending = new ArrayBlockingQueue<>(MAX_PENDING);

  private final TerminalOutput terminalOutput = TerminalOutput.standard();
  private final ProduceTally tally = new ProduceTally();
  private long deliveryMs;

  /** Adds the delivery time to the headers of a record. */
  private UnaryOperator<List<Header>> withDeliveryTime = UnaryOperator.identity();

  /** Empty if the client settings name a partitioner. Used by the input thread. */
  private Optional<ProduceRotation> rotation = Optional.empty();

  /** Empty without {@code --keep-timestamps}. Used by the input thread. */
  private Optional<ProduceTimestamps> timestamps = Optional.empty();

  /** The number of records read so far. Used by the input thread. */
  private long recordCount;

  /** Whether the topic did not exist when the command started. */
  private boolean topicMissing;

  /** The timeout for the result of a record. */
  private long resultMs;

  /** The error that prevented the input from being read completely, if any. */
  private volatile Optional<String> inputError = Optional.empty();

  /** Whether a record has failed. No further records are sent after that. */
  private volatile boolean failed;

  @Override
  public RequiredAccess requiredAccess() {
    String write = RequiredAccess.grant("--write", topic);
    return new RequiredAccess(
        cluster,
        topicMissing ? List.of(write, RequiredAccess.grant("create topic", topic)) : List.of(write),
        List.of(topic));
  }

  @Override
  public Integer call() throws Exception {
    input.validate();
    producerSettings.validate();
    withDeliveryTime = delay.headers(InstantSource.system());
    partitions.validate(input);
    var settings = cluster.connection().client();
    cluster.connection().requireMajority();
    ProduceInput records = records();
    Optional<ProducePlacement.Target> existing = Optional.empty();
    Optional<Integer> batchBytes = Optional.empty();
    try (Admin admin = Admin.create(settings)) {
      var target = new ProduceTopic(admin, topic);
      ProduceTopic.State state = target.state();
      topicMissing = state instanceof ProduceTopic.Missing;
      if (state instanceof ProduceTopic.Existing(int count) && input.mayHaveKeys()) {
        existing = Optional.of(new ProducePlacement.Target(topic, count, target.isCompacted()));
      } else if (topicMissing && partitions.all) {
        throw Topics.missing(admin, List.of(topic));
      }
      checkFiles(records, target);
      if (state instanceof ProduceTopic.Existing(int count) && input.messages.isEmpty()) {
        batchBytes =
            target
                .settings()
                .map(it -> ProduceSettings.batchBytes(count, TopicKeys.MAX_MESSAGE_BYTES.get(it)));
      }
      if (delay.isGiven()) {
        target.requireDeliveryTimes(topicMissing, create);
      } else if (topicMissing) {
        target.createOrWarn(create);
      }
      if (input.keepTimestamps) {
        timestamps =
            Optional.of(
                new ProduceTimestamps(
                    topic, target.settings(), TerminalOutput.standardError()::line));
      }
    }
    RestoringTopics.warnLater(cluster, List.of(topic));
    Map<String, Object> clientSettings = new HashMap<>(settings);
    batchBytes.ifPresent(it -> settings.putIfAbsent("batch.size", it));
    producerSettings.apply(settings, cluster.timeoutMs, input.largestValueFileBytes());
    deliveryMs = ProduceSettings.millis(settings, "delivery.timeout.ms");
    resultMs = deliveryMs + TIMEOUT_MARGIN_MS;
    if (!settings.containsKey("partitioner.class")) {
      rotation = Optional.of(new ProduceRotation());
    } else if (partitions.search == KeyPlacement.Search.AUTO) {
      partitions.search = KeyPlacement.Search.NEVER;
    }
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(settings, bytes, bytes)) {
      partitions.partition.ifPresent(
          it -> ProduceTopic.requirePartition(topic, producer.partitionsFor(topic).size(), it));
      Optional<ProducePlacement> placement =
          existing.map(it -> placement(it, clientSettings, producer));
      Thread.ofPlatform()
          .daemon()
          .name("produce-input")
          .start(() -> sendAll(records, placement, producer));
      handleResults(producer);
    }
    String written = "; " + Plural.count(tally.acknowledged(), "record") + " acknowledged";
    Optional<String> failure = tally.failure().or(() -> inputError.map(error -> error + written));
    if (failure.isPresent()) {
      throw new CommandException(failure.get());
    }
    if (!cluster.json()) {
      terminalOutput.line(
          tally.acknowledged()
              + (tally.acknowledged() == 1 ? " record" : " records")
              + " acknowledged");
    }
    return 0;
  }

  private ProduceInput records() {
    try {
      return new ProduceInput(
          input,
          topic,
          () ->
              registry
                  .decoder(cluster.settings().fromFile(), cluster.connection().registry())
                  .forTopic(topic),
          TerminalOutput.standardError()::line);
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }

  /** Reads the input without sending it, so that an invalid row leaves the topic unchanged. */
  private void checkFiles(ProduceInput records, ProduceTopic target) throws InterruptedException {
    if (!records.canBeChecked()) {
      return;
    }
    Optional<TopicContract> contract =
        target
            .settings()
            .filter(it -> !TopicKeys.SCHEMA_VALIDATION.get(it).equals("warn"))
            .map(TopicKeys.RECORD_RULE::get)
            .filter(it -> !it.isBlank())
            .map(it -> TopicContracts.of(cluster.connection().registry(), topic, it))
            .filter(it -> it.rule().filter(rule -> rule.uses("partition")).isEmpty());
    try {
      records.read(
          InputStream.nullInputStream(),
          record -> {
            contract
                .flatMap(
                    it -> TopicContracts.check(it, record.candidate(System.currentTimeMillis())))
                .ifPresent(it -> {
                  throw new IllegalArgumentException(it.text());
                });
            return true;
          });
    } catch (IOException e) {
      throw new CommandException(e.getMessage() + "; no record was written");
    }
  }

  private ProducePlacement placement(
      ProducePlacement.Target target,
      Map<String, Object> clientSettings,
      KafkaProducer<byte[], byte[]> producer) {
    Consumer<String> messages = TerminalOutput.standardError()::line;
    var scan =
        new KeyScan(clientSettings, topic, target.partitionCount(), cluster.timeoutMs, messages);
    return new ProducePlacement(
        partitions,
        target,
        input.key.isPresent() && input.separator.isEmpty(),
        ProducePlacement.MEMORY_BYTES,
        index -> {
          producer.flush();
          return scan.fill(index);
        },
        (record, chosen) -> send(producer, record, chosen),
        messages);
  }

  /**
   * Sends the input records until a record fails.
   *
   * @param placement empty if the input or the topic can have no keys
   */
  private void sendAll(
      ProduceInput records,
      Optional<ProducePlacement> placement,
      KafkaProducer<byte[], byte[]> producer) {
    try {
      try {
        if (placement.isPresent()) {
          placement.get().sendAll(records, System.in);
        } else {
          records.read(
              System.in,
              record -> send(producer, record, partitions.required(record).stream().toList()));
        }
      } catch (CommandException e) {
        inputError = Optional.of(String.valueOf(e.getMessage()));
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        // The main thread would otherwise wait for the end of the input forever.
        Optional<String> outage =
            isCausedBy(e, TopicEncoder.Unavailable.class)
                ? cluster.connection().lostMajority()
                : Optional.empty();
        inputError =
            outage
                .map(it -> "record %d was not acknowledged: %s".formatted(recordCount + 1, it))
                .or(() -> Optional.of("cannot read the input: " + FailureText.message(e)));
      }
      pending.put(Optional.empty());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Sends a record unless an earlier one has failed, and returns whether to continue.
   *
   * @param chosen the partitions; empty to let the producer or the rotation choose one
   */
  private boolean send(
      KafkaProducer<byte[], byte[]> producer, ProduceRecord record, List<Integer> chosen)
      throws InterruptedException {
    var result = new CompletableFuture<List<RecordMetadata>>();
    pending.put(Optional.of(new Sent(++recordCount, record.line(), result)));
    if (failed) {
      result.cancel(false);
      return false;
    }
    Long timestampMs = record.timestampMs();
    if (timestampMs != null && timestamps.isPresent()) {
      timestamps.get().check(recordCount, timestampMs, System.currentTimeMillis());
    }
    int copies = Math.max(1, chosen.size());
    // Only the producer's thread reports successes.
    var written = new ArrayList<RecordMetadata>(copies);
    try {
      for (int i = 0; i < copies && !result.isDone(); i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    topic,
                    partitionOf(record, chosen.isEmpty() ? null : chosen.get(i), producer),
                    timestampMs,
                    record.key(),
                    record.value(),
                    withDeliveryTime.apply(record.headers())),
                (at, failure) -> {
                  if (failure != null) {
                    fail(result, failure);
                    return;
                  }
                  written.add(at);
                  if (written.size() == copies) {
                    result.complete(written);
                  }
                });
      }
    } catch (RuntimeException e) {
      fail(result, e);
    }
    return !failed;
  }

  /** Returns the partition of a record, or null to let the producer choose it. */
  private @Nullable Integer partitionOf(
      ProduceRecord record, @Nullable Integer chosen, KafkaProducer<byte[], byte[]> producer) {
    Integer kept = record.partition();
    if (kept != null) {
      ProduceTopic.requirePartition(topic, producer.partitionsFor(topic).size(), kept);
    }
    if (chosen == null && record.key() == null && rotation.isPresent()) {
      return rotation.get().next(producer.partitionsFor(topic));
    }
    return chosen;
  }

  private void fail(CompletableFuture<?> result, Exception failure) {
    failed = true;
    result.completeExceptionally(failure);
  }

  /**
   * Handles the results of all sent records. Returns at the end of the input, or after a failure
   * without waiting for more input.
   */
  private void handleResults(KafkaProducer<byte[], byte[]> producer) throws InterruptedException {
    Optional<Sent> oldest = pending.take();
    while (oldest.isPresent()) {
      handleResult(oldest.get(), producer);
      oldest =
          failed ? Objects.requireNonNullElse(pending.poll(), Optional.empty()) : pending.take();
    }
  }

  private void handleResult(Sent sent, KafkaProducer<byte[], byte[]> producer)
      throws InterruptedException {
    try {
      List<RecordMetadata> written = sent.result().get(resultMs, TimeUnit.MILLISECONDS);
      tally.acknowledged(sent.number());
      if (cluster.json()) {
        for (RecordMetadata at : written) {
          terminalOutput.line(
              Json.write(
                  object("topic", at.topic(), "partition", at.partition(), "offset", at.offset())));
        }
      }
    } catch (CancellationException e) {
      // The record was not sent because an earlier record failed.
    } catch (TimeoutException e) {
      // A producer that cannot obtain a producer ID neither sends records nor times out.
      Optional<String> full = failed ? Optional.empty() : FullTeam.explain(cluster, topic);
      tally.rejected(
          sent.number(),
          " within %d ms: %s"
              .formatted(
                  deliveryMs,
                  full.or(() -> cluster.connection().lostMajority())
                      .orElse("the brokers did not respond in time, and may still store it")));
      failed = true;
      resultMs = 0;
      producer.close(Duration.ZERO);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InvalidRecordException invalid) {
        String where = sent.line() == null ? "record " + sent.number() : sent.line().toString();
        tally.invalid(where + " was rejected: " + invalid.getMessage());
      }
      tally.rejected(sent.number(), tally.hasFailure() ? "" : ": " + reason(e));
    }
  }

  private String reason(ExecutionException failure) throws InterruptedException {
    if (topicMissing
        && (isCausedBy(failure, UnknownTopicOrPartitionException.class)
            || isCausedBy(failure, PolicyViolationException.class))) {
      return "the broker did not create topic " + topic + "; add --create to create it";
    }
    Optional<String> full =
        isCausedBy(failure, RetriableException.class)
            ? FullTeam.explain(cluster, topic)
            : Optional.empty();
    if (full.isPresent()) {
      return full.get();
    }
    // A producer without write permission on any topic is denied a producer ID.
    return FailureText.of(
        isCausedBy(failure, ClusterAuthorizationException.class)
            ? new TopicAuthorizationException(Set.of(topic))
            : failure,
        this::requiredAccess);
  }

  private static boolean isCausedBy(Throwable failure, Class<? extends Throwable> type) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (type.isInstance(cause)) {
        return true;
      }
    }
    return false;
  }
}

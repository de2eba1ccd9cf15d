package io.dure.sim.combined;

import io.dure.base.StepException;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.runtime.loop.Async;
import io.dure.share.core.DeliveryTime;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes jobs, in batches and in transactions. It repeats no request. */
final class Writer {
  static final String TRANSACTIONAL_ID = "writer";
  private static final int KEYS = 12;
  private static final long YEAR_MS = 365 * 86_400_000L;

  private final Run run;
  private final Site site;
  private final WriteModel model;
  private final Client client;
  private final SimRng rng;
  private final List<Partition> partitions;
  private Optional<Client.Producer> producer = Optional.empty();

  Writer(Run run, Site site, WriteModel model) {
    this.run = run;
    this.site = site;
    this.model = model;
    client = new Client(site.brokers.as(Users.WRITER));
    rng = run.rng().split();
    partitions = run.profile().partitionsOf(Profile.JOBS);
  }

  void start(Tasks tasks) {
    tasks.repeat("the writer", 160, this::writeBatch);
    if (run.profile().has(Feature.TRANSACTIONS)) {
      tasks.repeat("the transactional writer", 140, this::writeTransaction);
    }
  }

  /** Aborts the open transaction of a writer that has stopped. */
  void close() {
    producer = Optional.empty();
    if (run.profile().has(Feature.TRANSACTIONS)) {
      run.retry("the writer's transaction ends", () -> client.init(TRANSACTIONAL_ID));
    }
  }

  /** Writes a record whose key no other has, and returns its value. */
  Async<String> writeUnrelated(Partition partition, OptionalLong delayMs) {
    var batch = new BatchBuilder();
    String value = add(batch, Optional.empty(), delayMs);
    return write(partition, batch, List.of(value)).map(_ -> value);
  }

  private Async<?> writeBatch() {
    Partition partition = rng.pick(partitions);
    if (run.profile().queue().deliversLater() && rng.chance(60)) {
      return writeUnrelated(partition, OptionalLong.of(QueueModel.REMINDER_MS));
    }
    List<String> values = new ArrayList<>();
    return write(partition, randomBatch(values), values);
  }

  private Async<Async.Unit> write(Partition partition, BatchBuilder batch, List<String> values) {
    WriteModel.Write write = model.begin(values);
    return client
        .produce(partition.topic(), site.idOf(partition), batch, Optional.empty())
        .accept(_ -> write.confirm());
  }

  private Async<?> writeTransaction() {
    Async<Client.Producer> ready =
        producer.map(Async::of).orElseGet(() -> client.init(TRANSACTIONAL_ID));
    producer = Optional.empty();
    List<String> values = new ArrayList<>();
    return ready
        .then(current ->
            Async.all(
                    partitions,
                    it ->
                        client.produce(
                            it.topic(), site.idOf(it), randomBatch(values), Optional.of(current)))
                .then(_ -> work())
                .then(_ -> end(current, values)))
        .accept(it -> producer = Optional.of(it));
  }

  /** Keeps a transaction open for a while, so that a move may divide it. */
  private Async<Async.Unit> work() {
    return (done, _) ->
        run.scheduler().afterMs(rng.between(0, 150), () -> done.accept(Async.Unit.UNIT));
  }

  private Async<Client.Producer> end(Client.Producer current, List<String> values) {
    if (rng.chance(100)) {
      throw new StepException("a crash");
    } else if (rng.chance(200)) {
      return client.end(current, false);
    }
    WriteModel.Write write = model.begin(values);
    return client
        .end(current, true)
        .map(it -> {
          write.confirm();
          return it;
        });
  }

  private BatchBuilder randomBatch(List<String> values) {
    var batch = new BatchBuilder();
    for (int left = rng.below(4); left >= 0; left--) {
      boolean isDelayed = run.profile().queue().deliversLater() && rng.chance(100);
      values.add(
          add(
              batch,
              Optional.of("k" + rng.below(KEYS)),
              isDelayed ? OptionalLong.of(rng.between(0, 1_500)) : OptionalLong.empty()));
    }
    return batch;
  }

  /** Adds a record, whose default key is its value. The value is a number, padded with spaces. */
  private String add(BatchBuilder batch, Optional<String> key, OptionalLong delayMs) {
    String value = Integer.toString(model.nextNumber());
    List<LogRecord.Header> headers =
        delayMs.stream()
            .mapToObj(it ->
                new LogRecord.Header(DeliveryTime.HEADER, bytes(Long.toString(run.wallMs() + it))))
            .toList();
    int padding = !run.profile().hasSmallCache() && rng.chance(10) ? 3_000 : rng.below(100);
    long ageMs = rng.chance(200) ? rng.between(0, YEAR_MS) : 0;
    batch.add(
        bytes(key.orElse(value)),
        bytes(value + " ".repeat(padding)),
        headers,
        run.wallMs() - ageMs);
    return value;
  }

  private static Optional<byte[]> bytes(String text) {
    return Optional.of(text.getBytes(StandardCharsets.UTF_8));
  }
}

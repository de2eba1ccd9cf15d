package io.dure.cli.records;

import static io.dure.base.ProgramName.DURE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.base.Json;
import io.dure.base.PrintableText;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code dure consume}: prints the records of a topic, with or without a consumer group, until it
 * is stopped. It commits only records that it has printed, and stops at the first failed write.
 */
@Command(
    name = "consume",
    mixinStandardHelpOptions = true,
    description = "Read records from the beginning of a topic or from a group's committed offsets.")
public final class ConsumeCommand implements Callable<Integer>, RequiredAccess.Known {
  /**
   * The interval between commits. If the process is killed, records printed since the last commit
   * are read again.
   */
  private static final long COMMIT_INTERVAL_NS = Duration.ofSeconds(3).toNanos();

  private static final Duration POLL = Duration.ofMillis(200);

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "TOPIC", description = "Topic to read from.")
  String topic = "";

  @Option(
      names = {"-g", "--group"},
      paramLabel = "NAME",
      description = "Join this consumer group and commit offsets.")
  Optional<String> group = Optional.empty();

  @Option(
      names = {"-n", "--max"},
      paramLabel = "N",
      description = "Exit after reading N records.")
  Optional<Long> max = Optional.empty();

  @Option(
      names = {"-e", "--to-end"},
      description = "Exit after reading the records that existed when the command started.")
  boolean toEnd;

  @Option(
      names = "--new",
      description = "Read only records that are written after the command starts.")
  boolean onlyNew;

  @Option(
      names = {"-k", "--keys"},
      description = "Print the key before each value.")
  boolean keys;

  private final TerminalOutput terminalOutput = TerminalOutput.standard();
  private final CountDownLatch done = new CountDownLatch(1);
  private final Map<TopicPartition, OffsetAndMetadata> printed = new HashMap<>();
  private long seen;
  private long committedNs = System.nanoTime();

  @Override
  public RequiredAccess requiredAccess() {
    String inGroup = group.map(name -> " " + RequiredAccess.grant("--group", name)).orElse("");
    return new RequiredAccess(cluster, List.of(RequiredAccess.grant("--read", topic) + inGroup));
  }

  @Override
  public Integer call() {
    Map<String, Object> settings = cluster.client();
    if (toEnd) {
      cluster.requireMajority();
    } else if (!cluster.unresponsive().isEmpty()) {
      // The consumer waits for the brokers to return.
      TerminalOutput.standardError().lines(cluster.unresponsive().describe());
    }
    settings.put("auto.offset.reset", onlyNew ? "latest" : "earliest");
    settings.put("allow.auto.create.topics", false);
    settings.put("enable.auto.commit", false);
    // Records of aborted transactions are not shown.
    settings.put("isolation.level", "read_committed");
    group.ifPresent(name -> settings.put("group.id", name));
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(consumer)));
      Map<TopicPartition, Long> ends = begin(consumer);
      boolean written;
      try {
        written = read(consumer, ends);
      } catch (WakeupException stopped) {
        // Ctrl-C: the printed records are committed below.
        written = true;
      }
      if (group.isPresent() && !printed.isEmpty()) {
        if (written
            ? StandardStreams.hasReaderDiscardedOutput()
            : StandardStreams.isOutputPipeClosed()) {
          // It is unknown how many of the printed records the pipe's reader has processed.
          printed.clear();
          return 1;
        }
        consumer.commitSync(printed);
      }
      return written ? 0 : 1;
    } finally {
      done.countDown();
    }
  }

  private Map<TopicPartition, Long> begin(Consumer<byte[], byte[]> consumer) {
    List<TopicPartition> partitions =
        consumer.partitionsFor(topic).stream()
            .map(p -> new TopicPartition(topic, p.partition()))
            .toList();
    if (partitions.isEmpty()) {
      throw new CommandException(
          "no such topic: " + topic + "; " + DURE + " topic list shows all topics");
    }
    Map<TopicPartition, Long> ends =
        toEnd ? new HashMap<>(consumer.endOffsets(partitions)) : Map.of();
    if (group.isPresent()) {
      consumer.subscribe(List.of(topic), new CommitOnRevoke(consumer));
    } else {
      consumer.assign(partitions);
      if (onlyNew) {
        consumer.seekToEnd(partitions);
      } else {
        consumer.seekToBeginning(partitions);
      }
    }
    return ends;
  }

  /**
   * Prints records until a stop condition is reached. Returns false if writing to standard output
   * fails first.
   */
  private boolean read(Consumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
    while (max.isEmpty() || seen < max.get()) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
      for (ConsumerRecord<byte[], byte[]> record : records) {
        print(record);
        if (terminalOutput.failure().isPresent()) {
          return false;
        }
        printed.put(
            new TopicPartition(record.topic(), record.partition()),
            new OffsetAndMetadata(record.offset() + 1));
        if (max.isPresent() && seen >= max.get()) {
          return true;
        }
      }
      if (toEnd && atEnd(consumer, ends)) {
        return true;
      }
      boolean commitIsDue =
          group.isPresent() && System.nanoTime() - committedNs > COMMIT_INTERVAL_NS;
      // While no records arrive, there is no write that would detect a closed pipe.
      if (seen > 0 && (records.isEmpty() || commitIsDue) && StandardStreams.isOutputPipeClosed()) {
        return false;
      }
      if (commitIsDue) {
        committedNs = System.nanoTime();
        // If this commit fails, the next one includes these offsets.
        consumer.commitAsync(Map.copyOf(printed), (_, _) -> {});
      }
    }
    return true;
  }

  /** Commits the printed records of revoked partitions before other members read them. */
  private final class CommitOnRevoke implements ConsumerRebalanceListener {
    private final Consumer<byte[], byte[]> consumer;

    CommitOnRevoke(Consumer<byte[], byte[]> consumer) {
      this.consumer = consumer;
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      Map<TopicPartition, OffsetAndMetadata> last = new HashMap<>(printed);
      last.keySet().retainAll(partitions);
      consumer.commitSync(last);
      printed.keySet().removeAll(partitions);
    }

    /**
     * Discards the offsets, because other members already own these partitions and may have
     * committed later offsets.
     */
    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      printed.keySet().removeAll(partitions);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
  }

  private static boolean atEnd(Consumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
    Collection<TopicPartition> assigned = consumer.assignment();
    return !assigned.isEmpty()
        && assigned.stream().allMatch(p -> consumer.position(p) >= ends.getOrDefault(p, 0L));
  }

  private void print(ConsumerRecord<byte[], byte[]> record) {
    seen++;
    if (cluster.json()) {
      terminalOutput.line(Json.write(RecordJson.of(record)));
      return;
    }
    var line = new ByteArrayOutputStream();
    if (keys) {
      line.writeBytes(shown(record.key()));
      line.write('\t');
    }
    line.writeBytes(shown(record.value()));
    terminalOutput.line(line.toByteArray());
  }

  /** Returns the bytes unchanged for a pipe or a file, and as escaped text for a terminal. */
  private static byte[] shown(byte @Nullable [] bytes) {
    if (bytes == null) {
      return new byte[0];
    }
    return StandardStreams.isOutputTerminal()
        ? PrintableText.escape(new String(bytes, UTF_8)).getBytes(UTF_8)
        : bytes;
  }

  /**
   * Handles Ctrl-C by letting the consumer thread commit and leave its group before the process
   * exits.
   */
  private void stop(Consumer<byte[], byte[]> consumer) {
    if (done.getCount() == 0) {
      return;
    }
    consumer.wakeup();
    try {
      done.await(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.dure.cli.records;

import static io.dure.text.ProgramName.DURE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.CsvOutput;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.RestoringTopics;
import io.dure.cli.client.TopicNames;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.search.RecordFilter;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.table.JsonLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure consume}: prints the records of topics, alone or as a member of a group. */
@Command(
    name = "consume",
    mixinStandardHelpOptions = true,
    description =
        "Read or search the records of topics, optionally as a member of a group or a queue. -o csv"
            + " prints a table.")
public final class ConsumeCommand implements Callable<Integer>, RequiredAccess.Known, CsvOutput {
  /** A fetch that waits at the end of a partition delays the next read from the same broker. */
  static final int TAIL_FETCH_WAIT_MS = 10;

  @Mixin ClusterOptions cluster = new ClusterOptions();
  @Mixin ConsumeRangeOptions range = new ConsumeRangeOptions();
  @Mixin ConsumeFilterOptions filters = new ConsumeFilterOptions();
  @Mixin ConsumeCsvOptions csv = new ConsumeCsvOptions();
  @Mixin TopicNames patterns = new TopicNames();

  @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "Topics to read from.")
  List<String> topics = List.of();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "NAME",
      description = "Join this consumer group and commit offsets.")
  Optional<String> group = Optional.empty();

  @Option(
      names = "--client-id",
      paramLabel = "ID",
      description = "Client ID, which group describe shows (default: dure-cli).")
  Optional<String> clientId = Optional.empty();

  @Option(
      names = "--queue",
      paramLabel = "GROUP",
      description = "Join this queue (share group) and acknowledge each record.")
  Optional<String> queue = Optional.empty();

  @Option(
      names = "--exec",
      paramLabel = "COMMAND",
      description =
          "With --queue, run this shell command for each record, with the value on standard input."
              + " Exit status 0 accepts the record, 65 rejects it, and any other releases it for a"
              + " retry.")
  Optional<String> exec = Optional.empty();

  @Option(
      names = {"-n", "--max"},
      paramLabel = "N",
      description = "Exit after printing N records.")
  Optional<Long> max = Optional.empty();

  @Option(
      names = {"-k", "--keys"},
      description = "Print the key before each value.")
  boolean keys;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "TEMPLATE",
      description =
          "Print each record with a template: %%t topic, %%p partition, %%o offset, %%k key, %%v"
              + " value, %%h headers, %%d time, %%T epoch milliseconds, %%K and %%V sizes.")
  Optional<String> template = Optional.empty();

  @Option(
      names = "--bytes",
      description =
          "Write the stored bytes of each value, or of the --format template, without decoding them"
              + " or adding a line break.")
  boolean bytes;

  @Option(
      names = "--null",
      paramLabel = "TEXT",
      description =
          "Text for a null key or value (default: <null> or <tombstone> on a terminal, otherwise"
              + " nothing).")
  Optional<String> nullAs = Optional.empty();

  @Option(
      names = "--payload",
      description = "Print only the payload of Kafka Connect's and Debezium's JSON envelopes.")
  boolean payload;

  @Option(
      names = "--uncommitted",
      description = "Also read the records of open and aborted transactions, as the console does.")
  boolean uncommitted;

  private final CountDownLatch done = new CountDownLatch(1);

  /** The partitions that end at an open transaction, each with the number of offsets behind it. */
  private final List<String> blocked = new ArrayList<>();

  private boolean isCsv;
  private volatile boolean isStopped;

  @Override
  public void useCsv() {
    isCsv = true;
  }

  @Override
  public RequiredAccess requiredAccess() {
    String inGroup =
        group.or(() -> queue).map(name -> " " + RequiredAccess.grant("--group", name)).orElse("");
    return new RequiredAccess(
        cluster,
        topics.stream().map(topic -> RequiredAccess.grant("--read", topic) + inGroup).toList(),
        topics);
  }

  @Override
  public Integer call() throws ExecutionException, InterruptedException {
    range.validate();
    csv.validate(isCsv);
    RecordFilter filter = filters.filter(range.sinceMs(), range.untilMs());
    if (patterns.isRegex || topics.stream().anyMatch(it -> it.contains("*"))) {
      try (Admin admin = cluster.connection().admin()) {
        topics = patterns.resolve(admin, topics);
      }
    }
    if (range.merges && (group.isPresent() || queue.isPresent())) {
      throw new CommandException("--merge needs all partitions; remove --group or --queue");
    }
    if (queue.isPresent()) {
      checkQueueOptions(filter);
      return new QueueSession(cluster, queue.get(), topics.stream().distinct().toList(), range)
              .run(client(), queueTask(), max.orElse(Long.MAX_VALUE))
          ? 0
          : 1;
    }
    if (exec.isPresent()) {
      throw new CommandException("--exec requires --queue, which retries the records that fail");
    }
    if (group.isPresent() && (range.choosesPosition() || !filter.isEmpty())) {
      throw new CommandException(
          "--group cannot be combined with --partition, --offset, --last, --since or a filter,"
              + " because it would commit records that were not printed; remove --group");
    }
    return printWith(printer());
  }

  /** Passes the selected records to a printer, and returns the exit status. */
  int printWith(ConsumeLoop.Printer printer) throws InterruptedException {
    var selection =
        new ConsumeSelection(decoding(), filters.filter(range.sinceMs(), range.untilMs()));
    Map<String, Object> settings = settings();
    try (var consumer = consumer(settings, uncommitted)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(consumer)));
      return read(consumer, settings, selection, printer) && printer.finish() ? 0 : 1;
    } catch (WakeupException stoppedBeforePrinting) {
      return 1;
    } finally {
      selection.warn(true);
      warnOfOpenTransactions();
      done.countDown();
    }
  }

  /**
   * Returns false if an open transaction has hidden records, or the user has stopped the reading.
   */
  boolean isComplete() {
    return blocked.isEmpty() && !isStopped;
  }

  private void checkQueueOptions(RecordFilter filter) {
    if (group.isPresent()) {
      throw new CommandException("use only one of --group and --queue");
    }
    if (range.choosesPosition() || range.until.isPresent()) {
      throw new CommandException(
          "--queue cannot be combined with --partition, --offset, --last, --since or --until,"
              + " because the broker chooses the records; %s queue reset moves the queue's start"
                  .formatted(DURE));
    }
    if (!filter.isEmpty()) {
      throw new CommandException(
          "--queue cannot be combined with a filter, because records that do not match would be"
              + " taken from the other workers; remove --queue to search the topic");
    }
    if (uncommitted) {
      throw new CommandException(
          "--queue cannot be combined with --uncommitted; set the group's share.isolation.level");
    }
    if (queue.filter(String::isBlank).isPresent() || exec.filter(String::isBlank).isPresent()) {
      throw new CommandException("--queue and --exec must not be empty");
    }
  }

  private Decoding decoding() {
    return filters.decoding(cluster.settings().fromFile(), cluster.connection().registry());
  }

  private QueueTask queueTask() {
    Decoding decoding = decoding();
    if (exec.isEmpty()) {
      return new QueuePrint(decoding, printer());
    }
    ConsumeFormat format = format(false);
    return new QueueExec(
        exec.get(),
        decoding,
        record ->
            cluster.json()
                ? JsonLine.of(record.exported(), payload).getBytes(UTF_8)
                : format.format(record),
        QueueSession::warn);
  }

  private Map<String, Object> client() {
    Map<String, Object> settings = cluster.connection().client();
    RestoringTopics.warnLater(cluster, topics);
    clientId.ifPresent(id -> settings.put("client.id", id));
    return settings;
  }

  private Map<String, Object> settings() {
    Map<String, Object> settings = client();
    if (range.hasEnd()) {
      cluster.connection().requireMajority();
    } else if (!cluster.connection().unresponsive().isEmpty()) {
      // The consumer waits for the brokers to return.
      TerminalOutput.standardError().lines(cluster.connection().unresponsive().describe());
    }
    settings.put("auto.offset.reset", range.onlyNew ? "latest" : "earliest");
    settings.put("allow.auto.create.topics", false);
    settings.put("enable.auto.commit", false);
    range.last.ifPresent(_ -> settings.put("fetch.max.wait.ms", TAIL_FETCH_WAIT_MS));
    group.ifPresent(name -> settings.put("group.id", name));
    if (range.merges) {
      settings.put("fetch.max.wait.ms", TAIL_FETCH_WAIT_MS);
      try (var probe = consumer(settings, true)) {
        int count = range.partitions(probe, topics.stream().distinct().toList()).size();
        settings.put("max.partition.fetch.bytes", ConsumeMerge.fetchBytes(count));
      }
    }
    return settings;
  }

  static KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings, boolean uncommitted) {
    var isolated = new HashMap<>(settings);
    isolated.put("isolation.level", uncommitted ? "read_uncommitted" : "read_committed");
    return new KafkaConsumer<>(isolated, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Returns where reading stops, and notes the partitions in which a transaction decides that. */
  private ConsumeEnds ends(
      Consumer<?, ?> consumer, Map<String, Object> settings, List<TopicPartition> partitions) {
    // The high watermarks are requested first, so that records written in between do not count.
    Map<TopicPartition, Long> highWatermarks = Map.of();
    if (!uncommitted) {
      try (var all = consumer(settings, true)) {
        highWatermarks = all.endOffsets(partitions);
      }
    }
    Map<TopicPartition, Long> readable = consumer.endOffsets(partitions);
    Map<TopicPartition, Long> ends = range.ends(consumer, readable, group.isPresent());
    for (TopicPartition partition : partitions) {
      long end = readable.getOrDefault(partition, 0L);
      long behind = highWatermarks.getOrDefault(partition, 0L) - end;
      if (behind > 0 && ends.getOrDefault(partition, 0L) == end) {
        blocked.add(partition + " (" + Plural.count(behind, "offset") + ")");
      }
    }
    return new ConsumeEnds(ends);
  }

  private void warnOfOpenTransactions() {
    if (!blocked.isEmpty()) {
      TerminalOutput.standardError()
          .line(
              ("warning: the records from an open transaction onward were not read in %s; add"
                      + " --uncommitted to read them, or find the transaction with %s transaction list")
                  .formatted(Plural.shortList("partition", blocked), DURE));
    }
  }

  /** Returns false if not all output was written. */
  private boolean read(
      Consumer<byte[], byte[]> consumer,
      Map<String, Object> settings,
      ConsumeSelection selection,
      ConsumeLoop.Printer printer)
      throws InterruptedException {
    List<String> names = topics.stream().distinct().toList();
    List<TopicPartition> partitions = range.partitions(consumer, names);
    Optional<ConsumeEnds> ends =
        range.hasEnd() ? Optional.of(ends(consumer, settings, partitions)) : Optional.empty();
    long limit = max.orElse(Long.MAX_VALUE);
    var stalls =
        new ConsumeStalls(
            consumer,
            tiered -> OptionalDetails.tiers(cluster, tiered),
            TerminalOutput.standardError()::line,
            cluster.selectionOptions(),
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    if (range.last.isPresent()) {
      return new ConsumeTail(
              consumer, selection, stalls, range.last.get(), range.starts(consumer, partitions))
          .before(ends.orElseThrow()).stream().limit(Math.max(0, limit)).allMatch(printer::print);
    }
    var loop = new ConsumeLoop(consumer, selection, stalls, printer, limit);
    if (group.isPresent()) {
      loop.subscribe(names);
    } else {
      consumer.assign(partitions);
      range.seek(consumer, partitions);
    }
    return range.merges
        ? new ConsumeMerge(consumer, selection, stalls, partitions, ends.orElseThrow())
            .run(printer, limit)
        : loop.run(ends);
  }

  private ConsumeFormat format(boolean terminal) {
    if (isCsv
        && (template.isPresent() || keys || bytes || nullAs.isPresent() || exec.isPresent())) {
      throw new CommandException(
          "-o csv cannot be combined with --format, --keys, --bytes, --null or --exec");
    }
    if (template.isPresent() && (keys || cluster.json())) {
      throw new CommandException("--format cannot be combined with --keys or -o json");
    }
    if (bytes && (keys || payload || cluster.json())) {
      throw new CommandException("--bytes cannot be combined with --keys, --payload or -o json");
    }
    return new ConsumeFormat(
        template.orElse(keys ? "%k\\t%v" : "%v"), terminal, nullAs, payload, bytes);
  }

  private ConsumeLoop.Printer printer() {
    TerminalOutput output = TerminalOutput.standard();
    ConsumeFormat format = format(StandardStreams.isOutputTerminal());
    if (isCsv) {
      boolean mayWait = (range.hasEnd() || max.isPresent()) && group.isEmpty() && queue.isEmpty();
      return new ConsumeCsv(csv, mayWait, output, StandardStreams.isOutputTerminal());
    }
    return record -> {
      if (cluster.json()) {
        output.line(JsonLine.of(record.exported(), payload).getBytes(UTF_8)); // already escaped
      } else if (bytes) {
        output.write(format.format(record));
      } else {
        output.line(format.format(record));
      }
      return output.failure().isEmpty();
    };
  }

  /**
   * Handles Ctrl-C by letting the consumer thread commit and leave its group before the process
   * exits.
   */
  private void stop(Consumer<byte[], byte[]> consumer) {
    if (done.getCount() == 0) {
      return;
    }
    isStopped = true;
    consumer.wakeup();
    try {
      done.await(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.dure.bench;

import io.dure.bench.Failures.FailureType;
import io.dure.bench.ProduceFrames.Shape;
import io.dure.bench.Row.Load;
import io.dure.bench.Row.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * The measurements of {@link Compare}, with the values of its options.
 *
 * <p>The workload {@code catch-up} measures the time until all replicas are in sync after a broker
 * was offline for {@code --seconds}, while a producer with distinct keys writes at full speed.
 * {@code rolling} measures the longest latency of a default producer with five records per second
 * and partition, while each broker is restarted as in the upgrade guide.
 *
 * @param turn the number of the current turn, which makes the names of topics and groups unique
 * @param floor the latest measurements of the machine
 */
record Rows(
    int seconds,
    long mib,
    long backlogMib,
    boolean brief,
    boolean tls,
    IntSupplier turn,
    Supplier<MachineFloor> floor) {
  static final String ENCODED_PRODUCE = "pre-encoded produce";

  private static final Map<String, Object> LARGE_BATCHES =
      Map.of("acks", "all", "batch.size", 131_072, "linger.ms", 10);
  private static final Map<String, Object> LZ4 = Map.of("acks", "all", "compression.type", "lz4");

  /** Returns all measurements in the order in which they run. */
  List<Row> all() {
    var rows = new ArrayList<Row>();
    // This load warms up the brokers' request path fastest.
    rows.add(
        new Row(
            "encoded",
            "pre-encoded small requests",
            _ -> {},
            each -> each.encoded().small("encoded-" + turn.getAsInt(), seconds),
            each -> each.cluster().clients().deleteTopic("encoded-" + turn.getAsInt())));
    // Measure latencies first, because the large workloads leave background work behind.
    for (int producers : new int[] {50, 500}) {
      rows.add(
          new Row(
              "small",
              producers + " producers, 100 B, one by one",
              each -> each.loads().small("tiny", producers, seconds)));
    }
    for (int rate : new int[] {500, 5_000}) {
      rows.add(
          new Row(
              "latency",
              "end to end, " + rate + "/s",
              each -> each.loads().endToEnd("paced-" + rate, 6, rate, seconds)));
    }
    rows.add(
        new Row(
            "latency",
            "end to end, 5000/s to 300 partitions",
            each -> each.loads().endToEnd("paced-300", 300, 5_000, seconds)));
    commits(rows);
    encoded(rows);
    for (String codec : List.of("lz4", "zstd", "snappy", "gzip")) {
      compressed(rows, codec);
    }
    produce(rows, "kb", 1_024, "1 KB, acks=all", Main.ACKS_ALL);
    produce(rows, "kb-one", 1_024, "1 KB, acks=1", Map.of("acks", "1"));
    produce(rows, "kb-big", 1_024, "1 KB, acks=all, 128 KiB batches", LARGE_BATCHES);
    produce(rows, "small", 100, "100 B, acks=all", Main.ACKS_ALL);
    produce(rows, "small-big", 100, "100 B, acks=all, 128 KiB batches", LARGE_BATCHES);
    produce(rows, "lz4", 1_024, "1 KB, acks=all, lz4", LZ4);
    keys(rows);
    consume(rows, 1_024, "1 KB");
    consume(rows, 100, "100 B");
    readers(rows);
    rows.add(
        new Row(
            "backlog",
            "producer beside a reader of " + backlogMib + " MiB",
            each ->
                new ColdRead(each.cluster(), seconds, !brief)
                    .measure(backlogMib << 20, turn.getAsInt())));
    // Apache Kafka reads less from its log with the smaller limit.
    drain(rows, "fetch.max.bytes 128 KiB", Map.of("fetch.max.bytes", 128 << 10));
    drain(rows, "default settings", Map.of());
    rows.add(
        new Row(
            "queue",
            "share group, keeping up with " + QueueFlow.RECORDS_PER_SECOND + " records/s",
            _ -> {},
            each -> new QueueFlow(each.cluster(), "flow-" + turn.getAsInt()).run(seconds),
            each -> each.cluster().clients().deleteTopic("flow-" + turn.getAsInt())));
    rows.add(
        new Row(
            "idle-queues",
            IdleQueues.GROUPS + " idle share groups on " + IdleQueues.PARTITIONS + " partitions",
            _ -> {},
            each ->
                new IdleQueues(
                        each.cluster().clients(), each.cluster().pids(), "idle-" + turn.getAsInt())
                    .measure(seconds),
            each -> each.cluster().clients().deleteTopic("idle-" + turn.getAsInt())));
    rows.add(
        new Row(
            "keyed",
            "share group, 1 partition, 1000 keys, 10 ms per record",
            each -> new KeyedQueue(each.cluster(), seconds).fill(),
            each -> new KeyedQueue(each.cluster(), seconds).measure("keyed-" + turn.getAsInt()),
            _ -> {}));
    rows.add(
        new Row(
            "streams",
            "streams group, 3 of 6 tasks move",
            _ -> {},
            each -> new TaskMoves(each.cluster(), "moves-" + turn.getAsInt()).measure(),
            each -> each.cluster().clients().deleteTopic("moves-" + turn.getAsInt())));
    for (int count : brief ? new int[] {10, 500} : new int[] {10, 1_000, 10_000}) {
      rows.add(
          new Row(
              "growth",
              "requests to " + count + " partitions in turn",
              each ->
                  new ManyPartitions(each.cluster()).requests(count, brief ? 10_000 : 300_000)));
    }
    rows.add(
        new Row(
            "first-writes",
            "first writes to a new topic",
            _ -> {},
            each ->
                new FirstWrites(each.cluster(), "new-" + turn.getAsInt(), brief ? 500 : 10_000)
                    .measure(),
            each -> new ManyPartitions(each.cluster()).delete("new-" + turn.getAsInt())));
    rows.add(
        new Row(
            "first-writes",
            "first writes after kill -9",
            _ -> {},
            each ->
                new FirstWrites(each.cluster(), "new-" + turn.getAsInt(), brief ? 500 : 10_000)
                    .measureRestart(),
            each -> new ManyPartitions(each.cluster()).delete("new-" + turn.getAsInt())));
    rows.add(
        new Row(
            "loops",
            "32 producers, 96 partitions",
            _ -> {},
            each -> new LoopBalance(each.cluster(), "loops-" + turn.getAsInt()).measure(seconds),
            each -> each.cluster().clients().deleteTopic("loops-" + turn.getAsInt())));
    for (int count : brief ? new int[] {500} : new int[] {1_000, 10_000}) {
      rows.add(
          new Row(
              "partitions",
              count + " partitions",
              each -> new ManyPartitions(each.cluster()).measure(count)));
    }
    rows.add(
        new Row(
            "rest",
            "10000 partitions at rest",
            each -> new ManyPartitions(each.cluster()).measureIdle(10_000)));
    Function<Subject, ManyTopicsPlan> plan =
        it -> new ManyTopicsPlan(it.cluster(), brief ? 100 : 2_000);
    rows.add(
        new Row(
            "plan",
            "dure plan for many topics",
            each -> plan.apply(each).create(),
            each -> plan.apply(each).measure(),
            _ -> {},
            each -> plan.apply(each).delete()));
    busy(rows);
    // Prepared requests and commands are sent without TLS.
    rows.removeIf(row ->
        tls
            && List.of(
                    "growth",
                    "encoded",
                    "compressed",
                    "backlog",
                    "first-writes",
                    "busy-restart",
                    "wide-backlog",
                    "flood",
                    "plan")
                .contains(row.what()));
    return rows;
  }

  /** Returns the measurements that stop brokers, and therefore run after all others. */
  List<Row> failures() {
    return List.of(
        failover("leader killed", FailureType.KILLED, false),
        failover("leader killed that is the controller", FailureType.KILLED, true),
        failover("leader frozen", FailureType.FROZEN, false),
        catchUp(new KeyedLoads.Shape(100, 1, 0, 1)),
        catchUp(new KeyedLoads.Shape(1_000, 1, 0, 1)),
        rolling(new KeyedLoads.Shape(100, 1, 500, 1)),
        rolling(new KeyedLoads.Shape(1_000, 1, 5_000, 1)));
  }

  private Row rolling(KeyedLoads.Shape shape) {
    return new Row(
        "rolling",
        "rolling restart under " + shape.name(),
        _ -> {},
        each -> {
          try (KeyedLoads loads = each.keyed(shape)) {
            return loads.measureRollingRestart(each.cluster());
          }
        },
        each -> new ManyPartitions(each.cluster()).delete(shape.topic()));
  }

  /** Each load also runs at a tenth of its size, which shows how its cost grows. */
  private void busy(List<Row> rows) {
    for (int count : new int[] {400, 4_000}) {
      Function<Subject, BusyRestart> restart =
          each -> new BusyRestart(each.cluster(), "busy-" + count, count);
      Step delete = each -> new ManyPartitions(each.cluster()).delete("busy-" + count);
      Load stop = each -> restart.apply(each).afterSigterm(seconds);
      Load kill = each -> restart.apply(each).afterKill(seconds);
      String name = " with " + count + " busy partitions";
      rows.add(new Row("busy-restart", "SIGTERM" + name, _ -> {}, stop, _ -> {}));
      rows.add(new Row("busy-restart", "kill -9" + name, _ -> {}, kill, _ -> {}, delete));
    }
    for (int count : new int[] {80, 800}) {
      Function<Subject, WideBacklog> backlog = each -> new WideBacklog(each.cluster(), count);
      rows.add(
          new Row(
              "wide-backlog",
              "backlog of " + count + " partitions",
              each -> backlog.apply(each).fill(),
              each -> backlog.apply(each).measure(),
              _ -> {},
              each -> new ManyPartitions(each.cluster()).delete(backlog.apply(each).topic())));
    }
    for (int count : new int[] {3, 30}) {
      Function<Subject, Flood> flood =
          each -> new Flood(each.cluster(), "flood-" + turn.getAsInt(), count);
      rows.add(
          new Row(
              "flood",
              "flood of " + count + " connections",
              _ -> {},
              each -> flood.apply(each).measure(seconds),
              each -> {
                each.cluster().clients().deleteTopic(flood.apply(each).topic());
                each.cluster().clients().deleteTopic(flood.apply(each).quietTopic());
              }));
    }
  }

  private Row catchUp(KeyedLoads.Shape shape) {
    return new Row(
        "catch-up",
        "restart under " + shape.name(),
        _ -> {},
        each -> {
          try (KeyedLoads loads = each.keyed(shape)) {
            return loads.measureCatchUp(each.cluster(), seconds);
          }
        },
        each -> new ManyPartitions(each.cluster()).delete(shape.topic()));
  }

  private Row failover(String name, FailureType how, boolean isController) {
    return new Row(
        "failover",
        name,
        _ -> {},
        each ->
            new Failures(each.cluster()).failover("failover-" + turn.getAsInt(), how, isController),
        each -> each.cluster().clients().deleteTopic("failover-" + turn.getAsInt()));
  }

  private void commits(List<Row> rows) {
    Function<Subject, CommitLoads> loads =
        each -> new CommitLoads(each.cluster(), "commits-" + turn.getAsInt(), seconds);
    Step delete = each -> each.cluster().clients().deleteTopic(loads.apply(each).name());
    rows.add(
        new Row(
            "transactions",
            "sequential transactions with offsets",
            _ -> {},
            each -> loads.apply(each).transactions(),
            delete));
    rows.add(
        new Row(
            "commits",
            CommitLoads.COMMITS_PER_SECOND + " asynchronous offset commits/s",
            _ -> {},
            each -> loads.apply(each).asynchronousCommits(),
            delete));
  }

  private void keys(List<Row> rows) {
    for (int partitions : new int[] {6, 100, 1_000, 5_000}) {
      keys(rows, new KeyedLoads.Shape(partitions, 1, 0, 1));
      keys(rows, new KeyedLoads.Shape(partitions, 20, 0, 1));
      keys(rows, new KeyedLoads.Shape(partitions, 20, 4_000, 1));
      keys(rows, new KeyedLoads.Shape(partitions, 20, 4_000, 1_000));
    }
  }

  /** The turns share a topic, because thousands of new partitions take longer than a turn. */
  private void keys(List<Row> rows, KeyedLoads.Shape shape) {
    Map<String, KeyedLoads> loads = new HashMap<>();
    Function<Subject, KeyedLoads> of =
        each -> loads.computeIfAbsent(each.name(), _ -> each.keyed(shape));
    Step delete =
        each -> {
          of.apply(each).close();
          new ManyPartitions(each.cluster()).delete(shape.topic());
        };
    rows.add(
        new Row(
            "keys",
            shape.name(),
            _ -> {},
            each -> of.apply(each).measure(seconds),
            _ -> {},
            delete));
  }

  private void readers(List<Row> rows) {
    Function<Subject, GroupLoads> readers =
        each -> new GroupLoads(each.cluster(), "readers-" + turn.getAsInt(), seconds);
    Step delete = each -> each.cluster().clients().deleteTopic(readers.apply(each).topic());
    BiConsumer<String, Load> add =
        (name, load) -> rows.add(new Row("readers", name, _ -> {}, load, delete));
    add.accept("burst, then one group after another", each -> readers.apply(each).afterBurst());
    for (int groups : new int[] {1, 3}) {
      String name = groups == 1 ? "producer and 1 group " : "producer and 3 groups ";
      add.accept(name + "at the tail", each -> readers.apply(each).following(groups, 0));
      add.accept(name + "10 s behind", each -> readers.apply(each).following(groups, 10_000));
      rows.add(
          new Row(
              "readers",
              name + "catching up from the disk",
              each -> readers.apply(each).fillBacklog((mib << 20) / each.replicas()),
              each -> readers.apply(each).catchingUp(groups),
              delete));
    }
    for (int partitions : GroupLoads.WIDTHS) {
      rows.add(
          new Row(
              "readers",
              "paced producer and 1 group reading " + partitions + " partitions from the disk",
              each -> readers.apply(each).fillKeyedBacklogs((mib << 20) / each.replicas()),
              each -> readers.apply(each).besidePacedProducer(partitions),
              delete));
    }
  }

  private void drain(List<Row> rows, String name, Map<String, Object> settings) {
    rows.add(
        new Row(
            "queue",
            "share group, backlog of 100 B records, " + name,
            each -> new QueueBacklog(each.cluster(), brief).fill(),
            each ->
                new QueueBacklog(each.cluster(), brief)
                    .drain("drain-" + turn.getAsInt(), settings, seconds),
            _ -> {}));
  }

  private void encoded(List<Row> rows) {
    Step delete = each -> each.cluster().clients().deleteTopic("encoded-" + turn.getAsInt());
    Load produce = each -> floor.get().addDiskShares(encodedProduce(each, false), each.replicas());
    Load withTail = each -> encodedProduce(each, true);
    rows.add(new Row("encoded", ENCODED_PRODUCE, _ -> {}, produce, delete));
    rows.add(
        new Row("encoded", ENCODED_PRODUCE + " with a tail reader", _ -> {}, withTail, delete));
    rows.add(
        new Row(
            "encoded",
            "pre-encoded fetch",
            each -> {
              each.encoded().produce("encoded", seconds, (mib << 20) / 4, false);
              // The first read may come from disk.
              try (var reader = new TopicReader(each.cluster().clients(), "encoded")) {
                reader.readToEnd();
              }
            },
            each -> each.encoded().fetch("encoded", seconds),
            _ -> {}));
  }

  private void compressed(List<Row> rows, String codec) {
    Shape shape = Shape.compressed(CompressionType.forName(codec));
    rows.add(
        new Row(
            "compressed",
            "pre-encoded produce, " + codec,
            _ -> {},
            each ->
                each.encoded()
                    .produce(
                        codec + "-" + turn.getAsInt(),
                        seconds,
                        (mib << 20) / each.replicas(),
                        false,
                        shape),
            each -> each.cluster().clients().deleteTopic(codec + "-" + turn.getAsInt())));
  }

  private Figures encodedProduce(Subject subject, boolean tailReader) throws Exception {
    long valueBytes = (mib << 20) / subject.replicas();
    return subject.encoded().produce("encoded-" + turn.getAsInt(), seconds, valueBytes, tailReader);
  }

  private void produce(
      List<Row> rows, String topic, int size, String name, Map<String, Object> settings) {
    // Each turn uses a new topic and deletes it, so that any number of turns fits on the disk.
    rows.add(
        new Row(
            "produce",
            "produce " + name,
            _ -> {},
            each ->
                RequestStages.of(
                    each.cluster(),
                    () ->
                        each.loads()
                            .produce(topic + "-" + turn.getAsInt(), size, seconds, settings)),
            each -> each.cluster().clients().deleteTopic(topic + "-" + turn.getAsInt())));
  }

  private void consume(List<Row> rows, int size, String name) {
    String topic = "read-" + size;
    rows.add(
        new Row(
            "consume",
            "consume " + name,
            each -> each.loads().produce(topic, size, Math.min(seconds, 5), Main.ACKS_ALL),
            each -> each.loads().consume(topic, seconds),
            _ -> {}));
  }
}

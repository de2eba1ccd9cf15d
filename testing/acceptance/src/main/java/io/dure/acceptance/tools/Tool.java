package io.dure.acceptance.tools;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Exit;
import org.apache.kafka.tools.BrokerApiVersionsCommand;
import org.apache.kafka.tools.ClientMetricsCommand;
import org.apache.kafka.tools.ClusterTool;
import org.apache.kafka.tools.ConsoleProducer;
import org.apache.kafka.tools.ConsumerPerformance;
import org.apache.kafka.tools.DeleteRecordsCommand;
import org.apache.kafka.tools.DumpLogSegments;
import org.apache.kafka.tools.FeatureCommand;
import org.apache.kafka.tools.GetOffsetShell;
import org.apache.kafka.tools.GroupsCommand;
import org.apache.kafka.tools.LeaderElectionCommand;
import org.apache.kafka.tools.LogDirsCommand;
import org.apache.kafka.tools.MetadataQuorumCommand;
import org.apache.kafka.tools.ProducerPerformance;
import org.apache.kafka.tools.TopicCommand;
import org.apache.kafka.tools.TransactionsCommand;
import org.apache.kafka.tools.VerifiableConsumer;
import org.apache.kafka.tools.consumer.ConsoleConsumer;
import org.apache.kafka.tools.consumer.ConsoleShareConsumer;
import org.apache.kafka.tools.consumer.group.ConsumerGroupCommand;
import org.apache.kafka.tools.consumer.group.ShareGroupCommand;
import org.apache.kafka.tools.reassign.ReassignPartitionsCommand;
import org.apache.kafka.tools.streams.StreamsGroupCommand;

/**
 * Kafka's command-line tools, by script name. They run in this process, because starting a JVM
 * would take longer than most commands.
 */
enum Tool {
  TOPICS("kafka-topics", TopicCommand::main),
  CONFIGS("kafka-configs", kafka.admin.ConfigCommand::main),
  CONSOLE_PRODUCER("kafka-console-producer", ConsoleProducer::main),
  CONSOLE_CONSUMER("kafka-console-consumer", Tool::consoleConsumer),
  CONSOLE_SHARE_CONSUMER("kafka-console-share-consumer", Tool::consoleShareConsumer),
  GROUPS("kafka-groups", GroupsCommand::main),
  CONSUMER_GROUPS("kafka-consumer-groups", ConsumerGroupCommand::main),
  SHARE_GROUPS("kafka-share-groups", ShareGroupCommand::main),
  STREAMS_GROUPS("kafka-streams-groups", StreamsGroupCommand::main),
  TRANSACTIONS("kafka-transactions", TransactionsCommand::main),
  LEADER_ELECTION("kafka-leader-election", LeaderElectionCommand::main),
  REASSIGN("kafka-reassign-partitions", ReassignPartitionsCommand::main),
  GET_OFFSETS("kafka-get-offsets", GetOffsetShell::main),
  DELETE_RECORDS("kafka-delete-records", DeleteRecordsCommand::main),
  LOG_DIRS("kafka-log-dirs", LogDirsCommand::main),
  QUORUM("kafka-metadata-quorum", MetadataQuorumCommand::main),
  FEATURES("kafka-features", FeatureCommand::main),
  PRODUCER_PERF("kafka-producer-perf-test", ProducerPerformance::main),
  CONSUMER_PERF("kafka-consumer-perf-test", ConsumerPerformance::main),
  VERIFIABLE_CONSUMER("kafka-verifiable-consumer", VerifiableConsumer::main),
  CLIENT_METRICS("kafka-client-metrics", ClientMetricsCommand::main),
  API_VERSIONS("kafka-broker-api-versions", BrokerApiVersionsCommand::main),
  CLUSTER("kafka-cluster", ClusterTool::main),
  DUMP_LOG("kafka-dump-log", DumpLogSegments::main);

  /** A tool's main method. */
  interface Program {
    void main(String[] args) throws Exception;
  }

  /** Thrown instead of exiting this process. */
  private static final class ExitError extends Error {
    private static final long serialVersionUID = 1;

    /** The first exit status of the run. */
    private static final AtomicInteger first = new AtomicInteger(NOT_EXITED);

    ExitError(int status) {
      super("status " + status, null, false, false);
      first.compareAndSet(NOT_EXITED, status);
    }
  }

  private static final int TIMEOUT_S = 60;
  private static final int NOT_EXITED = -1;

  private final String script;
  private final Program program;

  Tool(String script, Program program) {
    this.script = script;
    this.program = program;
  }

  String script() {
    return script;
  }

  private static void consoleConsumer(String[] args) throws Exception {
    resetMessageCount(ConsoleConsumer.class);
    ConsoleConsumer.main(args);
  }

  private static void consoleShareConsumer(String[] args) throws Exception {
    resetMessageCount(ConsoleShareConsumer.class);
    ConsoleShareConsumer.main(args);
  }

  /** Resets a console consumer's static message count, which determines when it stops. */
  private static void resetMessageCount(Class<?> consumer) throws ReflectiveOperationException {
    Field count = consumer.getDeclaredField("messageCount");
    count.setAccessible(true);
    count.setInt(null, 0);
  }

  /**
   * Runs the tool to completion. Only one tool can run at a time.
   *
   * @param input the standard input
   * @return the standard output and error, and the exit status, which is -1 on timeout
   */
  Result run(List<String> args, String input) throws InterruptedException {
    var printed = new ByteArrayOutputStream();
    var stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
    InputStream in = System.in;
    PrintStream out = System.out;
    PrintStream err = System.err;
    Exit.setExitProcedure((status, _) -> {
      throw new ExitError(status);
    });
    var shutdownHooks = new ArrayList<Runnable>();
    Exit.setShutdownHookAdder((_, hook) -> shutdownHooks.add(hook));
    System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
    System.setOut(stream);
    System.setErr(stream);
    int status;
    try {
      status = status(args.toArray(String[]::new), stream, shutdownHooks);
    } finally {
      stream.flush();
      System.setIn(in);
      System.setOut(out);
      System.setErr(err);
      Exit.resetExitProcedure();
      Exit.resetShutdownHookAdder();
    }
    String command = script + " " + String.join(" ", args);
    return new Result(command, status, printed.toString(StandardCharsets.UTF_8));
  }

  private int status(String[] args, PrintStream stream, List<Runnable> shutdownHooks)
      throws InterruptedException {
    var ended = new CompletableFuture<Integer>();
    var thread = new Thread(() -> ended.complete(runHere(args, stream, shutdownHooks)), script);
    thread.setDaemon(true);
    thread.start();
    try {
      return ended.get(TIMEOUT_S, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      stream.println("timed out after " + TIMEOUT_S + " s");
      thread.interrupt();
      return -1;
    } catch (java.util.concurrent.ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the first exit status, because some tools catch the error and exit again. */
  private int runHere(String[] args, PrintStream stream, List<Runnable> shutdownHooks) {
    try {
      program.main(args);
    } catch (ExitError e) {
      // The status has already been recorded.
    } catch (Throwable e) {
      e.printStackTrace(stream);
      ExitError.first.compareAndSet(NOT_EXITED, 1);
    }
    List.copyOf(shutdownHooks).forEach(Runnable::run);
    return Math.max(0, ExitError.first.getAndSet(NOT_EXITED));
  }

  /** The result of one run. */
  record Result(String command, int status, String output) {}
}

package io.dure.acceptance.tools;

import static io.dure.acceptance.tools.Tool.CONSOLE_CONSUMER;
import static io.dure.acceptance.tools.Tool.CONSOLE_PRODUCER;
import static io.dure.acceptance.tools.Tool.CONSUMER_PERF;
import static io.dure.acceptance.tools.Tool.DELETE_RECORDS;
import static io.dure.acceptance.tools.Tool.DUMP_LOG;
import static io.dure.acceptance.tools.Tool.GET_OFFSETS;
import static io.dure.acceptance.tools.Tool.PRODUCER_PERF;
import static io.dure.acceptance.tools.Tool.TOPICS;
import static io.dure.acceptance.tools.Tool.VERIFIABLE_CONSUMER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.tools.VerifiableProducer;

/**
 * Tool checks for producing, consuming, performance tests, offsets, record deletion and log
 * inspection.
 */
final class RecordToolChecks {
  private static final String FORMATTERS = "org.apache.kafka.tools.consumer.";

  private final ToolRunner runner;

  RecordToolChecks(ToolRunner runner) {
    this.runner = runner;
  }

  void console() throws Exception {
    runner.run(TOPICS, "--create --topic lines --partitions 1").succeedsWith("Created");
    runner.run(CONSOLE_PRODUCER, "--topic lines", "one\ntwo\nthree\n").succeedsWith();
    runner
        .run(
            CONSOLE_PRODUCER,
            "--topic lines --reader-property parse.key=true --reader-property key.separator=: --reader-property parse.headers=true --command-property acks=all",
            "h1:v1,h2:v2\tk4:four\nh3:v3\tk5:five\n")
        .succeedsWith();
    runner
        .run(CONSOLE_CONSUMER, "--topic lines --from-beginning --max-messages 5")
        .succeedsWith(
            "^one$", "^two$", "^three$", "^four$", "^five$", "Processed a total of 5 messages");
    runner
        .run(
            CONSOLE_CONSUMER,
            "--topic lines --partition 0 --offset 3 --max-messages 2 --formatter-property print.key=true --formatter-property print.headers=true --formatter-property print.offset=true --formatter-property print.partition=true")
        .succeedsWith("Partition:0\\s+Offset:3\\s+h1:v1,h2:v2\\s+k4\\s+four", "k5\\s+five");
    runner
        .run(
            CONSOLE_CONSUMER,
            "--topic lines --from-beginning --isolation-level read_committed --max-messages 5")
        .succeedsWith("^five$");
    runner
        .run(
            CONSOLE_CONSUMER,
            "--topic lines --group readers --from-beginning --max-messages 5 --timeout-ms 20000")
        .succeedsWith("^five$");
    runner
        .run(
            CONSOLE_CONSUMER,
            "--topic lines --group modern --command-property group.protocol=consumer --from-beginning --max-messages 5 --timeout-ms 20000")
        .succeedsWith("^five$");
    runner
        .run(
            CONSOLE_CONSUMER,
            "--include 'li.*' --from-beginning --max-messages 5 --timeout-ms 20000")
        .succeedsWith("^one$");
    runner
        .run(
            CONSOLE_CONSUMER,
            "--topic __consumer_offsets --from-beginning --timeout-ms 4000 --formatter "
                + FORMATTERS
                + "OffsetsMessageFormatter")
        .succeedsWith("\"group\":\"readers\"", "\"topic\":\"lines\"", "\"offset\":5");
    runner
        .run(
            CONSOLE_CONSUMER,
            "--topic __consumer_offsets --from-beginning --timeout-ms 4000 --formatter "
                + FORMATTERS
                + "GroupMetadataMessageFormatter")
        .succeedsWith("\"group\":\"readers\"", "protocolType");
  }

  void perfTests() throws Exception {
    runner.run(TOPICS, "--create --topic perf --partitions 3").succeedsWith("Created");
    runner
        .run(PRODUCER_PERF, "--topic perf --num-records 20000 --record-size 200 --throughput -1")
        .succeedsWith("20000 records sent", "records/sec");
    runner
        .run(
            PRODUCER_PERF,
            "--topic perf --num-records 5000 --record-size 100 --throughput -1 --transactional-id perf --transaction-duration-ms 100")
        .succeedsWith("5000 records sent");
    runner
        .run(CONSUMER_PERF, "--topic perf --num-records 25000 --timeout 20000")
        .succeedsWith("data.consumed.in.nMsg|nMsg.sec", "25000");
    runner
        .runForked(VerifiableProducer.class, "--topic perf --max-messages 1000 --acks -1")
        .succeedsWith("\"name\":\"tool_data\"", "\"sent\":1000,\"acked\":1000");
    runner
        .run(
            VERIFIABLE_CONSUMER,
            "--topic perf --group-id verified --max-messages 26000 --reset-policy earliest")
        .succeedsWith(
            "partitions_assigned", "offsets_committed.*\"success\":true", "shutdown_complete");
    runner
        .run(
            VERIFIABLE_CONSUMER,
            "--topic perf --group-id verified2 --group-protocol consumer --max-messages 26000 --reset-policy earliest")
        .succeedsWith(
            "partitions_assigned", "offsets_committed.*\"success\":true", "shutdown_complete");
  }

  void offsets() throws Exception {
    runner.run(GET_OFFSETS, "--topic lines").succeedsWith("^lines:0:5$");
    runner.run(GET_OFFSETS, "--topic lines --time latest").succeedsWith("^lines:0:5$");
    runner.run(GET_OFFSETS, "--topic lines --time earliest").succeedsWith("^lines:0:0$");
    runner.run(GET_OFFSETS, "--topic lines --time -1").succeedsWith("^lines:0:5$");
    runner.run(GET_OFFSETS, "--topic lines --time max-timestamp").succeedsWith("^lines:0:[34]$");
    runner.run(GET_OFFSETS, "--topic lines --time earliest-local").succeedsWith("^lines:0:0$");
    runner
        .run(GET_OFFSETS, "--topic lines --time latest-tiered")
        .succeedsWith()
        .doesNotPrint("(?m)^lines:0:[1-9]");
    runner.run(GET_OFFSETS, "--topic lines --time 1000").succeedsWith("^lines:0:0$");
    runner
        .run(GET_OFFSETS, "--topic-partitions lines:0,perf:0-3")
        .succeedsWith("^lines:0:5$", "^perf:2:\\d+$");
    runner
        .run(GET_OFFSETS, "--exclude-internal-topics")
        .succeedsWith("^lines:0:5$")
        .doesNotPrint("__consumer_offsets");
    Path file =
        runner.file(
            "delete.json",
            "{\"partitions\":[{\"topic\":\"lines\",\"partition\":0,\"offset\":2}],\"version\":1}");
    runner
        .run(DELETE_RECORDS, "--offset-json-file " + file)
        .succeedsWith("partition: lines-0\\s+low_watermark: 2");
    runner.run(GET_OFFSETS, "--topic lines --time earliest").succeedsWith("^lines:0:2$");
    runner
        .run(CONSOLE_CONSUMER, "--topic lines --from-beginning --max-messages 3")
        .succeedsWith("^three$", "^five$")
        .doesNotPrint("(?m)^one$");
    Path wrong =
        runner.file(
            "wrong.json",
            "{\"partitions\":[{\"topic\":\"lines\",\"partition\":0,\"offset\":99}],\"version\":1}");
    runner
        .run(DELETE_RECORDS, "--offset-json-file " + wrong)
        .succeedsWith("error:.*(offset|range)");
  }

  /** Checks that kafka-dump-log can read the files of broker 1 after a clean shutdown. */
  void files() throws Exception {
    runner
        .checks()
        .checkEqual(0, runner.brokers().stop(1), "broker 1 shuts down cleanly on SIGTERM");
    runner
        .runWithoutBootstrap(DUMP_LOG, "--files " + file("lines-0", ".log") + " --print-data-log")
        .succeedsWith(
            "baseOffset: \\d+ lastOffset: \\d+ count: \\d+",
            "isvalid: true",
            "payload: five",
            "headerKeys: \\[h1,h2\\]");
    runner
        .runWithoutBootstrap(DUMP_LOG, "--deep-iteration --files " + file("perf-0", ".log"))
        .succeedsWith("isTransactional: true", "isvalid: true")
        .doesNotPrint("isvalid: false");
    runner
        .runWithoutBootstrap(
            DUMP_LOG, "--files " + file("perf-0", ".index") + " --verify-index-only")
        .succeedsWith("found to be valid|Dumping")
        .doesNotPrint("Mismatches|Found incorrect|IOException|Exception");
    runner
        .runWithoutBootstrap(
            DUMP_LOG, "--files " + file("perf-0", ".timeindex") + " --verify-index-only")
        .succeedsWith("found to be valid|Dumping")
        .doesNotPrint("mismatch|Found timestamp|out of order|Exception");
    runner
        .runWithoutBootstrap(DUMP_LOG, "--offsets-decoder --files " + written("__consumer_offsets"))
        .succeedsWith("\"group\":\"\\w+\"|group");
    runner
        .runWithoutBootstrap(
            DUMP_LOG, "--transaction-log-decoder --files " + written("__transaction_state"))
        .succeedsWith("transactionalId", "producerId");
  }

  private Path file(String partition, String suffix) throws IOException {
    return first(runner.brokers().data(1).resolve(partition), suffix);
  }

  /** Returns the first non-empty log file of the topic. */
  private Path written(String topic) throws IOException {
    try (Stream<Path> all = Files.list(runner.brokers().data(1))) {
      List<Path> directories =
          all.filter(p -> p.getFileName().toString().startsWith(topic + "-")).sorted().toList();
      for (Path directory : directories) {
        Path log = first(directory, ".log");
        if (Files.size(log) > 0) {
          return log;
        }
      }
    }
    throw new IOException("no records in " + topic);
  }

  private static Path first(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(f -> f.toString().endsWith(suffix))
          .sorted()
          .findFirst()
          .orElseThrow(() -> new IOException("no " + suffix + " in " + directory));
    }
  }
}

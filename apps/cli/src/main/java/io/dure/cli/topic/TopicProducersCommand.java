package io.dure.cli.topic;

import static io.dure.text.Json.object;

import io.dure.base.NodeId;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.MissingName;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest.ListTopicProducers;
import io.dure.rpc.TopicProducer;
import io.dure.text.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure topic producers}: lists the clients that write to a topic, from all brokers. */
@Command(
    name = "producers",
    mixinStandardHelpOptions = true,
    description = "List the clients that write to a topic, with their rates.")
final class TopicProducersCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "The topic.")
  String topic = "";

  @Override
  public Integer call() throws Exception {
    List<TopicProducer> reports = new ArrayList<>();
    List<Integer> missing = new ArrayList<>();
    boolean truncated = false;
    List<Integer> brokers = brokers();
    for (int broker : brokers) {
      try {
        var response =
            cluster.connection().dureAdmin().call(new ListTopicProducers(NodeId.of(broker), topic));
        reports.addAll(response.producers());
        truncated |= response.truncated();
      } catch (TimeoutException e) {
        missing.add(broker);
      }
    }
    if (missing.size() == brokers.size()) {
      throw new CommandException("no broker reported its producers");
    }
    print(TopicProducer.merge(reports), missing, truncated);
    return 0;
  }

  private List<Integer> brokers() throws ExecutionException, InterruptedException {
    try (Admin admin = cluster.connection().admin()) {
      requireTopic(admin, topic);
      return admin.describeCluster().nodes().get().stream().map(Node::id).sorted().toList();
    }
  }

  static void requireTopic(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    if (!topics.contains(topic)) {
      throw new CommandException(MissingName.among("topic", topic, topics).description());
    }
  }

  private void print(List<TopicProducer> producers, List<Integer> missing, boolean truncated) {
    if (cluster.json() || producers.isEmpty()) {
      cluster
          .format()
          .print(
              object(
                  "topic", topic,
                  "producers", producers.stream().map(TopicProducersCommand::json).toList(),
                  "missingBrokers", missing,
                  "truncated", truncated),
              "No client has written to " + topic + " since the brokers started.");
    } else {
      var headings =
          List.of(
              "CLIENT ID",
              "USER",
              "ADDRESS",
              "RECORDS",
              "RECORDS/S",
              "BYTES/S",
              "LAST WRITE",
              "REJECTED BATCHES");
      int columns =
          headings.size() - (producers.stream().anyMatch(it -> it.rejected() > 0) ? 0 : 1);
      TerminalOutput.standard()
          .table(
              headings.subList(0, columns),
              producers.stream().map(TopicProducersCommand::cells).toList());
    }
    for (int broker : missing) {
      TerminalOutput.standardError().line("broker " + broker + " did not report its producers");
    }
    if (truncated) {
      TerminalOutput.standardError().line("only the busiest producers are shown");
    }
  }

  private static Object json(TopicProducer producer) {
    return object(
        "clientId", producer.clientId(),
        "principal", producer.principal(),
        "host", producer.host(),
        "records", producer.records(),
        "recordsPerSecond", producer.recordsPerSecond(),
        "bytesPerSecond", producer.bytesPerSecond(),
        "lastWrite", Instant.ofEpochMilli(producer.lastWriteMs()).toString(),
        "rejected", producer.rejected(),
        "error", producer.error());
  }

  private static List<Cell> cells(TopicProducer producer) {
    boolean console = producer.host().isEmpty();
    return List.of(
        new Cell(console ? "(console)" : producer.clientId(), Style.NAME),
        Cell.of(console ? "-" : producer.principal().replaceFirst("^User:", "")),
        Cell.of(console ? "-" : producer.host()),
        Cell.of(producer.records()),
        Cell.of(String.format(Locale.ROOT, "%.1f", producer.recordsPerSecond())),
        Cell.of(Bytes.text(producer.bytesPerSecond())),
        Cell.of(Instant.ofEpochMilli(producer.lastWriteMs()).truncatedTo(ChronoUnit.SECONDS)),
        Cell.of(producer.rejected() == 0 ? "-" : producer.rejected() + " " + producer.error()));
  }
}

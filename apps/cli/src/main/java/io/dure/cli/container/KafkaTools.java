package io.dure.cli.container;

import io.dure.cli.client.ClusterSelection;
import io.dure.cli.container.Translation.Cluster;
import io.dure.cli.container.Translation.Offline;
import io.dure.cli.container.Translation.Online;
import io.dure.cli.container.Translation.Print;
import io.dure.cli.container.Translation.Run;
import io.dure.cli.container.Translation.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The table of the calls of Kafka's tools that init containers and health checks use. Any other
 * call is rejected with the name of the equivalent command, so that a script never assumes that
 * something was done.
 */
public final class KafkaTools {
  private interface Translator {
    Translation translate(ToolArguments arguments) throws UnsupportedCall;
  }

  private interface Steps {
    Function<Cluster, List<Step>> of(ToolArguments arguments) throws UnsupportedCall;
  }

  /**
   * One use of a tool.
   *
   * @param action the flag or first operand that selects it; empty if the tool has only one use
   * @param operands the number of operands after the action
   * @param options the other options, separated by spaces; those with a value end with {@code =}
   */
  private record Use(
      String tool, String action, int operands, String options, Translator translator) {
    boolean isSelectedBy(List<String> words) {
      return action.isEmpty() || words.contains(action);
    }
  }

  private static final String CONNECTION = "--bootstrap-server= --command-config= ";
  private static final String ENTITY = "--entity-type= --entity-name= --topic= ";
  private static final String READY = "-b= --bootstrap-broker-list= -c= --config=";

  private static final List<Use> USES =
      List.of(
          online("kafka-topics", "--list", "--topic= --exclude-internal", TopicCalls::list),
          online(
              "kafka-topics",
              "--describe",
              "--topic= --exclude-internal --if-exists",
              TopicCalls::describe),
          online(
              "kafka-topics",
              "--create",
              "--topic= --partitions= --replication-factor= --config= --if-not-exists",
              TopicCalls::create),
          online("kafka-topics", "--alter", "--topic= --partitions= --if-exists", TopicCalls::grow),
          online("kafka-topics", "--delete", "--topic= --if-exists", TopicCalls::delete),
          online("kafka-configs", "--describe", ENTITY + "--all", TopicCalls::describeSettings),
          online(
              "kafka-configs",
              "--alter",
              ENTITY + "--add-config= --delete-config=",
              TopicCalls::alterSettings),
          online("kafka-broker-api-versions", "", "", _ -> KafkaTools::printBrokers),
          online(
              "kafka-cluster",
              "cluster-id",
              "-b= -c= --config=",
              _ -> cluster -> List.of(new Print("Cluster ID: " + cluster.id()))),
          online(
              "kafka-metadata-quorum",
              "describe",
              "--status --replication",
              _ -> _ -> List.of(new Run(List.of("status")))),
          new Use("cub", "kafka-ready", 2, READY, KafkaTools::awaitBrokers),
          new Use(
              "kafka-storage",
              "random-uuid",
              0,
              "",
              _ -> new Offline(List.of(Uuid.randomUuid().toString()))),
          new Use(
              "kafka-storage",
              "format",
              0,
              "-t= --cluster-id= -c= --config= -g --ignore-formatted -s --standalone",
              _ -> new Offline(List.of("Dure's data directory needs no formatting"))));

  /** The commands that replace each tool. The image has a link for each key. */
  private static final Map<String, String> EQUIVALENTS =
      Map.ofEntries(
          Map.entry("cub", "dure status"),
          Map.entry("kafka-acls", "dure acl"),
          Map.entry("kafka-broker-api-versions", "dure status"),
          Map.entry("kafka-cluster", "dure status or dure broker"),
          Map.entry("kafka-configs", "dure config, dure user or dure quota"),
          Map.entry("kafka-console-consumer", "dure consume"),
          Map.entry("kafka-console-producer", "dure produce"),
          Map.entry("kafka-consumer-groups", "dure group"),
          Map.entry("kafka-delete-records", "dure topic truncate"),
          Map.entry("kafka-features", "dure upgrade"),
          Map.entry("kafka-get-offsets", "dure topic describe"),
          Map.entry("kafka-leader-election", "dure broker balance"),
          Map.entry("kafka-log-dirs", "dure status or dure topic describe"),
          Map.entry("kafka-metadata-quorum", "dure status"),
          Map.entry("kafka-reassign-partitions", "dure topic reassign"),
          Map.entry("kafka-server-start", "dure start"),
          Map.entry("kafka-share-groups", "dure queue"),
          Map.entry("kafka-storage", "dure start, with the setting create.users for SCRAM users"),
          Map.entry("kafka-streams-groups", "dure group"),
          Map.entry("kafka-topics", "dure topic"),
          Map.entry("kafka-transactions", "dure transaction"));

  private KafkaTools() {}

  public static SortedSet<String> names() {
    return new TreeSet<>(EQUIVALENTS.keySet());
  }

  /**
   * @param tool the name of the tool, without a directory and {@code .sh}
   */
  public static Translation translate(String tool, List<String> words) throws UnsupportedCall {
    try {
      Use use = select(tool, words);
      List<String> rest = new ArrayList<>(words);
      rest.remove(use.action());
      ToolArguments arguments = ToolArguments.parse(rest, Set.of(use.options().split(" ")));
      if (arguments.operands().size() != use.operands()) {
        throw new UnsupportedCall(
            "expected %d arguments besides the options, but got %s"
                .formatted(use.operands(), arguments.operands()));
      }
      return use.translator().translate(arguments);
    } catch (UnsupportedCall e) {
      throw new UnsupportedCall(
          "%s: %s. This image translates only common calls of Kafka's tools; use %s"
              .formatted(tool, e.getMessage(), EQUIVALENTS.getOrDefault(tool, "dure help")));
    }
  }

  private static Use select(String tool, List<String> words) throws UnsupportedCall {
    List<Use> uses = USES.stream().filter(use -> use.tool().equals(tool)).toList();
    if (uses.isEmpty()) {
      throw new UnsupportedCall("this tool is not supported");
    }
    if (words.stream().anyMatch(word -> word.startsWith("--zookeeper"))) {
      throw new UnsupportedCall("--zookeeper is not supported; specify --bootstrap-server");
    }
    String actions = uses.stream().map(Use::action).collect(Collectors.joining(", "));
    return uses.stream()
        .filter(use -> use.isSelectedBy(words))
        .findFirst()
        .orElseThrow(() -> new UnsupportedCall("the supported actions are " + actions));
  }

  private static Use online(String tool, String action, String options, Steps steps) {
    return new Use(
        tool,
        action,
        0,
        CONNECTION + options,
        arguments ->
            new Online(
                connection(
                    arguments.required("--bootstrap-server", "-b"),
                    // In kafka-topics, --config is a setting of the topic.
                    tool.equals("kafka-cluster")
                        ? arguments.optional("--command-config", "--config", "-c")
                        : arguments.optional("--command-config")),
                1,
                Optional.empty(),
                steps.of(arguments)));
  }

  private static List<String> connection(String servers, Optional<String> clientFile) {
    return Stream.concat(
            Stream.of("--bootstrap=" + ClusterSelection.withPorts(servers)),
            clientFile.map(file -> "--command-config=" + file).stream())
        .toList();
  }

  /** Translates {@code cub kafka-ready BROKERS SECONDS} of Confluent's image. */
  private static Translation awaitBrokers(ToolArguments arguments) throws UnsupportedCall {
    List<String> numbers = arguments.operands();
    if (!numbers.stream().allMatch(number -> number.matches("\\d{1,6}"))) {
      throw new UnsupportedCall("expected a number of brokers and a timeout in seconds");
    }
    return new Online(
        connection(
            arguments.required("-b", "--bootstrap-broker-list"),
            arguments.optional("-c", "--config")),
        Integer.parseInt(numbers.getFirst()),
        Optional.of(Duration.ofSeconds(Integer.parseInt(numbers.getLast()))),
        _ -> List.of());
  }

  /** Each line begins as in Kafka, because scripts count the brokers by it. */
  private static List<Step> printBrokers(Cluster cluster) {
    return cluster.brokers().stream()
        .<Step>map(broker ->
            new Print(
                "%s:%d (id: %d rack: %s) serves Kafka clients"
                    .formatted(broker.host(), broker.port(), broker.id(), broker.rack())))
        .toList();
  }
}

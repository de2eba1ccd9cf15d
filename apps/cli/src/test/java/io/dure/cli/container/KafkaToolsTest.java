package io.dure.cli.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.DureCommand;
import io.dure.cli.terminal.CommandException;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies what each call of Kafka's tools does, and that all other calls are rejected. */
class KafkaToolsTest {
  private static final String SERVER = " --bootstrap-server kafka:9092";
  private static final Translation.Cluster CLUSTER =
      new Translation.Cluster(
          "the-id",
          List.of(new Node(1, "kafka", 9092)),
          new TreeSet<>(List.of("a.b", "a-b", "orders")));

  private static Translation translate(String call) throws UnsupportedCall {
    List<String> words = List.of(call.split(" "));
    return KafkaTools.translate(words.getFirst(), words.subList(1, words.size()));
  }

  private static Translation.Online online(String call) throws UnsupportedCall {
    return (Translation.Online) translate(call);
  }

  private static String describe(Translation.Step step) {
    return switch (step) {
      case Translation.Print(String line) -> line;
      case Translation.Run(List<String> command) -> {
        String[] words = command.toArray(String[]::new);
        DureCommand.line(words).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(words);
        yield "dure " + String.join(" ", command);
      }
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      textBlock =
          """
          kafka-topics --create --topic t => dure topic create -- t
          kafka-topics --topic=t --if-not-exists --partitions 3 --replication-factor=1 --create => dure topic create --partitions=3 --replicas=1 --if-absent -- t
          kafka-topics --create --topic -t --partitions -1 --replication-factor -1 => dure topic create -- -t
          kafka-topics --create --topic t --config cleanup.policy=compact,delete --config=retention.ms=-1 => dure topic create -c cleanup.policy=compact,delete -c retention.ms=-1 -- t
          kafka-topics --list => a-b; a.b; orders
          kafka-topics --list --topic missing => ''
          kafka-topics --describe => dure topic describe -- a-b a.b orders
          kafka-topics --delete --topic a.b => dure topic delete --yes -- a.b
          kafka-topics --delete --topic a-.*,orders => dure topic delete --yes -- a-b orders
          kafka-topics --delete --topic missing --if-exists => ''
          kafka-topics --alter --topic orders --partitions 8 => dure topic add-partitions --yes --to=8 -- orders
          kafka-configs --alter --entity-type topics --entity-name t --add-config a=1,b=[x,y],c=2 => dure config set --yes -- topic t a=1 b=x,y c=2
          kafka-configs --alter --topic t --delete-config a,b => dure config unset --yes -- topic t a b
          kafka-configs --describe --topic t => dure config describe --set-only -- topic t
          kafka-cluster cluster-id => Cluster ID: the-id
          kafka-metadata-quorum describe --status => dure status
          kafka-broker-api-versions => kafka:9092 (id: 1 rack: null) serves Kafka clients
          """)
  void callIsTranslatedToValidCommands(String call, String expected) throws Exception {
    assertThat(
            online(call + SERVER).steps().apply(CLUSTER).stream()
                .map(KafkaToolsTest::describe)
                .collect(Collectors.joining("; ")))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      textBlock =
          """
          kafka-topics --create --topic t --replica-assignment 1:2 => --replica-assignment is not supported => dure topic
          kafka-topics --create --delete --topic t => --delete is not supported => dure topic
          kafka-topics --create --topic a --topic b => --topic may be given only once => dure topic
          kafka-topics --create --topic a b => but got [b] => dure topic
          kafka-topics --create --topic => --topic requires a value => dure topic
          kafka-topics --delete => --topic is required => dure topic
          kafka-topics --delete --topic ( => is not a regular expression => dure topic
          kafka-topics --list --zookeeper z:2181 => specify --bootstrap-server => dure topic
          kafka-topics => the supported actions are --list, --describe => dure topic
          kafka-configs --alter --entity-type users --entity-name u --add-config a=b => users is not supported => dure user
          kafka-configs --alter --topic t --add-config a=b --delete-config c => either => dure config
          kafka-storage format --add-scram x => --add-scram is not supported => create.users
          kafka-console-producer --topic t => this tool is not supported => dure produce
          """)
  void otherCallIsRejectedWithItsEquivalent(String call, String reason, String equivalent) {
    assertThatThrownBy(() -> translate(call + SERVER))
        .isInstanceOf(UnsupportedCall.class)
        .hasMessageContainingAll(reason, equivalent);
  }

  @Test
  void missingTopicFailsWithoutIfExists() throws Exception {
    Translation.Online call = online("kafka-topics --describe --topic missing" + SERVER);

    assertThatThrownBy(() -> call.steps().apply(CLUSTER))
        .isInstanceOf(CommandException.class)
        .hasMessage("topic missing does not exist");
  }

  @Test
  void connectionHasNoListenerNames() throws Exception {
    assertThat(online("kafka-cluster cluster-id -b SSL://a:1,SSL://b:2 -c file").connection())
        .containsExactly("--bootstrap=a:1,b:2", "--command-config=file");
  }

  @Test
  void readinessCheckHasItsOwnBrokerCountAndTimeout() throws Exception {
    Translation.Online call = online("cub kafka-ready -b kafka:9092 3 20");

    assertThat(call.brokers()).isEqualTo(3);
    assertThat(call.timeout()).contains(Duration.ofSeconds(20));
    assertThat(new ClusterWait(call).timeoutMs()).isEqualTo(20_000);
  }

  @Test
  void otherCallsWaitAsLongAsKafkasTools() throws Exception {
    assertThat(new ClusterWait(online("kafka-topics --list" + SERVER)).timeoutMs())
        .isEqualTo(60_000);
  }
}

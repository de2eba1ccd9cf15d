package io.dure.it.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands do not silently skip records or create resources from mistyped names. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class CommandSafetyIT {
  private static final TopicPartition ORDERS = new TopicPartition("shop.orders", 0);
  private static final int RECORDS = 5_000;
  private static final byte[] RAW = {'a', 0x1b, '[', '2', 'J', '\r', '\n', 0, (byte) 0xff};
  private static final String ALL_TERMINALS = "012";

  private ClusterFork cluster;
  private Admin admin;
  private Map<String, Object> client;
  private Path directory;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) throws Exception {
    this.directory = directory;
    cluster = ClusterFork.start(1, directory, "group.initial.rebalance.delay.ms=0");
    client = Map.of("bootstrap.servers", cluster.bootstrap());
    admin = Admin.create(client);
    admin
        .createTopics(
            List.of(new NewTopic(ORDERS.topic(), 1, (short) 1), new NewTopic("raw", 1, (short) 1)))
        .all()
        .get();
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(client, bytes, bytes)) {
      for (int i = 0; i < RECORDS; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(ORDERS.topic(), "%09d".formatted(i).getBytes(UTF_8)));
      }
      producer.send(new ProducerRecord<>("raw", RAW)).get();
    }
  }

  @AfterAll
  void stopCluster() {
    admin.close();
    cluster.close();
  }

  @Test
  void consumeToAFullDeviceFailsAndCommitsNothing() throws Exception {
    Result result = shell("dure consume shop.orders -g full -e > /dev/full");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.errors()).contains("cannot write to standard output");
    assertThat(committed("full")).isEmpty();
  }

  @Test
  void consumeCommitsTheWholeLinesBeforeAFailedWrite() throws Exception {
    Result result = shell("ulimit -f 33; dure consume shop.orders -g limited -e > limited.txt");

    assertThat(result.status()).isEqualTo(1);
    assertThat(committed("limited")).contains(Files.size(directory.resolve("limited.txt")) / 10);
  }

  @Test
  void consumeDoesNotCommitRecordsDiscardedByClosedPipe() throws Exception {
    Result result = shell("dure consume shop.orders -g head -e | head -2");

    assertThat(result).isEqualTo(new Result(1, "000000000\n000000001\n", ""));
    assertThat(committed("head")).isEmpty();
  }

  @Test
  void consumeOfIdleTopicExitsWhenPipeIsClosed() throws Exception {
    assertThat(shell("dure consume raw | head -c 1")).isEqualTo(new Result(1, "a", ""));
  }

  @Test
  void recordsAreExactInAFileAndEscapedOnATerminal() throws Exception {
    assertThat(shell("dure consume raw -e > raw.bin").status()).isZero();
    assertThat(Files.readAllBytes(directory.resolve("raw.bin")))
        .startsWith(RAW)
        .hasSize(RAW.length + 1);

    assertThat(shell("dure consume raw -e", ALL_TERMINALS).out())
        .isEqualTo("a\\u001b[2J\\r\\n\\u0000\ufffd\n");
  }

  @Test
  void produceInAScriptWarnsAndCreatesTheTopic() throws Exception {
    Result result = shell("echo a | dure produce shop.ordres");

    assertThat(result.status()).isZero();
    assertThat(result.out()).isEqualTo("1 record acknowledged\n");
    assertThat(result.errors())
        .startsWith("warning: topic shop.ordres does not exist. Did you mean shop.orders?");
    assertThat(topics()).contains("shop.ordres");
  }

  @Test
  void produceOnTerminalCreatesTopicOnlyAfterConfirmation() throws Exception {
    Result declined = shell("printf '\\na\\n' | dure produce asked", ALL_TERMINALS);
    assertThat(declined.status()).isEqualTo(1);
    assertThat(declined.errors()).contains("Create topic asked? [y/N]", "--create");
    assertThat(topics()).doesNotContain("asked");

    assertThat(shell("printf 'y\\na\\n' | dure produce asked", ALL_TERMINALS).out())
        .isEqualTo("1 record acknowledged\n");
  }

  @Test
  void produceWithCreateNeitherPromptsNorWarns() throws Exception {
    assertThat(shell("dure produce wanted --create -m @raw.bin", ALL_TERMINALS))
        .isEqualTo(new Result(0, "1 record acknowledged\n", ""));
  }

  @Test
  void resetToATimeInMillisecondsChangesNothing() throws Exception {
    commit("behind", 7);

    Result result = shell("dure group reset behind --topic shop.orders --to 1798273228000");

    assertThat(result.status()).isEqualTo(1);
    assertThat(committed("behind")).contains(7L);
  }

  @Test
  void resetOfMistypedGroupPromptsOnTerminalAndWarnsInScript() throws Exception {
    commit("billing", 7);
    String reset = "dure group reset biling --topic shop.orders --to 3 < /dev/null";

    assertThat(shell(reset, ALL_TERMINALS).status()).isEqualTo(1);
    assertThat(committed("biling")).isEmpty();

    assertThat(shell(reset).errors())
        .contains("warning: group biling does not exist. Did you mean billing?");
    assertThat(committed("biling")).contains(3L);
  }

  @Test
  void dryRunShowsNewOffsetsAndWarnsAboutActiveMembers() throws Exception {
    commit("active", 7);
    var bytes = new ByteArrayDeserializer();
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrap(),
            "group.id",
            "active",
            "enable.auto.commit",
            false);
    try (var member = new KafkaConsumer<>(settings, bytes, bytes)) {
      member.subscribe(List.of(ORDERS.topic()));
      assertThat(member.poll(Duration.ofSeconds(60))).isNotEmpty();

      Result result = shell("dure group reset active --topic shop.orders --to latest --dry-run");

      assertThat(result.out()).containsPattern("shop.orders-0 +5000 +7 +4993 +0");
      assertThat(result.errors()).contains("the reset would be rejected");
    }
  }

  private Result shell(String script) throws Exception {
    return shell(script, "");
  }

  /**
   * Runs a script in which {@code dure} is the command line, connected to the broker.
   *
   * @param terminals the file descriptors that the launcher would report as terminals
   */
  private Result shell(String script, String terminals) throws Exception {
    List<String> dure = new ArrayList<>(Launcher.command());
    dure.add(1, "-Ddure.terminals=" + terminals);
    String prelude =
        "set -o pipefail; java=(\"$@\"); dure() { \"${java[@]}\" \"$@\" --timeout 25000 -b %s; }; "
            .formatted(cluster.bootstrap());
    List<String> command = new ArrayList<>(List.of("bash", "-c", prelude + script, "bash"));
    command.addAll(dure);
    return DureProcess.awaitResult(
        new ProcessBuilder(command).directory(directory.toFile()).start(), script, 90);
  }

  private void commit(String group, long offset) throws Exception {
    admin
        .alterConsumerGroupOffsets(group, Map.of(ORDERS, new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  private Optional<Long> committed(String group) throws Exception {
    return Optional.ofNullable(
            admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().get(ORDERS))
        .map(OffsetAndMetadata::offset);
  }

  private Set<String> topics() throws Exception {
    return admin.listTopics().names().get();
  }
}

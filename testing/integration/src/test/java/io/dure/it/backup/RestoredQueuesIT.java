package io.dure.it.backup;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.QueueBroker;
import io.dure.it.fixture.ShareQueue;
import io.dure.model.PointRef;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a queue with its delivery state, and then restores the restored cluster. */
@Tag("soak")
class RestoredQueuesIT {
  private static final String CREATE =
      "queue create billing --topic billing --retry-delay 1h --max-retry-delay 1h";
  private static final long REJECTED = 0;
  private static final long REMINDER = 1;
  private static final long SKIPPED = 2;
  private static final long RETRIED = 3;
  private static final int PAYMENTS = 5_000;
  private static final long END = 4 + PAYMENTS;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void completedRecordsStayCompletedAndDeadLettersAreRedriven(
      boolean selectsTopics, @TempDir Path root) throws Exception {
    var directory = new BackupDirectory(root);
    List<String> dueTimes;
    String point;
    try (var first = new QueueBroker(directory, "first")) {
      fill(first);
      dueTimes = dueTimes(first);
      assertThat(dueTimes).hasSize(2);
      point = backUp(first);
    }

    try (var second = new QueueBroker(directory, "second")) {
      restore(second, point, selectsTopics);
      assertState(second, 1, dueTimes);
      second.write(1);
      assertThat(second.process(1, _ -> REJECT)).containsExactly(END);
      second.queue.awaitStatus(it -> it.summary().dead() == 2 && it.summary().archiving() == 0);
      point = backUp(second);

      assertRedrives(second, List.of(REJECTED, END));
    }

    try (var third = new QueueBroker(directory, "third")) {
      restore(third, point, selectsTopics);
      assertState(third, 2, dueTimes);
      assertRedrives(third, List.of(REJECTED, END));

      third.ok("queue retry billing --topic billing --partition 0 --offset " + RETRIED);
      assertThat(ShareQueue.accept(third.queue.consumer(), 1)).hasToString("[retried#2]");
      assertThat(third.queue.awaitStatus(it -> it.summary().pending() == 1).summary().start())
          .isEqualTo(REMINDER);
    }
  }

  @Test
  void deadLettersFollowATopicThatIsRestoredUnderAnotherName(@TempDir Path root) throws Exception {
    try (var broker = new QueueBroker(new BackupDirectory(root), "only")) {
      fill(broker);
      broker.ok("topic delete billing --yes");
      broker.ok("topic create billing");
      broker.ok("topic restore billing --as earlier");

      assertThat(broker.ok("queue dead billing").lines().skip(1))
          .singleElement()
          .matches(it -> it.startsWith("dead ") && it.contains(" earlier "));
      assertThat(broker.ok("queue redrive billing --all --yes")).contains("redrove 1 record");
    }
  }

  @Test
  void deadLetterOfARecordAfterThePointIsNotTakenForALaterRecord(@TempDir Path root)
      throws Exception {
    try (var broker = new QueueBroker(new BackupDirectory(root), "only")) {
      fill(broker);
      String point = backUp(broker);
      broker.write(1);
      assertThat(broker.process(1, _ -> REJECT)).containsExactly(END);
      broker.queue.awaitStatus(it -> it.summary().dead() == 2 && it.summary().archiving() == 0);
      broker.ok("topic delete billing --yes");
      broker.ok("backup restore --topic billing " + point);
      broker.write(1);
      assertThat(broker.accept(1)).containsExactly(END);

      assertThat(broker.ok("queue dead billing").lines().skip(1))
          .extracting(it -> it.substring(0, it.indexOf(' ')))
          .containsExactly("dead", "replaced");
      assertThat(broker.fails("queue redrive billing --all --yes"))
          .contains("1 record not redriven");
      assertThat(broker.accept(1)).containsExactly(REJECTED);
    }
  }

  private static void fill(QueueBroker broker) throws Exception {
    broker.queue.create("share.deliver.later.enable=true");
    broker.ok(CREATE);
    broker.queue.send("rejected");
    broker.write(1, _ -> broker.reminder("reminder"));
    broker.queue.send("skipped", "retried");
    broker.write(PAYMENTS);
    broker.ok("queue skip billing --yes --topic billing --partition 0 --offset " + SKIPPED);
    broker.process(
        PAYMENTS + 2, offset -> offset == REJECTED ? REJECT : offset == RETRIED ? RELEASE : ACCEPT);
    broker.queue.awaitStatus(it -> it.summary().lag(END) == 2);
  }

  /** Takes a point, and returns the options that select it. */
  private static String backUp(QueueBroker broker) throws Exception {
    PointRef point = broker.client().takePoint();
    return "--from " + point.url() + " --point " + point.name();
  }

  private static void restore(QueueBroker broker, String point, boolean selectsTopics)
      throws Exception {
    if (selectsTopics) {
      assertThat(broker.ok("backup restore --topic billing --topic dlq.billing " + point))
          .contains("Queue 'billing' is restored without its settings");
      broker.ok(CREATE);
    } else {
      assertThat(broker.ok("backup restore " + point)).doesNotContain("Queue");
    }
  }

  private static List<String> dueTimes(QueueBroker broker) throws Exception {
    return Pattern.compile("\"reason\":\"\\w+\",\"due\":\\d+")
        .matcher(broker.ok("queue pending billing -o json"))
        .results()
        .map(MatchResult::group)
        .toList();
  }

  private static void assertState(QueueBroker broker, int dead, List<String> dueTimes)
      throws Exception {
    assertThat(broker.ok("queue describe billing -o json"))
        .contains("\"lag\":2,", "\"delayed\":2,", "\"deadNow\":" + dead + ",");
    assertThat(dueTimes(broker)).isEqualTo(dueTimes);
    assertThat(broker.ok("queue dead billing").lines().skip(1))
        .hasSize(dead)
        .allMatch(it -> it.startsWith("dead "));
  }

  private static void assertRedrives(QueueBroker broker, List<Long> offsets) throws Exception {
    assertThat(broker.ok("queue redrive billing --all --yes"))
        .contains("redrove " + offsets.size() + " records");
    assertThat(broker.accept(offsets.size())).isEqualTo(offsets);
  }
}

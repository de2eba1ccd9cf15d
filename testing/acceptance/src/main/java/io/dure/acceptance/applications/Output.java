package io.dure.acceptance.applications;

import io.dure.acceptance.Await;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.ScenarioContext;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Counts the committed numbers in the topic that an application writes. Not thread-safe. */
final class Output {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** A plain number, or the new row of a change event. */
  private static final Pattern NUMBER = Pattern.compile("(?:^|\"after\":\\{\"n\":)(\\d+)");

  private final Checks checks;
  private final String topic;
  private final Child application;
  private final KafkaConsumer<String, String> consumer;
  private final BitSet seen = new BitSet();
  private int records;

  Output(ScenarioContext context, String bootstrap, String topic, Child application) {
    this.checks = context.checks();
    this.topic = topic;
    this.application = application;
    this.consumer =
        context.register(Clients.consumer(bootstrap, Map.of("allow.auto.create.topics", false)));
  }

  /** Waits for the numbers from {@code first} to {@code end}, exclusive. */
  void await(int first, int end) throws Exception {
    Await.until(
        application + " has copied the records before " + end,
        TIMEOUT,
        () -> {
          poll();
          return seen.nextClearBit(first) >= end;
        },
        () ->
            seen.cardinality()
                + " arrived, but not "
                + seen.nextClearBit(first)
                + "\n"
                + application.errorTail());
  }

  private void poll() {
    if (!application.isAlive()) {
      throw new AssertionError(application + " has exited: " + application.errorTail());
    }
    if (consumer.assignment().isEmpty()) {
      consumer.assign(Clients.partitions(topic, consumer.partitionsFor(topic).size()));
    }
    for (var record : consumer.poll(Duration.ofMillis(200))) {
      Matcher number = NUMBER.matcher(record.value());
      if (!number.find()) {
        throw new AssertionError(topic + " has the record " + record.value());
      }
      seen.set(Integer.parseInt(number.group(1)));
      records++;
    }
  }

  private void readAll(int count) throws Exception {
    await(0, count);
    var ends = consumer.endOffsets(consumer.assignment());
    Await.until(
        "reading " + topic + " to its end",
        TIMEOUT,
        () -> {
          poll();
          return ends.keySet().stream().allMatch(it -> consumer.position(it) >= ends.get(it));
        });
  }

  void checkExactlyOnce(int count) throws Exception {
    readAll(count);
    checks.checkEqual(
        count, records, "%s copied %,d records exactly once".formatted(application, count));
  }

  void checkAtLeastOnce(int count) throws Exception {
    readAll(count);
    checks.checkEqual(
        count,
        seen.cardinality(),
        "%s copied %,d records, with %d duplicates".formatted(application, count, records - count));
  }
}

package io.dure.acceptance.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.ScenarioContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** A Kafka cluster and a Dure cluster that mirrors it, with the checks that compare them. */
public record Clusters(ScenarioContext context, Kafka kafka, Brokers dure, Side source, Side copy) {
  /** Connects to two running clusters. */
  public static Clusters of(ScenarioContext context, Kafka kafka, Brokers dure) {
    return new Clusters(
        context,
        kafka,
        dure,
        context.register(new Side(kafka.bootstrap())),
        context.register(new Side(dure.bootstrap())));
  }

  Checks checks() {
    return context.checks();
  }

  /** Names a mirror without creating it. */
  public Mirror named(String name) {
    Path admin = adminFile(dure);
    return new Mirror(
        context,
        Files.exists(admin)
            ? List.of("--command-config", admin.toString())
            : List.of("-b", dure.bootstrap()),
        name);
  }

  /** Returns the administrator's client file, which exists if the cluster is secure. */
  static Path adminFile(Brokers dure) {
    return dure.data(1).resolve("client/admin.properties");
  }

  /** Records a check, with the status or output that it is based on. */
  void check(boolean passed, String what, Object seen) {
    checks().check(passed, what, seen.toString());
  }

  /** Checks that a promotion times out, and that the command names the cause. */
  void checkBlocked(Mirror mirror, String cause, String... words) throws Exception {
    Mirror.Output output = mirror.attemptPromotion();
    String blockers = output.json().path("blockers") + " " + output.json().path("blockerCodes");
    check(
        output.status() == 1 && Stream.of(words).allMatch(blockers::contains),
        cause + " blocks the promotion",
        output);
  }

  /** Creates a mirror of the topics whose names start with the mirror's name. */
  Mirror mirror(String name, String... options) throws Exception {
    var all =
        new ArrayList<>(List.of("--from", kafka.bootstrap(), "--topics", name + ".*", "--no-acls"));
    all.addAll(List.of(options));
    Mirror mirror = named(name);
    mirror.run("create", all.toArray(String[]::new));
    return mirror;
  }

  /** Waits until each partition of the topics has the same offsets on both sides. */
  void awaitCopied(String... topics) throws Exception {
    for (String topic : topics) {
      for (TopicPartition partition : source.partitions(topic)) {
        var seen = new AtomicReference<>("the copy cannot be read");
        Await.until(
            partition + " is copied",
            Side.TIMEOUT,
            () -> {
              Thread.sleep(200);
              copy.describe(topic);
              Side.Offsets expected = source.offsets(partition);
              Side.Offsets actual = copy.offsets(partition);
              seen.set("source " + expected + ", copy " + actual);
              return expected.equals(actual);
            },
            seen::get);
      }
    }
  }

  /** Waits for the copy, and checks that its batches are the source's except for their epochs. */
  public void checkCopied(String what, String... topics) throws Exception {
    awaitCopied(topics);
    var differences = new ArrayList<String>();
    int compared = 0;
    for (String topic : topics) {
      for (TopicPartition partition : source.partitions(topic)) {
        List<RawLog.Batch> expected = source.batches(partition);
        difference(expected, copy.batches(partition))
            .ifPresent(difference -> differences.add(partition + ": " + difference));
        compared += expected.size();
      }
    }
    checks()
        .check(
            differences.isEmpty() && compared > 0,
            "%s (%,d equal batches)".formatted(what, compared),
            String.join("\n", differences));
  }

  private static Optional<String> difference(
      List<RawLog.Batch> expected, List<RawLog.Batch> actual) {
    for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
      if (!actual.get(i).isCopyOf(expected.get(i))) {
        return Optional.of("the source has " + expected.get(i) + ", the copy " + actual.get(i));
      }
    }
    return expected.size() == actual.size()
        ? Optional.empty()
        : Optional.of("the source has " + expected.size() + " batches, the copy " + actual.size());
  }

  /** Waits until the topic's first partition stops, and checks the cause and the offset. */
  void checkStop(Mirror mirror, String topic, String cause, long offset) throws Exception {
    JsonNode stop = mirror.awaitStop(topic);
    checks()
        .check(
            stop.path("cause").asText().equals(cause) && stop.path("offset").asLong() == offset,
            "%s stops with %s at offset %d".formatted(topic, cause, offset),
            stop.toString());
  }

  /** Checks that {@code dure mirror verify} finds no difference. */
  public void checkVerified(Mirror mirror, String... options) throws Exception {
    Mirror.Output output = mirror.attempt("verify", options);
    checks()
        .check(
            output.status() == 0 && output.json().path("records").asLong() > 0,
            "verify finds both sides equal",
            output.toString());
  }

  /** Checks that the action fails with an exception of the given type. */
  void checkRejected(String what, Class<? extends Exception> type, Callable<?> action) {
    String seen;
    try {
      seen = "succeeded with " + action.call();
    } catch (Exception e) {
      Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
      seen = type.isInstance(cause) ? "" : cause.toString();
    }
    checks().check(seen.isEmpty(), what, seen);
  }

  /** Checks that a condition becomes true. */
  void checkEventually(String what, Await.Condition condition) throws InterruptedException {
    try {
      Await.until(
          what,
          Side.TIMEOUT,
          () -> {
            Thread.sleep(200);
            return condition.isMet();
          });
      checks().check(true, what, "");
    } catch (TimeoutException e) {
      checks().check(false, what, e.getMessage());
    }
  }
}

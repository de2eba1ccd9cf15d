package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Sends all requests to a new Apache Kafka and records its responses: {@code ./dev exchanges}. */
public final class RecordMain {
  private static final String BY = " Written by ./dev exchanges, never by hand.";

  private RecordMain() {}

  /**
   * @param args the folder of Kafka's libraries; the names of families of {@link RightsFamily} if
   *     only their responses are to be recorded
   */
  public static void main(String[] args) throws Exception {
    Path libraries = Path.of(args[0]);
    String version = KafkaProcess.version(libraries);
    String head = "What Apache Kafka " + version + " answers." + BY;
    List<RightsFamily> families = new ArrayList<>(RightsFamily.all());
    if (args.length > 1) {
      List<String> wanted = Arrays.asList(args).subList(1, args.length);
      families.removeIf(each -> !wanted.contains(each.name()));
    } else {
      KafkaDefaults.write(
          libraries, "Settings of Apache Kafka " + version + " and their defaults." + BY);
      recordFamilies(libraries, head);
    }
    for (RightsFamily family : families) {
      long began = System.nanoTime();
      RequestFile requests = family.requests();
      try (KafkaProcess kafka =
          KafkaProcess.start(libraries, requests.users(), requests.settings())) {
        record(family.ask(kafka.port()), family.file(), head, began);
      }
    }
  }

  private static void recordFamilies(Path libraries, String head) throws Exception {
    try (KafkaProcess kafka = KafkaProcess.start(libraries, Users.NONE, List.of())) {
      for (Family family : Family.values()) {
        long began = System.nanoTime();
        record(family.ask(kafka.port()), family.file(), head, began);
      }
    }
  }

  private static void record(Map<Question, String> answers, Path file, String head, long began)
      throws IOException {
    new Recording(answers).write(file, head);
    long tookMs = (System.nanoTime() - began) / 1_000_000;
    System.out.printf("%s: %d questions, %d ms%n", file, answers.size(), tookMs);
  }
}

package io.dure.exchanges;

import io.dure.it.ClusterFork;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Sends the same requests to a new Apache Kafka and a new Dure, or runs a program with each, and
 * prints the differences: {@code ./dev compare}. Exit status 0: no difference, 1: differences, 2:
 * the file has an error.
 */
public final class CompareMain {
  private static final PrintStream OUT = System.out;

  private CompareMain() {}

  /**
   * @param args the folder of Kafka's jars, and a file of requests or a Java program
   */
  public static void main(String[] args) throws Exception {
    Path libraries = Path.of(args[0]);
    Path file = Path.of(args[1]);
    // Ends the brokers also when this process is interrupted.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() ->
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    System.exit(status(libraries, file));
  }

  private static int status(Path libraries, Path file) throws Exception {
    try {
      return compare(libraries, file) ? 0 : 1;
    } catch (IllegalArgumentException mistakeInFile) {
      System.err.println(mistakeInFile.getMessage());
      return 2;
    }
  }

  private static boolean compare(Path libraries, Path file) throws Exception {
    boolean isProgram = file.toString().endsWith(".java");
    RequestFile requests =
        isProgram ? new RequestFile(List.of(), List.of()) : RequestFile.read(file);
    Users users = requests.users();
    Path folder = Files.createTempDirectory("compare");
    System.err.printf("starting Apache Kafka %s and Dure%n", KafkaProcess.version(libraries));
    try (KafkaProcess kafka = KafkaProcess.start(libraries, users, requests.settings());
        ClusterFork dure = ClusterFork.start(1, folder, requests.settingsOfDure())) {
      return isProgram
          ? ComparedProgram.compare(file, kafka.port(), dure.port(1), OUT)
          : compare(requests, kafka.port(), dure.port(1));
    } finally {
      delete(folder);
    }
  }

  private static boolean compare(RequestFile requests, int kafka, int dure) throws IOException {
    try (var theirs = new Exchange(kafka, requests.users());
        var ours = new Exchange(dure, requests.users())) {
      ToIntFunction<ApiKeys> newest = api -> newest(api, theirs, ours);
      new WrittenRequests(theirs, newest).ask(requests);
      new WrittenRequests(ours, newest).ask(requests);
      var report = new ComparisonReport(OUT);
      theirs
          .answers()
          .forEach((question, their) ->
              report.add(question.toString(), their, ours.answers().getOrDefault(question, "")));
      return report.end();
    }
  }

  /**
   * The newest version that both brokers support. If one does not support the API, the version of
   * the other, so that the difference is shown.
   */
  private static int newest(ApiKeys api, Exchange theirs, Exchange ours) {
    int their = theirs.newest(api);
    int our = ours.newest(api);
    return their < 0 || our < 0 ? Math.max(0, Math.max(their, our)) : Math.min(their, our);
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }
}

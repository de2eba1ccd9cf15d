package io.dure.exchanges;

import io.dure.it.fixture.ClusterFork;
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
 * Implements {@code ./dev compare}: sends the same requests to new Apache Kafka and Dure brokers,
 * or runs a program against each, and prints the differences. The exit status is 0 if there are no
 * differences, 1 if there are differences, and 2 if the file is invalid.
 */
public final class CompareMain {
  private static final PrintStream OUT = System.out;

  private CompareMain() {}

  /**
   * @param args the directory of Kafka's jars, followed by a request file or a Java program
   */
  public static void main(String[] args) throws Exception {
    Path libraries = Path.of(args[0]);
    Path file = Path.of(args[1]);
    // Stop the brokers even if this process is interrupted.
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
    Path directory = Files.createTempDirectory("compare");
    System.err.printf("starting Apache Kafka %s and Dure%n", KafkaProcess.version(libraries));
    try (KafkaProcess kafka = KafkaProcess.start(libraries, users, requests.settings());
        ClusterFork dure = ClusterFork.start(1, directory, requests.dureSettings())) {
      return isProgram
          ? ComparedProgram.compare(file, kafka.port(), dure.port(1), OUT)
          : compare(requests, kafka.port(), dure.port(1));
    } finally {
      delete(directory);
    }
  }

  private static boolean compare(RequestFile requests, int kafka, int dure) throws IOException {
    try (var theirs = new Exchange(kafka, requests.users());
        var ours = new Exchange(dure, requests.users())) {
      ToIntFunction<ApiKeys> newest = api -> newest(api, theirs, ours);
      new WrittenRequests(theirs, newest).send(requests);
      new WrittenRequests(ours, newest).send(requests);
      var report = new ComparisonReport(OUT);
      theirs
          .answers()
          .forEach((request, their) ->
              report.add(request.toString(), their, ours.answers().getOrDefault(request, "")));
      return report.end();
    }
  }

  /**
   * Returns the latest version that both brokers support. If only one broker supports the API,
   * returns that broker's latest version so that the difference is reported.
   */
  private static int newest(ApiKeys api, Exchange theirs, Exchange ours) {
    int their = theirs.newest(api);
    int our = ours.newest(api);
    return their < 0 || our < 0 ? Math.max(0, Math.max(their, our)) : Math.min(their, our);
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }
}

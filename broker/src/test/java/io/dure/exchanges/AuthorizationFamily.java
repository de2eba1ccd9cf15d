package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Requests that users with different permissions send to a new broker with an authorizer. The
 * requests are in a {@link RequestFile}; the recorded responses of Apache Kafka are in a file of
 * the same name.
 */
public record AuthorizationFamily(String name) {
  private static final Path DIRECTORY = Family.DIRECTORY.resolve("rights");
  private static final Path REQUESTS = DIRECTORY.resolve("requests");

  /**
   * Returns one family for each file that contains requests. Files that contain only shared rules
   * are skipped.
   */
  public static List<AuthorizationFamily> all() throws IOException {
    var families = new ArrayList<AuthorizationFamily>();
    try (Stream<Path> files = Files.list(REQUESTS)) {
      for (Path file : files.sorted().toList()) {
        if (!RequestFile.read(file).requests().isEmpty()) {
          families.add(new AuthorizationFamily(file.getFileName().toString().replace(".txt", "")));
        }
      }
    }
    return families;
  }

  /** Returns the intentional differences from Kafka's responses. */
  static Recording onPurpose() throws IOException {
    return Recording.read(DIRECTORY.resolve("on-purpose.txt"));
  }

  Path file() {
    return DIRECTORY.resolve(name + ".txt");
  }

  RequestFile requests() throws IOException {
    return RequestFile.read(REQUESTS.resolve(name + ".txt"));
  }

  /** Returns the settings that a Dure broker needs to run this family. */
  public String[] settings() throws IOException {
    return requests().dureSettings();
  }

  /** Sends the requests to the new local broker on the given port and returns its responses. */
  Map<RequestKey, String> run(int port) throws IOException {
    RequestFile requests = requests();
    try (var exchange = new Exchange(port, requests.users())) {
      WrittenRequests.recorded(exchange).send(requests);
      return exchange.answers();
    }
  }

  /** Returns the recorded responses of Apache Kafka. */
  Recording recorded() throws IOException {
    return Recording.read(file());
  }

  @Override
  public String toString() {
    return name;
  }
}

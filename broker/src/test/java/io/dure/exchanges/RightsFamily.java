package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Requests that users with different rights send to a new broker with an authorizer. They are a
 * {@link RequestFile}; the recorded responses of Apache Kafka are in a file of the same name.
 */
public record RightsFamily(String name) {
  private static final Path FOLDER = Family.FOLDER.resolve("rights");
  private static final Path REQUESTS = FOLDER.resolve("requests");

  /** Every file that has requests, and not only rules for other files. */
  public static List<RightsFamily> all() throws IOException {
    var families = new ArrayList<RightsFamily>();
    try (Stream<Path> files = Files.list(REQUESTS)) {
      for (Path file : files.sorted().toList()) {
        if (!RequestFile.read(file).requests().isEmpty()) {
          families.add(new RightsFamily(file.getFileName().toString().replace(".txt", "")));
        }
      }
    }
    return families;
  }

  /** Where Dure answers otherwise. */
  static Recording onPurpose() throws IOException {
    return Recording.read(FOLDER.resolve("on-purpose.txt"));
  }

  Path file() {
    return FOLDER.resolve(name + ".txt");
  }

  RequestFile requests() throws IOException {
    return RequestFile.read(REQUESTS.resolve(name + ".txt"));
  }

  /** The settings with which a broker of ours can be asked. */
  public String[] settings() throws IOException {
    return requests().settingsOfDure();
  }

  /** Sends the requests to the new local broker at this port, and returns its responses. */
  Map<Question, String> ask(int port) throws IOException {
    RequestFile requests = requests();
    try (var exchange = new Exchange(port, requests.users())) {
      WrittenRequests.recorded(exchange).ask(requests);
      return exchange.answers();
    }
  }

  /** The recorded responses of Apache Kafka. */
  Recording recorded() throws IOException {
    return Recording.read(file());
  }

  @Override
  public String toString() {
    return name;
  }
}

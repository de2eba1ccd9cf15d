package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The requests of one {@link RequestFile}, which are sent to a new broker. The file is {@code
 * requests/NAME.txt} in the directory, and the recorded responses of Apache Kafka are in {@code
 * NAME.txt}.
 */
public record FileFamily(Path directory, String name) {
  /** Typical requests in every version of their API, both minimal and with all fields set. */
  public static final FileFamily EVERY_VERSION =
      new FileFamily(Family.DIRECTORY.resolve("versions"), "every-version");

  private static final Path RIGHTS = Family.DIRECTORY.resolve("rights");

  static List<FileFamily> all() throws IOException {
    return Stream.concat(Stream.of(EVERY_VERSION), authorization().stream()).toList();
  }

  /**
   * Returns the families in which users with different permissions send requests to a broker with
   * an authorizer. Files that contain only shared rules are skipped.
   */
  public static List<FileFamily> authorization() throws IOException {
    var families = new ArrayList<FileFamily>();
    try (Stream<Path> files = Files.list(RIGHTS.resolve("requests"))) {
      for (Path file : files.sorted().toList()) {
        if (!RequestFile.read(file).requests().isEmpty()) {
          families.add(new FileFamily(RIGHTS, file.getFileName().toString().replace(".txt", "")));
        }
      }
    }
    return families;
  }

  /**
   * Returns the intentional differences from Kafka's responses for all families of the directory.
   */
  Recording onPurpose() throws IOException {
    return Recording.read(directory.resolve("on-purpose.txt"));
  }

  Path file() {
    return directory.resolve(name + ".txt");
  }

  RequestFile requests() throws IOException {
    return RequestFile.read(directory.resolve("requests").resolve(name + ".txt"));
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

package io.dure.acceptance;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** SeaweedFS on the loopback interface, with one bucket. */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";

  /** Gives a broker's AWS SDK the server's keys, and keeps it from looking for others. */
  static final List<String> ENVIRONMENT =
      List.of(
          "AWS_ACCESS_KEY_ID=test-key",
          "AWS_SECRET_ACCESS_KEY=test-secret-1",
          "AWS_REGION=us-east-1",
          "AWS_EC2_METADATA_DISABLED=true",
          "AWS_CONFIG_FILE=/dev/null",
          "AWS_SHARED_CREDENTIALS_FILE=/dev/null");

  /** The server's parts, each of which has an HTTP port and a gRPC port. */
  private static final List<String> PARTS = List.of("s3", "filer", "master", "volume");

  private final int firstPort;
  private final Process process;

  private S3Server(Path directory, int firstPort) throws IOException {
    this.firstPort = firstPort;
    var command = new ArrayList<>(List.of(System.getenv("DURE_HOME") + "/scripts/seaweedfs"));
    command.add(Files.createDirectories(directory).toString());
    for (int i = 0; i < 2 * PARTS.size(); i++) {
      command.add(Integer.toString(firstPort + i));
    }
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("weed.log").toFile())
            .start();
  }

  /** Starts the server on the scenario's ports 10 to 17, and waits until it has the bucket. */
  public static S3Server start(ScenarioContext context) throws Exception {
    var server =
        context.register(new S3Server(context.directory().resolve("s3"), context.port(10)));
    // A bucket is a directory of the filer, whose requests need no signature.
    var create =
        HttpRequest.newBuilder(URI.create(server.url("filer") + "/buckets/" + BUCKET + "/"))
            .timeout(Duration.ofSeconds(10))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      Await.until(
          "SeaweedFS has created the bucket",
          Duration.ofMinutes(2),
          () -> client.send(create, HttpResponse.BodyHandlers.discarding()).statusCode() == 201);
    }
    return server;
  }

  private int port(String part) {
    return firstPort + 2 * PARTS.indexOf(part);
  }

  private String url(String part) {
    return "http://127.0.0.1:" + port(part);
  }

  public String endpoint() {
    return url("s3");
  }

  @Override
  public void close() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}

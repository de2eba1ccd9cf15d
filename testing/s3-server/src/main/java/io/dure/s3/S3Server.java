package io.dure.s3;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * SeaweedFS on the loopback interface, with one bucket that can be read without keys. A process
 * that writes to it needs {@link #ENVIRONMENT} or {@link #PROPERTIES}. Thread-safe.
 */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";
  public static final String ACCESS_KEY = "test-key";
  public static final String SECRET_KEY = "test-secret-1";

  /** The number of ports that a server needs: one for HTTP and one for gRPC for each part. */
  public static final int PORTS = 8;

  /** Gives the AWS SDK the server's keys, and keeps it from looking for others. */
  public static final List<String> ENVIRONMENT =
      List.of(
          "AWS_ACCESS_KEY_ID=" + ACCESS_KEY,
          "AWS_SECRET_ACCESS_KEY=" + SECRET_KEY,
          "AWS_REGION=us-east-1",
          "AWS_EC2_METADATA_DISABLED=true",
          "AWS_CONFIG_FILE=/dev/null",
          "AWS_SHARED_CREDENTIALS_FILE=/dev/null");

  /** The same as system properties, which take precedence. */
  public static final Map<String, String> PROPERTIES =
      Map.of(
          "aws.accessKeyId", ACCESS_KEY,
          "aws.secretAccessKey", SECRET_KEY,
          "aws.region", "us-east-1",
          "aws.disableEc2Metadata", "true",
          "aws.configFile", "/dev/null",
          "aws.sharedCredentialsFile", "/dev/null");

  private static final List<String> PARTS = List.of("s3", "filer", "master", "volume");

  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private final List<Integer> ports;
  private final Process process;

  private S3Server(List<Integer> ports, Process process) {
    this.ports = List.copyOf(ports);
    this.process = process;
  }

  /**
   * Starts the server, and waits until it stores objects. It stops at the latest with this JVM.
   *
   * @param repository the root of Dure's repository, which contains {@code scripts/seaweedfs}
   * @param directory the directory for the server's files and its log
   * @param ports {@link #PORTS} free ports
   */
  public static S3Server start(Path repository, Path directory, List<Integer> ports)
      throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(repository.resolve("scripts/seaweedfs").toString()));
    command.add(Files.createDirectories(directory).toString());
    ports.forEach(port -> command.add(port.toString()));
    Path log = directory.resolve("weed.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    var server = new S3Server(ports, process);
    Runtime.getRuntime().addShutdownHook(new Thread(server::close));
    try {
      server.awaitBucket(log);
    } catch (IOException | InterruptedException e) {
      server.close();
      throw e;
    }
    return server;
  }

  private void awaitBucket(Path log) throws IOException, InterruptedException {
    long deadlineNs = System.nanoTime() + START_TIMEOUT.toNanos();
    // A bucket is a directory of the filer, whose requests need no signature.
    String directory = url("filer") + "/buckets/" + BUCKET + "/";
    List<HttpRequest.Builder> steps =
        List.of(
            request(directory).POST(HttpRequest.BodyPublishers.noBody()),
            request(directory + "ready").PUT(HttpRequest.BodyPublishers.ofString("ready")),
            request(endpoint() + "/" + BUCKET + "/ready").GET(),
            request(directory + "ready").DELETE());
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (HttpRequest.Builder step : steps) {
        while (!succeeds(client, step.build())) {
          if (!process.isAlive() || System.nanoTime() - deadlineNs > 0) {
            throw new IOException(
                "SeaweedFS did not start: %s failed. Its log follows.%n%s"
                    .formatted(step.build(), Files.readString(log)));
          }
          Thread.sleep(100);
        }
      }
    }
  }

  private static HttpRequest.Builder request(String url) {
    return HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(10));
  }

  private static boolean succeeds(HttpClient client, HttpRequest request)
      throws InterruptedException {
    try {
      int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
      // A conflict means that an earlier attempt, whose response timed out, has created the bucket.
      return status / 100 == 2 || status == HttpURLConnection.HTTP_CONFLICT;
    } catch (IOException notListeningYet) {
      return false;
    }
  }

  private String url(String part) {
    return "http://127.0.0.1:" + ports.get(2 * PARTS.indexOf(part));
  }

  /** Returns the URL of the S3 API. */
  public String endpoint() {
    return url("s3");
  }

  /** Returns the port of the S3 API. */
  public int port() {
    return ports.getFirst();
  }

  public long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    // SeaweedFS also listens on Unix sockets, whose paths cannot be chosen.
    for (int i = 0; i < ports.size(); i++) {
      String name = PARTS.get(i / 2) + (i % 2 == 0 ? "-" : "-grpc-") + ports.get(i);
      var _ = Path.of("/tmp/seaweedfs-" + name + ".sock").toFile().delete();
    }
  }
}

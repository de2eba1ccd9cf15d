package io.dure.it;

import static org.awaitility.Awaitility.await;

import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import io.dure.backup.store.Stores;
import io.dure.backup.store.TestSettings;
import io.dure.base.Repository;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * SeaweedFS on the loopback interface, with one bucket. Brokers that {@link Launcher} starts have
 * its keys, and other processes need {@link #ENVIRONMENT}.
 */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";
  public static final String ACCESS_KEY = "test-key";
  public static final String SECRET_KEY = "test-secret-1";

  /** Gives the AWS SDK the server's keys, and keeps it from looking for others. */
  public static final Map<String, String> ENVIRONMENT =
      Map.of(
          "AWS_ACCESS_KEY_ID", ACCESS_KEY,
          "AWS_SECRET_ACCESS_KEY", SECRET_KEY,
          "AWS_REGION", "us-east-1",
          "AWS_EC2_METADATA_DISABLED", "true",
          "AWS_CONFIG_FILE", "/dev/null",
          "AWS_SHARED_CREDENTIALS_FILE", "/dev/null");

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

  private final List<Integer> ports = FreePorts.next(8);
  private final int port = ports.getFirst();
  private final Process process;

  private S3Server(Path directory) throws IOException {
    Files.createDirectories(directory);
    List<String> command =
        new ArrayList<>(
            List.of(Repository.file("scripts/seaweedfs").toString(), directory.toString()));
    ports.forEach(it -> command.add(it.toString()));
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("weed.log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Starts the server with its files in {@code directory}, and waits until it stores objects. */
  public static S3Server start(Path directory) {
    PROPERTIES.forEach(System::setProperty);
    S3Server server;
    try {
      server = new S3Server(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try (S3Client client = server.client()) {
      server.retry(directory, () -> client.createBucket(it -> it.bucket(BUCKET)));
      Bucket bucket = server.open("");
      server.retry(directory, () -> bucket.put("ready", Content.of(ByteBuffer.allocate(1))));
      bucket.delete("ready");
    } catch (RuntimeException | AssertionError e) {
      server.close();
      throw e;
    }
    return server;
  }

  private void retry(Path directory, Runnable request) {
    await("SeaweedFS")
        .atMost(Duration.ofMinutes(2))
        .failFast(() -> {
          if (!process.isAlive()) {
            throw new AssertionError(Files.readString(directory.resolve("weed.log")));
          }
        })
        .ignoreExceptions()
        .untilAsserted(request::run);
  }

  public int port() {
    return port;
  }

  public String endpoint() {
    return "http://127.0.0.1:" + port;
  }

  public static String url(String prefix) {
    return BackupSettings.normalized("s3://" + BUCKET + "/" + prefix);
  }

  /** Returns the settings, as key=value, with which a broker can restore from this server. */
  public String[] settings() {
    return new String[] {"backup.s3.endpoint.url=" + endpoint()};
  }

  /** Returns the settings with which a broker also writes its backup below {@code prefix}. */
  public String[] settings(String prefix) {
    return new String[] {"backup.s3.endpoint.url=" + endpoint(), "backup.url=" + url(prefix)};
  }

  /** Opens the objects below {@code prefix} in this process. */
  public Bucket open(String prefix) {
    return new Stores(TestSettings.of(Map.of("backup.s3.endpoint.url", endpoint())))
        .open(url(prefix));
  }

  /** Returns a new client of the AWS SDK. */
  public S3Client client() {
    return S3Client.builder()
        .endpointOverride(URI.create(endpoint()))
        .region(Region.US_EAST_1)
        .forcePathStyle(true)
        .build();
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

package io.dure.bench;

import io.dure.test.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** SeaweedFS on the loopback interface, with one bucket that can be read without keys. */
final class S3Server implements AutoCloseable {
  /** Gives a broker's AWS SDK the server's keys, and keeps it from looking for others. */
  static final List<String> ENVIRONMENT =
      List.of(
          "AWS_ACCESS_KEY_ID=test-key",
          "AWS_SECRET_ACCESS_KEY=test-secret-1",
          "AWS_REGION=us-east-1",
          "AWS_EC2_METADATA_DISABLED=true",
          "AWS_CONFIG_FILE=/dev/null",
          "AWS_SHARED_CREDENTIALS_FILE=/dev/null");

  static final String BUCKET = "backups";
  private static final Pattern ENTRY = Pattern.compile("<Key>([^<]*)</Key>.*?<Size>(\\d+)</Size>");

  record Entry(String key, long sizeBytes) {}

  private final List<Integer> ports = FreePorts.next(8);
  private final Process process;

  /** Starts the server, and waits until it has the bucket. */
  S3Server(Path directory) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(System.getenv("DURE_HOME") + "/scripts/seaweedfs"));
    command.add(Files.createDirectories(directory).toString());
    ports.forEach(it -> command.add(it.toString()));
    Path log = directory.resolve("weed.log");
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    while (!createBucket()) {
      if (!process.isAlive()) {
        throw new IOException("SeaweedFS has exited:\n" + Files.readString(log));
      }
      Thread.sleep(200);
    }
  }

  /** A bucket is a directory of the filer, whose requests need no signature. */
  private boolean createBucket() {
    try {
      var request = open("http://127.0.0.1:%d/buckets/%s/".formatted(ports.get(2), BUCKET));
      request.setRequestMethod("POST");
      request.getResponseCode();
      list();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static HttpURLConnection open(String url) throws IOException {
    return (HttpURLConnection) URI.create(url).toURL().openConnection();
  }

  String endpoint() {
    return "http://127.0.0.1:" + ports.getFirst();
  }

  long pid() {
    return process.pid();
  }

  /** Lists the first 1,000 objects. */
  List<Entry> list() throws IOException {
    try (InputStream body = open(endpoint() + "/" + BUCKET + "?list-type=2").getInputStream()) {
      return ENTRY
          .matcher(new String(body.readAllBytes(), StandardCharsets.UTF_8))
          .results()
          .map(it -> new Entry(it.group(1), Long.parseLong(it.group(2))))
          .toList();
    }
  }

  /** Downloads an object in ranges of the buffer's size, one after the other. */
  void download(Entry object, byte[] buffer) throws IOException {
    for (long at = 0; at < object.sizeBytes(); at += buffer.length) {
      int length = (int) Math.min(buffer.length, object.sizeBytes() - at);
      var request = open(endpoint() + "/" + BUCKET + "/" + object.key());
      request.setRequestProperty("Range", "bytes=" + at + "-" + (at + length - 1));
      try (InputStream body = request.getInputStream()) {
        if (body.readNBytes(buffer, 0, length) != length || body.read() != -1) {
          throw new IOException("wrong length of the range at " + at + " of " + object.key());
        }
      }
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}

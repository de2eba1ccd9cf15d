package io.dure.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.s3.ModelBucket;
import io.dure.s3.S3Model;
import io.dure.s3.S3Server;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An {@link S3Model} in a process of its own, so that its CPU time and pauses are not the client's.
 * The process responds to each line of its standard input with one line, and ends with that input.
 */
final class StoreProcess implements AutoCloseable {
  private final Path directory;
  private final Process process;
  private final PrintWriter commands;
  private final BufferedReader responses;
  private final String endpoint;

  /** Starts a store that responds without delay, in a temporary directory below {@code parent}. */
  StoreProcess(Path parent) throws IOException {
    directory = Files.createTempDirectory(parent, "bench-store-");
    process =
        new ProcessBuilder(
                Cluster.java(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Server.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    commands = new PrintWriter(process.outputWriter(UTF_8), true);
    responses = process.inputReader(UTF_8);
    endpoint = call("endpoint");
  }

  static String url(String prefix) {
    return "s3://" + S3Server.BUCKET + "/" + prefix;
  }

  String endpoint() {
    return endpoint;
  }

  long pid() {
    return process.pid();
  }

  /** Sets the latency of each request, and the bandwidth of each connection. */
  void setSpeed(int latencyMs, long bytesPerSecond) throws IOException {
    call("speed " + latencyMs + " " + bytesPerSecond);
  }

  /** Copies the files below a directory into the bucket, and returns their number. */
  long load(String prefix, Path source) throws IOException {
    return Long.parseLong(call("load " + prefix + " " + source.toAbsolutePath()));
  }

  /** The requests by method, and the bytes that downloads have sent. */
  record Usage(Map<String, Long> requests, long downloadedBytes) {
    Usage since(Usage before) {
      Map<String, Long> counts = new TreeMap<>(requests);
      counts.replaceAll((method, count) -> count - before.requests.getOrDefault(method, 0L));
      return new Usage(counts, downloadedBytes - before.downloadedBytes);
    }

    long allRequests() {
      return requests.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Adds the requests divided by {@code amount}, labelled with a suffix such as "/point". */
    Figures addTo(Figures figures, String suffix, double amount) {
      figures.put("requests" + suffix, allRequests() / amount);
      for (String method : List.of("GET", "LIST", "PUT", "DELETE")) {
        figures.put(method + suffix, requests.getOrDefault(method, 0L) / amount);
      }
      return figures;
    }
  }

  Usage usage() throws IOException {
    String[] words = call("usage").split(" ", -1);
    Map<String, Long> requests = new TreeMap<>();
    for (int i = 1; i < words.length; i += 2) {
      requests.put(words[i], Long.parseLong(words[i + 1]));
    }
    return new Usage(requests, Long.parseLong(words[0]));
  }

  private String call(String command) throws IOException {
    commands.println(command);
    String response = responses.readLine();
    if (response == null) {
      throw new IOException("the store has exited during: " + command);
    }
    return response;
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Leftovers.delete(directory);
  }

  /** The other end. */
  record Server(S3Model model, ModelBucket bucket) {
    public static void main(String[] args) throws IOException {
      try (S3Model model = S3Model.start(Path.of(args[0]))) {
        var server = new Server(model, model.createBucket(S3Server.BUCKET, "us-east-1"));
        var lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          System.out.println(server.respond(line.split(" ", 3)));
        }
      }
    }

    private String respond(String[] words) throws IOException {
      return switch (words[0]) {
        case "endpoint" -> model.endpoint();
        case "speed" -> {
          model.setLatency(Duration.ofMillis(Long.parseLong(words[1])));
          model.setBytesPerSecond(Long.parseLong(words[2]));
          yield "";
        }
        case "load" -> Integer.toString(load(words[1], Path.of(words[2])));
        case "usage" ->
            model.downloadedBytes()
                + model.requests().entrySet().stream()
                    .map(it -> " " + it.getKey() + " " + it.getValue())
                    .collect(Collectors.joining());
        default -> throw new IllegalArgumentException("unknown command: " + words[0]);
      };
    }

    private int load(String prefix, Path source) throws IOException {
      try (Stream<Path> all = Files.walk(source)) {
        List<Path> files = all.filter(Files::isRegularFile).toList();
        for (Path file : files) {
          bucket.load(prefix + "/" + source.relativize(file), file);
        }
        return files.size();
      }
    }
  }
}

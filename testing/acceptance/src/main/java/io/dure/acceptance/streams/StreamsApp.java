package io.dure.acceptance.streams;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/**
 * One instance of the application, run as a process: {@code StreamsApp BOOTSTRAP DIRECTORY
 * [KEY=VALUE…]}. It prints its client's version, each state transition, {@code died …} when a
 * thread fails, and {@code left} after a clean shutdown. Each line of its input is a query; see
 * {@link Queries}.
 */
public final class StreamsApp {
  static final String ID = "accepted";
  static final int THREADS = 2;

  private static final Duration CLOSE_WITHIN = Duration.ofSeconds(15);

  private StreamsApp() {}

  public static void main(String[] args) {
    print("version " + version());
    List<String> overrides = List.of(args).subList(2, args.length);
    var streams =
        new KafkaStreams(Topology.build(), settings(args[0], Path.of(args[1]), overrides));
    streams.setStateListener((now, _) -> print("state " + now));
    streams.setUncaughtExceptionHandler(e -> {
      print("died " + e.toString().replace('\n', ' '));
      e.printStackTrace();
      return StreamThreadExceptionResponse.REPLACE_THREAD;
    });
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              boolean closed =
                  streams.close(
                      CloseOptions.timeout(CLOSE_WITHIN)
                          .withGroupMembershipOperation(
                              CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
              print(closed ? "left" : "could not leave");
            }));
    streams.start();
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
        .lines()
        .forEach(query -> print(Queries.answer(streams, query)));
  }

  private static Properties settings(String bootstrap, Path directory, List<String> overrides) {
    var settings = new Properties();
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, ID);
    settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.toString());
    settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    settings.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, THREADS);
    settings.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, 3);
    // Disable caching so that every count is emitted, which makes duplicates detectable.
    settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
    settings.put(StreamsConfig.consumerPrefix("auto.offset.reset"), "earliest");
    for (String override : overrides) {
      String[] parts = override.split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    // A streams group's session timeout is a setting of the group.
    if (!"streams".equals(settings.get(StreamsConfig.GROUP_PROTOCOL_CONFIG))) {
      settings.put(StreamsConfig.consumerPrefix("session.timeout.ms"), 10_000);
    }
    return settings;
  }

  /** Returns the name of the Streams library's file, which includes its version. */
  private static String version() {
    URL jar = KafkaStreams.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(jar.getPath()).getFileName().toString();
  }

  private static synchronized void print(String line) {
    System.out.println(line);
    System.out.flush();
  }
}

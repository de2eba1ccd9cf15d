package io.dure.server.console;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.dure.config.Scope;
import io.dure.config.Settings;
import io.dure.config.ValueType;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.rpc.CollectDiagnostics;
import io.dure.text.PrintableText;
import io.dure.text.Version;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Describes this process for a bug report. The environment and the JVM's arguments are omitted,
 * because they may contain secrets. Thread-safe.
 *
 * @param startup the startup settings, with their secrets
 */
public record NodeDiagnostics(
    Map<String, String> startup, Callable<String> metrics, Supplier<String> log) {
  /** Keeps the response within the size of a message between brokers. */
  private static final int MAX_PART_CHARS = 1 << 20;

  private static final long METRICS_TIMEOUT_MS = 5_000;
  private static final String HIDDEN = "(hidden)";

  /** Blocks. */
  CollectDiagnostics.Response collect(ClusterImage image) {
    String threads = limited(threads());
    return new CollectDiagnostics.Response(
        image.brokers().stream().map(it -> it.node().value()).toList(),
        process(),
        limited(settings(image)),
        limited(metricsOrFailure()),
        log.get(),
        threads);
  }

  private static String limited(String text) {
    return text.length() <= MAX_PART_CHARS
        ? text
        : text.substring(0, MAX_PART_CHARS) + "\n(truncated)\n";
  }

  private static String process() {
    return """
    version: %s
    java: %s %s
    system: %s %s %s
    processors: %d
    maximum heap: %d bytes
    started: %s
    collected: %s
    """
        .formatted(
            Version.TEXT,
            System.getProperty("java.vendor"),
            Runtime.version(),
            System.getProperty("os.name"),
            System.getProperty("os.version"),
            System.getProperty("os.arch"),
            Runtime.getRuntime().availableProcessors(),
            Runtime.getRuntime().maxMemory(),
            Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime()),
            ZonedDateTime.now(ZoneId.systemDefault()));
  }

  private String settings(ClusterImage image) {
    var text = new StringBuilder();
    section(text, "startup", Scope.BROKER, startup);
    for (String name : image.configs().names(ConfigResource.Kind.BROKER)) {
      var resource = new ConfigResource(ConfigResource.Kind.BROKER, name);
      String title = name.isEmpty() ? "all brokers" : "broker " + name;
      section(text, title, Scope.BROKER, image.configs().of(resource));
    }
    image.forClients().topics().stream()
        .takeWhile(_ -> text.length() <= MAX_PART_CHARS)
        .forEach(it -> section(text, "topic " + it.name(), Scope.TOPIC, it.configs()));
    return text.toString();
  }

  private static void section(
      StringBuilder text, String title, Scope scope, Map<String, String> values) {
    text.append(values.isEmpty() ? "" : "[" + title + "]\n");
    new TreeMap<>(values)
        .forEach((key, value) ->
            text.append(PrintableText.escape(line(scope, key, value))).append('\n'));
  }

  /** Shows only the values that are known to be no secret. */
  private static String line(Scope scope, String key, String value) {
    boolean isShown =
        Settings.find(scope, key)
            .or(() -> Settings.find(Scope.NODE, key))
            .filter(it -> it.type().code() != ValueType.Code.PASSWORD)
            .isPresent();
    return key + "=" + (isShown ? value : HIDDEN);
  }

  /** The metrics wait for the event loops, and a report matters most when one of them is stuck. */
  private String metricsOrFailure() {
    var task = new FutureTask<>(metrics);
    Thread.startVirtualThread(task);
    try {
      return task.get(METRICS_TIMEOUT_MS, MILLISECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      return "the metrics are unavailable: " + failure + "\n";
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return "the metrics are unavailable, because the broker is stopping\n";
    }
  }

  private static String threads() {
    var text = new StringBuilder();
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      text.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
      text.append(thread.getLockName() == null ? "" : " on " + thread.getLockName());
      text.append(thread.getLockOwnerName() == null ? "" : " held by " + thread.getLockOwnerName());
      Stream.of(thread.getStackTrace()).forEach(it -> text.append("\n    at ").append(it));
      text.append("\n\n");
    }
    return text.toString();
  }
}

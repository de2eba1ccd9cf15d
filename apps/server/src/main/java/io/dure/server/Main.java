package io.dure.server;

import io.dure.base.DiskException;
import io.dure.config.ConfigException;
import io.dure.server.config.Arguments;
import io.dure.server.config.Config;
import io.dure.server.config.SecureSettings;
import io.dure.server.config.UnusedVolumes;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Entry point of {@code dure start}, the broker process. Prints one line on standard output when
 * the broker is ready. Exits with status 0 after SIGTERM or SIGINT, and with status 1 and a message
 * on standard error if the broker cannot start or continue.
 */
public final class Main {
  /**
   * How long the JVM caches successful and failed DNS lookups, in seconds. The defaults of 30 and
   * 10 delay reconnecting to a broker that restarts with a different address, as Kubernetes pods
   * do.
   */
  private static final String DNS_CACHE_TTL_SECONDS = "1";

  /**
   * How long the last address of a name is used while its lookups fail, in seconds. An outage of
   * the name service would otherwise prevent brokers from replacing their connections.
   */
  private static final String DNS_STALE_TTL_SECONDS = "3600";

  private static final Pattern READY = Pattern.compile("^ready node=(\\d+)");

  private Main() {}

  public static void main(String[] args) throws InterruptedException {
    Locale.setDefault(Locale.ROOT); // number formatting must not depend on the machine's locale
    Security.setProperty("networkaddress.cache.ttl", DNS_CACHE_TTL_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", DNS_CACHE_TTL_SECONDS);
    Security.setProperty("networkaddress.cache.stale.ttl", DNS_STALE_TTL_SECONDS);
    List<String> arguments = List.of(args);
    Optional<String> help = Arguments.help(arguments);
    if (help.isPresent()) {
      System.out.print(help.get());
      return;
    }
    LogSetup.toStandardError();
    try {
      Map<String, String> variables = System.getenv();
      Map<String, String> settings =
          SecureSettings.complete(Arguments.settings(arguments, variables), variables);
      Config config = Config.of(settings);
      Consumer<String> output = ReadyFile.writer(config, variables).andThen(Main::print);
      if (UnusedVolumes.isInImage(variables)) {
        UnusedVolumes.warnings(settings, variables)
            .forEach(warning -> LoggerFactory.getLogger(Main.class).warn("{}", warning));
        output = output.andThen(line -> kafkaReadyLine(line).ifPresent(Main::print));
      }
      new Server(config, output).run();
    } catch (ConfigException | DiskException e) {
      LogSetup.haltWith(String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) {
      LoggerFactory.getLogger(Main.class)
          .error("fatal error, stopping the broker: the main thread failed", e);
      LogSetup.halt(1); // running event loops would keep the process alive
    }
  }

  /**
   * Returns the line that follows the ready line in the container image. It has the phrases of
   * Kafka's log for which Testcontainers and scripts wait.
   */
  private static Optional<String> kafkaReadyLine(String line) {
    return Optional.of(READY.matcher(line))
        .filter(Matcher::find)
        .map(ready ->
            ("for tools that wait for Kafka's log: Transitioning from RECOVERY to RUNNING;"
                    + " [KafkaServer id=%s] started (kafka.server.KafkaServer); Kafka Server started")
                .formatted(ready.group(1)));
  }

  /** Prints a line on standard output, after the log lines that precede it. */
  private static void print(String line) {
    LogSetup.flush();
    System.out.println(line);
  }
}

package io.dure.server;

import io.dure.base.DiskException;
import io.dure.config.ConfigException;
import io.dure.server.config.Arguments;
import io.dure.server.config.Config;
import io.dure.server.config.SecureSettings;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;

/**
 * Entry point of {@code dure start}, the broker process. Prints one line on standard output when
 * the broker serves. Exit status 0 after SIGTERM or SIGINT; 1, with a message on standard error, if
 * the broker cannot start or go on.
 */
public final class Main {
  /**
   * How long Java keeps the address of a name, and that a name has none, in seconds. Its own 30 and
   * 10 keep brokers apart that come back with another address, as pods of Kubernetes do.
   */
  private static final String ADDRESS_SECONDS = "1";

  private Main() {}

  public static void main(String[] args) throws InterruptedException {
    Locale.setDefault(Locale.ROOT); // files, peers and programs get the same digits everywhere
    Security.setProperty("networkaddress.cache.ttl", ADDRESS_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", ADDRESS_SECONDS);
    List<String> arguments = List.of(args);
    if (Arguments.asksForHelp(arguments)) {
      System.out.print(Arguments.help());
      return;
    }
    LogSetup.toStandardError();
    try {
      Config config =
          Config.of(
              SecureSettings.complete(
                  Arguments.settings(arguments, System.getenv()), System.getenv()));
      new Server(config, ReadyFile.writer(config, System.getenv()).andThen(System.out::println))
          .run();
    } catch (ConfigException | DiskException e) {
      System.err.println("dure: " + e.getMessage());
      Runtime.getRuntime().halt(1);
    } catch (RuntimeException | Error e) {
      LoggerFactory.getLogger(Main.class).error("this node stops: the main thread failed", e);
      Runtime.getRuntime().halt(1); // event loops may be running, and would go on
    }
  }
}

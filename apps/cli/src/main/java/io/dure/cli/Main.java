package io.dure.cli;

import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import javax.management.MBeanServerFactory;

/**
 * The entry point of the {@code ./dure} client commands. The broker has a separate entry point
 * because it does not need the command line parser. Exits with the command's status.
 */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // Format numbers identically on every system, but keep the system language for findings.
    Locale language = Locale.getDefault();
    Locale.setDefault(Locale.ROOT);
    Locale.setDefault(Locale.Category.DISPLAY, language);
    // Disable Kafka client logging. Commands report failures with their own error messages.
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    if (!Boolean.getBoolean("dure.colour")) {
      // Otherwise picocli probes for a console, which takes longer than parsing the arguments.
      System.setProperty("picocli.ansi", "false");
    }
    installEmptyMBeanServer();
    System.exit(DureCommand.run(args, new PrintWriter(System.err, true, StandardCharsets.UTF_8)));
  }

  /**
   * Replaces the JVM's MBean server with an empty one. Every Kafka client registers with it, and
   * creating the full server takes a sixth of a short command's run time. The launcher opens the
   * field for reflection.
   */
  private static void installEmptyMBeanServer() {
    try {
      Field server = ManagementFactory.class.getDeclaredField("platformMBeanServer");
      server.setAccessible(true);
      server.set(null, MBeanServerFactory.newMBeanServer());
    } catch (ReflectiveOperationException | InaccessibleObjectException notOpened) {
      // The Kafka client falls back to creating the full server.
    }
  }
}

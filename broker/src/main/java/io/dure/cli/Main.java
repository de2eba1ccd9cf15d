package io.dure.cli;

import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import javax.management.MBeanServerFactory;

/**
 * The entry point of the {@code ./dure} commands that are clients. The broker has its own, as it
 * does not need the command line parser. Exits with the command's status.
 */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // Numbers are formatted alike on every system; the language of findings stays that of the
    // system.
    Locale language = Locale.getDefault();
    Locale.setDefault(Locale.ROOT);
    Locale.setDefault(Locale.Category.DISPLAY, language);
    // The logs of the Kafka clients are of no use to people, who get one line that says what to do.
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    if (!Boolean.getBoolean("dure.colour")) {
      // Otherwise picocli looks for the console, which takes longer than parsing the arguments.
      System.setProperty("picocli.ansi", "false");
    }
    doWithoutManagement();
    System.exit(DureCommand.run(args, new PrintWriter(System.err, true, StandardCharsets.UTF_8)));
  }

  /**
   * Replaces the JVM's MBean server by an empty one. Every Kafka client registers itself there, and
   * creating the full server takes a sixth of a short command's time. The launcher opens the field
   * for this.
   */
  private static void doWithoutManagement() {
    try {
      Field server = ManagementFactory.class.getDeclaredField("platformMBeanServer");
      server.setAccessible(true);
      server.set(null, MBeanServerFactory.newMBeanServer());
    } catch (ReflectiveOperationException | InaccessibleObjectException notOpened) {
      // The client creates the full server then.
    }
  }
}

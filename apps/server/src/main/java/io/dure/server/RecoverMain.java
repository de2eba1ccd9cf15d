package io.dure.server;

import java.util.List;
import java.util.Locale;

/**
 * Entry point of {@code ./dure recover-metadata}. Exits with status 0 on success, 1 on failure and
 * 2 on a usage error.
 */
public final class RecoverMain {
  private RecoverMain() {}

  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT); // number formatting must not depend on the machine's locale
    LogSetup.toStandardError();
    Runtime.getRuntime().addShutdownHook(new Thread(LogSetup::flush));
    System.exit(new RecoverMetadata(System.out).run(List.of(args), System.err));
  }
}

package io.dure.server;

import java.util.List;
import java.util.Locale;

/** Entry point of {@code ./dure recover-metadata}. Exit status: 0 done, 1 failed, 2 wrong usage. */
public final class RecoverMain {
  private RecoverMain() {}

  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT); // files, peers and programs get the same digits everywhere
    LogSetup.toStandardError();
    System.exit(new RecoverMetadata(System.out).run(List.of(args), System.err));
  }
}

package io.dure.text;

/** The command that invokes this program, for messages that suggest a command to run. */
public final class ProgramName {
  /** {@code ./dure} in a checkout; the launcher of an installed program passes its own name. */
  public static final String DURE = System.getProperty("dure.command", "./dure");

  private ProgramName() {}
}

package io.dure.base;

/** How people call the command line of this program, for texts that tell what to type. */
public final class ProgramName {
  /** {@code ./dure} in a checkout; the launcher of an installed program passes its own name. */
  public static final String DURE = System.getProperty("dure.command", "./dure");

  private ProgramName() {}
}

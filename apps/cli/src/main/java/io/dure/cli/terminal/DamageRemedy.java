package io.dure.cli.terminal;

import static io.dure.text.ProgramName.DURE;

/** The remedy that commands print for a missing or damaged object of the backup. */
public final class DamageRemedy {
  private DamageRemedy() {}

  /** The topic follows an equals sign, because its name may begin with a hyphen. */
  public static String of(String selectionOptions, String topic, int partition) {
    return "Put the object back, or give up its offsets with: %s backup accept-damage %s--topic=%s --partition %d"
        .formatted(DURE, selectionOptions, topic, partition);
  }
}

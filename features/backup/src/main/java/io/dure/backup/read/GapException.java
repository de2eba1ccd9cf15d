package io.dure.backup.read;

import io.dure.backup.core.Gap;
import io.dure.backup.store.BackupException;

/** No location has an intact chunk for some offsets of a series. */
public final class GapException extends BackupException {
  private static final long serialVersionUID = 1;

  private final transient Gap gap;
  private final String reason;

  /**
   * @param reason a sentence that names the missing or damaged object
   */
  GapException(Gap gap, String reason) {
    super(
        Kind.DAMAGE,
        "%s The offsets from %d to %d cannot be read; the records continue at offset %d."
            .formatted(reason, gap.from(), gap.end() - 1, gap.end()));
    this.gap = gap;
    this.reason = reason;
  }

  public Gap gap() {
    return gap;
  }

  /** Returns a sentence that names the missing or damaged object. */
  public String reason() {
    return reason;
  }

  /** Includes the preceding offsets, whose transactions have their outcome in the gap. */
  GapException startingAt(long from) {
    return new GapException(new Gap(gap.partition(), gap.series(), from, gap.end()), reason);
  }
}

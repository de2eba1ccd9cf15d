package io.dure.rpc;

import java.util.Locale;

/**
 * The state of a mirrored partition, topic or mirror as it is shown to operators. A topic or mirror
 * has the first state in this order that any of its partitions has. See {@link MirrorSummary}.
 */
public enum MirrorState {
  FAILING_OVER,
  /** Copying has stopped for a reason that requires an operator's decision. */
  STOPPED,
  PAUSED,
  /** The lag is unknown, or a temporary condition prevents copying. */
  WAITING,
  PROMOTING,
  /** Records are missing, and are being copied. */
  COPYING,
  /** Only of a whole mirror: something other than the lag differs from the source or is unknown. */
  INCOMPLETE,
  /** The source is responding, and the copy has all of its records. */
  IN_SYNC,
  FAILED_OVER,
  PROMOTED;

  /** Returns the name in lower case and with spaces, such as {@code in sync}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  public boolean isWritable() {
    return this == FAILED_OVER || this == PROMOTED;
  }
}

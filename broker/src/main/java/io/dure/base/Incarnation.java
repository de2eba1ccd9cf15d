package io.dure.base;

/**
 * One run of a node's process, from its registration with the controller to its end. The value is
 * the offset of the registration in the metadata log, so a later run has a larger value.
 */
public record Incarnation(long value) {
  /** Stands for a process that is not registered yet; smaller than every real incarnation. */
  public static final Incarnation NONE = new Incarnation(-1);
}

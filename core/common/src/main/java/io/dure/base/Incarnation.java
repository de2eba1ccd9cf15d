package io.dure.base;

/**
 * One run of a node's process, from its registration with the controller until it exits. The value
 * is the offset of the registration in the metadata log, so a later run has a larger value.
 */
public record Incarnation(long value) {
  /**
   * Represents a process that has not registered yet. It is smaller than every real incarnation.
   */
  public static final Incarnation NONE = new Incarnation(-1);
}

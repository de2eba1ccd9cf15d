package io.dure.base;

/**
 * The time at which a coordinator processes a command.
 *
 * @param nowMs monotonic milliseconds, for timeouts
 * @param wallMs milliseconds since 1970 (UTC), for record timestamps
 * @param wallIsPlausible see {@link Clock#wallIsPlausible}; if false, nothing is deleted by age
 */
public record Moment(long nowMs, long wallMs, boolean wallIsPlausible) {
  public Moment(long nowMs, long wallMs) {
    this(nowMs, wallMs, true);
  }

  public static Moment of(Clock clock) {
    return new Moment(clock.nowMs(), clock.plausibleWallMs(), clock.wallIsPlausible());
  }
}

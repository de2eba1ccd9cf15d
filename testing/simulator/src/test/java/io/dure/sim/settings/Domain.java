package io.dure.sim.settings;

import io.dure.config.Setting;
import io.dure.config.ValueType;
import io.dure.sim.SimRng;
import java.util.List;

/**
 * The values that a simulation gives a setting. They follow from the setting's declared type.
 *
 * @param min the smallest integer that is drawn, if the declaration allows it
 * @param max the largest integer that is drawn, if the declaration allows it
 */
record Domain(Setting<?> setting, long min, long max) {
  private static final int EXTREME_PER_MILLE = 300;
  private static final long MONTH_MS = 30 * 86_400_000L;

  /** Returns the domain of all valid values. */
  static Domain of(Setting<?> setting) {
    return new Domain(setting, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  String draw(SimRng rng) {
    ValueType<?> type = setting.type();
    return switch (type.code()) {
      case BOOLEAN -> Boolean.toString(rng.chance(500));
      case INT, LONG -> Long.toString(integer(type.bounds().orElseThrow(), rng));
      case DOUBLE ->
          Double.toString(rng.chance(EXTREME_PER_MILLE) ? rng.below(2) : rng.below(100) / 100.0);
      case STRING -> rng.pick(type.choices());
      case LIST -> String.join(",", type.choices().stream().filter(_ -> rng.chance(650)).toList());
      case CLASS, PASSWORD -> throw new IllegalArgumentException("cannot draw " + setting.key());
    };
  }

  private long integer(ValueType.Bounds declared, SimRng rng) {
    long least = Math.max(min, declared.min());
    long most = Math.min(max, declared.max());
    long value =
        rng.chance(EXTREME_PER_MILLE)
            ? rng.pick(
                List.of(
                    least,
                    least + 1,
                    -1L,
                    0L,
                    Integer.MAX_VALUE + 1L,
                    most / 2,
                    most - 1,
                    most,
                    most))
            : ordinary(most, rng);
    return Math.clamp(value, least, most);
  }

  /** Returns a value on the scale of a run, which writes kilobytes and lasts up to weeks. */
  private long ordinary(long most, SimRng rng) {
    if (setting.key().endsWith(".ms")) {
      return rng.anyMagnitude(16, Math.min(most, MONTH_MS));
    }
    return rng.anyMagnitude(setting.key().endsWith(".bytes") ? 128 : 1, Math.min(most, 20_000));
  }
}

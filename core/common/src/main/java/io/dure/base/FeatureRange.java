package io.dure.base;

/** The range of levels of a Kafka feature that a program supports. Both ends are inclusive. */
public record FeatureRange(String feature, int min, int max) {
  public boolean has(int level) {
    return level >= min && level <= max;
  }

  @Override
  public String toString() {
    return min == max ? "" + min : min + "-" + max;
  }
}

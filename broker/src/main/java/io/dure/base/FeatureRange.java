package io.dure.base;

/** The levels of one of Kafka's features that a program supports, both inclusive. */
public record FeatureRange(String feature, int min, int max) {
  public boolean has(int level) {
    return level >= min && level <= max;
  }

  @Override
  public String toString() {
    return min == max ? "" + min : min + "-" + max;
  }
}

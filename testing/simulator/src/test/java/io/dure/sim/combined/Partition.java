package io.dure.sim.combined;

/** A partition as applications name it. Its topic has another ID in each cluster. */
record Partition(String topic, int index) {
  @Override
  public String toString() {
    return topic + "-" + index;
  }
}

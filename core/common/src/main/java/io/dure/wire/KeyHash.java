package io.dure.wire;

import org.apache.kafka.common.utils.Utils;

/** Computes the partition to which Kafka's default partitioner sends a record with a key. */
public final class KeyHash {
  private KeyHash() {}

  public static int partition(byte[] key, int partitions) {
    return Utils.toPositive(Utils.murmur2(key)) % partitions;
  }
}

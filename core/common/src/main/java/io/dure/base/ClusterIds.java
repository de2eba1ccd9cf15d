package io.dure.base;

import java.util.UUID;

/** Formats cluster IDs for users. */
public final class ClusterIds {
  private ClusterIds() {}

  /** Returns the ID as Kafka's clients show it, which is the notation of topic IDs. */
  public static String text(UUID cluster) {
    return new TopicId(cluster).toString();
  }
}

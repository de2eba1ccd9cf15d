package io.dure.metadata;

import io.dure.base.TopicId;

/**
 * The rules for the {@linkplain TopicImage#storageName storage names} of topics.
 *
 * <p>Lag monitors that read {@code __consumer_offsets} do not see storage names. As on Kafka, they
 * see tombstones for the offsets of a deleted topic, and the current name for those of an existing
 * one.
 */
public final class StorageNames {
  /** Not allowed in topic names, so that a generated storage name is never the name of a topic. */
  private static final String SEPARATOR = "+";

  /** Leaves room for the ID and the suffixes of directories in a file name of 255 bytes. */
  private static final int MAX_PREFIX = 180;

  private StorageNames() {}

  /** Returns the storage name for a new topic, which no topic in the image has. */
  public static String forNewTopic(ClusterImage image, String name, TopicId id) {
    return image.topicByStorageName(name).isEmpty() ? name : generated(name, id);
  }

  /**
   * Returns the storage name of the live topic with this name. If there is no such topic, returns a
   * storage name that no topic has.
   */
  public static String of(ClusterImage image, String name) {
    return image
        .topic(name)
        .map(TopicImage::storageName)
        .orElseGet(() -> forNewTopic(image, name, TopicId.ZERO));
  }

  /** Returns whether a storage name differs from every topic name. */
  public static boolean isGenerated(String storageName) {
    return storageName.contains(SEPARATOR);
  }

  private static String generated(String name, TopicId id) {
    return name.substring(0, Math.min(name.length(), MAX_PREFIX))
        + SEPARATOR
        + id.value().toString().replace("-", "");
  }
}

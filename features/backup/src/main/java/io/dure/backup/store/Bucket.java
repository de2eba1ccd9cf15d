package io.dure.backup.store;

/**
 * Write access to the objects below one URL. A request that has failed may still take effect later.
 */
public interface Bucket extends BucketReader {
  /** Opens buckets without blocking. An invalid URL makes every request fail. Thread-safe. */
  @FunctionalInterface
  interface Factory {
    Bucket open(String url);
  }

  /**
   * Prepares the location for its first object. Without this, a directory that is not mounted
   * rejects every upload.
   */
  default void create() {}

  /** Stores an object atomically and durably. */
  void put(String key, Content content);

  /** Deletes an object, if it exists. */
  void delete(String key);
}

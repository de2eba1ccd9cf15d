package io.dure.backup.store;

/** Opens the bucket that a URL names. Thread-safe. */
public final class Stores implements Bucket.Factory {
  private static final String FILE = "file://";

  public Stores(BackupSettings settings) {}

  @Override
  public Bucket open(String url) {
    return new DirectoryBucket(url.substring(FILE.length()));
  }
}

package io.dure.backup.store;

import java.nio.ByteBuffer;
import java.nio.file.InvalidPathException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens the bucket that a URL names. The first request to S3 loads the AWS SDK, on the thread that
 * sends it. Thread-safe.
 */
public final class Stores implements Bucket.Factory {
  private final BackupSettings settings;
  private @Nullable S3Requests s3;

  public Stores(BackupSettings settings) {
    this.settings = settings;
  }

  @Override
  public Bucket open(String url) {
    return new Bucket() {
      @Override
      public String urlOf(String key) {
        return url + "/" + key;
      }

      @Override
      public ByteBuffer get(String key, long position, int length) {
        return resolve(url).get(key, position, length);
      }

      @Override
      public List<Entry> list(String prefix, String after, int limit) {
        return resolve(url).list(prefix, after, limit);
      }

      @Override
      public void put(String key, Content content) {
        resolve(url).put(key, content);
      }

      @Override
      public void delete(String key) {
        resolve(url).delete(key);
      }
    };
  }

  private Bucket resolve(String url) {
    String reason = "expected s3://BUCKET/PREFIX or file:///DIRECTORY";
    if (url.matches("s3://[\\w.-]+(/.*)?")) {
      String[] path = (url.substring("s3://".length()) + "/").split("/", 2);
      return new S3Bucket(s3(), path[0], path[1]);
    } else if (url.startsWith("file:///")) {
      try {
        return new DirectoryBucket(url.substring("file://".length()));
      } catch (InvalidPathException e) {
        reason = e.getReason();
      }
    }
    throw BackupException.permanent("The URL " + url + " is invalid: " + reason + ".");
  }

  private synchronized S3Requests s3() {
    if (s3 == null) {
      s3 = new S3Requests(settings);
    }
    return s3;
  }
}

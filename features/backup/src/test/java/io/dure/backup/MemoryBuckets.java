package io.dure.backup;

import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A store in memory. */
public final class MemoryBuckets implements Bucket.Factory {
  /** The objects by their URLs. */
  public final NavigableMap<String, byte[]> objects = new TreeMap<>();

  /** The number of requests that have read an object or listed keys. */
  public long reads;

  public static byte[] bytesOf(Content content) {
    var bytes = new ByteArrayOutputStream();
    try {
      content.writeTo(Channels.newChannel(bytes), bytes);
    } catch (IOException | UncheckedIOException e) {
      throw BackupException.retriable(e.getMessage());
    }
    return bytes.toByteArray();
  }

  @Override
  public Bucket open(String url) {
    return new Bucket() {
      @Override
      public String urlOf(String key) {
        return url + "/" + key;
      }

      @Override
      public void put(String key, Content content) {
        objects.put(urlOf(key), bytesOf(content));
      }

      @Override
      public void delete(String key) {
        objects.remove(urlOf(key));
      }

      @Override
      public ByteBuffer get(String key, long position, int length) {
        reads++;
        byte[] object = objects.get(urlOf(key));
        if (object == null) {
          throw BackupException.missing(urlOf(key));
        }
        if (position + length > object.length) {
          throw BackupException.damaged(urlOf(key), "it is too short");
        }
        return ByteBuffer.wrap(Arrays.copyOfRange(object, (int) position, (int) position + length));
      }

      @Override
      public List<Entry> list(String prefix, String after, int limit) {
        reads++;
        String from = urlOf(prefix.compareTo(after) > 0 ? prefix : after);
        return objects.tailMap(from, false).entrySet().stream()
            .takeWhile(it -> it.getKey().startsWith(urlOf(prefix)))
            .limit(limit)
            .map(it -> new Entry(it.getKey().substring(url.length() + 1), it.getValue().length))
            .toList();
      }
    };
  }
}

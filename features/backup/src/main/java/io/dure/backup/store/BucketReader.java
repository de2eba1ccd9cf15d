package io.dure.backup.store;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Read access to the objects below one URL. All methods block, are thread-safe, and throw {@link
 * BackupException}. A read sees every write that has completed.
 */
public interface BucketReader {
  /** The largest page of {@link #list}. */
  int PAGE = 1_000;

  /** The heap that one {@link #download} from a real store uses. */
  int DOWNLOAD_STEP_BYTES = 128 << 10;

  record Entry(String key, long sizeBytes) {}

  /** Returns the location of an object, for messages. */
  String urlOf(String key);

  /**
   * Returns exactly {@code length} bytes in a writable heap buffer that starts at position 0. An
   * object that is absent or too short is {@linkplain BackupException#isDamage damage}.
   */
  ByteBuffer get(String key, long position, int length);

  /**
   * Like {@link #get}, but writes the bytes to the start of a file, on the calling thread. After a
   * failure, the file may have a part of them.
   *
   * @throws io.dure.base.DiskException if the file cannot be written
   */
  default void download(String key, long position, int length, DiskFile target) {
    target.write(0, get(key, position, length));
  }

  /**
   * Lists keys in ascending order. Returns fewer than {@code limit} only if there are no more.
   *
   * @param prefix empty, or ending with a slash
   * @param after only greater keys are returned
   */
  List<Entry> list(String prefix, String after, int limit);

  /** Lists all keys with a prefix that is known to have few. */
  default List<Entry> listAll(String prefix) {
    List<Entry> all = new ArrayList<>(list(prefix, "", PAGE));
    for (int added = all.size(); added == PAGE; ) {
      List<Entry> page = list(prefix, all.getLast().key(), PAGE);
      added = page.size();
      all.addAll(page);
    }
    return all;
  }
}

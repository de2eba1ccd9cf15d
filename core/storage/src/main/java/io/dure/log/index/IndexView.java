package io.dure.log.index;

import io.dure.base.Disk;

/**
 * An index as of one moment, for any thread. It reads the file without the cache.
 *
 * @param stored the number of entries in the file
 * @param tail the later entries, which the last stored one may precede
 */
public record IndexView(Disk disk, IndexKind kind, String path, int stored, IndexPage tail)
    implements IndexReader {
  @Override
  public IndexPage pageOf(IndexField field, long wanted) {
    if (tail.startsBefore(field, wanted)) {
      return tail;
    }
    try (StoredIndex file = open()) {
      return file.pageOf(field, wanted);
    }
  }

  public StoredIndex open() {
    return StoredIndex.open(disk, kind, path, stored);
  }
}

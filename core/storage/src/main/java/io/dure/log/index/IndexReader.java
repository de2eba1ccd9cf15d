package io.dure.log.index;

/** Searches an index. */
public interface IndexReader {
  /**
   * Returns a page whose {@link IndexPage#floor} is that of the whole index.
   *
   * @throws io.dure.base.DiskException if the file is missing, too short or out of order
   */
  IndexPage pageOf(IndexField field, long wanted);
}

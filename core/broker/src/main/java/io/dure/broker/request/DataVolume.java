package io.dure.broker.request;

/** The data directory of this node and the capacity of its file system. Thread-safe. */
public interface DataVolume {
  /** Returns the absolute path of the data directory. */
  String path();

  /** Returns the size of the file system that contains the data directory. */
  long totalBytes();

  /** Returns the number of bytes available on that file system. */
  long usableBytes();
}

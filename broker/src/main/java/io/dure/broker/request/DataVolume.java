package io.dure.broker.request;

/** The data folder of this node and the capacity of its file system. Callable from any thread. */
public interface DataVolume {
  /** The data folder, as an absolute path. */
  String path();

  /** Size of the file system that holds the data folder. */
  long totalBytes();

  /** Bytes that can still be written to that file system. */
  long usableBytes();
}

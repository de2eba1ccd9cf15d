package io.dure.backup.read;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** Creates temporary files, which disappear when they are closed. Thread-safe. */
public interface ScratchFiles {
  /** A temporary file. Its methods block, and throw {@link DiskException}. */
  interface File extends DiskFile {
    /** Applies a function to the contents, which it may change but must not keep. */
    <T> T view(Function<ByteBuffer, T> function);
  }

  /** Blocks. */
  File create();

  /** Returns the size that all files together may have now. Does not block. */
  long limitBytes();
}

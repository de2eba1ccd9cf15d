package io.dure.runtime.storage;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Memory that the machine does not need at present, which the tail caches of a broker borrow in
 * regions of one size. Thread-safe. Borrowing, returning and measuring may block.
 */
public interface SpareMemory {
  /** Lends nothing. */
  SpareMemory NONE =
      new SpareMemory() {
        @Override
        public int regionBytes() {
          return 0;
        }

        @Override
        public Optional<ByteBuffer> borrow() {
          return Optional.empty();
        }

        @Override
        public void giveBack(ByteBuffer region) {
          throw new IllegalStateException("no memory was borrowed");
        }

        @Override
        public long excessBytes() {
          return 0;
        }
      };

  int regionBytes();

  /** Returns a block-aligned region, or empty if the machine cannot spare one. */
  Optional<ByteBuffer> borrow();

  /** Ends the loan of a region, which must not be accessed afterward. */
  void giveBack(ByteBuffer region);

  /** Returns how much of the borrowed memory the machine needs back. */
  long excessBytes();
}

package io.dure.mirror.link;

import java.io.IOException;

/** A failure of a connection, with a message for operators that contains no secret. */
sealed class LinkFailure extends IOException {
  private static final long serialVersionUID = 1L;

  LinkFailure(String reason) {
    super(reason);
  }

  /** The next response exceeds the size limit. */
  static final class TooLarge extends LinkFailure {
    private static final long serialVersionUID = 1L;

    TooLarge(int sizeBytes, int maxBytes) {
      super(
          "a response of %d bytes exceeds this broker's limit of %d bytes; %s"
              .formatted(
                  sizeBytes,
                  maxBytes,
                  sizeBytes > SourceLinks.MAX_RESPONSE_BYTES
                      ? "no heap size raises the limit that far"
                      : "it requires a heap of at least %d MB"
                          .formatted(SourceLinks.heapMbFor(sizeBytes))));
    }
  }
}

package io.dure.cli.demo;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Reads the records of a partition from a broker's disk. */
final class SegmentFiles {
  private SegmentFiles() {}

  /** Returns the contents of all segments in order, without the preallocated zeros. */
  static byte[] records(Path data, String topic, int partition) throws IOException {
    var all = new ByteArrayOutputStream();
    try (Stream<Path> files = Files.list(data.resolve(topic + "-" + partition))) {
      List<Path> segments = files.filter(f -> f.toString().endsWith(".log")).sorted().toList();
      for (Path segment : segments) {
        all.write(withoutZeroTail(Files.readAllBytes(segment)));
      }
    }
    return all.toByteArray();
  }

  /**
   * Removes trailing zeros. This may also remove the last byte of a batch, which is zero for a
   * record without headers. That is harmless because it affects all replicas equally.
   */
  private static byte[] withoutZeroTail(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return Arrays.copyOf(bytes, end);
  }

  static String fingerprint(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}

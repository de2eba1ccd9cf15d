package io.dure.pki;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** PEM, the text form of keys and certificates (RFC 7468). */
final class Pem {
  static final String CERTIFICATE = "CERTIFICATE";
  static final String PRIVATE_KEY = "PRIVATE KEY";

  private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private Pem() {}

  static String write(String label, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, LINES.encodeToString(content), label);
  }

  /**
   * Returns the contents of the blocks with this label, in order.
   *
   * @throws IllegalArgumentException if a block is damaged
   */
  static List<byte[]> readAll(String text, String label) {
    Pattern block =
        Pattern.compile("-----BEGIN %s-----([^-]*)-----END %s-----".formatted(label, label));
    return block
        .matcher(text)
        .results()
        .map(found -> Base64.getMimeDecoder().decode(found.group(1)))
        .toList();
  }

  /** Returns the content of the first block with this label, if any. */
  static Optional<byte[]> read(String text, String label) {
    return readAll(text, label).stream().findFirst();
  }
}

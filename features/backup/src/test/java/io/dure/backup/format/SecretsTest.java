package io.dure.backup.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each operation derives a key, which is slow, so the tests share one ciphertext. */
@Tag("slow")
class SecretsTest {
  private static final String SECRET = "비밀 passphrase";
  private static final List<ByteBuffer> RECORDS = List.of(ISO_8859_1.encode("alice's stored key"));
  private static final ByteBuffer ENCRYPTED = Secrets.encrypt(RECORDS, SECRET);

  @Test
  void onlyTheSecretRevealsTheRecords() {
    assertThat(ISO_8859_1.decode(ENCRYPTED.duplicate()).toString())
        .doesNotContain("alice", "stored key", "passphrase");
    assertThat(Secrets.decrypt(ENCRYPTED, SECRET)).contains(RECORDS);
    assertThat(Secrets.decrypt(ENCRYPTED, "비번 passphrase")).isEmpty();
  }

  @Test
  void saltAndNonceAreNotReused() {
    ByteBuffer again = Secrets.encrypt(RECORDS, SECRET);

    assertThat(again.slice(0, 16)).isNotEqualTo(ENCRYPTED.slice(0, 16));
    assertThat(again.slice(16, 12)).isNotEqualTo(ENCRYPTED.slice(16, 12));
  }

  @Test
  void truncatedCiphertextIsRejected() {
    assertThat(Secrets.decrypt(ENCRYPTED.slice(0, ENCRYPTED.limit() - 1), SECRET)).isEmpty();
    assertThat(Secrets.decrypt(ENCRYPTED.slice(0, 5), SECRET)).isEmpty();
  }
}

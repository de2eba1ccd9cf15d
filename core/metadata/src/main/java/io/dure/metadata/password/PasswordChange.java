package io.dure.metadata.password;

import io.dure.codec.Id;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.text.Units;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;

/** A step of a password's rotation. Repeating one that has taken effect succeeds. */
public sealed interface PasswordChange {
  String user();

  /**
   * Sets a new password, and keeps the current one valid for a while.
   *
   * @param credentials one for each mechanism, with the salt and the iteration count of the current
   *     credential if there is one
   */
  @Id(1)
  record Rotate(String user, Map<ScramMechanism, ScramCredential> credentials, long overlapMs)
      implements PasswordChange {
    public static final long MAX_OVERLAP_MS = 365 * 86_400_000L;

    public Rotate {
      if (credentials.values().stream()
          .flatMap(it -> Stream.of(it.salt(), it.storedKey(), it.serverKey()))
          .anyMatch(it -> Base64.getDecoder().decode(it).length == 0)) {
        throw new IllegalArgumentException("a salt or a key is empty");
      }
    }
  }

  /** Ends the validity of the previous password. */
  @Id(2)
  record Finish(String user) implements PasswordChange {}

  /** Returns the entry for the audit log. */
  default String text() {
    return switch (this) {
      case Rotate it ->
          "rotated the password of user %s, with an overlap of %s"
              .formatted(user(), Units.formatDuration(it.overlapMs));
      case Finish _ -> "revoked the previous password of user " + user();
    };
  }
}

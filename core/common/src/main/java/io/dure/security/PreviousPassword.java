package io.dure.security;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A password that a rotation has replaced, and that is still accepted for a while. SCRAM sends the
 * salt before the client's proof, so each credential shares its salt and its iteration count with
 * the current one.
 *
 * @param expiresMs the wall clock time from which it is rejected
 */
public record PreviousPassword(Map<ScramMechanism, ScramCredential> credentials, long expiresMs) {
  public PreviousPassword {
    credentials = Collections.unmodifiableMap(new TreeMap<>(credentials));
  }

  public boolean isValidAt(long wallMs) {
    return wallMs < expiresMs;
  }

  /** Returns whether a login with this {@link ScramCredential#id} has used this password. */
  public boolean hasId(int id) {
    return credentials.values().stream().anyMatch(it -> it.id() == id);
  }
}

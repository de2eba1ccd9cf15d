package io.dure.net.login;

import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The users whose credentials are stored in the cluster metadata. Thread-safe. */
public interface StoredPasswords {
  Optional<ScramCredential> of(ScramMechanism mechanism, String user);

  /** Returns the user's credential from before a rotation, unless it has expired. */
  default Optional<ScramCredential> previous(ScramMechanism mechanism, String user) {
    return Optional.empty();
  }

  /** Returns the sorted names of all users that have a credential. */
  List<String> users();

  /**
   * Returns the cluster ID, or empty if it is not known yet. It is not disclosed to clients before
   * they authenticate.
   */
  Optional<UUID> clusterId();

  /**
   * Returns false until this broker has loaded the metadata. Until then, a user without a
   * credential may still exist and must not receive an authentication failure, which clients treat
   * as fatal.
   */
  boolean isLoaded();
}

package io.dure.net.login;

import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The users whose passwords are part of the cluster's metadata. Callable from any thread. */
public interface StoredPasswords {
  /** None are stored. */
  StoredPasswords NONE =
      new StoredPasswords() {
        @Override
        public Optional<ScramCredential> of(ScramMechanism mechanism, String user) {
          return Optional.empty();
        }

        @Override
        public List<String> users() {
          return List.of();
        }

        @Override
        public Optional<UUID> clusterId() {
          return Optional.empty();
        }

        @Override
        public boolean areKnown() {
          return true;
        }
      };

  Optional<ScramCredential> of(ScramMechanism mechanism, String user);

  /** The names of all users that have a credential, sorted. */
  List<String> users();

  /** Empty until it is known. Clients do not learn it before they have logged in. */
  Optional<UUID> clusterId();

  /**
   * False while this broker does not know the metadata yet. Then a user without a credential may
   * exist all the same, and must not be told that the password is wrong: clients give up then.
   */
  boolean areKnown();
}

package io.dure.console.login;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** The users of the cluster, who are those of the console, too. Callable from any thread. */
public interface Accounts {
  /** What the check of a password has led to. */
  enum Check {
    RIGHT,
    WRONG,
    /** This node has not caught up with the metadata, which may have the user. */
    UNDECIDED
  }

  /**
   * Compares a password with that of the user. Takes as long for a user who does not exist, and
   * computes for some milliseconds.
   */
  Check check(String user, String password);

  /** A text that changes with the user's password; empty if there is no such user. */
  Optional<String> passwordVersion(String user);

  /**
   * Who has shown a certificate, in Kafka's notation; empty if certificates are no logins at the
   * port of the broker, or this one is not trusted.
   */
  Optional<String> principal(List<X509Certificate> chain);

  /**
   * What somebody may do.
   *
   * @param principal in Kafka's notation
   * @param host the IP address that he comes from
   */
  Rights rights(String principal, String host);
}

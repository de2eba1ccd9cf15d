package io.dure.http.login;

import io.dure.metadata.Access;
import io.dure.security.TokenCheck;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** The users of the cluster, who are also the users of the console. Thread-safe. */
public interface Accounts {
  /** The result of a password check. */
  enum Check {
    RIGHT,
    /** The password from before a rotation, which is still valid. */
    PREVIOUS,
    WRONG,
    /** This broker has not caught up with the metadata, which may contain the user. */
    UNDECIDED
  }

  /**
   * Verifies a user's password. This uses a few milliseconds of CPU time, and takes equally long
   * for an unknown user.
   */
  Check check(String user, String password);

  /**
   * Notes a successful login with a password.
   *
   * @param service the name of the port
   */
  default void onLogin(String user, Check check, String service, String host) {}

  /** Verifies a bearer token, and returns the result of each listener that accepts such tokens. */
  List<TokenCheck> checkToken(String token);

  /**
   * Returns a string that changes whenever the set of the user's valid passwords changes, or empty
   * if the user does not exist.
   */
  Optional<String> passwordVersion(String user);

  /**
   * Returns the principal of a certificate in Kafka's notation. Returns empty if the broker's port
   * does not authenticate by certificate, or if the certificate is not trusted.
   */
  Optional<String> principal(List<X509Certificate> chain);

  /**
   * Returns the current permissions of a user, or empty if this broker has not loaded the ACLs.
   *
   * @param principal the principal in Kafka's notation
   * @param host the client's IP address
   */
  Optional<Access> access(String principal, String host);

  /** Returns whether ACLs are enabled. */
  boolean hasAuthorizer();
}

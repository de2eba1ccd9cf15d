package io.dure.broker.request;

import java.security.GeneralSecurityException;

/** The key stores and trust stores of this broker's listeners. Thread-safe. */
public interface TlsStores {
  /**
   * Returns true if {@code key} is a store setting of a listener, such as {@code
   * listener.name.NAME.ssl.keystore.location}, and currently has this value.
   */
  boolean isCurrent(String key, String value);

  /**
   * Reloads the stores of the listener specified by {@code key}, for use by new connections. This
   * call blocks.
   *
   * @throws GeneralSecurityException if the stores are invalid, in which case the previous
   *     certificates remain in use
   */
  void reload(String key) throws GeneralSecurityException;
}

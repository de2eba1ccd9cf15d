package io.dure.broker.request;

import java.security.GeneralSecurityException;

/** The key stores and trust stores of this broker's listeners. Callable from any thread. */
public interface TlsStores {
  /** A broker without TLS. */
  TlsStores NONE =
      new TlsStores() {
        @Override
        public boolean isCurrent(String key, String value) {
          return false;
        }

        @Override
        public void reload(String key) {}
      };

  /**
   * Whether {@code key} is a store setting of a listener, such as {@code
   * listener.name.NAME.ssl.keystore.location}, and has this value.
   */
  boolean isCurrent(String key, String value);

  /**
   * Reads the stores of the listener that {@code key} names, for new connections. Blocks.
   *
   * @throws GeneralSecurityException if they are invalid; the earlier certificates stay in use
   */
  void reload(String key) throws GeneralSecurityException;
}

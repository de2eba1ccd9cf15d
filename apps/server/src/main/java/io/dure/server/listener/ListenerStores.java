package io.dure.server.listener;

import io.dure.broker.request.TlsStores;
import io.dure.net.tls.Tls;
import io.dure.server.config.ListenerConfig;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Maps the key store and trust store settings of each listener to its certificates. Thread-safe.
 */
public final class ListenerStores implements TlsStores {
  private record Store(String value, Tls certificates) {}

  private final Map<String, Store> bySetting = new HashMap<>();
  private final Runnable afterReload;

  /**
   * @param listeners the certificates of each listener that has TLS
   */
  public ListenerStores(Map<ListenerConfig, Tls> listeners, Runnable afterReload) {
    this.afterReload = afterReload;
    listeners.forEach((listener, certificates) -> {
      String prefix = "listener.name." + listener.name().toLowerCase(Locale.ROOT) + ".";
      listener
          .tls()
          .orElseThrow()
          .ssl()
          .forEach((key, value) -> {
            if (key.startsWith("ssl.key") || key.startsWith("ssl.truststore.")) {
              bySetting.put(prefix + key, new Store(value.strip(), certificates));
            }
          });
    });
  }

  @Override
  public boolean isCurrent(String key, String value) {
    Store store = bySetting.get(key.toLowerCase(Locale.ROOT));
    return store != null && store.value().equals(value.strip());
  }

  @Override
  public void reload(String key) throws GeneralSecurityException {
    Store store = bySetting.get(key.toLowerCase(Locale.ROOT));
    if (store != null) {
      store.certificates().reloadNow();
      afterReload.run();
    }
  }
}

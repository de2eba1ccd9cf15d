package io.dure.server;

import io.dure.net.tls.Tls;
import io.dure.runtime.loop.Loop;
import io.dure.server.listener.ServerListeners;
import java.security.GeneralSecurityException;

/** Loads changed certificates into the listeners and the HTTP ports. */
record CertificateRefresh(ServerListeners listeners, Runnable refreshHttp, Loop loop) {
  private static final long REFRESH_CERTIFICATES_EVERY_MS = 5_000;

  void start() {
    listeners.certificates().forEach(this::refresh);
  }

  private void refresh(Tls certificates) {
    certificates.refresh(refreshHttp);
    loop.schedule(REFRESH_CERTIFICATES_EVERY_MS, () -> refresh(certificates));
  }

  /** Reloads the certificates. May be called from any thread. */
  void reloadNow() throws GeneralSecurityException {
    for (Tls certificates : listeners.certificates()) {
      certificates.reloadNow();
    }
    refreshHttp.run();
  }
}

package io.dure.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * A trust manager for a new node that has no trust store yet. It trusts the nodes of the cluster
 * that created a join token: they present their CA certificate with their own, and the token
 * contains its fingerprint.
 */
public final class FingerprintTrust implements X509TrustManager {
  private final byte[] fingerprint;

  private FingerprintTrust(byte[] fingerprint) {
    this.fingerprint = fingerprint;
  }

  /** Returns a factory for TLS sockets that connect only to nodes of the token's cluster. */
  public static SSLSocketFactory sockets(JoinToken token) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new FingerprintTrust(token.fingerprint())}, null);
    return context.getSocketFactory();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    try {
      trustOf(findCa(chain)).checkServerTrusted(chain, keyExchange);
    } catch (CertificateException e) {
      throw e;
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateException(e);
    }
  }

  private X509Certificate findCa(X509Certificate[] chain) throws GeneralSecurityException {
    for (X509Certificate each : chain) {
      if (MessageDigest.isEqual(Certificates.sha256(each.getEncoded()), fingerprint)) {
        return each;
      }
    }
    throw new UnknownCa();
  }

  /** Thrown if the server does not belong to the token's cluster or is not in secure mode. */
  public static final class UnknownCa extends CertificateException {
    private static final long serialVersionUID = 1L;

    UnknownCa() {
      super("the server's certificate was not issued by the CA of the join token");
    }
  }

  /** Returns whether a handshake failed because of an {@link UnknownCa}. */
  public static boolean isUnknownCa(Throwable failure) {
    Optional<Throwable> cause = Optional.of(failure);
    while (cause.isPresent()) {
      if (cause.get() instanceof UnknownCa) {
        return true;
      }
      cause = Optional.ofNullable(cause.get().getCause());
    }
    return false;
  }

  private static X509TrustManager trustOf(X509Certificate ca)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("authority", ca);
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    throw new CertificateException("this trust manager does not verify clients");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}

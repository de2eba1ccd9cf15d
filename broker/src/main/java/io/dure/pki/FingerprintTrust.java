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
 * Trusts the nodes of the cluster that made a join token, for a new node that has no trust store
 * yet. Nodes show their authority's certificate with their own, and the token has its fingerprint.
 */
public final class FingerprintTrust implements X509TrustManager {
  private final byte[] fingerprint;

  private FingerprintTrust(byte[] fingerprint) {
    this.fingerprint = fingerprint;
  }

  /** Makes TLS connections that reach nodes of the token's cluster only. */
  public static SSLSocketFactory sockets(JoinToken token) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new FingerprintTrust(token.fingerprint())}, null);
    return context.getSocketFactory();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    try {
      trustOf(authorityIn(chain)).checkServerTrusted(chain, keyExchange);
    } catch (CertificateException e) {
      throw e;
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateException(e);
    }
  }

  private X509Certificate authorityIn(X509Certificate[] chain) throws GeneralSecurityException {
    for (X509Certificate each : chain) {
      if (MessageDigest.isEqual(Certificates.sha256(each.getEncoded()), fingerprint)) {
        return each;
      }
    }
    throw new UnknownAuthority();
  }

  /** The server belongs to another cluster than the token, or is no secure node. */
  public static final class UnknownAuthority extends CertificateException {
    private static final long serialVersionUID = 1L;

    UnknownAuthority() {
      super("the server's certificate is not by the authority that the token names");
    }
  }

  /** Returns whether a handshake failed because of an {@link UnknownAuthority}. */
  public static boolean isUnknownAuthority(Throwable failure) {
    Optional<Throwable> cause = Optional.of(failure);
    while (cause.isPresent()) {
      if (cause.get() instanceof UnknownAuthority) {
        return true;
      }
      cause = Optional.ofNullable(cause.get().getCause());
    }
    return false;
  }

  private static X509TrustManager trustOf(X509Certificate authority)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("authority", authority);
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    throw new CertificateException("this side is no server");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}

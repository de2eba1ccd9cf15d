package io.dure.pki;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * The CA of one cluster, with its private key. It signs only node certificates, so a peer that
 * presents one is a node of this cluster. Immutable.
 */
public final class ClusterCa {
  /** The subject of every node's certificate. */
  public static final String NODE_NAME = "CN=dure-node";

  /** The subject prefix of every CA certificate, followed by the CA's {@link #name}. */
  static final String SUBJECT = "CN=Dure cluster ";

  /**
   * The validity of the CA certificate. It is long because clients keep the certificate in their
   * trust stores.
   */
  private static final Duration VALIDITY = Duration.ofDays(20 * 365);

  static final Duration NODE_VALIDITY = Duration.ofDays(365);

  /** Certificates are backdated by this duration to tolerate clock skew. */
  static final Duration BACKDATE = Duration.ofDays(1);

  private final PrivateKey key;
  private final X509Certificate certificate;

  private ClusterCa(PrivateKey key, X509Certificate certificate) {
    this.key = key;
    this.certificate = certificate;
  }

  /** Creates the CA of a new cluster. */
  public static ClusterCa create(Instant now) throws GeneralSecurityException {
    byte[] mark = new byte[4];
    new SecureRandom().nextBytes(mark); // distinguishes CAs that share a trust store
    String name = SUBJECT + HexFormat.of().formatHex(mark);
    KeyPair keys = Certificates.newKeys();
    return new ClusterCa(
        keys.getPrivate(), Certificates.ofCa(keys, name, now.minus(BACKDATE), now.plus(VALIDITY)));
  }

  /**
   * Parses the concatenated output of {@link #keyPem} and {@link #certificatePem}. Returns a CA for
   * each private key whose certificate is present, in the order of the keys.
   *
   * @throws GeneralSecurityException if keys or certificates are missing or damaged, or the first
   *     key has no certificate
   */
  static List<ClusterCa> readAll(String pem) throws GeneralSecurityException {
    try {
      List<X509Certificate> certificates = new ArrayList<>();
      for (byte[] each : blocks(pem, Pem.CERTIFICATE)) {
        certificates.add(Certificates.read(each));
      }
      List<ClusterCa> authorities = new ArrayList<>();
      for (byte[] each : blocks(pem, Pem.PRIVATE_KEY)) {
        PrivateKey key =
            KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(each));
        for (X509Certificate certificate : certificates) {
          if (isPair(key, certificate)) {
            authorities.add(new ClusterCa(key, certificate));
          }
        }
        if (authorities.isEmpty()) {
          throw new GeneralSecurityException("the private key does not match the certificate");
        }
      }
      return authorities;
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("invalid PEM text: " + e.getMessage(), e);
    }
  }

  private static List<byte[]> blocks(String pem, String label) throws GeneralSecurityException {
    List<byte[]> blocks = Pem.readAll(pem, label);
    if (blocks.isEmpty()) {
      throw new GeneralSecurityException("missing PEM block " + label);
    }
    return blocks;
  }

  private static boolean isPair(PrivateKey key, X509Certificate certificate)
      throws GeneralSecurityException {
    byte[] text = {1};
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key);
    signature.update(text);
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    signature.update(text);
    return signature.verify(signed);
  }

  /**
   * Returns the name by which operators refer to the CA: the part of its subject after {@link
   * #SUBJECT}. It consists of letters, digits, underscores, dots and dashes, even for a CA that was
   * created elsewhere.
   */
  public String name() {
    return certificate
        .getSubjectX500Principal()
        .getName()
        .replace(SUBJECT, "")
        .replaceAll("[^\\w.-]", "_");
  }

  public String certificatePem() throws GeneralSecurityException {
    return Pem.write(Pem.CERTIFICATE, certificate.getEncoded());
  }

  /** Returns the private key. Anyone who has it can impersonate any node of the cluster. */
  public String keyPem() {
    return Pem.write(Pem.PRIVATE_KEY, key.getEncoded());
  }

  /**
   * Creates a key and a certificate for a node, as a PEM key store.
   *
   * @param hosts the host names and addresses of the node
   */
  String issue(Collection<String> hosts, Instant now) throws GeneralSecurityException {
    KeyPair keys = Certificates.newKeys();
    X509Certificate issued =
        Certificates.ofNode(
            key,
            certificate,
            keys.getPublic(),
            NODE_NAME,
            hosts,
            now.minus(BACKDATE),
            now.plus(NODE_VALIDITY));
    // Include the CA certificate, because a joining node knows only its fingerprint.
    return Pem.write(Pem.PRIVATE_KEY, keys.getPrivate().getEncoded())
        + Pem.write(Pem.CERTIFICATE, issued.getEncoded())
        + certificatePem();
  }

  /**
   * Returns the SHA-256 hash of the certificate, which identifies it to nodes that do not have it
   * yet.
   */
  byte[] fingerprint() throws GeneralSecurityException {
    return Certificates.sha256(certificate.getEncoded());
  }

  /** Returns whether this CA signed the certificate. */
  boolean hasSigned(X509Certificate other) {
    try {
      other.verify(certificate.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Two CAs are equal if they have the same certificate. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterCa that && certificate.equals(that.certificate);
  }

  @Override
  public int hashCode() {
    return certificate.hashCode();
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return name();
  }

  /** Derives a secret for the given purpose that only the cluster's nodes can compute. */
  SecretKey secretFor(String purpose) throws GeneralSecurityException {
    BigInteger number = ((ECPrivateKey) key).getS();
    return KDF.getInstance("HKDF-SHA256")
        .deriveKey(
            "HmacSHA256",
            HKDFParameterSpec.ofExtract()
                .addIKM(number.toByteArray())
                .thenExpand(purpose.getBytes(StandardCharsets.UTF_8), 32));
  }
}

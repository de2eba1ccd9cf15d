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
 * A certificate authority of one cluster, with its private key. It signs certificates of nodes and
 * nothing else, so whoever shows one of them is a node of this cluster. Immutable.
 */
public final class ClusterAuthority {
  /** The subject of every node's certificate. */
  public static final String NODE_NAME = "CN=dure-node";

  /** How the subject of every authority's certificate begins; its {@link #name} follows. */
  static final String SUBJECT = "CN=Dure cluster ";

  /** Clients have the authority's certificate in their trust stores, so it lasts. */
  private static final Duration LIFE = Duration.ofDays(20 * 365);

  static final Duration NODE_LIFE = Duration.ofDays(365);

  /** Certificates are valid from before their issue, as clocks differ. */
  static final Duration BEFORE = Duration.ofDays(1);

  private final PrivateKey key;
  private final X509Certificate certificate;

  private ClusterAuthority(PrivateKey key, X509Certificate certificate) {
    this.key = key;
    this.certificate = certificate;
  }

  /** Makes the authority of a new cluster. */
  public static ClusterAuthority create(Instant now) throws GeneralSecurityException {
    byte[] mark = new byte[4];
    new SecureRandom().nextBytes(mark); // tells authorities apart in a trust store of several
    String name = SUBJECT + HexFormat.of().formatHex(mark);
    KeyPair keys = Certificates.newKeys();
    return new ClusterAuthority(
        keys.getPrivate(), Certificates.ofAuthority(keys, name, now.minus(BEFORE), now.plus(LIFE)));
  }

  /**
   * Reads what {@link #keyPem} and {@link #certificatePem} have written, in one text: the authority
   * of each private key that has its certificate there, in the order of the keys.
   *
   * @throws GeneralSecurityException if one is missing or damaged, or the first key has no
   *     certificate
   */
  static List<ClusterAuthority> readAll(String pem) throws GeneralSecurityException {
    try {
      List<X509Certificate> certificates = new ArrayList<>();
      for (byte[] each : blocks(pem, Pem.CERTIFICATE)) {
        certificates.add(Certificates.read(each));
      }
      List<ClusterAuthority> authorities = new ArrayList<>();
      for (byte[] each : blocks(pem, Pem.PRIVATE_KEY)) {
        PrivateKey key =
            KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(each));
        for (X509Certificate certificate : certificates) {
          if (isPair(key, certificate)) {
            authorities.add(new ClusterAuthority(key, certificate));
          }
        }
        if (authorities.isEmpty()) {
          throw new GeneralSecurityException("the key does not belong to the certificate");
        }
      }
      return authorities;
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("it is no PEM text: " + e.getMessage(), e);
    }
  }

  private static List<byte[]> blocks(String pem, String label) throws GeneralSecurityException {
    List<byte[]> blocks = Pem.readAll(pem, label);
    if (blocks.isEmpty()) {
      throw new GeneralSecurityException("it has no " + label);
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
   * The name by which operators refer to the CA: the part of its subject after {@link #SUBJECT}. It
   * consists of letters, digits, underscores, dots and dashes, also for a CA that was made
   * elsewhere.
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

  /** The private key. Whoever has it can act as every node of the cluster. */
  public String keyPem() {
    return Pem.write(Pem.PRIVATE_KEY, key.getEncoded());
  }

  /**
   * Makes a key and a certificate for a node, as a PEM key store.
   *
   * @param hosts the names and addresses by which the node is reached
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
            now.minus(BEFORE),
            now.plus(NODE_LIFE));
    // The authority's certificate goes along: a node that joins knows only its fingerprint.
    return Pem.write(Pem.PRIVATE_KEY, keys.getPrivate().getEncoded())
        + Pem.write(Pem.CERTIFICATE, issued.getEncoded())
        + certificatePem();
  }

  /** The SHA-256 of the certificate, by which those recognize it who do not have it yet. */
  byte[] fingerprint() throws GeneralSecurityException {
    return Certificates.sha256(certificate.getEncoded());
  }

  /** Returns whether this authority has signed the certificate. */
  boolean hasSigned(X509Certificate other) {
    try {
      other.verify(certificate.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Whether both have the same certificate. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterAuthority that && certificate.equals(that.certificate);
  }

  @Override
  public int hashCode() {
    return certificate.hashCode();
  }

  /** Does not show the key. */
  @Override
  public String toString() {
    return name();
  }

  /** A secret that all nodes can compute and nobody else; another one for each purpose. */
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

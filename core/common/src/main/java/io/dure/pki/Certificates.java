package io.dure.pki;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.IDN;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Writes and signs X.509 certificates (RFC 5280) with P-256 keys. Java can read certificates but
 * has no public API for writing them, and Bouncy Castle, which has one, is larger than the rest of
 * the program.
 */
final class Certificates {
  private static final String CURVE = "secp256r1";
  private static final String SIGNATURE = "SHA256withECDSA";
  private static final byte[] SIGNATURE_ID = Der.sequence(Der.identifier("1.2.840.10045.4.3.2"));
  private static final BigInteger VERSION_3 = BigInteger.TWO;
  private static final int SERIAL_BITS = 127;
  private static final int KEY_ID_BYTES = 20;

  private static final String SUBJECT_KEY_ID = "2.5.29.14";
  private static final String KEY_USAGE = "2.5.29.15";
  private static final String ALTERNATIVE_NAMES = "2.5.29.17";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String AUTHORITY_KEY_ID = "2.5.29.35";
  private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private static final SecureRandom RANDOM = new SecureRandom();

  private Certificates() {}

  static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec(CURVE), RANDOM);
    return generator.generateKeyPair();
  }

  /** Creates a self-signed CA certificate that may sign only end-entity certificates. */
  static X509Certificate ofCa(KeyPair keys, String name, Instant from, Instant until)
      throws GeneralSecurityException {
    byte[] usage = Der.bits(1, new byte[] {0b0000_0110}); // keyCertSign and cRLSign
    List<byte[]> extensions =
        List.of(
            critical(
                BASIC_CONSTRAINTS, Der.sequence(Der.booleanTrue(), Der.integer(BigInteger.ZERO))),
            critical(KEY_USAGE, usage));
    var principal = new X500Principal(name);
    return sign(
        keys.getPrivate(),
        principal,
        keyId(keys.getPublic()),
        principal,
        keys.getPublic(),
        from,
        until,
        extensions);
  }

  /**
   * Creates the certificate of a node, which acts as a server and as a client of other nodes.
   *
   * @param hosts the host names and addresses of the node
   */
  static X509Certificate ofNode(
      PrivateKey signer,
      X509Certificate ca,
      PublicKey key,
      String name,
      Collection<String> hosts,
      Instant from,
      Instant until)
      throws GeneralSecurityException {
    byte[] usage = Der.bits(7, new byte[] {(byte) 0b1000_0000}); // digitalSignature
    List<byte[]> names = hosts.stream().map(Certificates::alternativeName).toList();
    List<byte[]> extensions =
        List.of(
            critical(KEY_USAGE, usage),
            extension(
                EXTENDED_KEY_USAGE,
                Der.sequence(Der.identifier(SERVER_AUTH), Der.identifier(CLIENT_AUTH))),
            extension(ALTERNATIVE_NAMES, Der.sequence(names)));
    return sign(
        signer,
        ca.getSubjectX500Principal(),
        keyId(ca),
        new X500Principal(name),
        key,
        from,
        until,
        extensions);
  }

  private static X509Certificate sign(
      PrivateKey signer,
      X500Principal issuer,
      byte[] issuerKeyId,
      X500Principal subject,
      PublicKey subjectKey,
      Instant from,
      Instant until,
      List<byte[]> extensions)
      throws GeneralSecurityException {
    var all = new ArrayList<>(extensions);
    all.add(extension(SUBJECT_KEY_ID, Der.octets(keyId(subjectKey))));
    all.add(extension(AUTHORITY_KEY_ID, Der.sequence(Der.implicit(0, issuerKeyId))));
    byte[] content =
        Der.sequence(
            Der.explicit(0, Der.integer(VERSION_3)),
            Der.integer(new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS - 1)),
            SIGNATURE_ID,
            issuer.getEncoded(),
            Der.sequence(Der.time(from), Der.time(until)),
            subject.getEncoded(),
            subjectKey.getEncoded(),
            Der.explicit(3, Der.sequence(all)));
    Signature signature = Signature.getInstance(SIGNATURE);
    signature.initSign(signer, RANDOM);
    signature.update(content);
    return read(Der.sequence(content, SIGNATURE_ID, Der.bits(0, signature.sign())));
  }

  private static byte[] critical(String id, byte[] value) {
    return Der.sequence(Der.identifier(id), Der.booleanTrue(), Der.octets(value));
  }

  private static byte[] extension(String id, byte[] value) {
    return Der.sequence(Der.identifier(id), Der.octets(value));
  }

  private static byte[] alternativeName(String host) {
    try {
      return Der.implicit(IP_ADDRESS, InetAddress.ofLiteral(host).getAddress());
    } catch (IllegalArgumentException e) {
      return Der.implicit(DNS_NAME, IDN.toASCII(host).getBytes(StandardCharsets.US_ASCII));
    }
  }

  /**
   * Returns the key ID stored in the CA's certificate, since other programs compute it differently.
   */
  private static byte[] keyId(X509Certificate ca) throws GeneralSecurityException {
    byte[] own = ca.getExtensionValue(SUBJECT_KEY_ID);
    // Nested octet strings, each with a two-byte header because the ID is short.
    return own == null ? keyId(ca.getPublicKey()) : Arrays.copyOfRange(own, 4, own.length);
  }

  /** Computes a key ID by method 4 of RFC 7093. */
  private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
    return Arrays.copyOf(sha256(key.getEncoded()), KEY_ID_BYTES);
  }

  static byte[] sha256(byte[] bytes) throws GeneralSecurityException {
    return MessageDigest.getInstance("SHA-256").digest(bytes);
  }

  static X509Certificate read(byte[] der) throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }
}

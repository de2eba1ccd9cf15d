package io.dure.pki;

import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The CAs that a node of a secure cluster trusts: one, or two during a rotation. Immutable.
 *
 * @param current the CA that signs this node's certificate
 * @param other an additional trusted CA
 */
public record TrustedCas(ClusterCa current, Optional<ClusterCa> other) {
  public static TrustedCas only(ClusterCa authority) {
    return new TrustedCas(authority, Optional.empty());
  }

  /**
   * Parses the concatenated output of {@link #keyPem} and {@link #certificatePem}. An additional
   * key or certificate without its counterpart is ignored.
   *
   * @throws GeneralSecurityException if keys or certificates are missing or damaged, or the first
   *     key has no certificate
   */
  public static TrustedCas read(String pem) throws GeneralSecurityException {
    List<ClusterCa> all = ClusterCa.readAll(pem);
    return new TrustedCas(all.getFirst(), all.stream().skip(1).findFirst());
  }

  /** Returns the trusted CAs, with the current one first. */
  public List<ClusterCa> trusted() {
    return Stream.concat(Stream.of(current), other.stream()).toList();
  }

  /** Returns the private keys. Anyone who has them can impersonate any node of the cluster. */
  public String keyPem() {
    return current.keyPem() + other.map(ClusterCa::keyPem).orElse("");
  }

  /** Returns the certificates that nodes and clients trust. */
  public String certificatePem() throws GeneralSecurityException {
    return current.certificatePem() + (other.isPresent() ? other.get().certificatePem() : "");
  }

  /**
   * Returns whether nodes that use {@code next} and nodes that use these CAs trust each other's
   * certificates.
   */
  public boolean isCompatibleWith(TrustedCas next) {
    return trusted().contains(next.current) && next.trusted().contains(current);
  }
}

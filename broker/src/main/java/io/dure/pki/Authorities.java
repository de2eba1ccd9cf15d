package io.dure.pki;

import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificate authorities that a node of a secure cluster trusts: one, or two while one
 * replaces the other. Immutable.
 *
 * @param current signs this node's certificate
 * @param other trusted as well
 */
public record Authorities(ClusterAuthority current, Optional<ClusterAuthority> other) {
  public static Authorities only(ClusterAuthority authority) {
    return new Authorities(authority, Optional.empty());
  }

  /**
   * Reads what {@link #keyPem} and {@link #certificatePem} have written, in one text. A further key
   * or certificate without its counterpart counts for nothing.
   *
   * @throws GeneralSecurityException if one is missing or damaged, or the first key has no
   *     certificate
   */
  public static Authorities read(String pem) throws GeneralSecurityException {
    List<ClusterAuthority> all = ClusterAuthority.readAll(pem);
    return new Authorities(all.getFirst(), all.stream().skip(1).findFirst());
  }

  /** The current one first. */
  public List<ClusterAuthority> trusted() {
    return Stream.concat(Stream.of(current), other.stream()).toList();
  }

  /** The private keys. Whoever has them can act as every node of the cluster. */
  public String keyPem() {
    return current.keyPem() + other.map(ClusterAuthority::keyPem).orElse("");
  }

  /** What nodes and clients trust. */
  public String certificatePem() throws GeneralSecurityException {
    return current.certificatePem() + (other.isPresent() ? other.get().certificatePem() : "");
  }

  /**
   * Whether a node may go on with {@code next} while others still have these, or the other way
   * round: each trusts the certificate that the other shows.
   */
  public boolean connectsWith(Authorities next) {
    return trusted().contains(next.current) && next.trusted().contains(current);
  }
}

package io.dure.metadata;

import static io.dure.base.ProgramName.DURE;

import io.dure.security.IpNetwork;
import java.util.List;
import java.util.Optional;

/**
 * The levels of {@link Feature#SECURITY_VERSION}. The first record that needs a level raises it,
 * provided that every registered broker supports it.
 */
public enum SecurityLevel {
  /** ACLs, credentials and quotas. */
  BASIC(1, "access lists, credentials and quotas"),
  /** ACLs for networks, which earlier releases would ignore, and records of join tokens. */
  EXTENDED(2, "ACLs for networks, or limits and revocations of join tokens");

  private final int number;
  private final String adds;

  SecurityLevel(int number, String adds) {
    this.number = number;
    this.adds = adds;
  }

  /** The level that these security records need. */
  public static SecurityLevel of(List<MetadataRecord> records) {
    return records.stream().anyMatch(SecurityLevel::isExtended) ? EXTENDED : BASIC;
  }

  private static boolean isExtended(MetadataRecord record) {
    return record instanceof MetadataRecord.JoinTokenChanged
        || (record instanceof MetadataRecord.AclCreated created
            && IpNetwork.isCidr(created.acl().host()));
  }

  public boolean isReached(ClusterImage image) {
    return image.level(Feature.SECURITY_VERSION) >= number;
  }

  /** The record that raises the cluster to this level. */
  public MetadataRecord record() {
    return new MetadataRecord.FeatureLevelSet(Feature.SECURITY_VERSION.featureName(), number);
  }

  /** Why the cluster cannot reach this level, with the remedy; empty if it can. */
  public Optional<String> obstacle(ClusterImage image) {
    return isReached(image)
        ? Optional.empty()
        : FeatureMismatch.firstWithout(image, Feature.SECURITY_VERSION, number)
            .map(broker ->
                ("Broker %d at %s runs a release that cannot read %s. Start it with the release of the others, or, if it is gone for good, remove it: "
                        + DURE
                        + " broker remove %d")
                    .formatted(
                        broker.node().value(), broker.endpoint(), adds, broker.node().value()));
  }
}

package io.dure.sim.mirror;

import io.dure.sim.SimScheduler;
import java.util.Optional;

/** The permissions of the mirror's user on the source, of which at most one is missing. */
final class SourcePermissions {
  enum Permission {
    READ_TOPIC(Coverage.Case.DENIED_READS),
    /** Every permission on a topic implies this one, so all are missing. */
    DESCRIBE_TOPIC(Coverage.Case.DENIED_TOPICS),
    DESCRIBE_CONFIGS(Coverage.Case.DENIED_SETTINGS),
    /** ListGroups still lists the group, because the user may describe the cluster. */
    DESCRIBE_GROUP(Coverage.Case.DENIED_GROUPS),
    DESCRIBE_CLUSTER(Coverage.Case.DENIED_ACLS);

    private final Coverage.Case denied;

    Permission(Coverage.Case denied) {
      this.denied = denied;
    }
  }

  /**
   * @param resource the name of a topic or group, or the ID of the cluster
   */
  record Denial(Permission permission, String resource) {}

  private final Coverage coverage;
  private final Timeline<Optional<Denial>> missing;

  SourcePermissions(SimScheduler scheduler, Coverage coverage) {
    this.coverage = coverage;
    this.missing = new Timeline<>(scheduler, Optional.empty());
  }

  void deny(Denial denial) {
    missing.set(Optional.of(denial));
  }

  void grantAll() {
    missing.set(Optional.empty());
  }

  boolean isAnyMissing() {
    return missing.current().isPresent();
  }

  /** Authorizes a request, and counts a denial. */
  boolean denies(Permission permission, String resource) {
    Optional<Permission> denied =
        missing
            .current()
            .filter(it -> it.resource().equals(resource))
            .map(Denial::permission)
            .filter(it -> it == permission || it == Permission.DESCRIBE_TOPIC);
    denied.ifPresent(it -> coverage.count(it.denied));
    return denied.isPresent();
  }

  /** Returns true if the list of all topics has omitted this one at some time since then. */
  boolean hasHidden(String topic, long fromUs) {
    return missing
        .since(fromUs)
        .contains(Optional.of(new Denial(Permission.DESCRIBE_TOPIC, topic)));
  }
}

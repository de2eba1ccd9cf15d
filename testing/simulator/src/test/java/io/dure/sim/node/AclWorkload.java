package io.dure.sim.node;

import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.NodeCluster;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.controller.api.Command;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Creates and deletes ACLs for a user in a quarter of the runs, and sometimes kills the controller
 * while it handles the request. Each broker's authorization decisions are checked whenever its
 * metadata changes.
 */
final class AclWorkload {
  private static final String USER = "User:ann";
  private static final String HOST = "10.0.0.1";
  private static final Authorizer RULES = new Authorizer(Set.of(), false);

  /** The maximum number of permissions granted at the same time. */
  private static final int MAX_GRANTS = 4;

  private static final long NEVER = Long.MAX_VALUE;

  /** The permission to read one topic. It is granted once and revoked once. */
  private static final class Grant {
    private final Acl acl;
    private boolean revoking;

    /**
     * The metadata end offsets from which all brokers must treat the permission as granted and as
     * revoked.
     */
    private long grantedEnd = NEVER;

    private long revokedEnd = NEVER;

    /** The times at which the grant and the revocation were acknowledged. */
    private long grantedMs = NEVER;

    private long revokedMs = NEVER;

    Grant(int number) {
      this.acl =
          new Acl(
              ResourcePattern.literal(ResourceType.TOPIC, "secret" + number),
              USER,
              Acl.ANY_HOST,
              AclOperation.READ,
              PermissionType.ALLOW);
    }

    String topic() {
      return acl.resource().name();
    }
  }

  /** One incarnation of a broker, and the metadata image with which it was last checked. */
  private static final class Broker {
    private final NodeIncarnation incarnation;
    private final NodeCluster cluster;
    private final Authorization authorization;
    private final long startedMs;
    private Optional<ClusterImage> lastChecked = Optional.empty();

    Broker(NodeIncarnation incarnation, NodeCluster cluster, long startedMs) {
      this.incarnation = incarnation;
      this.cluster = cluster;
      this.authorization =
          new Authorization(Optional.of(RULES), cluster, new AccessLog(cluster::wallMs));
      this.startedMs = startedMs;
    }
  }

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final boolean enabled;
  private final Map<NodeId, Broker> brokers = new HashMap<>();
  private final List<Grant> grants = new ArrayList<>();
  private int next;
  private boolean stopped;

  AclWorkload(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.enabled = rng.below(4) == 0;
  }

  void begin() {
    if (enabled) {
      scheduleNext();
    }
  }

  private void scheduleNext() {
    scheduler.afterMs(
        rng.between(5, 250),
        () -> {
          if (!stopped) {
            world.cluster().controller().ifPresent(this::change);
            scheduleNext();
          }
        });
  }

  private void change(SimNode controller) {
    List<Grant> given = grants.stream().filter(each -> !each.revoking).toList();
    if (given.size() < MAX_GRANTS && rng.below(2) == 0) {
      grant(controller);
    } else if (!given.isEmpty()) {
      revoke(controller, rng.pick(given));
    }
    if (rng.below(4) == 0) {
      scheduler.afterUs(
          rng.between(1, 4_000),
          () -> {
            if (!stopped && !controller.isDead()) {
              world.processes().bringDown(controller.id(), rng.below(2) == 0);
              world.restartLater(controller.id());
            }
          });
    }
  }

  private void grant(SimNode controller) {
    var grant = new Grant(next++);
    grants.add(grant);
    world.log(controller.id(), "receives a request to grant ann read access to " + grant.topic());
    controller
        .node()
        .command(
            new Command.CreateAcls(List.of(grant.acl)),
            Runnable::run,
            response ->
                response.ifPresent(_ -> {
                  grant.grantedEnd =
                      Math.min(grant.grantedEnd, controller.node().image().endOffset());
                  grant.grantedMs = scheduler.nowMs();
                  world.counts().aclChanges++;
                }));
  }

  /** Revokes a permission, and retries at the next controller until the request is acknowledged. */
  private void revokeUntilAcknowledged(Grant grant) {
    if (grant.revokedMs == NEVER) {
      world.cluster().controller().ifPresent(controller -> revoke(controller, grant));
      scheduler.afterMs(1_000, () -> revokeUntilAcknowledged(grant));
    }
  }

  private void revoke(SimNode controller, Grant grant) {
    grant.revoking = true;
    world.log(
        controller.id(), "receives a request to revoke ann's read access to " + grant.topic());
    controller
        .node()
        .command(
            new Command.DeleteAcls(List.of(AclFilter.of(grant.acl))),
            Runnable::run,
            response ->
                response.ifPresent(_ -> {
                  grant.revokedEnd =
                      Math.min(grant.revokedEnd, controller.node().image().endOffset());
                  grant.revokedMs = scheduler.nowMs();
                  world.counts().aclChanges++;
                }));
  }

  void started(NodeIncarnation incarnation, NodeCluster cluster) {
    brokers.put(incarnation.node(), new Broker(incarnation, cluster, scheduler.nowMs()));
  }

  /** Called after every turn of the broker's loops. */
  void checkBroker(NodeIncarnation incarnation) {
    Broker broker = brokers.get(incarnation.node());
    ClusterImage image = broker.cluster.image();
    if (grants.isEmpty()
        || broker.lastChecked.filter(last -> Identity.same(last, image)).isPresent()) {
      return;
    }
    Optional<Access> access = broker.authorization.of(ApiKeys.FETCH, USER, HOST);
    if (access.isPresent()) {
      broker.lastChecked = Optional.of(image);
      grants.forEach(grant -> checkGrant(broker, access.get(), image.endOffset(), grant));
    }
  }

  private void checkGrant(Broker broker, Access access, long end, Grant grant) {
    boolean allowed = access.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, grant.topic());
    Optional<Boolean> expected = expected(broker, end, grant);
    expected.ifPresent(wanted ->
        world
            .observer()
            .report(
                new NodeFact.AccessDecided(
                    broker.incarnation, PartitionId.METADATA, grant.topic(), allowed, wanted)));
    // A broker with later metadata must decide the same way, whether or not the request was
    // acknowledged.
    if (allowed) {
      grant.grantedEnd = Math.min(grant.grantedEnd, end);
    } else if (grant.revoking && end > grant.grantedEnd) {
      grant.revokedEnd = Math.min(grant.revokedEnd, end);
    }
  }

  /**
   * Returns the expected decision, or empty while the change is in progress or need not have
   * reached this broker yet.
   */
  private static Optional<Boolean> expected(Broker broker, long end, Grant grant) {
    if (end >= grant.revokedEnd || broker.startedMs > grant.revokedMs) {
      return Optional.of(false);
    }
    boolean isGiven = end >= grant.grantedEnd || broker.startedMs > grant.grantedMs;
    return isGiven && !grant.revoking ? Optional.of(true) : Optional.empty();
  }

  void end() {
    stopped = true;
  }

  /** Checks, after the faults have ended, that a revocation soon takes effect on all brokers. */
  void check() {
    if (!enabled) {
      return;
    }
    grants.forEach(this::revokeUntilAcknowledged);
    world.await(
        "revoked permissions are denied on all brokers",
        5_000,
        () ->
            grants.stream()
                .allMatch(grant -> grant.revokedMs < NEVER && isRevokedEverywhere(grant)));
  }

  private boolean isRevokedEverywhere(Grant grant) {
    return brokers.values().stream()
        .allMatch(broker ->
            broker
                .authorization
                .of(ApiKeys.FETCH, USER, HOST)
                .filter(access ->
                    !access.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, grant.topic()))
                .isPresent());
  }

  /**
   * Discards the expectations after a forced metadata recovery, which may lose the latest changes.
   */
  void reset() {
    grants.clear();
  }
}

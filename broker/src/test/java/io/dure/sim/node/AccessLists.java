package io.dure.sim.node;

import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.Access;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.controller.api.Command;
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
 * In a quarter of the runs: a person gives a user rights and takes them away again, and now and
 * then the controller dies as it is asked. Each broker is asked what the user may do whenever it
 * has other metadata.
 */
final class AccessLists {
  private static final String USER = "User:ann";
  private static final String HOST = "10.0.0.1";
  private static final Authorizer RULES = new Authorizer(Set.of(), false);

  /** Given at a time. */
  private static final int MOST_RIGHTS = 4;

  private static final long NEVER = Long.MAX_VALUE;

  /** The right to read one topic. It is given once, and taken away once. */
  private static final class Right {
    private final Acl acl;
    private boolean isTaking;

    /** The metadata's end from which on everybody has it, and from which on nobody. */
    private long givenEnd = NEVER;

    private long takenEnd = NEVER;

    /** When the person was told that it is given, and taken away. */
    private long givenMs = NEVER;

    private long takenMs = NEVER;

    Right(int number) {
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

  /** One life of a broker, and the metadata by which it was asked last. */
  private static final class Broker {
    private final Life life;
    private final NodeCluster cluster;
    private final Authorization authorization;
    private final long startedMs;
    private Optional<ClusterImage> asked = Optional.empty();

    Broker(Life life, NodeCluster cluster, long startedMs) {
      this.life = life;
      this.cluster = cluster;
      this.authorization =
          new Authorization(Optional.of(RULES), cluster, new AccessLog(cluster::wallMs));
      this.startedMs = startedMs;
    }
  }

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final boolean act;
  private final Map<NodeId, Broker> brokers = new HashMap<>();
  private final List<Right> rights = new ArrayList<>();
  private int next;
  private boolean over;

  AccessLists(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.act = rng.below(4) == 0;
  }

  void begin() {
    if (act) {
      later();
    }
  }

  private void later() {
    scheduler.afterMs(
        rng.between(5, 250),
        () -> {
          if (!over) {
            world.controller().ifPresent(this::change);
            later();
          }
        });
  }

  private void change(SimNode controller) {
    List<Right> given = rights.stream().filter(each -> !each.isTaking).toList();
    if (given.size() < MOST_RIGHTS && rng.below(2) == 0) {
      give(controller);
    } else if (!given.isEmpty()) {
      take(controller, rng.pick(given));
    }
    if (rng.below(4) == 0) {
      scheduler.afterUs(
          rng.between(1, 4_000),
          () -> {
            if (!over && !controller.isDead()) {
              world.bringDown(controller.id(), rng.below(2) == 0);
              world.backLater(controller.id());
            }
          });
    }
  }

  private void give(SimNode controller) {
    var right = new Right(next++);
    rights.add(right);
    world.say(controller.id(), "is asked to let ann read " + right.topic());
    controller
        .node()
        .command(
            new Command.CreateAcls(List.of(right.acl)),
            Runnable::run,
            answer ->
                answer.ifPresent(_ -> {
                  right.givenEnd = Math.min(right.givenEnd, controller.node().image().endOffset());
                  right.givenMs = scheduler.nowMs();
                  world.counts().rights++;
                }));
  }

  /** Like a person, who asks the next controller if this one is replaced meanwhile. */
  private void takeUntilAnswered(Right right) {
    if (right.takenMs == NEVER) {
      world.controller().ifPresent(controller -> take(controller, right));
      scheduler.afterMs(1_000, () -> takeUntilAnswered(right));
    }
  }

  private void take(SimNode controller, Right right) {
    right.isTaking = true;
    world.say(controller.id(), "is asked to let ann read " + right.topic() + " no more");
    controller
        .node()
        .command(
            new Command.DeleteAcls(List.of(AclFilter.of(right.acl))),
            Runnable::run,
            answer ->
                answer.ifPresent(_ -> {
                  right.takenEnd = Math.min(right.takenEnd, controller.node().image().endOffset());
                  right.takenMs = scheduler.nowMs();
                  world.counts().rights++;
                }));
  }

  void started(Life life, NodeCluster cluster) {
    brokers.put(life.node(), new Broker(life, cluster, scheduler.nowMs()));
  }

  /** Called after every turn of the broker's loops. */
  void look(Life life) {
    Broker broker = brokers.get(life.node());
    ClusterImage image = broker.cluster.image();
    if (rights.isEmpty() || broker.asked.filter(last -> Identity.same(last, image)).isPresent()) {
      return;
    }
    Optional<Access> access = broker.authorization.of(ApiKeys.FETCH, USER, HOST);
    if (access.isPresent()) {
      broker.asked = Optional.of(image);
      rights.forEach(right -> ask(broker, access.get(), image.endOffset(), right));
    }
  }

  private void ask(Broker broker, Access access, long end, Right right) {
    boolean allowed = access.shows(AclOperation.READ, ResourceType.TOPIC, right.topic());
    Optional<Boolean> expected = expected(broker, end, right);
    expected.ifPresent(wanted ->
        world
            .observer()
            .tell(
                new NodeFact.Decided(
                    broker.life, PartitionId.METADATA, right.topic(), allowed, wanted)));
    // Whoever has later metadata decides alike, whether the person was answered or not.
    if (allowed) {
      right.givenEnd = Math.min(right.givenEnd, end);
    } else if (right.isTaking && end > right.givenEnd) {
      right.takenEnd = Math.min(right.takenEnd, end);
    }
  }

  /** Empty while the change is on its way, or this broker need not know of it yet. */
  private static Optional<Boolean> expected(Broker broker, long end, Right right) {
    if (end >= right.takenEnd || broker.startedMs > right.takenMs) {
      return Optional.of(false);
    }
    boolean isGiven = end >= right.givenEnd || broker.startedMs > right.givenMs;
    return isGiven && !right.isTaking ? Optional.of(true) : Optional.empty();
  }

  void end() {
    over = true;
  }

  /** All is healed: what is taken away now is gone everywhere soon. */
  void check() {
    if (!act) {
      return;
    }
    rights.forEach(this::takeUntilAnswered);
    world.until(
        "nobody has a right that was taken away",
        5_000,
        () -> rights.stream().allMatch(right -> right.takenMs < NEVER && isGone(right)));
  }

  private boolean isGone(Right right) {
    return brokers.values().stream()
        .allMatch(broker ->
            broker
                .authorization
                .of(ApiKeys.FETCH, USER, HOST)
                .filter(
                    access -> !access.shows(AclOperation.READ, ResourceType.TOPIC, right.topic()))
                .isPresent());
  }

  /** The metadata were recovered without a majority: the last changes may be lost. */
  void forget() {
    rights.clear();
  }
}

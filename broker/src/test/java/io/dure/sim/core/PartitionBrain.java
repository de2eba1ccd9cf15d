package io.dure.sim.core;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import io.dure.metadata.PartitionImage;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.replication.ReplicaState;

/**
 * The replica of one partition on a node. The node first registers its process with the controller.
 * It has a replica as long as the metadata, as of the registration or later, say that it is a
 * member; then it deletes the replica.
 */
final class PartitionBrain implements Brain {
  private enum Copy {
    /** No replica, or one of an earlier process that has not been opened. */
    CLOSED,
    OPEN,
    DELETING
  }

  private final SimNode node;
  private final ReplicaSettings settings;
  private Replica replica;
  private Copy copy = Copy.CLOSED;
  private ReplicaState restored;
  private Incarnation incarnation = Incarnation.NONE;
  private long registeredAt;
  private long seen;
  private int seenEpoch = -1;
  private Appointment appointment;

  PartitionBrain(SimNode node, Object state, ReplicaSettings settings) {
    this.node = node;
    this.settings = settings;
    this.restored = (ReplicaState) state;
    this.replica = absent();
  }

  /** Placeholder while there is no replica; it gets no events. */
  private Replica absent() {
    return new Replica(
        node.id(),
        Incarnation.NONE,
        ReplicaState.INITIAL,
        -1,
        EpochHistory.emptyAt(0),
        0,
        settings);
  }

  @Override
  public Replica replica() {
    return replica;
  }

  @Override
  public Appointment appointment() {
    return appointment;
  }

  @Override
  public void onLocal(ReplicaEvent event) {
    if (copy == Copy.OPEN) {
      node.run(replica.step(event));
    }
  }

  @Override
  public void onMessage(NodeId from, Object message) {
    switch (message) {
      case ReplicaMessage m -> onLocal(new ReplicaEvent.Received(from, m));
      case Appointer.FenceAsked(int epoch) -> onLocal(new ReplicaEvent.Fenced(epoch));
      case Appointer.AppointmentTold(Appointment told) -> onAppointment(told);
      case Appointer.ImageTold told ->
          node.world()
              .imagesUpTo(told, seen)
              .forEach(each -> onImage(each.version(), each.image()));
      case Appointer.Registered(int life, Incarnation own, long version) -> {
        if (life == node.life() && incarnation.equals(Incarnation.NONE)) {
          incarnation = own;
          registeredAt = version;
        }
      }
      default -> throw new IllegalStateException("unknown " + message);
    }
  }

  /**
   * Takes an appointment, which comes from the metadata and may be repeated, late and out of order.
   */
  private void onAppointment(Appointment told) {
    if (copy == Copy.OPEN && told.epoch() <= seenEpoch) {
      if (told.epoch() >= replica.epoch()) {
        appointment = told;
      }
      onLocal(new ReplicaEvent.Appointed(told));
    }
  }

  private void onImage(long version, PartitionImage image) {
    if (incarnation.equals(Incarnation.NONE) || version < Math.max(registeredAt, seen)) {
      return;
    }
    seen = version;
    seenEpoch = image.epoch();
    boolean member = image.hasMember(node.id());
    if (copy == Copy.CLOSED && member) {
      open();
    } else if (copy == Copy.CLOSED
            && (node.log().end() > 0 || !restored.equals(ReplicaState.INITIAL))
        || copy == Copy.OPEN && !member) {
      delete();
    }
    if (copy == Copy.OPEN) {
      if (image.epoch() > replica.epoch()) {
        // An earlier replica on this node may have promised to refuse older leaders, and that
        // promise may be lost.
        onLocal(new ReplicaEvent.Fenced(image.epoch()));
      }
      Appointer.appointment(image).ifPresent(this::onAppointment);
    }
  }

  private void open() {
    copy = Copy.OPEN;
    replica =
        new Replica(
            node.id(),
            incarnation,
            restored,
            -1,
            node.log().history(),
            node.logIsDurable() ? node.log().end() : -1,
            settings);
    node.copyOpened();
  }

  /** Deletes the replica. Its state is reset durably before the log is deleted. */
  private void delete() {
    copy = Copy.DELETING;
    replica = absent();
    restored = ReplicaState.INITIAL;
    node.forgetState(() -> {
      node.deleteLog();
      copy = Copy.CLOSED;
    });
  }

  @Override
  public long seen() {
    return seen;
  }

  @Override
  public Object incomplete(Object state) {
    return ((ReplicaState) state).incomplete();
  }

  @Override
  public Object unknown() {
    return ReplicaState.INITIAL.incomplete();
  }

  @Override
  public boolean isIncomplete() {
    return switch (copy) {
      case CLOSED -> restored.isIncomplete();
      case OPEN -> replica.durable().isIncomplete();
      case DELETING -> false;
    };
  }

  @Override
  public void onPersisted(Object state) {
    onLocal(new ReplicaEvent.Persisted((ReplicaState) state));
  }

  @Override
  public void onPeerGone(NodeId peer) {}

  @Override
  public void onTick(long nowMs) {
    if (incarnation.equals(Incarnation.NONE)) {
      node.send(Appointer.ID, new Appointer.Register(node.life()));
    }
    if (replica.isOpen()) {
      node.send(Appointer.ID, new Appointer.OpenedTold(replica.epoch()));
    }
    if (!replica.idle()) {
      node.run(replica.step(new ReplicaEvent.Tick(nowMs)));
    }
  }
}

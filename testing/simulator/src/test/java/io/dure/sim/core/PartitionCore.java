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
 * It hosts a replica while the metadata, as of the registration or later, lists it as a member, and
 * deletes the replica afterward.
 */
final class PartitionCore implements NodeCore {
  private enum ReplicaStatus {
    /** No replica, or one of an earlier process that has not been opened. */
    CLOSED,
    OPEN,
    DELETING
  }

  private final SimNode node;
  private final ReplicaSettings settings;
  private Replica replica;
  private ReplicaStatus status = ReplicaStatus.CLOSED;
  private ReplicaState restored;
  private Incarnation incarnation = Incarnation.NONE;
  private long registeredAt;
  private long seen;
  private int seenEpoch = -1;
  private Appointment appointment;

  PartitionCore(SimNode node, Object state, ReplicaSettings settings) {
    this.node = node;
    this.settings = settings;
    this.restored = (ReplicaState) state;
    this.replica = placeholder();
  }

  /** Returns the placeholder used while there is no replica. It receives no events. */
  private Replica placeholder() {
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
    if (status == ReplicaStatus.OPEN) {
      node.run(replica.step(event));
    }
  }

  @Override
  public void onMessage(NodeId from, Object message) {
    switch (message) {
      case ReplicaMessage m -> onLocal(new ReplicaEvent.Received(from, m));
      case ControllerModel.FenceRequest(int epoch) -> onLocal(new ReplicaEvent.Fenced(epoch));
      case ControllerModel.AppointmentNotice(Appointment told) -> onAppointment(told);
      case ControllerModel.ImageUpdate told ->
          node.world()
              .imagesUpTo(told, seen)
              .forEach(each -> onImage(each.version(), each.image()));
      case ControllerModel.Registered(int life, Incarnation own, long version) -> {
        if (life == node.processNumber() && incarnation.equals(Incarnation.NONE)) {
          incarnation = own;
          registeredAt = version;
        }
      }
      default -> throw new IllegalStateException("unknown " + message);
    }
  }

  /** Applies an appointment from the metadata, which may be duplicated, late or out of order. */
  private void onAppointment(Appointment told) {
    if (status == ReplicaStatus.OPEN && told.epoch() <= seenEpoch) {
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
    if (status == ReplicaStatus.CLOSED && member) {
      open();
    } else if (status == ReplicaStatus.CLOSED
            && (node.log().end() > 0 || !restored.equals(ReplicaState.INITIAL))
        || status == ReplicaStatus.OPEN && !member) {
      delete();
    }
    if (status == ReplicaStatus.OPEN) {
      if (image.epoch() > replica.epoch()) {
        // An earlier replica on this node may have promised to reject older leaders, and that
        // promise may be lost.
        onLocal(new ReplicaEvent.Fenced(image.epoch()));
      }
      ControllerModel.appointment(image).ifPresent(this::onAppointment);
    }
  }

  private void open() {
    status = ReplicaStatus.OPEN;
    replica =
        new Replica(
            node.id(),
            incarnation,
            restored,
            -1,
            node.log().history(),
            node.logIsDurable() ? node.log().end() : -1,
            settings);
    replica.verifiedThrough(node.log().history().lastEpoch());
    node.onReplicaOpened();
  }

  /** Deletes the replica. Its state is reset durably before the log is deleted. */
  private void delete() {
    status = ReplicaStatus.DELETING;
    replica = placeholder();
    restored = ReplicaState.INITIAL;
    node.resetState(() -> {
      node.deleteLog();
      status = ReplicaStatus.CLOSED;
    });
  }

  @Override
  public long metadataVersion() {
    return seen;
  }

  @Override
  public Object incomplete(Object state) {
    return ((ReplicaState) state).incomplete();
  }

  @Override
  public Object emptyDiskState() {
    return ReplicaState.INITIAL.incomplete();
  }

  @Override
  public boolean isIncomplete() {
    return switch (status) {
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
      node.send(ControllerModel.ID, new ControllerModel.Register(node.processNumber()));
    }
    if (replica.isOpen()) {
      node.send(ControllerModel.ID, new ControllerModel.EpochOpenedNotice(replica.epoch()));
    }
    if (!replica.idle()) {
      node.run(replica.step(new ReplicaEvent.Tick(nowMs)));
    }
  }
}

package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEvent;
import io.dure.runtime.peer.PeerMessage;

/** Converts messages from brokers into events for the controller core. */
public final class ControllerEventMapper {
  private ControllerEventMapper() {}

  public static ControllerEvent event(NodeId from, PeerMessage.ToController message) {
    return switch (message) {
      case PeerMessage.Fenced m -> fenceResponses(from, m);
      case PeerMessage.Loads m -> new ControllerEvent.LoadsReported(from, m.partitions());
      case PeerMessage.InSync m ->
          new ControllerEvent.InSyncReported(from, m.partition(), m.epoch(), m.replicas());
      case PeerMessage.Opened m ->
          new ControllerEvent.OpenedReported(from, m.partition(), m.epoch());
      case PeerMessage.CannotLead m ->
          new ControllerEvent.CannotLeadReported(from, m.partition(), m.epoch());
      case PeerMessage.Stopping m -> new ControllerEvent.ShutdownRequested(from, m.incarnation());
    };
  }

  private static ControllerEvent fenceResponses(NodeId from, PeerMessage.Fenced fenced) {
    return new ControllerEvent.FenceResponsesReceived(
        from,
        fenced.controllerEpoch(),
        fenced.incarnation(),
        fenced.imageEnd(),
        fenced.partitions().stream()
            .map(each ->
                new ControllerEvent.FenceResponse(
                    each.partition(),
                    each.epoch(),
                    each.joinedEpoch(),
                    each.start(),
                    each.end(),
                    each.assurance()))
            .toList());
  }
}

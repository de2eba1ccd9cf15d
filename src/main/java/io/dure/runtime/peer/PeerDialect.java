package io.dure.runtime.peer;

import io.dure.base.Assurance;
import io.dure.base.FeatureRange;
import io.dure.metadata.Feature;
import io.dure.quorum.QuorumMessage;
import java.util.List;

/**
 * The message types that a peer can decode. Releases with the same protocol version differ in them,
 * and a peer closes the connection when it receives a type that it does not know.
 */
public enum PeerDialect {
  /** Votes and fence responses have no {@link Assurance}. */
  WITHOUT_ASSURANCES,
  LATEST;

  /** The dialect of a peer whose hello lists these features. */
  public static PeerDialect of(List<FeatureRange> features) {
    String name = Feature.STORAGE_VERSION.featureName();
    return features.stream().anyMatch(each -> each.feature().equals(name) && each.max() >= 1)
        ? LATEST
        : WITHOUT_ASSURANCES;
  }

  /** Returns the messages in a form that a peer of this dialect can decode. */
  public List<PeerMessage> translate(List<PeerMessage> messages) {
    return this == LATEST
        ? messages
        : messages.stream().map(PeerDialect::withoutAssurance).toList();
  }

  private static PeerMessage withoutAssurance(PeerMessage message) {
    if (message instanceof PeerMessage.Quorum(QuorumMessage.VoteResponse vote)) {
      return new PeerMessage.Quorum(
          new QuorumMessage.VoteResponse(
              vote.epoch(), vote.preVote(), vote.granted(), Assurance.UNREPORTED));
    }
    if (message instanceof PeerMessage.Fenced fenced) {
      return new PeerMessage.Fenced(
          fenced.controllerEpoch(),
          fenced.incarnation(),
          fenced.imageEnd(),
          fenced.partitions().stream().map(PeerDialect::withoutAssurance).toList());
    }
    return message;
  }

  private static PeerMessage.FencedAt withoutAssurance(PeerMessage.FencedAt at) {
    return new PeerMessage.FencedAt(
        at.partition(), at.epoch(), at.joinedEpoch(), at.start(), at.end(), Assurance.UNREPORTED);
  }
}

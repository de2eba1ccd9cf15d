package io.dure.server.secure;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.controller.api.CommandResult.Result;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.pki.Authorities;
import io.dure.pki.JoinToken;
import io.dure.pki.PendingToken;
import io.dure.wire.JoinRequest.Answer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a new node gets the cluster's CA for its join token. This node verifies the
 * signature and the expiry; the controller checks for a revocation and counts the use.
 *
 * @param cluster empty until this node has opened its metadata
 */
public record JoinAdmission(NodeSecurity security, Optional<Cluster> cluster) {
  private static final Logger log = LoggerFactory.getLogger(JoinAdmission.class);

  /** Decides about the token that a node at {@code host} shows. Blocks. */
  public Answer decide(String shown, String host) {
    Optional<JoinToken> token = JoinToken.read(shown);
    if (token.isEmpty()) {
      return new Answer.Refused("it shows something else than a join token");
    }
    Authorities here = security.authorities();
    try {
      Optional<String> objection = token.get().objection(here.current(), security.now());
      return objection.isPresent()
          ? new Answer.Refused(objection.get())
          : use(token.get(), host, here.keyPem() + here.certificatePem());
    } catch (GeneralSecurityException e) {
      log.error("cannot check a join token", e);
      return new Answer.Refused("its token cannot be checked: " + e.getMessage());
    }
  }

  private Answer use(JoinToken token, String host, String authorities) {
    Optional<JoinTokenImage> known = cluster.flatMap(at -> at.image().joinTokens().get(token.id()));
    if (known.filter(JoinTokenImage::revoked).isPresent()) {
      return refused(token, "The token was revoked.");
    }
    JoinTokenImage unused = NodeJoinTokens.unused(token.id(), token.end(), token.maxUses(), "");
    Optional<Result> result =
        cluster.flatMap(at -> new JoinTokenRecorder(at).record(JoinTokenEvent.USE, unused));
    if (result.isEmpty() && !isValidWithoutController(token)) {
      return new Answer.Undecided(
          "join token %s cannot be checked until there is a controller. If the cluster needs that node for a majority, give it a token without --uses from this machine: %s token --data %s"
              .formatted(token.id(), DURE, security.data()));
    }
    if (result.isPresent() && !result.get().isDone()) {
      return refused(token, result.get().message().orElse(""));
    }
    log.info(
        "join token {} (created by {}) was used by a node at {}, which gets the cluster's CA",
        token.id(),
        known.map(JoinTokenImage::creator).filter(by -> !by.isEmpty()).orElse("an unrecorded user"),
        host);
    return new Answer.Accepted(authorities);
  }

  private static Answer refused(JoinToken token, String reason) {
    return new Answer.Refused("join token %s is rejected. %s".formatted(token.id(), reason));
  }

  /**
   * Founders, and nodes of a cluster that becomes secure, may be needed for a majority. They are
   * admitted if no revocation can have bypassed this node: the token was created here and has not
   * been reported yet, or this node is part of every majority.
   */
  private boolean isValidWithoutController(JoinToken token) {
    return token.maxUses().isEmpty()
        && (PendingToken.of(security.data(), token).exists()
            || cluster.filter(JoinAdmission::isInEveryMajority).isPresent());
  }

  private static boolean isInEveryMajority(Cluster cluster) {
    List<NodeId> voters = cluster.image().voters();
    return cluster.hasCaughtUp() && voters.size() <= 2 && voters.contains(cluster.self());
  }
}

package io.dure.server.secure;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.controller.api.CommandResult.Result;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.pki.JoinToken;
import io.dure.pki.PendingToken;
import io.dure.pki.TrustedCas;
import io.dure.wire.JoinRequest.Response;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a new node receives the cluster's CA in exchange for its join token. This node
 * verifies the signature and expiry; the controller checks for revocation and counts the use.
 *
 * @param cluster empty until this node has opened its metadata
 */
public record JoinAdmission(NodeSecurity security, Optional<Cluster> cluster) {
  private static final Logger log = LoggerFactory.getLogger(JoinAdmission.class);

  /** Checks the token presented by a node at {@code host}. Blocks. */
  public Response decide(String presented, String host) {
    Optional<JoinToken> token = JoinToken.read(presented);
    if (token.isEmpty()) {
      return new Response.Rejected("it did not present a valid join token");
    }
    TrustedCas here = security.authorities();
    try {
      Optional<String> rejection = token.get().rejection(here.current(), security.now());
      return rejection.isPresent()
          ? new Response.Rejected(rejection.get())
          : use(token.get(), host, here.keyPem() + here.certificatePem());
    } catch (GeneralSecurityException e) {
      log.error("cannot verify a join token", e);
      return new Response.Rejected("its token cannot be verified: " + e.getMessage());
    }
  }

  private Response use(JoinToken token, String host, String authorities) {
    Optional<JoinTokenImage> known = cluster.flatMap(at -> at.image().joinTokens().get(token.id()));
    if (known.filter(JoinTokenImage::revoked).isPresent()) {
      return rejected(token, "The token was revoked.");
    }
    JoinTokenImage unused = NodeJoinTokens.unused(token.id(), token.expiry(), token.maxUses(), "");
    Optional<Result> result =
        cluster.flatMap(at -> new JoinTokenRecorder(at).record(JoinTokenEvent.USE, unused));
    if (result.isEmpty() && !isValidWithoutController(token)) {
      return new Response.Undecided(
          ("join token %s cannot be verified until there is an active controller. If the"
                  + " cluster needs the joining broker for a majority, create a token for it without"
                  + " --uses on this machine: %s token --data %s")
              .formatted(token.id(), DURE, security.data().path()));
    }
    if (result.isPresent() && !result.get().isDone()) {
      return rejected(token, result.get().message().orElse(""));
    }
    log.info(
        "join token {} (created by {}) was used by a broker at {}; sending the cluster's CA",
        token.id(),
        known.map(JoinTokenImage::creator).filter(by -> !by.isEmpty()).orElse("an unknown user"),
        host);
    return new Response.Accepted(authorities);
  }

  private static Response rejected(JoinToken token, String reason) {
    return new Response.Rejected("join token %s was rejected. %s".formatted(token.id(), reason));
  }

  /**
   * Returns whether the token can be accepted without a controller. Founders, and nodes of a
   * cluster that is migrating to secure mode, may be needed for a majority. They are admitted if
   * this node cannot have missed a revocation: the token was created here and has not been reported
   * yet, or this node is part of every majority.
   */
  private boolean isValidWithoutController(JoinToken token) {
    return token.maxUses().isEmpty()
        && (PendingToken.of(security.data().access(), token).exists()
            || cluster.filter(JoinAdmission::isInEveryMajority).isPresent());
  }

  private static boolean isInEveryMajority(Cluster cluster) {
    List<NodeId> voters = cluster.image().voters();
    return cluster.hasCaughtUp() && voters.size() <= 2 && voters.contains(cluster.self());
  }
}

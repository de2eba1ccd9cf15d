package io.dure.server.secure;

import static io.dure.text.ProgramName.DURE;

import io.dure.broker.request.AdminRejection;
import io.dure.broker.request.Audit;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.JoinTokens;
import io.dure.controller.api.CommandResult.Result;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.pki.JoinToken;
import io.dure.pki.PendingToken;
import io.dure.rpc.AdminRequest.CreateJoinToken;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.ListJoinTokens.State;
import io.dure.rpc.AdminRequest.RevokeJoinToken;
import io.dure.wire.WireError;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, lists and revokes join tokens on a secure node, and logs these operations. Thread-safe.
 */
public final class NodeJoinTokens implements JoinTokens {
  private static final Logger log = LoggerFactory.getLogger(NodeJoinTokens.class);
  private static final int MAX_CREATOR_CHARS = 300;

  /** How long a request waits for the controller's decision to appear in this node's image. */
  private static final int VISIBLE_WITHIN_MS = 1_000;

  private static final int POLL_MS = 5;

  private final NodeSecurity security;
  private final Cluster cluster;
  private final JoinTokenRecorder recorder;
  private final Audit audit;

  /**
   * @param audit records the tokens that are created without a request
   */
  public NodeJoinTokens(NodeSecurity security, Cluster cluster, Audit audit) {
    this.audit = audit;
    this.security = security;
    this.cluster = cluster;
    this.recorder = new JoinTokenRecorder(cluster);
  }

  static JoinTokenImage unused(String id, Instant end, OptionalInt maxUses, String creator) {
    return new JoinTokenImage(
        id,
        end.toEpochMilli(),
        maxUses.orElse(JoinTokenImage.UNLIMITED),
        0,
        false,
        creator.substring(0, Math.min(creator.length(), MAX_CREATOR_CHARS)));
  }

  private Optional<JoinTokenImage> recorded(String id) {
    return cluster.image().joinTokens().get(id);
  }

  @Override
  public CreateJoinToken.Response create(CreateJoinToken request, String client)
      throws AdminRejection {
    int minutes = request.minutes();
    OptionalInt maxUses = request.maxUses().map(OptionalInt::of).orElse(OptionalInt.empty());
    int uses = maxUses.orElse(1);
    if (minutes < 1 || minutes > JoinToken.MAX_MINUTES || uses < 1 || uses > JoinToken.MAX_USES) {
      throw new AdminRejection(
          "A join token must be valid for 1 to %d minutes and allow 1 to %d uses."
              .formatted(JoinToken.MAX_MINUTES, JoinToken.MAX_USES));
    }
    Duration lifetime = Duration.ofMinutes(minutes);
    JoinToken token = security.joinToken(lifetime, maxUses);
    // Tokens without a use limit are identical if they expire in the same second.
    while (recorded(token.id()).isPresent()) {
      lifetime = lifetime.plusSeconds(1);
      token = security.joinToken(lifetime, maxUses);
    }
    JoinTokenImage created = unused(token.id(), token.expiry(), maxUses, client);
    Optional<Result> result = recorder.record(JoinTokenEvent.CREATE, created);
    if (created.isLimited()) {
      require(result);
    }
    logCreation(created);
    return new CreateJoinToken.Response(token.text());
  }

  private static void logCreation(JoinTokenImage token) {
    log.info(
        "join token {} was created by {}; it is valid until {} for {} uses",
        token.id(),
        token.creator(),
        Instant.ofEpochMilli(token.endMs()),
        token.isLimited() ? token.maxUses() : "unlimited");
  }

  private static void require(Optional<Result> decided) throws AdminRejection {
    Result result =
        decided.orElseThrow(() ->
            new AdminRejection(
                WireError.REQUEST_TIMED_OUT, "Timed out waiting for an active controller."));
    if (!result.isDone()) {
      throw new AdminRejection(result.error(), result.message().orElse(""));
    }
  }

  /**
   * Reports the tokens that were created from the data directory, as long as a controller is
   * available.
   */
  void recordPending() throws IOException {
    for (PendingToken pending : PendingToken.in(security.data().access())) {
      String creator =
          "local user %s on broker %d".formatted(pending.owner(), cluster.self().value());
      JoinTokenImage token = unused(pending.id(), pending.end(), pending.maxUses(), creator);
      Optional<Result> result = recorder.record(JoinTokenEvent.CREATE, token);
      if (result.isEmpty()) {
        return;
      }
      logCreation(token);
      audit.write(
          creator, "created join token %s, valid until %s".formatted(pending.id(), pending.end()));
      result.get().message().ifPresent(why -> log.warn("join token {}: {}", token.id(), why));
      pending.delete();
    }
  }

  @Override
  public ListJoinTokens.Response list() {
    try {
      String currentCaPrefix = JoinToken.idPrefix(security.authorities().current());
      return new ListJoinTokens.Response(
          cluster.image().joinTokens().values().stream()
              .filter(token -> token.endMs() > cluster.wallMs())
              .map(token -> listed(token, state(token, currentCaPrefix)))
              .toList());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode the CA's certificate", e);
    }
  }

  private static ListJoinTokens.Token listed(JoinTokenImage token, State state) {
    return new ListJoinTokens.Token(
        token.id(),
        state,
        token.endMs(),
        token.uses(),
        token.isLimited() ? Optional.of(token.maxUses()) : Optional.empty(),
        Optional.of(token.creator()).filter(creator -> !creator.isEmpty()));
  }

  private static State state(JoinTokenImage token, String currentCaPrefix) {
    if (token.revoked()) {
      return State.REVOKED;
    }
    if (token.uses() >= token.maxUses()) {
      return State.USED;
    }
    return token.id().startsWith(currentCaPrefix) ? State.ACTIVE : State.SUPERSEDED;
  }

  @Override
  public RevokeJoinToken.Response revoke(RevokeJoinToken request, String client)
      throws AdminRejection {
    String id = request.id();
    Optional<Long> endMs = request.endMs();
    Optional<JoinTokenImage> token = endMs.isPresent() ? recorded(id) : awaitRecorded(id);
    if (token.isEmpty() && endMs.isEmpty()) {
      throw new AdminRejection(
          ("The cluster has no record of join token %s. Check the ID with %s token list, or"
                  + " pass the token itself instead of its ID.")
              .formatted(id, DURE));
    }
    require(
        recorder.record(
            JoinTokenEvent.REVOKE,
            token.orElseGet(() ->
                unused(id, Instant.ofEpochMilli(endMs.orElseThrow()), OptionalInt.empty(), ""))));
    log.info("join token {} was revoked by {}", id, client);
    return new RevokeJoinToken.Response();
  }

  /** Waits briefly for the token, which may just have been created through another broker. */
  private Optional<JoinTokenImage> awaitRecorded(String id) {
    try {
      for (int ms = 0; ms < VISIBLE_WITHIN_MS && recorded(id).isEmpty(); ms += POLL_MS) {
        Thread.sleep(POLL_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return recorded(id);
  }
}

package io.dure.controller.security;

import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records the creation, use and revocation of join tokens. The controller decides every use, so a
 * usage limit is enforced even if several brokers receive the token concurrently.
 */
public final class JoinTokenChanges {
  /** The maximum number of recorded tokens. */
  static final int MAX_TOKENS = 5_000;

  /** Revocations may exceed {@link #MAX_TOKENS} by this many. */
  private static final int RESERVE = 1_000;

  /** Expired tokens are kept this long, because a broker whose clock is behind accepts them. */
  static final long RETENTION_MS = 24 * 3_600_000L;

  private final ControllerContext context;

  public JoinTokenChanges(ControllerContext context) {
    this.context = context;
  }

  public CommandResult change(Command.ChangeJoinToken command) {
    Optional<JoinTokenImage> known = context.image().joinTokens().get(command.token().id());
    JoinTokenImage token = known.orElse(command.token());
    boolean isUse = command.event() == JoinTokenEvent.USE;
    if (isUse && token.revoked()) {
      return rejected("was revoked");
    }
    if (isUse && token.uses() >= token.maxUses()) {
      return rejected("has reached its limit of %d uses".formatted(token.maxUses()));
    }
    JoinTokenImage next =
        switch (command.event()) {
          case CREATE ->
              token.creator().isEmpty() ? token.createdBy(command.token().creator()) : token;
          case USE -> token.usedOnce();
          case REVOKE -> token.asRevoked();
        };
    return known.equals(Optional.of(next))
        ? new CommandResult.SecurityChanged()
        : store(next, known.isEmpty(), command.wallMs());
  }

  /**
   * Stores the token. A token that is neither limited nor revoked is valid without a record, so it
   * is never rejected.
   */
  private CommandResult store(JoinTokenImage token, boolean isNew, long wallMs) {
    ClusterImage image = context.image();
    List<MetadataRecord> records = new ArrayList<>();
    for (JoinTokenImage each : image.joinTokens().values()) {
      if (each.endMs() + RETENTION_MS <= wallMs) {
        records.add(new MetadataRecord.JoinTokenRemoved(each.id()));
      }
    }
    int remaining = image.joinTokens().size() - records.size();
    boolean isFull = isNew && remaining >= MAX_TOKENS + (token.revoked() ? RESERVE : 0);
    if (isFull && !token.isLimited() && !token.revoked()) {
      return new CommandResult.SecurityChanged();
    } else if (isFull) {
      return rejected(
          "cannot be recorded, because the cluster already has %d tokens; they are removed a day after they expire"
              .formatted(remaining));
    }
    records.add(new MetadataRecord.JoinTokenChanged(token));
    return new SecurityRecords(context)
        .appendOrReject(records, new CommandResult.SecurityChanged());
  }

  private static CommandResult rejected(String reason) {
    return new CommandResult.Rejected(
        CommandResult.Result.rejected(WireError.POLICY_VIOLATION, "The token " + reason + "."));
  }
}

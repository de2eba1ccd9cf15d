package io.dure.metadata.backup;

import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The cluster's claim to its backup. A copy of the data directories has the same cluster ID, so the
 * controller stores a new token here and then in the backup before each restore point. A cluster
 * that finds an unknown token there is not the only writer.
 *
 * @param earlier the tokens that the backup may still have as its newest
 * @param firstSeries no point uses an earlier series. Raised when the objects may be lost or
 *     foreign
 * @param addresses the addresses of the brokers, which distinguish a copy from a restart
 */
public record BackupClaim(
    long sequence,
    UUID token,
    List<UUID> earlier,
    ChunkSeries firstSeries,
    Set<String> addresses,
    long wallMs) {
  public BackupClaim at(long timeMs) {
    return new BackupClaim(sequence, token, earlier, firstSeries, addresses, timeMs);
  }

  public boolean knows(UUID other) {
    return token.equals(other) || earlier.contains(other);
  }
}

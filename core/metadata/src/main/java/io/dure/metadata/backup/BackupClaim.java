package io.dure.metadata.backup;

import io.dure.codec.Tag;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The cluster's claim to its backup. A copy of the data directories has the same cluster ID, so the
 * controller stores a new token here and then in the backup before each restore point. A cluster
 * that finds an unknown token there is not the only writer.
 *
 * <p>The claim also identifies a backup that has been moved or copied: the metadata has the last 16
 * tokens, and recognizes older ones from the last 64 terms of a controller.
 *
 * @param earlier the tokens that the backup may still have as its newest
 * @param firstSeries no point uses an earlier series. Raised when the objects may be lost or
 *     foreign
 * @param addresses the addresses of the brokers, which distinguish a copy from a restart
 * @param history empty before {@code dure.version} 2
 */
public record BackupClaim(
    long sequence,
    UUID token,
    List<UUID> earlier,
    ChunkSeries firstSeries,
    Set<String> addresses,
    long wallMs,
    @Tag(0) Optional<History> history) {
  /**
   * What the controllers have learned with the earlier claims.
   *
   * @param terms the most recent terms, the newest first
   * @param storedSequence the highest claim that is known to have reached a store
   * @param urls the most recent locations of the backup, the newest first
   * @param retentionMs the longest startup value of {@code backup.retention.ms} among the nodes
   * @param points those in the newest location; empty before {@code dure.version} 3
   */
  public record History(
      List<Term> terms,
      long storedSequence,
      List<String> urls,
      Optional<Long> retentionMs,
      @Tag(0) Optional<PointCount> points) {
    public static final History NONE =
        new History(List.of(), 0, List.of(), Optional.empty(), Optional.empty());
  }

  /**
   * The claims of one controller's term. Their tokens begin with the same random ID, by which the
   * cluster recognizes a claim of any age as its own.
   */
  public record Term(long id, long lastSequence) {
    public static long idOf(UUID token) {
      return token.getMostSignificantBits();
    }
  }

  public boolean knows(UUID other) {
    return token.equals(other) || earlier.contains(other);
  }
}

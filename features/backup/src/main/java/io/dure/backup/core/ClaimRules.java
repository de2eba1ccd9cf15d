package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.BackupClaim.History;
import io.dure.metadata.backup.BackupClaim.Term;
import io.dure.metadata.backup.PointCount;
import io.dure.model.ChunkSeries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides whether a cluster may write to the backup at its location (invariant 5), and whether the
 * series there can be continued (invariant 4). A backup is recognized by its newest claim, so its
 * URL does not matter.
 *
 * <p>If the newest claim in the store is the cluster's, and no later one was stored, the series
 * continue. If a later one was stored elsewhere, new series begin: the backup was copied while the
 * cluster ran, so it may lack chunks. An unknown claim stops the backup until {@code --take-over},
 * and new series then begin.
 *
 * <p>A new location without a claim gets new series. If the location has had a claim, or a location
 * of remote records has none either, the backup stops until it returns or until {@code
 * --take-over}.
 */
public final class ClaimRules {
  /** Covers the claims whose requests have failed, but may still arrive. */
  private static final int EARLIER_TOKENS = 16;

  /** The number of claims whose tokens are certainly among the earlier ones. */
  private static final int RECENT_CLAIMS = EARLIER_TOKENS / 2;

  /** Covers the changes of the controller between the copying of a backup and its first use. */
  private static final int MAX_TERMS = 64;

  private static final int MAX_URLS = 5;

  /** Exceeds any metadata offset, so that a new first series also follows those of a copy. */
  private static final long SERIES_PER_CLAIM = 1L << 36;

  /** The newest claim in a store. */
  public record Stored(long sequence, UUID token) {}

  /**
   * @param own the claim in the metadata, from before the store was listed
   * @param token a random token, which begins like the others of this controller's term
   * @param addresses the addresses of all brokers
   * @param hasDisappeared whether a location has no claim, although it has had one or holds remote
   *     records
   * @param restarts whether all partitions must begin new series
   */
  public record Readings(
      Optional<BackupClaim> own,
      Optional<Stored> newest,
      UUID token,
      Set<String> addresses,
      long wallMs,
      long intervalMs,
      boolean hasDisappeared,
      boolean restarts,
      boolean takesOver) {}

  public sealed interface Decision {}

  /** The controller commits and stores this claim. */
  public record Advance(BackupClaim claim) implements Decision {}

  /** The reasons for which the controller writes nothing. */
  public enum Stop implements Decision {
    /** Another cluster has stored the newest claim. */
    FOREIGN,
    /**
     * The location is empty, although it has had the backup, or no other has the remote records.
     */
    DISAPPEARED,
    /** The cluster may be a copy whose original has yet to advance its claim. */
    NEW_ADDRESSES
  }

  private ClaimRules() {}

  public static Decision decide(Readings in) {
    boolean isForeign = in.newest().filter(it -> !isOwn(in.own(), it)).isPresent();
    if (!in.takesOver()) {
      if (isForeign) {
        return Stop.FOREIGN;
      } else if (in.newest().isEmpty() && in.hasDisappeared()) {
        return Stop.DISAPPEARED;
      } else if (in.newest().isPresent() && awaitsOriginal(in)) {
        return Stop.NEW_ADDRESSES;
      }
    }
    boolean keepsSeries = in.newest().isPresent() && !isForeign && !isBehind(in) && !in.restarts();
    BackupClaim next = next(in, keepsSeries);
    Check.that(
        in.takesOver() || in.newest().filter(it -> !isOwn(in.own(), it)).isEmpty(),
        "invariant 5: the claim replaces that of another cluster");
    Check.that(
        in.newest().map(it -> next.knows(it.token())).orElse(true),
        "invariant 5: the claim omits the token that stays the newest if its request fails");
    return new Advance(next);
  }

  /**
   * A recent claim is compared exactly, because a clone of a running controller has the same term.
   * Of an older one, only the term is known. A copy of the data directories knows a term only up to
   * the claim at which it was made, so it does not recognize the original's later claims.
   */
  private static boolean isOwn(Optional<BackupClaim> own, Stored stored) {
    if (own.isEmpty() || own.get().knows(stored.token())) {
      return own.isPresent();
    }
    return stored.sequence() <= own.get().sequence() - RECENT_CLAIMS
        && own.get().history().stream()
            .flatMap(it -> it.terms().stream())
            .filter(it -> it.id() == Term.idOf(stored.token()))
            .anyMatch(it -> stored.sequence() <= it.lastSequence());
  }

  /** A running original advances its claim within two intervals, which the copy then finds. */
  private static boolean awaitsOriginal(Readings in) {
    return in.own()
        .filter(it -> Collections.disjoint(it.addresses(), in.addresses()))
        .filter(it -> in.wallMs() - it.wallMs() < 2 * in.intervalMs())
        .isPresent();
  }

  /**
   * Returns whether the store lacks a claim that was stored. It was then copied while the cluster
   * ran, so its points may name chunks that the copy has missed.
   */
  public static boolean isBehind(Readings in) {
    long storedSequence =
        in.own().flatMap(BackupClaim::history).map(History::storedSequence).orElse(0L);
    return in.newest().filter(it -> it.sequence() < storedSequence).isPresent();
  }

  private static BackupClaim next(Readings in, boolean keepsSeries) {
    List<UUID> earlier = new ArrayList<>();
    in.newest().ifPresent(it -> earlier.add(it.token()));
    in.own().ifPresent(it -> earlier.add(it.token()));
    in.own().ifPresent(it -> earlier.addAll(it.earlier()));
    long stored = in.newest().map(Stored::sequence).orElse(0L);
    long sequence = Math.max(in.own().map(BackupClaim::sequence).orElse(0L), stored) + 1;
    return new BackupClaim(
        sequence,
        in.token(),
        earlier.stream().distinct().limit(EARLIER_TOKENS).toList(),
        in.own()
            .filter(_ -> keepsSeries)
            .map(BackupClaim::firstSeries)
            .orElse(new ChunkSeries(sequence * SERIES_PER_CLAIM, 0)),
        in.addresses(),
        in.wallMs(),
        Optional.of(history(in, sequence, stored)));
  }

  /**
   * Returns a claim again, once it has reached the store.
   *
   * @param retentionMs the longest startup value of {@code backup.retention.ms}, if it is known
   */
  public static BackupClaim confirmed(
      BackupClaim claim, String url, Optional<Long> retentionMs, Optional<PointCount> points) {
    return new BackupClaim(
        claim.sequence(),
        claim.token(),
        claim.earlier(),
        claim.firstSeries(),
        claim.addresses(),
        claim.wallMs() + 1,
        claim
            .history()
            .map(it ->
                new History(
                    it.terms(),
                    claim.sequence(),
                    Stream.concat(Stream.of(url), it.urls().stream())
                        .distinct()
                        .limit(MAX_URLS)
                        .toList(),
                    retentionMs.or(it::retentionMs),
                    points)));
  }

  private static History history(Readings in, long sequence, long stored) {
    History before = in.own().flatMap(BackupClaim::history).orElse(History.NONE);
    var current = new Term(Term.idOf(in.token()), sequence);
    List<Term> terms =
        Stream.concat(
                Stream.of(current), before.terms().stream().filter(it -> it.id() != current.id()))
            .limit(MAX_TERMS)
            .toList();
    return new History(
        terms,
        Math.max(before.storedSequence(), stored),
        before.urls(),
        before.retentionMs(),
        before.points().filter(_ -> !in.takesOver()));
  }
}

package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.core.ClaimRules.Readings;
import io.dure.backup.core.ClaimRules.Stop;
import io.dure.backup.core.ClaimRules.Stored;
import io.dure.metadata.backup.BackupClaim;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClaimRulesTest {
  private static final long INTERVAL_MS = 1_000;

  private long tokens;
  private Set<String> addresses = Set.of("a:1");
  private long wallMs;
  private boolean hasDisappeared;
  private boolean takesOver;
  private final BackupClaim first = confirmed(claim(Optional.empty(), Optional.empty(), 1));

  private ClaimRules.Decision decide(
      Optional<BackupClaim> own, Optional<BackupClaim> stored, long term) {
    return ClaimRules.decide(
        new Readings(
            own,
            stored.map(it -> new Stored(it.sequence(), it.token())),
            new UUID(term, ++tokens),
            addresses,
            wallMs,
            INTERVAL_MS,
            hasDisappeared,
            false,
            takesOver));
  }

  private ClaimRules.Decision decide(BackupClaim own, BackupClaim stored) {
    return decide(Optional.of(own), Optional.of(stored), 99);
  }

  private BackupClaim claim(Optional<BackupClaim> own, Optional<BackupClaim> stored, long term) {
    return ((ClaimRules.Advance) decide(own, stored, term)).claim();
  }

  private BackupClaim next(BackupClaim own, BackupClaim stored) {
    return claim(Optional.of(own), Optional.of(stored), 99);
  }

  private static BackupClaim confirmed(BackupClaim claim) {
    return ClaimRules.confirmed(claim, "file:///backup", Optional.empty(), Optional.empty());
  }

  private BackupClaim afterPoints(BackupClaim from, int points, long term) {
    BackupClaim claim = from;
    for (int i = 0; i < points; i++) {
      claim = confirmed(claim(Optional.of(claim), Optional.of(claim), term));
    }
    return claim;
  }

  @Test
  void claimsThatNeverReachTheStoreKeepTheSeries() {
    BackupClaim own = first;
    for (int i = 0; i < 100; i++) {
      own = next(own, first);
    }

    assertThat(own.firstSeries()).isEqualTo(first.firstSeries());
  }

  @Test
  void earlierCopyOfAnyAgeIsContinuedWithNewSeries() {
    for (int points : new int[] {1, 15, 16, 17, 5_000}) {
      BackupClaim own = afterPoints(first, points, 2);

      assertThat(next(own, first).firstSeries()).isGreaterThan(own.firstSeries());
    }
  }

  @Test
  void laterClaimOfTheOriginalIsForeignToACopyOfAnyProgress() {
    BackupClaim original = afterPoints(first, 3, 1);

    for (int points : new int[] {0, 3, 100}) {
      assertThat(decide(afterPoints(first, points, 2), original)).isEqualTo(Stop.FOREIGN);
      assertThat(decide(original, afterPoints(first, points + 1, 2))).isEqualTo(Stop.FOREIGN);
    }
  }

  @Test
  void recentClaimOfACloneWithTheSameTermIsForeign() {
    assertThat(decide(afterPoints(first, 2, 1), afterPoints(first, 1, 1))).isEqualTo(Stop.FOREIGN);
  }

  @Test
  void takeoverFollowsTheOtherClustersClaimsAndSeries() {
    BackupClaim other = afterPoints(first, 5, 2);
    takesOver = true;

    BackupClaim next = next(first, other);

    assertThat(next.sequence()).isGreaterThan(other.sequence());
    assertThat(next.firstSeries()).isGreaterThan(other.firstSeries());
  }

  @Test
  void emptyLocationIsClaimedOnlyIfNoBackupHasDisappeared() {
    assertThat(claim(Optional.of(first), Optional.empty(), 1).firstSeries())
        .isGreaterThan(first.firstSeries());

    hasDisappeared = true;
    assertThat(decide(Optional.of(first), Optional.empty(), 1)).isEqualTo(Stop.DISAPPEARED);
  }

  @Test
  void clusterWithNewAddressesWaitsForTwoIntervals() {
    addresses = Set.of("b:1");
    assertThat(decide(first, first)).isEqualTo(Stop.NEW_ADDRESSES);

    wallMs = first.wallMs() + 2 * INTERVAL_MS;
    assertThat(next(first, first).firstSeries()).isEqualTo(first.firstSeries());
  }

  @Test
  void historyIsBounded() {
    BackupClaim own = first;
    for (int term = 2; term < 200; term++) {
      own =
          ClaimRules.confirmed(
              afterPoints(own, 1, term), "file:///" + term, Optional.empty(), Optional.empty());
    }

    assertThat(own.earlier()).hasSize(16);
    assertThat(own.history().orElseThrow().terms()).hasSize(64);
    assertThat(own.history().orElseThrow().urls()).hasSize(5);
  }
}

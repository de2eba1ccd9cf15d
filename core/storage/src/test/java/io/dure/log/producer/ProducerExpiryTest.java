package io.dure.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.PartitionLog;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Producers expire 24 hours after their last write by the broker's clock. */
class ProducerExpiryTest {
  private static final long HOUR_MS = 3_600_000;
  private static final long START_MS = 1_700_000_000_000L;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private long wallMs = START_MS;
  private long nowMs;
  private boolean storesTimes;
  private int counted;
  private PartitionLog log = open();

  private PartitionLog open() {
    storesTimes = true;
    nowMs = -7 * HOUR_MS; // each process has its own monotonic clock
    disk.setWallClock(() -> wallMs);
    PartitionLog opened = PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
    opened
        .evictableProducers()
        .track(
            new ProducerTracker() {
              @Override
              public long nowMs() {
                return nowMs;
              }

              @Override
              public OptionalLong wallMs() {
                return storesTimes ? OptionalLong.of(wallMs) : OptionalLong.empty();
              }

              @Override
              public void onEntries(int added) {
                counted += added;
              }
            });
    return opened;
  }

  private void restart(boolean isClean) {
    log.evictableProducers().untrack();
    if (isClean) {
      log.close();
    } else {
      disk.crashProcess();
    }
    log = open();
  }

  private void write(long producer, long timestampMs) {
    ByteBuffer batch = LogFixture.idempotent(LogFixture.batch(1, 10, timestampMs), producer, 0, 0);
    log.appendAsLeader(batch, 1, wallMs);
    LogFixture.flush(log);
  }

  private void passHours(int hours) {
    wallMs += hours * HOUR_MS;
    nowMs += hours * HOUR_MS;
    log.expireProducers();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, START_MS - 48 * HOUR_MS, START_MS, Long.MAX_VALUE})
  void timestampIsDescribedButDecidesNothing(long timestampMs) {
    write(1, timestampMs);
    passHours(23);
    assertThat(log.producerStates())
        .extracting(ProducerState::lastTimestampMs)
        .containsExactly(timestampMs);

    passHours(1);
    assertThat(counted).isZero();
  }

  @Test
  void producersOfAnIdleLogKeepTheirOwnTimes() {
    write(1, 0);
    passHours(12);
    write(2, 0);
    log.releaseIdleResources();

    passHours(12);
    assertThat(counted).isEqualTo(1);
    passHours(12);
    assertThat(counted).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hourlyRestartsNeitherHastenNorPreventExpiry(boolean isClean) {
    write(0, 0);
    for (int hour = 1; hour <= 24; hour++) {
      assertThat(log.producers().contains(0)).isTrue();
      passHours(1);
      write(hour, 0);
      restart(isClean);
    }
    assertThat(log.producers().contains(0)).isFalse();
    assertThat(counted).isEqualTo(24);
  }

  @Test
  void snapshotWithoutTimesCountsFromItsModification() {
    storesTimes = false;
    write(1, 0);
    passHours(5);
    for (int hour = 0; hour < 24; hour++) {
      restart(true);
      assertThat(log.producerStates()).hasSize(1);
      passHours(1);
    }
    assertThat(counted).isZero();
  }

  @Test
  void truncationKeepsStoredTimesAndRenewsReplayedProducers() {
    write(1, 0);
    restart(true);
    write(2, 0);
    write(3, 0);
    passHours(12);
    log.truncateTo(2);

    passHours(12);
    assertThat(log.producerStates()).extracting(ProducerState::producerId).containsExactly(2L);
  }

  @Test
  void wallClockJumpsNeitherExpireNorPreserveAProducer() {
    write(1, 0);
    wallMs += 1_000 * HOUR_MS;
    passHours(1);
    restart(true);
    assertThat(log.producerStates()).hasSize(1);

    wallMs = START_MS;
    restart(true);
    passHours(24);
    assertThat(counted).isZero();
  }

  @Test
  void lostSnapshotRenewsProducersOnlyOnce() {
    write(1, 0);
    restart(true);
    disk.delete("t-0/00000000000000000001.snapshot");
    for (int hour = 0; hour < 24; hour++) {
      restart(false);
      assertThat(log.producerStates()).hasSize(1);
      passHours(1);
    }
    assertThat(counted).isZero();
  }
}

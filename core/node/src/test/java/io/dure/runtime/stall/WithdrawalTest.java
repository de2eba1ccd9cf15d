package io.dure.runtime.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.runtime.peer.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WithdrawalTest implements ThreadActivity, Withdrawal.Host {
  private final Withdrawal withdrawal = new Withdrawal(this, 2, this);
  private final List<PeerMessage.Stall> announced = new ArrayList<>();
  private final long[] turns = new long[2];
  private long nowMs;
  private long cpuMs;
  private long flushMs;
  private long flushes;

  @Override
  public long turns(int loop) {
    return turns[loop];
  }

  @Override
  public long cpuMs(int loop) {
    return cpuMs;
  }

  @Override
  public long longestFlushMs() {
    return flushMs;
  }

  @Override
  public long completedFlushes() {
    return flushes;
  }

  @Override
  public boolean isDispensable(long lateMs) {
    return true;
  }

  @Override
  public void announce(PeerMessage.Stall message) {
    announced.add(message);
  }

  @Override
  public void onWithdrawn() {}

  @Override
  public void onReturned() {}

  /** Runs checks until the node withdraws or returns, at most for 100 s. Returns the time. */
  private long untilChange(Runnable step) {
    long startMs = nowMs;
    boolean before = withdrawal.reason().isPresent();
    while (withdrawal.reason().isPresent() == before && nowMs - startMs < 100_000) {
      nowMs += Withdrawal.CHECK_MS;
      step.run();
      withdrawal.check(nowMs);
    }
    return nowMs - startMs;
  }

  private void turnAll() {
    turns[0]++;
    turns[1]++;
  }

  @Test
  void blockedLoopIsAnnouncedAsSlowBeforeTheWithdrawal() {
    assertThat(untilChange(() -> turns[0]++)).isEqualTo(1_600);

    assertThat(withdrawal.reason())
        .get()
        .asString()
        .contains("event loop 1 has been blocked for 1500 ms");
    assertThat(announced.getFirst().withdrawn()).isFalse();
    assertThat(announced.getLast().withdrawn()).isTrue();
  }

  @Test
  void loopThatUsesTheProcessorGetsMoreTime() {
    assertThat(untilChange(() -> cpuMs += 10)).isEqualTo(8_100);

    assertThat(withdrawal.reason())
        .get()
        .asString()
        .contains("event loop 0 has been busy for 8000 ms");
    assertThat(announced).as("the first loop cannot send").isEmpty();
  }

  @Test
  void loopThatRarelyGetsTheProcessorIsNotBlocked() {
    assertThat(untilChange(() -> cpuMs += nowMs % 1_000 == 0 ? 3 : 0)).isEqualTo(8_100);
  }

  @Test
  void loopThatWaitsForAWorkingDiskGetsMoreTime() {
    assertThat(untilChange(() -> flushes += nowMs % 1_000 == 0 ? 1 : 0)).isEqualTo(8_100);
  }

  @Test
  void diskIsStalledOnlyWhenNoFlushCompletes() {
    untilChange(() -> {
      turnAll();
      flushMs = nowMs;
      flushes += nowMs % 1_900 == 0 || nowMs == 100_000 ? 1 : 0;
    });
    assertThat(withdrawal.count()).isZero();

    assertThat(untilChange(this::turnAll)).isEqualTo(2_000);
    assertThat(withdrawal.reason()).get().asString().contains("no flush has completed for 2000 ms");
  }

  @Test
  void pauseOfTheWholeProcessIsNoStall() {
    withdrawal.check(nowMs);
    nowMs += 20_000;
    flushMs = 20_000;

    withdrawal.check(nowMs);

    assertThat(withdrawal.reason()).isEmpty();
    assertThat(untilChange(this::turnAll)).isEqualTo(2_000);
  }

  @Test
  void nodeReturnsAtTheFirstCheckAfterEveryStall() {
    for (int i = 0; i < 5; i++) {
      untilChange(() -> {});

      assertThat(untilChange(this::turnAll)).isEqualTo(Withdrawal.CHECK_MS);
    }

    assertThat(withdrawal.count()).isEqualTo(5);
  }
}

package io.dure.net;

import static io.dure.net.RequestMemory.Kind.DECODED;
import static io.dure.net.RequestMemory.Kind.LARGE;
import static io.dure.net.RequestMemory.Kind.MEDIUM;
import static io.dure.net.RequestMemory.Kind.SMALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.net.RequestMemory.Waiter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which requests are granted memory, and in which order. */
class RequestMemoryTest {
  private static final long MIB = 1 << 20;

  private final RequestMemory memory = new RequestMemory(32 * MIB);
  private final List<String> granted = new ArrayList<>();

  private Waiter await(String name, long bytes) {
    assertThat(memory.tryAcquire(LARGE, bytes)).isFalse();
    var waiter = new Waiter(LARGE, bytes, () -> granted.add(name));
    memory.await(waiter);
    return waiter;
  }

  @Test
  void requestsAboveTheLimitAreServedAloneAndInOrder() {
    assertThat(memory.tryAcquire(LARGE, 3 * MIB)).isTrue();
    await("huge", 50 * MIB);
    await("behind it", 3 * MIB);
    assertThat(granted).isEmpty();

    memory.release(3 * MIB);
    assertThat(granted).containsExactly("huge");

    memory.release(50 * MIB);
    assertThat(granted).containsExactly("huge", "behind it");
    assertThat(memory.usedBytes()).isEqualTo(3 * MIB);
  }

  @Test
  void largeRequestDoesNotConsumeReservesOfSmallerRequests() {
    assertThat(memory.tryAcquire(LARGE, 50 * MIB)).isTrue();

    for (int i = 0; i < 4; i++) {
      assertThat(memory.tryAcquire(MEDIUM, MIB)).isTrue();
      assertThat(memory.tryAcquire(DECODED, MIB)).isTrue();
    }
    assertThat(memory.tryAcquire(MEDIUM, MIB)).isFalse();
    assertThat(memory.tryAcquire(DECODED, MIB)).isFalse();
    assertThat(memory.tryAcquire(SMALL, 100)).isTrue();
  }

  @Test
  void oneKindMayUseAllButTheOtherReserves() {
    int taken = 0;
    while (taken < 100 && memory.tryAcquire(MEDIUM, MIB)) {
      taken++;
    }

    assertThat(taken).isEqualTo(32 - 4 - 4);
  }

  @Test
  void canceledWaiterUnblocksLaterWaiters() {
    assertThat(memory.tryAcquire(LARGE, 3 * MIB)).isTrue();
    Waiter huge = await("huge", 50 * MIB);
    await("behind it", 3 * MIB);

    memory.cancel(huge);

    assertThat(granted).containsExactly("behind it");
    assertThat(memory.hasWaiters()).isFalse();
  }

  @Test
  void bytesReadAheadDelayRequestsButNeverBlockAQueue() {
    assertThat(memory.addReadAhead(33 * MIB)).isFalse();
    assertThat(memory.tryAcquire(LARGE, 3 * MIB)).isTrue();
    await("second", 3 * MIB);

    assertThat(memory.addReadAhead(-33 * MIB)).isTrue();

    assertThat(granted).containsExactly("second");
  }
}

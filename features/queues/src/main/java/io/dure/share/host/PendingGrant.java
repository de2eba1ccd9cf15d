package io.dure.share.host;

import io.dure.runtime.loop.Loop;
import io.dure.share.core.Lock;
import java.util.Optional;
import java.util.function.Consumer;

/** A grant that waits for the state writer. Its fields are confined to the partition's loop. */
final class PendingGrant implements Deliveries.Grant {
  private final Loop loop;
  private final Lock lock;
  private final Runnable unlock;
  private Optional<Boolean> isConfirmed = Optional.empty();
  private Consumer<Boolean> listener = _ -> {};

  PendingGrant(Loop loop, Lock lock, Runnable unlock) {
    this.loop = loop;
    this.lock = lock;
    this.unlock = unlock;
  }

  /**
   * A lock that has ended meanwhile is not confirmed, since another member may have the records.
   */
  void onWritten(boolean isPermitted) {
    boolean confirmed = isPermitted && lock.isIntact();
    if (!confirmed) {
      unlock.run();
    }
    isConfirmed = Optional.of(confirmed);
    listener.accept(confirmed);
  }

  @Override
  public void awaitConfirmation(Loop caller, Consumer<Boolean> done) {
    loop.run(() -> {
      listener = confirmed -> caller.execute(() -> done.accept(confirmed));
      isConfirmed.ifPresent(listener);
    });
  }

  @Override
  public void abandon() {
    loop.execute(unlock);
  }
}

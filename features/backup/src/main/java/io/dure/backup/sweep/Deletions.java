package io.dure.backup.sweep;

import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Workers;
import io.dure.base.StepException;
import io.dure.metadata.backup.RestoreImage;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The deletions that follow one restore point. A store may protect some objects, so a failure is
 * recorded, and the other work continues. Confined to the home event loop.
 */
final class Deletions {
  /** The deletions of one task, which must fit into its deadline. */
  private static final int PER_TASK = 20;

  /** After this many failures, the store is taken to reject all deletions. */
  private static final int MAX_FAILURES = 100;

  private record Outcome(int deleted, Optional<StepException> failure) {}

  private final BackupServices services;
  private final Bucket bucket;
  private final BooleanSupplier isOpen;
  private final Optional<RestoreImage> restore;
  private final List<StepException> failures = new ArrayList<>();

  /**
   * @param isOpen whether this node is still the controller that has verified the claim
   */
  Deletions(BackupServices services, BooleanSupplier isOpen) {
    this.services = services;
    this.bucket = services.own();
    this.isOpen = isOpen;
    this.restore = services.image().backup().restore();
  }

  /** A restore may read this backup by any URL, and may leave topics that borrow from it. */
  boolean areAllowed() {
    return isOpen.getAsBoolean()
        && failures.size() < MAX_FAILURES
        && restore.filter(RestoreImage::isRunning).isEmpty()
        && restore.equals(services.image().backup().restore());
  }

  List<StepException> failures() {
    return failures;
  }

  /** Deletes objects in any order, and returns whether all are gone. */
  Async<Boolean> all(List<String> keys) {
    int[] deleted = {0};
    return Async.inGroups(keys, PER_TASK, 2, it -> inOrder(it).accept(n -> deleted[0] += n))
        .map(_ -> deleted[0] == keys.size());
  }

  /** Deletes objects up to the first failure, and returns their number. */
  Async<Integer> inOrder(List<String> keys) {
    return inOrder(keys, failures::add);
  }

  Async<Integer> inOrder(List<String> keys, Consumer<StepException> onFailure) {
    int[] deleted = {0};
    boolean[] hasFailed = {false};
    Consumer<Outcome> record =
        outcome -> {
          deleted[0] += outcome.deleted();
          hasFailed[0] = outcome.failure().isPresent();
          outcome.failure().ifPresent(onFailure);
        };
    return Async.inGroups(
            keys,
            PER_TASK,
            1,
            group ->
                hasFailed[0] || !areAllowed()
                    ? Async.DONE
                    : services
                        .work(Workers.Lane.CONTROL, () -> delete(group))
                        .recover(e -> Async.of(new Outcome(0, Optional.of(e))))
                        .accept(record))
        .map(_ -> deleted[0]);
  }

  private Outcome delete(List<String> keys) {
    for (int i = 0; i < keys.size(); i++) {
      try {
        bucket.delete(keys.get(i));
      } catch (BackupException e) {
        return new Outcome(i, Optional.of(e));
      }
    }
    return new Outcome(keys.size(), Optional.empty());
  }
}

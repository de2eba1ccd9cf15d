package io.dure.mirror.verify;

import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.Verification;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves {@link MirrorRequest.Verify}. It keeps each run between its requests, and executes a few
 * parts at a time. Confined to the home event loop.
 */
public final class Verifier {
  /** The runs that may compare whole partitions at once. Each has a table of keys. */
  static final int MAX_FULL_RUNS = 8;

  private static final int MAX_RUNS = 256;

  /** Further requests wait in a queue. */
  public static final int MAX_ACTIVE_PARTS = 2;

  /** A run is dropped if its next part is not requested within this time. */
  private static final long IDLE_MS = 10_000;

  /** A run that is executing a part has no expiry. */
  private record Entry(VerifyRun run, boolean tailOnly, int nextPart, Optional<Long> expiresMs) {}

  private record RunId(UUID run, PartitionId partition) {}

  private final MirrorServices services;
  private final Function<MirrorImage, RateLimit> rateLimits;
  private final Map<RunId, Entry> runs = new HashMap<>();
  private final Queue<Runnable> queued = new ArrayDeque<>();
  private int activeParts;

  public Verifier(MirrorServices services, Function<MirrorImage, RateLimit> rateLimits) {
    this.services = services;
    this.rateLimits = rateLimits;
  }

  public void verify(MirrorRequest.Verify request, Consumer<Verification> done) {
    var id = new RunId(request.run(), request.partition());
    Entry entry = runs.get(id);
    if (entry == null && request.part() == 0) {
      long fullRuns = runs.values().stream().filter(it -> !it.tailOnly()).count();
      if (runs.size() >= MAX_RUNS || (!request.tailOnly() && fullRuns >= MAX_FULL_RUNS)) {
        done.accept(
            Verification.failed(
                "Other comparisons have not ended. The source may not be responding."));
        return;
      }
      execute(
          id,
          new VerifyRun(services, rateLimits, request.partition(), request.tailOnly()),
          request,
          done);
    } else if (entry != null
        && entry.expiresMs().isPresent()
        && entry.nextPart() == request.part()) {
      execute(id, entry.run(), request, done);
    } else {
      done.accept(Verification.failed("The comparison was interrupted."));
    }
  }

  private void execute(
      RunId id, VerifyRun run, MirrorRequest.Verify request, Consumer<Verification> done) {
    runs.put(id, new Entry(run, request.tailOnly(), request.part(), Optional.empty()));
    queued.add(() ->
        run.next(result -> {
          runs.remove(id);
          if (result.state() == Verification.State.RUNNING) {
            long expiresMs = services.cluster().nowMs() + IDLE_MS;
            runs.put(
                id, new Entry(run, request.tailOnly(), request.part() + 1, Optional.of(expiresMs)));
            services.home().schedule(IDLE_MS + 1, () -> expire(id));
          }
          activeParts--;
          services.home().execute(this::startQueued);
          done.accept(result);
        }));
    startQueued();
  }

  private void expire(RunId id) {
    long nowMs = services.cluster().nowMs();
    runs.computeIfPresent(
        id, (_, it) -> it.expiresMs().filter(ms -> ms <= nowMs).isPresent() ? null : it);
  }

  private void startQueued() {
    while (activeParts < MAX_ACTIVE_PARTS && !queued.isEmpty()) {
      activeParts++;
      queued.remove().run();
    }
  }
}

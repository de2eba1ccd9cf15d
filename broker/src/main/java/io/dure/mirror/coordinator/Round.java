package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One pass of a mirror's coordinator, which is based on one state of the mirror. Once that state
 * changes or this node is no longer the controller, the round is canceled and none of its callbacks
 * runs. Confined to the home event loop.
 */
final class Round {
  /**
   * The dependencies of all rounds of a mirror.
   *
   * @param refresh cancels the rounds that are outdated
   */
  record Context(
      MirrorServices services, Function<MirrorImage, Source> sources, Runnable refresh) {}

  private final Context context;
  private final MirrorServices services;
  private final MirrorImage mirror;
  private final MirrorSelection selection;
  private final long startMs;
  private boolean canceled;

  Round(Context context, MirrorImage mirror) {
    this.context = context;
    this.services = context.services();
    this.mirror = mirror;
    this.selection = MirrorSelection.of(mirror.options());
    this.startMs = services.cluster().nowMs();
  }

  MirrorServices services() {
    return services;
  }

  MirrorImage mirror() {
    return mirror;
  }

  MirrorSelection selection() {
    return selection;
  }

  MirrorTiming timing() {
    return services.timing();
  }

  Source source() {
    return context.sources().apply(mirror);
  }

  ClusterImage image() {
    return services.cluster().image();
  }

  /** Returns the mirror's topics in the current image. */
  MirrorTopics topics() {
    return MirrorTopics.of(image(), mirror);
  }

  /** Returns whether a promotion or failover is in this phase. */
  boolean isIn(MirrorPhase phase) {
    return mirror.activeSwitch().filter(it -> it.phase() == phase).isPresent();
  }

  long startMs() {
    return startMs;
  }

  long nowMs() {
    return services.cluster().nowMs();
  }

  void cancel() {
    canceled = true;
  }

  /** Returns a callback that does nothing once the round is outdated. */
  <T> Consumer<T> guard(Consumer<T> callback) {
    return value -> runIfCurrent(() -> callback.accept(value));
  }

  void after(long delayMs, Runnable task) {
    services.home().schedule(delayMs, () -> runIfCurrent(task));
  }

  private void runIfCurrent(Runnable task) {
    if (!canceled) {
      context.refresh().run();
    }
    if (!canceled) {
      task.run();
    }
  }

  /** Sends a request to a node of this cluster once. The response is empty if it is lost. */
  <R> void request(
      NodeId to, MirrorRequest<R> request, long timeoutMs, Consumer<Optional<R>> done) {
    services
        .cluster()
        .requests()
        .request(to, request, nowMs() + timeoutMs, services.home(), guard(done));
  }

  /**
   * Requests a change from the controller.
   *
   * @param accepted receives the parts of the change that were rejected
   * @param failed receives the reason if the change was rejected or its result is unknown
   */
  void change(
      MirrorChange change, Consumer<List<MirrorChange.Problem>> accepted, Consumer<String> failed) {
    Consumer<Optional<MirrorChange.Result>> done =
        result -> {
          if (result.isEmpty()) {
            failed.accept("The controller did not respond.");
          } else if (result.get().errorCode() == WireError.NONE.code()) {
            accepted.accept(result.get().problems());
          } else {
            failed.accept(result.get().message().orElse("The controller rejected the change."));
          }
        };
    services
        .cluster()
        .requests()
        .requestController(
            new MirrorRequest.Change(change),
            nowMs() + timing().requestTimeoutMs(),
            services.home(),
            guard(done));
  }
}

package io.dure.mirror.coordinator;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.StepException;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
  private final boolean isPreview;
  private Optional<String> unvalidated = Optional.empty();
  private boolean canceled;

  Round(Context context, MirrorImage mirror) {
    this(context, mirror, false);
  }

  private Round(Context context, MirrorImage mirror, boolean isPreview) {
    this.isPreview = isPreview;
    this.context = context;
    this.services = context.services();
    this.mirror = mirror;
    this.selection = MirrorSelection.of(mirror.options());
    this.startMs = services.cluster().nowMs();
  }

  /**
   * Returns a round that belongs to no coordinator, and is never canceled.
   *
   * @param isPreview whether the mirror does not exist, so that changes are only validated
   */
  static Round detached(
      MirrorServices services, MirrorImage mirror, Source source, boolean isPreview) {
    return new Round(new Context(services, _ -> source, () -> {}), mirror, isPreview);
  }

  boolean isPreview() {
    return isPreview;
  }

  /** Returns why the controller has not validated a change of a preview, if it has not. */
  Optional<String> unvalidated() {
    return unvalidated;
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
    return isPreview
        ? MirrorTopics.ofSource(image(), mirror, selection)
        : MirrorTopics.of(image(), mirror);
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

  /** Returns a step that makes a call, and never completes once the round is outdated. */
  <T> Async<T> await(Consumer<Consumer<T>> call) {
    return (done, _) -> call.accept(value -> runIfCurrent(() -> done.accept(value)));
  }

  /** Like {@link #await}, for a call to the source. The step fails if the call does. */
  <T> Async<T> read(Consumer<Consumer<SourceResult<T>>> call) {
    return await(call).map(SourceResult::orElseThrow);
  }

  /** Reads the metadata that one broker of the source has, for these topics or for all. */
  Async<SourceMetadata> metadataFrom(Endpoint broker, Optional<Set<String>> topics) {
    return read(done -> source().metadataFrom(broker, topics, done));
  }

  Async<Unit> pause(long delayMs) {
    return (done, _) -> after(delayMs, () -> done.accept(Unit.UNIT));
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
  <R> Async<Optional<R>> request(NodeId to, MirrorRequest<R> request, long timeoutMs) {
    return await(done ->
        services
            .cluster()
            .requests()
            .request(to, request, nowMs() + timeoutMs, services.home(), done));
  }

  /**
   * Requests a change from the controller, and returns the parts that were rejected. The step fails
   * if the whole change was rejected or its result is unknown.
   */
  Async<List<MirrorChange.Problem>> change(MirrorChange change) {
    // A preview reports its other findings even if the controller cannot validate the change.
    return isPreview
        ? send(change).orElse(List.of(), e -> unvalidated = Optional.of(e.text()))
        : send(change);
  }

  private Async<List<MirrorChange.Problem>> send(MirrorChange change) {
    Async<Optional<MirrorChange.Result>> sent =
        await(done ->
            services
                .cluster()
                .requests()
                .requestController(
                    new MirrorRequest.Change(change, isPreview),
                    nowMs() + timing().requestTimeoutMs(),
                    services.home(),
                    done));
    return sent.map(response -> {
      MirrorChange.Result result =
          response.orElseThrow(() -> new StepException("The controller did not respond."));
      if (result.errorCode() != WireError.NONE.code()) {
        throw new StepException(result.message().orElse("The controller rejected the change."));
      }
      return result.problems();
    });
  }
}

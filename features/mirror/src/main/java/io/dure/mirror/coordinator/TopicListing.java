package io.dure.mirror.coordinator;

import io.dure.base.Endpoint;
import io.dure.base.StepException;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.SourceMetadata;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Compares the topics that each broker of a source lists with the copies. Stateless. */
public final class TopicListing {
  private static final int CONCURRENT_BROKERS = 4;

  private TopicListing() {}

  /**
   * Returns why selected topics or partitions have no copy now, or why that is unknown. Must be
   * started on the home event loop of any broker, and does not fail.
   */
  public static Async<List<MirrorFinding>> run(MirrorServices services, MirrorImage mirror) {
    Round round = Round.detached(services, mirror, services.sources().of(mirror), false);
    Async<SourceMetadata> read =
        round.read(done -> round.source().metadata(Optional.of(Set.of()), done));
    return read.then(metadata -> compare(round, metadata, _ -> {}))
        .recover(e -> Async.of(List.of(unreachable(e))))
        .map(Messages::limited);
  }

  /**
   * Queries every broker, because one that lags would not know of a new topic or partition.
   *
   * @param onView receives the metadata of each broker
   */
  static Async<List<MirrorFinding>> compare(
      Round round, SourceMetadata metadata, Consumer<SourceMetadata> onView) {
    Map<Integer, Endpoint> brokers = new TreeMap<>(metadata.brokers());
    List<MirrorFinding> found = new ArrayList<>();
    Consumer<SourceMetadata> compare =
        view -> {
          found.addAll(TopicComparison.of(round, view).differences());
          if (!brokers.keySet().containsAll(view.brokers().keySet())) {
            found.add(Code.SOURCE_UNREACHABLE.of("", "A broker has just joined the source."));
          }
          onView.accept(view);
        };
    if (brokers.isEmpty()) {
      found.add(Code.SOURCE_UNREACHABLE.of("", "The source lists no brokers."));
    }
    return Async.each(
            brokers.values(),
            CONCURRENT_BROKERS,
            it ->
                round
                    .metadataFrom(it, Optional.empty())
                    .accept(compare)
                    .orElse(Unit.UNIT, e -> found.add(unreachable(e))))
        .map(_ -> found);
  }

  private static MirrorFinding unreachable(StepException e) {
    return Code.SOURCE_UNREACHABLE.of(
        "", Messages.because("A broker of the source cannot be reached", e.text()));
  }
}

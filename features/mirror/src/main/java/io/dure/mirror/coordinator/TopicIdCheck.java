package io.dure.mirror.coordinator;

import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads the IDs of topics again after group offsets were read by name, which may be those of a
 * recreated topic. Every broker is queried, because any may be the coordinator of a group.
 */
final class TopicIdCheck {
  private TopicIdCheck() {}

  /** Returns the reason if the offsets that were read must not be used. */
  static Async<Optional<String>> run(
      Round round, SourceMetadata before, Set<SourcePartition> partitions) {
    Set<String> names = new TreeSet<>();
    partitions.forEach(it -> names.add(it.topic()));
    Set<String> reasons = new TreeSet<>();
    Consumer<SourceMetadata> compare =
        after ->
            before
                .topics()
                .forEach((name, topic) -> {
                  if (names.contains(name) && !after.confirms(name, topic.id())) {
                    reasons.add(
                        "topic %s was deleted, created again or denied"
                            .formatted(Messages.quoted(name)));
                  }
                });
    return Async.all(
            new TreeMap<>(before.brokers()).values(),
            broker ->
                round
                    .metadataFrom(broker, Optional.of(names))
                    .accept(compare)
                    .orElse(Unit.UNIT, e -> reasons.add(e.text())))
        .map(_ -> reasons.stream().findFirst());
  }
}

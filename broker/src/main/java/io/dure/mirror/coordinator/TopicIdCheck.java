package io.dure.mirror.coordinator;

import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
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

  /** Passes on the reason if the offsets that were read must not be used. */
  static void run(
      Round round,
      SourceMetadata before,
      Set<SourcePartition> partitions,
      Consumer<Optional<String>> done) {
    Set<String> names = new TreeSet<>();
    partitions.forEach(it -> names.add(it.topic()));
    Set<String> reasons = new TreeSet<>();
    Consumer<SourceMetadata> compare =
        after ->
            before
                .topics()
                .forEach((name, topic) -> {
                  if (names.contains(name) && after.hasReplaced(name, topic.id())) {
                    reasons.add("topic %s was created again".formatted(Messages.quoted(name)));
                  }
                });
    Tasks.run(
        new TreeMap<>(before.brokers()).values(),
        Math.max(1, before.brokers().size()),
        (broker, next) ->
            round
                .source()
                .metadataFrom(
                    broker,
                    Optional.of(names),
                    round.guard(result -> {
                      result.handle(compare, reasons::add);
                      next.run();
                    })),
        () -> done.accept(reasons.stream().findFirst()));
  }
}

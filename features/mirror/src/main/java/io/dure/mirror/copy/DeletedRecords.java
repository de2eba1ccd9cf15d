package io.dure.mirror.copy;

import io.dure.broker.request.InternalTopics;
import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.core.PartitionCopy;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceErrors;
import io.dure.mirror.source.SourceMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Continues the partitions whose next records the source has deleted, unless a group still needs
 * them: its offset on the source is before the source's first record, but not before the copy's.
 * The offsets are read after the deletion, because applications delete what they have consumed.
 *
 * <p>While the groups cannot be read, a partition waits. It also stops if the copy has more open
 * transactions than there are skipped offsets to hold their abort markers.
 */
record DeletedRecords(Source source, MirrorSelection selection) {
  /** A partition's log start offset on the source, which is beyond the fetch offset. */
  record Overtaken(Route route, long fetchOffset, long logStart) {}

  void run(List<Overtaken> partitions, Runnable done) {
    Consumer<String> failed =
        reason -> {
          partitions.forEach(it -> it.route().fail(unknown(reason)));
          done.run();
        };
    source.metadata(
        Optional.of(Set.of(InternalTopics.OFFSETS)),
        result ->
            result.handle(
                it ->
                    it.unlistedGroups()
                        .ifPresentOrElse(
                            _ -> failed.accept("a group coordinator of the source is offline"),
                            () -> readGroups(it, partitions, failed, done)),
                failed));
  }

  private void readGroups(
      SourceMetadata metadata, List<Overtaken> partitions, Consumer<String> failed, Runnable done) {
    source.groups(
        metadata,
        listed ->
            listed.handle(
                groups ->
                    source.committedOffsets(
                        groups.stream().filter(it -> selection.copiesGroup(it.id())).toList(),
                        offsets -> {
                          var sorted = new TreeMap<>(offsets);
                          partitions.forEach(it -> decide(it, sorted));
                          done.run();
                        }),
                failed));
  }

  private static String unknown(String reason) {
    return "The source has deleted records before they were copied, and it is unknown whether a group needs them: %s."
        .formatted(reason);
  }

  private static void decide(
      Overtaken partition, Map<String, SourceResult<Source.GroupOffsets>> groups) {
    PartitionCopier copier = partition.route().copier;
    PartitionCopy copy = copier.copy();
    if (!copier.isReady() || !copy.fetchOffset().equals(Optional.of(partition.fetchOffset()))) {
      return;
    }
    long first = Math.max(copy.start(), copy.state().origin().orElse(0L));
    List<String> needing = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    groups.forEach((id, result) ->
        result.handle(
            offsets ->
                Optional.ofNullable(offsets.committed().get(copier.onSource()))
                    .filter(it -> it.offset() >= first && it.offset() < partition.logStart())
                    .ifPresent(_ -> needing.add(id)),
            failures::add));
    if (!needing.isEmpty()) {
      String why =
          " Group '%s' has not consumed them.".formatted(SourceErrors.quote(needing.getFirst()));
      copier.update(it -> it.onDeleted(partition.logStart(), why));
    } else if (!failures.isEmpty()) {
      partition.route().fail(unknown(failures.getFirst()));
    } else {
      partition.route().onLookedUp();
      copier.update(it -> it.beginAt(partition.logStart()));
    }
  }
}

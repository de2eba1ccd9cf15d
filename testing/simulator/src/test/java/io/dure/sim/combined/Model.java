package io.dure.sim.combined;

import io.dure.sim.Violation;

/**
 * Everything that clients may observe, in whichever cluster they use. Clients report their requests
 * and responses to its parts, which throw a {@link Violation} at the first wrong one.
 */
final class Model {
  final RecordModel records;
  final WriteModel writes;
  final OffsetModel offsets;
  final ResultModel results;
  final QueueModel queue;

  Model(Run run, Site site) {
    records = new RecordModel(run, site);
    writes = new WriteModel(run, records);
    offsets = new OffsetModel(run);
    results = new ResultModel(run.profile(), records, offsets);
    queue = new QueueModel(run, records);
  }

  /** Continues in another cluster, after the clients of the current one have stopped. */
  void move(Site target, Cut cut) {
    target.log(cut::toString);
    writes.rewind(cut);
    offsets.rewind(cut);
    results.rewind(cut);
    queue.letters.update();
    records.move(target, cut);
    queue.rewind(cut);
  }
}

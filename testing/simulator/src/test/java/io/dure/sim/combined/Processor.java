package io.dure.sim.combined;

import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.RecordLog;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Writes a result for each job of one partition, and commits its offset: in a transaction if the
 * run has them, and as a task of a streams group if it has one. It restarts after any error.
 */
final class Processor {
  static final String GROUP = "processors";

  private final Run run;
  private final Site site;
  private final Model model;
  private final Partition jobs;
  private final Optional<StreamsMember> member;
  private final Client client;
  private Optional<Client.Producer> producer = Optional.empty();
  private OptionalLong position = OptionalLong.empty();

  Processor(Run run, Site site, Model model, Partition jobs, Optional<StreamsMember> member) {
    this.run = run;
    this.site = site;
    this.model = model;
    this.jobs = jobs;
    this.member = member;
    client = new Client(site.brokers.as(Users.PROCESSOR));
  }

  Async<?> step() {
    if (member.isPresent() && member.get().clientFor(jobs).isEmpty()) {
      return Async.DONE;
    } else if (position.isEmpty()) {
      return restart();
    }
    long from = position.getAsLong();
    return new Reader(run, site, model.records, client)
        .fetch(jobs, from, 1 << 20)
        .then(it -> {
          // A restart finds the offset of a commit that was not confirmed, and commits it again.
          boolean isNew = it.next() > model.offsets.confirmed(GROUP, jobs);
          return isNew ? process(it) : Async.DONE;
        });
  }

  /** Aborts the open transaction, if there is one. */
  Async<Async.Unit> fence() {
    return run.profile().has(Feature.TRANSACTIONS)
        ? client.init(GROUP + jobs.index()).accept(it -> producer = Optional.of(it))
        : Async.DONE;
  }

  private Async<Async.Unit> restart() {
    long sentNs = run.nowNs();
    return fence()
        .then(_ -> client.fetchOffset(GROUP, jobs.topic(), jobs.index()))
        .accept(offset -> {
          if (offset == 0 && model.offsets.mayBeHidden(sentNs)) {
            throw new StepException("the topic may be deleted");
          }
          model.offsets.check(GROUP, jobs, offset);
          position = OptionalLong.of(offset);
        });
  }

  private Async<Async.Unit> process(Reader.Fetched fetched) {
    position = OptionalLong.empty();
    var batch = new BatchBuilder();
    for (LogRecord job : fetched.records()) {
      Client.add(
          batch, RecordLog.text(job.key()), Optional.of(RecordLog.text(job.value())), run.wallMs());
    }
    PartitionId results = site.idOf(new Partition(Profile.RESULTS, jobs.index()));
    Async<Async.Unit> written =
        fetched.records().isEmpty()
            ? Async.DONE
            : client.produce(Profile.RESULTS, results, batch, producer);
    return written
        .then(_ -> commit(fetched.next()))
        .accept(it -> {
          it.confirm();
          position = OptionalLong.of(fetched.next());
          member.ifPresent(_ -> run.coverage().count(Feature.STREAMS));
        });
  }

  private Async<OffsetModel.Commit> commit(long offset) {
    Client committer =
        member
            .map(it ->
                it.clientFor(jobs).orElseThrow(() -> new StepException("the task is revoked")))
            .orElse(client);
    if (producer.isEmpty()) {
      OffsetModel.Commit commit = model.offsets.begin(GROUP, jobs, offset);
      return committer.commitOffset(GROUP, jobs.topic(), jobs.index(), offset).map(_ -> commit);
    }
    Client.Producer current = producer.get();
    return committer
        .commitOffset(current, GROUP, jobs.topic(), jobs.index(), offset)
        .then(_ -> {
          if (run.rng().chance(80)) {
            throw new StepException("a crash");
          }
          OffsetModel.Commit commit = model.offsets.begin(GROUP, jobs, offset);
          return client
              .end(current, true)
              .accept(it -> producer = Optional.of(it))
              .map(_ -> commit);
        });
  }
}

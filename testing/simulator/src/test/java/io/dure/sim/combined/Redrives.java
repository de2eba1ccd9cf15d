package io.dure.sim.combined;

import io.dure.base.StepException;
import io.dure.rpc.AdminRequest;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.sim.queue.History;
import io.dure.sim.queue.QueueProfile;
import java.util.List;

/** Redrives dead records by their dead letters, as the command line does. */
record Redrives(Run run, Site site, QueueModel model) {
  /** Redrives the record of a random dead letter, if there is one. */
  Async<Async.Unit> redriveAny(SimRng rng) {
    List<DeadLetterModel.Letter> letters = model.letters.all();
    return letters.isEmpty() ? Async.DONE : redrive(rng.pick(letters));
  }

  /** Redrives a record by its oldest dead letter, which has been through the most moves. */
  void redriveDead(History.RecordId id) {
    run.retry(id + " is redriven", () -> redrive(model.letters.of(id).getFirst()));
  }

  private Async<Async.Unit> redrive(DeadLetterModel.Letter letter) {
    History.RecordId id = letter.record();
    SimNode node = site.brokers.any().orElseThrow(() -> new StepException("no broker")).sim();
    History.Call call = run.history().begin(node, "the operator");
    run.history().of(id).redrives().add(call);
    site.log(() -> "the operator redrives " + letter);
    return site.brokers
        .as(Users.QUEUE_OWNER)
        .call(
            new AdminRequest.RedriveRecords(
                QueueProfile.GROUP,
                Profile.JOBS,
                id.partition().index(),
                List.of(id.offset()),
                letter.topicId()))
        .onFailure(e ->
            Violation.require(
                !e.text().contains("belongs to a new topic"),
                "a dead letter can be redriven after a move",
                () -> letter + ": " + e.text()))
        .accept(it -> {
          if (it.redriven() == 0) {
            run.history().refuse(call);
            return;
          }
          run.history().confirm(call);
          run.coverage().count(Coverage.Case.REDRIVES);
          if (letter.topicId().isPresent() && model.isBeforeMove(letter.seenNs())) {
            run.coverage().count(Coverage.Case.REDRIVES_AFTER_A_MOVE);
          }
        });
  }
}

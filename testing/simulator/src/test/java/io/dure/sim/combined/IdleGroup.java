package io.dure.sim.combined;

import io.dure.broker.request.InternalTopics;
import io.dure.sim.broker.Client;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;

/** A group without members, whose offset is read only in the next cluster. */
record IdleGroup(Run run, Site site, Model model) {
  static final String GROUP = "archive";
  private static final Partition PARTITION = new Partition(Profile.JOBS, 0);

  /** Commits the end of the log. */
  void commit() {
    long offset = model.records.log(PARTITION).end();
    OffsetModel.Commit commit = model.offsets.begin(GROUP, PARTITION, offset);
    run.retry(
        "the idle group commits",
        () ->
            new Client(site.brokers.as(Users.ARCHIVER))
                .commitOffset(GROUP, PARTITION.topic(), PARTITION.index(), offset));
    commit.confirm();
  }

  void delete() {
    var request = new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP));
    run.retry(
        "the idle group is deleted",
        () ->
            site.brokers
                .as(Users.ARCHIVER)
                .<DeleteGroupsResponseData>call(
                    site.brokers.coordinatorOf(InternalTopics.OFFSETS, GROUP), 2, request)
                .accept(it -> Heartbeats.requireLeft(it.results().iterator().next().errorCode())));
    model.offsets.onGroupDeleted(GROUP);
  }

  void check() {
    long offset =
        run.retry(
            "the idle group's offset is read",
            () ->
                new Client(site.brokers.as(Users.ARCHIVER))
                    .fetchOffset(GROUP, PARTITION.topic(), PARTITION.index()));
    model.offsets.check(GROUP, PARTITION, offset);
  }
}

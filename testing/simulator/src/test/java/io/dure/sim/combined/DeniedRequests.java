package io.dure.sim.combined;

import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.log.format.BatchBuilder;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.BackupAdminRequest;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.Connections;
import io.dure.sim.queue.QueueProfile;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the applications' requests as {@link Users#OBSERVER}. None may succeed, in any state of a
 * broker.
 */
record DeniedRequests(Run run, Site site, Model model) {
  private static final Set<Errors> DENIALS =
      EnumSet.of(
          Errors.TOPIC_AUTHORIZATION_FAILED,
          Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
          Errors.CLUSTER_AUTHORIZATION_FAILED);

  private enum Kind {
    PRODUCE,
    FETCH,
    DELETE_RECORDS,
    COMMIT,
    FENCE,
    REDRIVE,
    BACKUP
  }

  Async<?> sendAny(SimRng rng) {
    Kind kind = rng.pick(List.of(Kind.values()));
    return send(kind, rng.pick(run.profile().partitionsOf(Profile.JOBS)))
        .accept(_ -> {
          throw new Violation("a request without permission is denied: " + kind);
        })
        .onFailure(e -> {
          if (e instanceof Connections.Rejection it && DENIALS.contains(it.error)) {
            run.coverage().count(Feature.PERMISSIONS);
          }
        });
  }

  private Async<?> send(Kind kind, Partition partition) {
    Connections connections = site.brokers.as(Users.OBSERVER);
    var client = new Client(connections).expecting(DENIALS);
    PartitionId id = site.idOf(partition);
    return switch (kind) {
      case PRODUCE ->
          client.produce(
              partition.topic(),
              id,
              Client.add(new BatchBuilder(), "k", Optional.of("denied"), run.wallMs()),
              Optional.empty());
      case FETCH ->
          new Reader(run, site, model.records, client)
              .fetch(partition, 0, 100)
              .accept(it -> {
                if (it.next() == 0) {
                  throw new StepException("no records");
                }
              });
      case DELETE_RECORDS -> client.deleteRecords(partition.topic(), id, -1);
      case COMMIT -> client.commitOffset(IdleGroup.GROUP, partition.topic(), id.index(), 0);
      case FENCE -> client.init(Writer.TRANSACTIONAL_ID);
      case REDRIVE ->
          connections.call(
              new AdminRequest.RedriveRecords(
                  QueueProfile.GROUP,
                  partition.topic(),
                  id.index(),
                  List.of(0L),
                  Optional.empty()));
      case BACKUP -> connections.call(new BackupAdminRequest.CreateRestorePoint(false, false));
    };
  }
}

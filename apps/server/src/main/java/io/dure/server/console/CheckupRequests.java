package io.dure.server.console;

import static io.dure.broker.operation.Permission.cluster;
import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.broker.operation.Operations;
import io.dure.broker.request.Denial;
import io.dure.doctor.CheckupResponses;
import io.dure.metadata.Access;
import io.dure.operations.Doctor;
import io.dure.rpc.AdminRequest.RunCheckup;
import io.dure.security.ResourceType;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Serves {@link RunCheckup} with the console's {@link Doctor}. Thread-safe. */
public final class CheckupRequests {
  /** The number of requests that may be in progress. Further requests are rejected. */
  static final int MAX_PENDING = 32;

  private final Doctor doctor;
  private final BlockingRequests requests;

  /**
   * @param threads runs the checkups, which block
   */
  public CheckupRequests(Doctor doctor, Executor threads) {
    this.doctor = doctor;
    this.requests = new BlockingRequests("checkup", MAX_PENDING, threads);
  }

  public void addTo(Operations table) {
    table.read(
        RunCheckup.class,
        cluster(DESCRIBE).and(group(DESCRIBE)).and(topic(DESCRIBE)),
        (_, context, done, rejected) -> handle(context.access(), done, rejected));
  }

  /** Called on an event loop. */
  void handle(Access access, Consumer<RunCheckup.Response> done, Consumer<Denial> rejected) {
    requests.run(() -> examine(access), done, rejected);
  }

  private RunCheckup.Response examine(Access access) {
    var visibility =
        new Doctor.Visibility(
            topic -> access.allowsQuietly(DESCRIBE, ResourceType.TOPIC, topic),
            group -> access.allowsQuietly(DESCRIBE, ResourceType.GROUP, group),
            id -> access.allowsQuietly(DESCRIBE, ResourceType.TRANSACTIONAL_ID, id));
    // There is no grace period, because a script may stop the next broker if nothing is found.
    Doctor.Report report = doctor.examine(visibility, Map.of());
    return CheckupResponses.of(report.findings(), report.brokers(), report.partitions());
  }
}

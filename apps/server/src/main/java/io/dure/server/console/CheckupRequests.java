package io.dure.server.console;

import static io.dure.broker.operation.Permission.cluster;
import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.broker.operation.Operations;
import io.dure.broker.request.Denial;
import io.dure.operations.Doctor;
import io.dure.doctor.CheckupResponses;
import io.dure.metadata.Access;
import io.dure.rpc.AdminRequest.RunCheckup;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@link RunCheckup} with the console's {@link Doctor}. Thread-safe. */
public final class CheckupRequests {
  private static final Logger log = LoggerFactory.getLogger(CheckupRequests.class);

  /** The number of requests that may be in progress. Further requests are rejected. */
  static final int MAX_PENDING = 32;

  private final Doctor doctor;
  private final Executor threads;
  private final Semaphore permits = new Semaphore(MAX_PENDING);

  /**
   * @param threads runs the checkups, which block
   */
  public CheckupRequests(Doctor doctor, Executor threads) {
    this.doctor = doctor;
    this.threads = threads;
  }

  public void addTo(Operations table) {
    table.read(
        RunCheckup.class,
        cluster(DESCRIBE).and(group(DESCRIBE)).and(topic(DESCRIBE)),
        (_, context, done, rejected) -> handle(context.access(), done, rejected));
  }

  /** Called on an event loop. */
  void handle(Access access, Consumer<RunCheckup.Response> done, Consumer<Denial> rejected) {
    if (permits.tryAcquire()) {
      threads.execute(() -> run(access, done, rejected));
    } else {
      String text = "Too many checkups are in progress on this broker. Try again later.";
      rejected.accept(new Denial(WireError.THROTTLING_QUOTA_EXCEEDED, text));
    }
  }

  private void run(Access access, Consumer<RunCheckup.Response> done, Consumer<Denial> rejected) {
    var visibility =
        new Doctor.Visibility(
            topic -> access.allowsQuietly(DESCRIBE, ResourceType.TOPIC, topic),
            group -> access.allowsQuietly(DESCRIBE, ResourceType.GROUP, group),
            id -> access.allowsQuietly(DESCRIBE, ResourceType.TRANSACTIONAL_ID, id));
    RunCheckup.Response response;
    try {
      // There is no grace period, because a script may stop the next broker if nothing is found.
      Doctor.Report report = doctor.examine(visibility, Map.of());
      response = CheckupResponses.of(report.findings(), report.brokers(), report.partitions());
    } catch (RuntimeException e) {
      log.error("the checkup failed", e);
      String text = "The checkup failed; see the broker's log.";
      rejected.accept(new Denial(WireError.UNKNOWN_SERVER_ERROR, text));
      return;
    } finally {
      permits.release();
    }
    done.accept(response);
  }
}

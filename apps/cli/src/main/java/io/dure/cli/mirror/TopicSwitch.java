package io.dure.cli.mirror;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorAdminRequest.SwitchMirror;
import io.dure.rpc.MirrorReport;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Requests a promotion or failover and waits until its topics are writable. The cluster completes
 * the switch by itself, so the wait only observes it, through any broker that responds.
 */
final class TopicSwitch {
  /**
   * The consecutive reports without the switch after which it is considered canceled. A broker that
   * has just restarted may not have learned of it yet.
   */
  static final int MAX_REPORTS_WITHOUT_SWITCH = 10;

  private final AdminCalls admin;
  private final SwitchMirror request;
  private final Set<String> selected;

  private MirrorReport last;
  private boolean isRequested;
  private int reportsWithoutSwitch;

  /** Receives the results of a wait. */
  interface Observer {
    void waiting(MirrorReport mirror);

    void unavailable(String reason);
  }

  /**
   * @param selected the topics that the request's patterns select in {@code current}
   */
  TopicSwitch(AdminCalls admin, SwitchMirror request, MirrorReport current, List<String> selected) {
    this.admin = admin;
    this.request = request;
    this.selected = Set.copyOf(selected);
    this.last = current;
    // A report does not show what a promotion allows or accepts, so these options are always sent.
    this.isRequested =
        isInProgress() && !request.allowActiveGroups() && request.accepted().isEmpty();
  }

  /** Returns the most recent report. */
  MirrorReport report() {
    return last;
  }

  /** Returns the selected topics. A switch of the whole mirror includes those that appear later. */
  List<MirrorReport.Topic> topics() {
    return last.topics().stream().filter(it -> isWhole() || selected.contains(it.name())).toList();
  }

  boolean isComplete() {
    return isWhole() ? last.finished() : TopicPatterns.readOnly(topics()).isEmpty();
  }

  /** Returns whether the switch in progress has the requested kind and topics. */
  private boolean isInProgress() {
    List<MirrorReport.Topic> switching =
        last.topics().stream().filter(it -> it.phase().isSwitching()).toList();
    return last.switchPhase()
            .filter(it -> (it == MirrorPhase.FAILING_OVER) == request.failover())
            .isPresent()
        && TopicPatterns.readOnly(topics()).equals(switching);
  }

  private boolean isWhole() {
    return request.topics().isEmpty();
  }

  /** Returns false if the switch has not completed within {@code timeoutMs}. */
  boolean await(long timeoutMs, long pollMs, Observer observer)
      throws ExecutionException, InterruptedException {
    long startNs = System.nanoTime();
    while (true) {
      try {
        poll();
        if (isComplete()) {
          return true;
        }
        observer.waiting(last);
      } catch (RetriableException e) {
        observer.unavailable(FailureText.message(e));
      }
      if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) >= timeoutMs) {
        return false;
      }
      Thread.sleep(pollMs);
    }
  }

  private void poll() throws ExecutionException, InterruptedException {
    if (!isRequested) {
      send();
    }
    last = admin.describe(request.name());
    if (isComplete() || last.switchPhase().isPresent()) {
      reportsWithoutSwitch = 0;
    } else if (TopicPatterns.readOnly(topics()).isEmpty()) {
      // The switch in progress named all topics, which does not finish the mirror.
      isRequested = false;
    } else if (++reportsWithoutSwitch >= MAX_REPORTS_WITHOUT_SWITCH) {
      throw new CommandException(
          "the %s was canceled or replaced by another command; still read-only: %s"
              .formatted(
                  request.failover() ? "failover" : "promotion",
                  MirrorTarget.list(
                      "topic", TopicPatterns.names(TopicPatterns.readOnly(topics())))));
    }
  }

  private void send() throws ExecutionException, InterruptedException {
    try {
      admin.call(request);
    } catch (RetriableException e) {
      throw e;
    } catch (ApiException rejection) {
      // An earlier attempt, whose response was lost, may have started the switch.
      last = admin.describe(request.name());
      if (!isComplete() && !(request.failover() && isInProgress())) {
        throw rejection;
      }
    }
    isRequested = true;
  }

  /** Returns whether the cluster has accepted the request. */
  boolean isRequested() {
    return isRequested;
  }
}

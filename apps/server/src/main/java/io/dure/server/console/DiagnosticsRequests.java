package io.dure.server.console;

import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.rpc.CollectDiagnostics;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Serves {@link CollectDiagnostics} for this node, and forwards it to others. Thread-safe. */
public final class DiagnosticsRequests {
  private static final long TIMEOUT_MS = 8_000;

  private final Cluster cluster;
  private final NodeDiagnostics diagnostics;
  private final Executor threads;

  /** A report takes megabytes, so only a few are collected at a time. */
  private final Semaphore permits = new Semaphore(2);

  /**
   * @param threads collects the reports, which blocks
   */
  public DiagnosticsRequests(Cluster cluster, NodeDiagnostics diagnostics, Executor threads) {
    this.cluster = cluster;
    this.diagnostics = diagnostics;
    this.threads = threads;
  }

  public void register(Operations table, RequestHandlers handlers) {
    handlers.register(CollectDiagnostics.class, (_, respond) -> collect(respond));
    // The log names the users, topics and groups of all teams.
    table.read(
        CollectDiagnostics.class,
        Permission.ADMINISTRATOR,
        (request, context, done, rejected) -> {
          String silence = "Broker " + request.node().value() + " did not respond.";
          Consumer<Optional<CollectDiagnostics.Response>> respond =
              it ->
                  it.ifPresentOrElse(
                      done,
                      () -> rejected.accept(new Denial(WireError.REQUEST_TIMED_OUT, silence)));
          if (request.node().equals(cluster.self())) {
            collect(respond);
          } else {
            cluster
                .requests()
                .request(
                    request.node(), request, cluster.nowMs() + TIMEOUT_MS, context.loop(), respond);
          }
        });
  }

  private void collect(Consumer<Optional<CollectDiagnostics.Response>> respond) {
    if (!permits.tryAcquire()) {
      respond.accept(Optional.empty());
      return;
    }
    threads.execute(() -> {
      Optional<CollectDiagnostics.Response> response = Optional.empty();
      try {
        response = Optional.of(diagnostics.collect(cluster.image()));
      } finally {
        permits.release();
        respond.accept(response);
      }
    });
  }
}

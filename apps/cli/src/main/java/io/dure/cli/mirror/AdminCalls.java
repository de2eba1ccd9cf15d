package io.dure.cli.mirror;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.SelectionHint;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.text.ProgramName;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Sends requests to Dure's admin API. Thread-safe. */
interface AdminCalls {
  <R> R call(AdminRequest<R> request) throws ExecutionException, InterruptedException;

  /** Connects to the cluster, and waits no longer than {@code maxWaitMs} for each response. */
  static AdminCalls to(ClusterOptions cluster, int maxWaitMs) {
    DureAdmin admin = cluster.connection().dureAdmin();
    SelectionHint.enable(cluster.selectionOptions());
    int waitMs = Math.min(cluster.timeoutMs, maxWaitMs);
    return new AdminCalls() {
      @Override
      public <R> R call(AdminRequest<R> request) throws ExecutionException, InterruptedException {
        return admin.call(request, waitMs);
      }
    };
  }

  /** Connects to the cluster, and waits up to {@code --timeout} for each response. */
  static AdminCalls to(ClusterOptions cluster) {
    return to(cluster, Integer.MAX_VALUE);
  }

  default MirrorReport describe(String name) throws ExecutionException, InterruptedException {
    return call(new MirrorAdminRequest.DescribeMirrors(Optional.of(name))).mirrors().stream()
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "no such mirror: %s; %s mirror status shows all mirrors"
                    .formatted(name, ProgramName.DURE)));
  }
}

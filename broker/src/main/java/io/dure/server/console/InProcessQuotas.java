package io.dure.server.console;

import io.dure.broker.ApiHandlers;
import io.dure.broker.NodeClient;
import io.dure.broker.quota.QuotaKind;
import io.dure.console.node.UserQuotas;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Charges console activity to the same quotas as the user's Kafka clients on this broker.
 *
 * @param handlers empty until the node accepts requests
 */
record InProcessQuotas(Supplier<Optional<ApiHandlers>> handlers) implements UserQuotas {
  @Override
  public long waitMs(Kind kind, String principal) {
    return handlers
        .get()
        .map(apis -> apis.quotas().waitMs(quota(kind), principal, NodeClient.CLIENT_ID))
        .orElse(0L);
  }

  @Override
  public void count(Kind kind, String principal, long amount) {
    handlers
        .get()
        .ifPresent(
            apis -> apis.quotas().count(quota(kind), principal, NodeClient.CLIENT_ID, amount));
  }

  private static QuotaKind quota(Kind kind) {
    return switch (kind) {
      case PRODUCE -> QuotaKind.PRODUCE;
      case CONSUME -> QuotaKind.FETCH;
      case PARTITIONS -> QuotaKind.PARTITIONS;
    };
  }
}

package io.dure.broker;

import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.produce.ValidationThreads;
import io.dure.broker.quota.QuotaWindow;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.ClientAddresses;
import io.dure.broker.request.TlsStores;
import io.dure.memory.MemoryBudget;
import io.dure.net.NetSettings;
import io.dure.runtime.loop.TenantTurns;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Default settings and trivial services for the handlers under test. */
public final class BrokerParts {
  /**
   * Kafka's defaults, except that internal topics have 16 partitions instead of 50. This is enough
   * to spread the load and makes startup faster.
   */
  public static final BrokerSettings SETTINGS =
      new BrokerSettings(
          true,
          OptionalInt.empty(),
          true,
          Map.of(),
          55 << 20,
          false,
          1_000,
          16,
          16,
          BrokerSettings.Backup.NONE);

  /** Kafka's default. */
  public static final QuotaWindow QUOTA_WINDOW = new QuotaWindow(11, 1);

  /** Advertises a single address per broker to all clients. */
  public static final ClientAddresses SINGLE_LISTENER =
      (broker, _) -> Optional.of(broker.endpoint());

  /** The stores of a broker without TLS. */
  public static final TlsStores NO_TLS_STORES =
      new TlsStores() {
        @Override
        public boolean isCurrent(String key, String value) {
          return false;
        }

        @Override
        public void reload(String key) {}
      };

  /** Runs each task on the calling thread. */
  public static final ValidationThreads DIRECT_VALIDATION =
      new ValidationThreads(
          Runnable::run,
          Runnable::run,
          new TenantTurns(Runnable::run, 1),
          () -> 0,
          MemoryBudget.unlimited());

  private BrokerParts() {}

  /** Returns a verifier that fails every partition with COORDINATOR_NOT_AVAILABLE. */
  public static TransactionVerifier closedVerifier() {
    return (_, _, _, parts, _, _, caller, done) -> {
      Map<NamedPartition, WireError> errors = new HashMap<>();
      parts.forEach(part -> errors.put(part, WireError.COORDINATOR_NOT_AVAILABLE));
      caller.run(() -> done.accept(errors));
    };
  }

  public static NetSettings netSettings() {
    return new NetSettings(100 << 20, 256L << 20, 600_000, 10_000, 32L << 20);
  }
}

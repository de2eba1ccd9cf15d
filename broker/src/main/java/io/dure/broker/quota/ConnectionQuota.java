package io.dure.broker.quota;

import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotaEntity.Kind;
import io.dure.metadata.QuotaEntity.Part;
import io.dure.metadata.QuotasImage;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** The quota for new connections of each IP address. Thread-safe. */
final class ConnectionQuota {
  /**
   * The longest wait of a connection. Clients give up at about this time and would only connect
   * once more.
   */
  static final long MOST_WAIT_MS = 30_000;

  /**
   * @param quota whom it was set for
   */
  record Limit(double perSecond, QuotaEntity quota) {}

  private final LimitCache<InetAddress, Limit> limits = new LimitCache<>(ConnectionQuota::find);
  private final UsageTable<InetAddress> usage;

  ConnectionQuota(UsageTable<InetAddress> usage) {
    this.usage = usage;
  }

  /** The quota that applies to an address; empty if it may connect as often as it likes. */
  Optional<Limit> of(QuotasImage quotas, InetAddress from) {
    return quotas.isEmpty() ? Optional.empty() : limits.of(quotas, from);
  }

  /** Counts a new connection. Returns how long it has to wait for its turn. */
  long waitMs(Limit limit, InetAddress from) {
    // Connections that wait for the longest time are not counted, so that the waits do not grow.
    return usage.waitMs(from, limit.perSecond()) >= MOST_WAIT_MS
        ? MOST_WAIT_MS
        : Math.min(MOST_WAIT_MS, usage.count(from, 1, limit.perSecond()));
  }

  private static Optional<Limit> find(QuotasImage quotas, InetAddress address) {
    return quotas.all().stream()
        .filter(each -> isFor(each.entity(), address))
        .findFirst()
        .map(QuotasImage.Quotas::entity)
        .or(() -> Optional.of(new QuotaEntity(List.of(new Part(Kind.IP, Optional.empty())))))
        .flatMap(entity ->
            Optional.ofNullable(quotas.of(entity).get(QuotaKind.CONNECTIONS.key()))
                .map(perSecond -> new Limit(perSecond, entity)));
  }

  /** One address can be written in several ways. */
  private static boolean isFor(QuotaEntity entity, InetAddress address) {
    Part part = entity.parts().getFirst();
    return part.kind() == Kind.IP
        && part.name().filter(name -> InetAddress.ofLiteral(name).equals(address)).isPresent();
  }
}

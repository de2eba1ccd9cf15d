package io.dure.broker.quota;

import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotaEntity.Kind;
import io.dure.metadata.QuotaEntity.Part;
import io.dure.metadata.QuotasImage;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** The connection creation rate quota of each IP address. Thread-safe. */
final class ConnectionQuota {
  /**
   * The maximum throttle time of a connection. Clients time out after about this long and would
   * simply reconnect.
   */
  static final long MAX_WAIT_MS = 30_000;

  /**
   * @param quota the entity for which the quota is configured
   */
  record Limit(double perSecond, QuotaEntity quota) {}

  private final LimitCache<InetAddress, Limit> limits = new LimitCache<>(ConnectionQuota::find);
  private final UsageTable<InetAddress> usage;

  ConnectionQuota(UsageTable<InetAddress> usage) {
    this.usage = usage;
  }

  /** Returns the quota that applies to an address, or empty if the address is unlimited. */
  Optional<Limit> of(QuotasImage quotas, InetAddress from) {
    return quotas.isEmpty() ? Optional.empty() : limits.of(quotas, from);
  }

  /** Records a new connection and returns its throttle time. */
  long waitMs(Limit limit, InetAddress from) {
    // Connections throttled for the maximum time are not counted, so that the backlog does not keep
    // growing.
    return usage.waitMs(from, limit.perSecond()) >= MAX_WAIT_MS
        ? MAX_WAIT_MS
        : Math.min(MAX_WAIT_MS, usage.count(from, 1, limit.perSecond()));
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

  /** Compares parsed addresses, because the same address can be written in several ways. */
  private static boolean isFor(QuotaEntity entity, InetAddress address) {
    Part part = entity.parts().getFirst();
    return part.kind() == Kind.IP
        && part.name().filter(name -> InetAddress.ofLiteral(name).equals(address)).isPresent();
  }
}

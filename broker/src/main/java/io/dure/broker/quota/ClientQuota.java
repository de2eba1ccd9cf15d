package io.dure.broker.quota;

import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotaEntity.Kind;
import io.dure.metadata.QuotaEntity.Part;
import io.dure.metadata.QuotasImage;
import java.util.List;
import java.util.Optional;

/** One kind of quota for users and client ids, and what they have used of it. Thread-safe. */
final class ClientQuota {
  /**
   * @param quota whom it was set for
   * @param sharedBy those who use the quota together
   */
  record Limit(double perSecond, QuotaEntity quota, Client sharedBy) {}

  private final QuotaKind kind;
  private final LimitCache<Client, Limit> limits = new LimitCache<>(this::find);
  private final UsageTable<Client> usage;

  ClientQuota(QuotaKind kind, UsageTable<Client> usage) {
    this.kind = kind;
    this.usage = usage;
  }

  /** The quota that applies to a client; empty if it may use as much as it likes. */
  Optional<Limit> of(QuotasImage quotas, Client client) {
    return limits.of(quotas, client);
  }

  long waitMs(Limit limit) {
    return usage.waitMs(limit.sharedBy(), limit.perSecond());
  }

  /** Returns how long the client has to wait after this use. */
  long count(Limit limit, double amount) {
    return usage.count(limit.sharedBy(), amount, limit.perSecond());
  }

  /**
   * Kafka's order of precedence: users before client ids, and with a user, its own quotas before
   * those for every user.
   */
  private Optional<Limit> find(QuotasImage quotas, Client client) {
    var user = new Part(Kind.USER, Optional.of(client.user()));
    var id = new Part(Kind.CLIENT_ID, Optional.of(client.id()));
    var anyUser = new Part(Kind.USER, Optional.empty());
    var anyId = new Part(Kind.CLIENT_ID, Optional.empty());
    var allOfUser = new Client(client.user(), "");
    var allOfId = new Client("", client.id());
    return limit(quotas, client, user, id)
        .or(() -> limit(quotas, client, user, anyId))
        .or(() -> limit(quotas, allOfUser, user))
        .or(() -> limit(quotas, client, anyUser, id))
        .or(() -> limit(quotas, client, anyUser, anyId))
        .or(() -> limit(quotas, allOfUser, anyUser))
        .or(() -> limit(quotas, allOfId, id))
        .or(() -> limit(quotas, allOfId, anyId));
  }

  private Optional<Limit> limit(QuotasImage quotas, Client sharedBy, Part... parts) {
    var entity = new QuotaEntity(List.of(parts));
    return Optional.ofNullable(quotas.of(entity).get(kind.key()))
        .map(perSecond -> new Limit(perSecond, entity, sharedBy));
  }
}

package io.dure.cli.client;

import io.dure.admin.AclText;
import io.dure.rpc.CheckPermissions;
import io.dure.rpc.CheckPermissions.Item;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Asks the brokers what the command's user may do, before a change that needs several requests. */
public final class OwnPermissions {
  private OwnPermissions() {}

  /** Returns those that the user lacks, or empty for Apache Kafka. */
  public static Optional<Set<Item>> missing(ClusterOptions cluster, Collection<Item> wanted)
      throws ExecutionException, InterruptedException {
    List<Item> all = wanted.stream().distinct().toList();
    var missing = new LinkedHashSet<Item>();
    try {
      for (int at = 0; at < all.size(); at += CheckPermissions.MAX_ITEMS) {
        var request =
            new CheckPermissions(
                all.subList(at, Math.min(all.size(), at + CheckPermissions.MAX_ITEMS)));
        missing.addAll(cluster.connection().dureAdmin().call(request).missing());
      }
    } catch (UnsupportedVersionException _) {
      return Optional.empty();
    }
    return Optional.of(missing);
  }

  /** Fails if the user is known to lack one of these permissions. */
  public static void require(ClusterOptions cluster, Collection<Item> wanted)
      throws ExecutionException, InterruptedException {
    List<String> lacking =
        missing(cluster, wanted).orElse(Set.of()).stream().map(AclText::describe).toList();
    if (!lacking.isEmpty()) {
      throw new AuthorizationException(
          "no changes were made, because the command requires " + String.join(", ", lacking));
    }
  }

  /** Returns whether the user is known to have all of these permissions. */
  public static boolean hasAll(ClusterOptions cluster, Collection<Item> wanted)
      throws ExecutionException, InterruptedException {
    return missing(cluster, wanted).filter(Set::isEmpty).isPresent();
  }
}

package io.dure.share.host;

import io.dure.rpc.ShareKey;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.share.core.ShareSettings;
import io.dure.share.core.ShareSettings.OffsetReset;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Chooses the start offset of a partition that a group has not consumed before. Confined to the
 * partition's event loop.
 *
 * <p>The records before that offset are never delivered, and this node's image may lack settings
 * that the cluster has already confirmed to an operator. An offset that can skip records is
 * therefore used only if the settings still yield it with the latest metadata.
 */
final class StartOffset {
  /** The settings that determine the offset. */
  private record Rule(OffsetReset reset, Isolation isolation) {}

  private record Choice(Rule rule, long offset) {}

  private final ShareServices services;
  private final ShareKey key;

  /** Outlasts a failed attempt, so that records that arrive without a controller are delivered. */
  private Optional<Choice> unconfirmed = Optional.empty();

  StartOffset(ShareServices services, ShareKey key) {
    this.services = services;
    this.key = key;
  }

  /** Runs exactly one of the callbacks. A failure is temporary. */
  void choose(LongConsumer chosen, Runnable failed) {
    Rule rule = rule();
    if (rule.reset() instanceof OffsetReset.Earliest) {
      find(rule, chosen, failed);
      return;
    }
    find(
        rule,
        offset -> {
          unconfirmed = Optional.of(new Choice(rule, offset));
          confirm(chosen, failed);
        },
        failed);
  }

  /** Must be called when the share-partition has a start offset, which may be another leader's. */
  void onLoaded() {
    unconfirmed = Optional.empty();
  }

  private void confirm(LongConsumer chosen, Runnable failed) {
    services
        .cluster()
        .awaitLatestMetadata(
            services.loop(),
            isLatest -> {
              if (isLatest) {
                find(rule(), chosen, failed);
              } else {
                failed.run();
              }
            });
  }

  private Rule rule() {
    ShareSettings settings = services.settingsOf(key);
    return new Rule(
        settings.offsetReset(),
        settings.readCommitted() ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED);
  }

  private void find(Rule rule, LongConsumer found, Runnable failed) {
    if (unconfirmed.filter(it -> it.rule().equals(rule)).isPresent()) {
      found.accept(unconfirmed.get().offset());
      return;
    }
    var latest = new Locate.Latest(rule.isolation());
    switch (rule.reset()) {
      case OffsetReset.Earliest _ -> services.locate(key, new Locate.Earliest(), found, failed);
      case OffsetReset.Latest _ -> services.locate(key, latest, found, failed);
      case OffsetReset.ByDuration(long ms) ->
          // The end is looked up first, so that a record that arrives in between is not skipped.
          services.locate(
              key,
              latest,
              end ->
                  services.locate(
                      key,
                      new Locate.AtTime(
                          Math.max(0, services.now().wallMs() - ms), rule.isolation()),
                      offset -> found.accept(offset < 0 ? end : offset),
                      failed),
              failed);
    }
  }
}

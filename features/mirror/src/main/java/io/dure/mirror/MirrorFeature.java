package io.dure.mirror;

import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.broker.group.CopyOffsetsHandler;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.BrokerConfig;
import io.dure.mirror.admin.MirrorAdminRequests;
import io.dure.mirror.admin.Mirrors;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Sources;
import io.dure.runtime.peer.RequestHandlers;
import java.util.stream.Collectors;

/**
 * Assembles mirrors on one broker.
 *
 * <p>A change of a mirror returns when the receiving broker has applied it, or 3 s after the
 * controller has. A report on mirrors omits the brokers that do not respond within 1.5 s, and a
 * broker checks at most four sources at a time.
 *
 * <p>Mirrors are confined to one event loop, with two virtual threads for each connection to a
 * source.
 */
public final class MirrorFeature implements BrokerFeature {
  private final Mirrors mirrors;
  private final CopyOffsetsHandler copiedOffsets;

  /**
   * @param links connects to the sources of mirrors
   */
  public MirrorFeature(BrokerServices broker, ApiHandlers handlers, SourceLink.Factory links) {
    this(broker, handlers, links, MirrorTiming.DEFAULTS);
  }

  public MirrorFeature(
      BrokerServices broker, ApiHandlers handlers, SourceLink.Factory links, MirrorTiming timing) {
    mirrors =
        Mirrors.of(
            new MirrorServices(
                broker.cluster(),
                broker.partitions(),
                new Sources(links, broker.home(), timing),
                broker.settings(),
                broker.configs().stream()
                    .collect(
                        Collectors.toMap(
                            BrokerConfig::name, BrokerConfig::value, (first, _) -> first)),
                broker.authorizer(),
                broker.memory(),
                timing,
                broker.rng(),
                broker.home()));
    copiedOffsets = new CopyOffsetsHandler(broker.cluster(), handlers.groups());
  }

  @Override
  public void register(Operations table, RequestHandlers peers) {
    new MirrorAdminRequests(mirrors.services()).addTo(table);
    mirrors.registerWith(peers);
    copiedOffsets.registerWith(peers);
  }

  @Override
  public void start() {
    mirrors.onImage();
  }

  @Override
  public void onImage() {
    mirrors.onImage();
  }

  @Override
  public void close() {
    mirrors.close();
  }

  /** Visible for the simulator's invariant checks. */
  public Mirrors mirrors() {
    return mirrors;
  }
}

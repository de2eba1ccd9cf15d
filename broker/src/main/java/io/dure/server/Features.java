package io.dure.server;

import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.memory.Budget;
import io.dure.mirror.MirrorFeature;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceLinks;
import io.dure.share.ShareFeature;
import java.util.List;
import java.util.function.Consumer;

/** The features that are built on a broker's handlers. */
public record Features(ShareFeature share, MirrorFeature mirror) {
  public static Features of(BrokerServices broker, ApiHandlers handlers, SourceLink.Factory links) {
    return new Features(
        new ShareFeature(broker, handlers), new MirrorFeature(broker, handlers, links));
  }

  static Features of(BrokerServices broker, ApiHandlers handlers) {
    return of(
        broker,
        handlers,
        new SourceLinks(
            broker.memory().of(Budget.MIRROR_BUFFERS),
            SourceLinks.maxResponseBytes(Runtime.getRuntime().maxMemory())));
  }

  public void forEach(Consumer<BrokerFeature> action) {
    List.of(share, mirror).forEach(action);
  }
}

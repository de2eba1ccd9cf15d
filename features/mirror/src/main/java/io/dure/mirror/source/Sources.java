package io.dure.mirror.source;

import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirrorsImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceSettings;
import io.dure.model.MirrorSource;
import io.dure.runtime.loop.Loop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The sources of this cluster's mirrors. Confined to the broker's home event loop. */
public final class Sources {
  private record Opened(MirrorSource settings, Source source) {}

  private final SourceLink.Factory links;
  private final Loop home;
  private final MirrorTiming timing;
  private final Map<UUID, Opened> byMirror = new LinkedHashMap<>();

  public Sources(SourceLink.Factory links, Loop home, MirrorTiming timing) {
    this.links = links;
    this.home = home;
    this.timing = timing;
  }

  /** Returns the source of a mirror. Callers must not keep it, because its settings can change. */
  public Source of(MirrorImage mirror) {
    Opened opened = byMirror.get(mirror.id());
    if (opened == null || !opened.settings().equals(mirror.source())) {
      if (opened != null) {
        opened.source().link().close();
      }
      opened =
          new Opened(mirror.source(), open(mirror.source(), Optional.of(mirror.sourceClusterId())));
      byMirror.put(mirror.id(), opened);
    }
    return opened.source();
  }

  /** Closes the links of the mirrors that no longer exist, or whose settings have changed. */
  public void retain(MirrorsImage mirrors) {
    byMirror
        .entrySet()
        .removeIf(entry -> {
          Opened opened = entry.getValue();
          boolean obsolete =
              mirrors
                  .mirror(entry.getKey())
                  .filter(it -> it.source().equals(opened.settings()))
                  .isEmpty();
          if (obsolete) {
            opened.source().link().close();
          }
          return obsolete;
        });
  }

  /** Closes all links, when the broker stops. */
  public void close() {
    byMirror.values().forEach(opened -> opened.source().link().close());
    byMirror.clear();
  }

  /** Opens a source that belongs to no mirror. The caller must close its link. */
  public Source open(MirrorSource source) {
    return open(source, Optional.empty());
  }

  private Source open(MirrorSource source, Optional<String> clusterId) {
    var requests =
        new SourceRequests(links.open(source, clusterId), home, timing.requestTimeoutMs());
    return new LinkedSource(
        requests, new SourceBrokers(requests, SourceSettings.bootstrap(source)), clusterId);
  }
}
